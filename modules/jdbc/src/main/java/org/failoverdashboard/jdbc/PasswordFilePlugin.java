package org.failoverdashboard.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.postgresql.plugin.AuthenticationPlugin;
import org.postgresql.plugin.AuthenticationRequestType;

/**
 * Reads the password from a group member's password file at each login, so that a rotation needs no
 * restart of the instance.
 */
public final class PasswordFilePlugin implements AuthenticationPlugin {
  /** The environment variable that names the file. */
  public static final String FILE_VARIABLE = "CONTROL_DB_PASSWORD_FILE";

  private final String entryPrefix;
  private final String configuredPassword;

  public PasswordFilePlugin(Properties connection) {
    entryPrefix = "*:*:*:" + connection.getProperty("user") + ":";
    configuredPassword = connection.getProperty("password", "");
  }

  @Override
  public char[] getPassword(AuthenticationRequestType type) {
    try {
      return Files.readAllLines(Path.of(System.getenv().getOrDefault(FILE_VARIABLE, ""))).stream()
          .filter(line -> line.startsWith(entryPrefix))
          .map(line -> line.substring(entryPrefix.length()))
          .findFirst()
          .orElse(configuredPassword)
          .toCharArray();
    } catch (IOException notYetWritten) {
      return configuredPassword.toCharArray();
    }
  }
}
