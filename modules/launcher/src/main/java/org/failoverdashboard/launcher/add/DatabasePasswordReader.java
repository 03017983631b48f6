package org.failoverdashboard.launcher.add;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the database password from a file, the environment or a prompt. It is never an argument,
 * because other local users can see arguments.
 */
final class DatabasePasswordReader {
  private static final String PASSWORD_VARIABLE = "PGPASSWORD";
  private static final String STANDARD_INPUT = "-";

  private DatabasePasswordReader() {}

  static String read(@Nullable String file, CommandContext commandContext) {

    if (file != null) {
      return readFirstLine(file);
    }
    String environmentPassword = commandContext.variables().get(PASSWORD_VARIABLE);
    if (environmentPassword != null) {
      return environmentPassword;
    }
    java.io.Console terminal = System.console();
    char[] enteredPassword =
        terminal != null && terminal.isTerminal()
            ? terminal.readPassword("Password of the database user: ")
            : null;
    if (enteredPassword == null) {
      throw new LauncherException(
          "The password of the database user is missing. Set "
              + PASSWORD_VARIABLE
              + ", or use --password-file FILE (- for standard input).");
    }
    return new String(enteredPassword);
  }

  private static String readFirstLine(String file) {
    try {
      byte[] bytes =
          file.equals(STANDARD_INPUT)
              ? System.in.readAllBytes()
              : Files.readAllBytes(Path.of(file));
      String password =
          new String(bytes, StandardCharsets.UTF_8).lines().findFirst().orElse("").strip();
      if (password.isEmpty()) {
        throw new LauncherException("There is no password in the first line of " + file + ".");
      }
      return password;
    } catch (IOException e) {
      throw new LauncherException(
          "The password cannot be read from "
              + file
              + ". Check that the file exists and is readable.",
          e);
    }
  }
}
