package org.failoverdashboard.lab;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * Gives a copied data directory a new system identifier. Without one, the dashboard would take
 * unrelated test clusters for the same cluster. PostgreSQL has no program for this.
 */
final class SystemIdentifier {
  /** The offset of {@code xlp_sysid} in a WAL segment's header, which has no checksum. */
  private static final int WAL_HEADER_OFFSET = 24;

  private SystemIdentifier() {}

  /** The server must have been shut down cleanly. */
  static void renew(Path dataDirectory) throws IOException {
    Path controlFile = dataDirectory.resolve("global/pg_control");
    ByteBuffer control =
        ByteBuffer.wrap(Files.readAllBytes(controlFile)).order(ByteOrder.nativeOrder());
    int checksumOffset = checksumOffset(control);
    // The identifier is the first field. Its upper half is the time of initdb.
    control.putLong(0, control.getLong(0) ^ ThreadLocalRandom.current().nextLong(1, 1L << 32));
    control.putInt(checksumOffset, checksum(control, checksumOffset));
    Files.write(controlFile, control.array());
    try (DirectoryStream<Path> segments =
        Files.newDirectoryStream(dataDirectory.resolve("pg_wal"), "[0-9A-F]".repeat(24))) {
      for (Path segment : segments) {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
          file.write(control.slice(0, Long.BYTES), WAL_HEADER_OFFSET);
        }
      }
    }
  }

  /** The checksum follows the last field, whose position depends on the PostgreSQL version. */
  private static int checksumOffset(ByteBuffer control) throws IOException {
    for (int offset = Long.BYTES; offset < control.limit(); offset += Integer.BYTES) {
      if (control.getInt(offset) == checksum(control, offset)) {
        return offset;
      }
    }
    throw new IOException("pg_control has no valid checksum");
  }

  private static int checksum(ByteBuffer control, int length) {
    CRC32C crc = new CRC32C();
    crc.update(control.array(), 0, length);
    return (int) crc.getValue();
  }
}
