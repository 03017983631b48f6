package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.embedded.EmbeddedServerException.Reason;

/**
 * Checks free disk space in advance, because a server on a full disk may be unable to log why it
 * fails.
 */
public final class DiskSpace {
  private static final long MEGABYTE = 1L << 20;

  private DiskSpace() {}

  /**
   * Refuses to begin what could not be ended.
   *
   * @param directory which may still be missing
   * @param megabytes that have to be free
   * @param purpose needs them, as the beginning of a sentence
   * @throws EmbeddedServerException when there is less
   */
  public static void require(Path directory, long megabytes, String purpose) {
    long availableMegabytes = freeMegabytes(directory);
    if (availableMegabytes < megabytes) {
      throw new EmbeddedServerException(
          Reason.DISK_FULL,
          "%s needs about %d MB, but the disk that holds %s has %d MB left. Free some space, or use a directory on another disk."
              .formatted(purpose, megabytes, directory, availableMegabytes));
    }
  }

  /** Whether nothing more can be written there. */
  static boolean isFull(Path directory) {
    return freeMegabytes(directory) == 0;
  }

  /** Returns the free megabytes, or the maximum value if unknown. */
  private static long freeMegabytes(Path directory) {
    try {
      return Files.getFileStore(nearestExistingPath(directory)).getUsableSpace() / MEGABYTE;
    } catch (IOException e) {
      return Long.MAX_VALUE;
    }
  }

  private static Path nearestExistingPath(Path directory) {
    Path path = directory.toAbsolutePath();
    while (!Files.exists(path) && path.getParent() != null) {
      path = path.getParent();
    }
    return path;
  }
}
