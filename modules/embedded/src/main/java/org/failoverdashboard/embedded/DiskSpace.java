package org.failoverdashboard.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Checks free disk space in advance, because a server on a full disk may be unable to log why it
 * fails.
 */
public final class DiskSpace {
  private static final long MEGABYTE = 1L << 20;

  /** The size of a new database with its first WAL. */
  private static final long EMPTY_DATABASE_MEGABYTES = 250;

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
          "%s needs about %d MB, but the disk that holds %s has %d MB left. Free some space, or use a directory on another disk."
              .formatted(purpose, megabytes, directory, availableMegabytes));
    }
  }

  /** Requires space for a backup of a PostgreSQL data directory, the restored copy, and its WAL. */
  public static void requireForCopy(Path dataDirectory, String purpose) throws IOException {
    try (Stream<Path> files =
        Files.exists(dataDirectory) ? Files.walk(dataDirectory) : Stream.empty()) {
      long bytes = files.mapToLong(file -> file.toFile().length()).sum();
      require(dataDirectory, 3 * bytes / MEGABYTE + EMPTY_DATABASE_MEGABYTES, purpose);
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
