package org.failoverdashboard.launcher.backup;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.embedded.FileOperations;
import org.postgresql.PGConnection;

/**
 * Writes a backup as a ZIP file with one entry per table, followed by the manifest. The file gets
 * its final name only after it is flushed to disk.
 */
final class ArchiveWriter implements AutoCloseable {
  static final String MANIFEST_ENTRY = "manifest.json";
  static final String TABLES_PREFIX = "tables/";

  private final Path file;
  private final Path partialFile;
  private final FileChannel channel;
  private final ZipOutputStream zip;

  ArchiveWriter(Path file) throws IOException {
    this.file = file;
    this.partialFile = file.resolveSibling(file.getFileName() + ".part");
    this.channel =
        FileChannel.open(
            partialFile,
            EnumSet.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE),
            FileOperations.OWNER_ONLY);
    this.zip = new ZipOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
  }

  /** Adds all rows of a table, as the connection's transaction sees them. */
  BackupManifest.Table addTable(
      Connection connection, String table, List<String> columns, List<String> partitions)
      throws IOException, SQLException {
    zip.putNextEntry(new ZipEntry(TABLES_PREFIX + table));
    MessageDigest digest = Sha256.digest();
    String sql = "copy (select " + quote(columns) + " from " + quote(table) + ") to stdout";
    long rowCount =
        connection
            .unwrap(PGConnection.class)
            .getCopyAPI()
            .copyOut(sql, new DigestOutputStream(zip, digest));
    zip.closeEntry();
    return new BackupManifest.Table(
        table, columns, rowCount, HexFormat.of().formatHex(digest.digest()), partitions);
  }

  /** Writes the manifest, flushes the file and renames it. */
  void finish(BackupManifest manifest) throws IOException {
    zip.putNextEntry(new ZipEntry(MANIFEST_ENTRY));
    zip.write(new JsonMapper().writerWithDefaultPrettyPrinter().writeValueAsBytes(manifest));
    zip.closeEntry();
    zip.finish();
    zip.flush();
    channel.force(true);
    Files.move(
        partialFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(partialFile);
  }

  static String quote(List<String> names) {
    return String.join(", ", names.stream().map(ArchiveWriter::quote).toList());
  }

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}
