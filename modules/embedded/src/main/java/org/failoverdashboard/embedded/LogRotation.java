package org.failoverdashboard.embedded;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Limits the log of a child process. The previous part is kept with the suffix {@code .1}. */
final class LogRotation {
  static final long MAX_BYTES = 10 << 20;

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Logger LOG = System.getLogger(LogRotation.class.getName());

  private LogRotation() {}

  /** Checks the log in the background until the process has ended. */
  static void start(Process process, Path log) {
    Thread.ofVirtual().name("rotate-" + log.getFileName()).start(() -> run(process, log));
  }

  private static void run(Process process, Path log) {
    try {
      boolean failureReported = false;
      while (!process.waitFor(INTERVAL)) {
        try {
          rotate(log);
        } catch (IOException failure) {
          if (!failureReported) {
            LOG.log(Level.WARNING, "Could not rotate {0}; check its disk: {1}", log, failure);
          }
          failureReported = true;
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The process keeps the file open, so it is truncated instead of renamed. Links are not followed,
   * because the directory may belong to a less privileged user. Processes can share a log.
   */
  private static synchronized void rotate(Path log) throws IOException {
    if (Files.isRegularFile(log, NOFOLLOW_LINKS) && Files.size(log) > MAX_BYTES) {
      Files.copy(log, Path.of(log + ".1"), StandardCopyOption.REPLACE_EXISTING, NOFOLLOW_LINKS);
      Files.newOutputStream(log, StandardOpenOption.TRUNCATE_EXISTING, NOFOLLOW_LINKS).close();
    }
  }
}
