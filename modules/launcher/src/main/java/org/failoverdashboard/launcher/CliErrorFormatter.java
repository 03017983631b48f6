package org.failoverdashboard.launcher;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.util.stream.Stream;
import org.failoverdashboard.client.Cli;
import org.jspecify.annotations.Nullable;

/** Formats an exception as a command-line error message, with a remedy if one is known. */
final class CliErrorFormatter {
  private static final String NO_SPACE = "No space left on device";

  private CliErrorFormatter() {}

  static String of(RuntimeException failure) {
    String what = withCommandName(what(failure));
    if (mentions(failure, NO_SPACE) && !what.contains("disk")) {
      return what + "\nThe disk is full: free about 1 GB and try again.";
    }
    return what;
  }

  /** Replaces {@code ./failover} with the command name that the user actually ran. */
  static String withCommandName(String text) {
    return text.replace("./failover", Cli.name());
  }

  /** Avoids the class name that a wrapper exception uses as its default message. */
  private static String what(RuntimeException failure) {
    String message = String.valueOf(failure.getMessage());
    Throwable cause = failure.getCause();
    if (!(failure instanceof UncheckedIOException) || cause == null) {
      return message;
    }
    return message.equals(cause.toString()) ? reason(cause) : message + ": " + reason(cause);
  }

  /** Describes file system exceptions whose message is only a path. */
  static String reason(Throwable refused) {
    return switch (refused) {
      case FileAlreadyExistsException file -> file.getFile() + " exists and is not a directory";
      case AccessDeniedException file -> "you do not have permission to write " + file.getFile();
      default -> String.valueOf(refused.getMessage());
    };
  }

  private static boolean mentions(Throwable failure, String words) {
    return causes(failure).anyMatch(cause -> String.valueOf(cause.getMessage()).contains(words));
  }

  private static Stream<Throwable> causes(@Nullable Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause);
  }
}
