package org.failoverdashboard.core.archive;

import org.failoverdashboard.common.postgres.Lsn;

/** Converts between segment numbers and WAL file names, which depend on the segment size. */
public record WalFileNames(long segmentBytes) {
  public static boolean isSegment(String file) {
    return file.matches("[0-9A-F]{24}");
  }

  public static int timeline(String file) {
    return Integer.parseUnsignedInt(file.substring(0, 8), 16);
  }

  public static String history(int timeline) {
    return "%08X.history".formatted(timeline);
  }

  public String name(int timeline, long segment) {
    return "%08X%08X%08X".formatted(timeline, segment / segmentsPerId(), segment % segmentsPerId());
  }

  public long segment(String file) {
    return Long.parseLong(file.substring(8, 16), 16) * segmentsPerId()
        + Long.parseLong(file.substring(16, 24), 16);
  }

  /** Returns the segment that contains the byte at this position. */
  public long segment(Lsn position) {
    return Long.divideUnsigned(position.bytes(), segmentBytes);
  }

  private long segmentsPerId() {
    return (1L << 32) / segmentBytes;
  }
}
