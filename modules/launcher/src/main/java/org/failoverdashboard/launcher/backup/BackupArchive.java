package org.failoverdashboard.launcher.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.HexFormat;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.launcher.LauncherException;

/** Reads and verifies a backup file. */
record BackupArchive(Path file, ZipFile zip, BackupManifest manifest) implements AutoCloseable {

  /**
   * @throws LauncherException if the file is unreadable, not a backup, or from a newer version
   */
  static BackupArchive open(Path file) {
    if (!Files.isReadable(file)) {
      throw new LauncherException("There is no backup " + file + ", or it cannot be read.");
    }
    try {
      ZipFile zip = new ZipFile(file.toFile());
      try {
        return new BackupArchive(file, zip, readManifest(file, zip));
      } catch (IOException | RuntimeException e) {
        zip.close();
        throw e;
      }
    } catch (ZipException | JsonProcessingException e) {
      throw damagedBackup(file, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new LauncherException("Cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static BackupManifest readManifest(Path file, ZipFile zip) throws IOException {
    ZipEntry entry = zip.getEntry(ArchiveWriter.MANIFEST_ENTRY);
    if (entry == null) {
      throw damagedBackup(file, "it has no manifest");
    }
    try (InputStream in = zip.getInputStream(entry)) {
      var json = new JsonMapper().readTree(in);
      int formatVersion = json.path("format").asInt();
      if (formatVersion > BackupManifest.FORMAT_VERSION) {
        throw new LauncherException(
            "%s was written by a newer version of Failover Dashboard (format %d; this version supports up to %d). Nothing was changed. Restore it with that version or a later one."
                .formatted(file, formatVersion, BackupManifest.FORMAT_VERSION));
      }
      return new JsonMapper().treeToValue(json, BackupManifest.class);
    }
  }

  /**
   * Verifies the checksum of every table.
   *
   * @throws LauncherException if a table is missing or corrupt
   */
  void verify() {
    for (BackupManifest.Table table : manifest.tables()) {
      try (DigestInputStream in = new DigestInputStream(openRows(table), Sha256.digest())) {
        in.transferTo(OutputStream.nullOutputStream());
        String actualChecksum = HexFormat.of().formatHex(in.getMessageDigest().digest());
        if (!actualChecksum.equals(table.sha256())) {
          throw damagedBackup(
              file, "the rows of table " + table.name() + " do not match their checksum");
        }
      } catch (IOException e) {
        throw damagedBackup(file, "table " + table.name() + ": " + e.getMessage());
      }
    }
  }

  /** Returns a table's rows in {@code COPY} text format. */
  InputStream openRows(BackupManifest.Table table) throws IOException {
    ZipEntry entry = zip.getEntry(ArchiveWriter.TABLES_PREFIX + table.name());
    if (entry == null) {
      throw new IOException("it is missing");
    }
    return zip.getInputStream(entry);
  }

  private static LauncherException damagedBackup(Path file, String reason) {
    return new LauncherException(
        "%s is damaged or is not a Failover Dashboard backup: %s. Nothing was changed. Use another backup."
            .formatted(file, reason));
  }

  @Override
  public void close() {
    try {
      zip.close();
    } catch (IOException e) {
      throw new LauncherException("Cannot close " + file + ": " + e.getMessage(), e);
    }
  }
}
