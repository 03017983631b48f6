package org.failoverdashboard.launcher;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.common.errors.ExceptionCauses;

/** Formats an exception as a command-line error message, with a remedy if one is known. */
final class CliErrorFormatter {
  private static final String DISK_FULL_MESSAGE = "No space left on device";

  private CliErrorFormatter() {}

  static String format(RuntimeException failure) {
    String message = withCommandName(describeFailure(failure));
    boolean diskFull =
        ExceptionCauses.of(failure).anyMatch(it -> it.toString().contains(DISK_FULL_MESSAGE));
    if (diskFull && !message.contains("disk")) {
      return message + "\nThe disk is full: free about 1 GB and try again.";
    }
    return message;
  }

  /** Replaces {@code ./failover} with the command name that the user actually ran. */
  static String withCommandName(String text) {
    return text.replace("./failover", Cli.name());
  }

  /** Avoids the class name that a wrapper exception uses as its default message. */
  private static String describeFailure(RuntimeException failure) {
    String message = String.valueOf(failure.getMessage());
    Throwable cause = failure.getCause();
    if (!(failure instanceof UncheckedIOException) || cause == null) {
      return message;
    }
    return message.equals(cause.toString())
        ? describeCause(cause)
        : message + ": " + describeCause(cause);
  }

  /** Describes file system exceptions whose message is only a path. */
  static String describeCause(Throwable cause) {
    return switch (cause) {
      case FileAlreadyExistsException file -> file.getFile() + " exists and is not a directory";
      case AccessDeniedException file -> "you do not have permission to write " + file.getFile();
      default -> String.valueOf(cause.getMessage());
    };
  }
}
