package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.failoverdashboard.regions.api.secrets.SecretTools.KeyRotationResult;

/**
 * Implements {@code ./failover rotate-key}, which re-encrypts all stored secrets with a new key.
 * The keys come from the environment or from the data directory. The command is safe to interrupt
 * and run again.
 */
final class RotateKeyCommand {
  private static final String KEY = "FAILOVER_SECRET_KEY";
  private static final String PREVIOUS = "FAILOVER_SECRET_KEY_PREVIOUS";
  static final String LEAVE_UNREADABLE = "leave-unreadable";

  private RotateKeyCommand() {}

  static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments parsed = CliArguments.parse(arguments, Set.of("data", LEAVE_UNREADABLE));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException(
          "Usage: ./failover rotate-key [--data DIR] [--leave-unreadable on]");
    }
    Map<String, String> variables = commandContext.variables();
    if (variables.containsKey(KEY) || variables.containsKey(PREVIOUS)) {
      ofEnvironment(parsed, commandContext);
    } else {
      ofDirectory(parsed, commandContext);
    }
  }

  private static void ofEnvironment(CliArguments parsed, CommandContext commandContext) {
    String key = given(commandContext, KEY);
    String previous = given(commandContext, PREVIOUS);
    if (key.equals(previous)) {
      throw new LauncherException(KEY + " and " + PREVIOUS + " are the same key.");
    }
    reencrypt(parsed, commandContext, key, previous);
    commandContext
        .console()
        .print(
            "After every instance has run with the new key for 12 hours (the session"
                + " lifetime), restart them without "
                + PREVIOUS
                + ". Keep the old key for as long as you keep earlier backups, which need it.");
  }

  private static void ofDirectory(CliArguments parsed, CommandContext commandContext) {
    Path data = StartCommand.dataDirectory(parsed, commandContext);
    if (!InstallationSecrets.existIn(data)) {
      throw new LauncherException(
          "There is no secrets.properties in "
              + data
              + ". Specify the data directory with --data, or set "
              + KEY
              + " and "
              + PREVIOUS
              + ".");
    }
    StateDirectory.lock(data, "Failover Dashboard");
    InstallationSecrets secrets = InstallationSecrets.withNewKey(data);
    reencrypt(parsed, commandContext, secrets.secretKey(), String.valueOf(secrets.previousKey()));
    InstallationSecrets.keyReplaced(data, commandContext.time().now());
    commandContext
        .console()
        .print("The new key is in " + data.resolve("secrets.properties") + ": back it up.");
  }

  private static String given(CommandContext commandContext, String name) {
    String key = commandContext.variables().getOrDefault(name, "").strip();
    if (key.isEmpty()) {
      throw new LauncherException(
          "Set the new key in "
              + KEY
              + " and the old key in "
              + PREVIOUS
              + ", with the same values as on every instance.");
    }
    return key;
  }

  private static void reencrypt(
      CliArguments parsed, CommandContext commandContext, String key, String previous) {
    Path data = StartCommand.dataDirectory(parsed, commandContext);
    try (ControlDatabaseHandle control =
        ControlDatabaseHandle.open(
            StartCommand.settings(data, commandContext), commandContext.time())) {
      boolean leaving = parsed.isOn(LEAVE_UNREADABLE, false);
      printResult(
          SecretTools.reencrypt(control.dataSource(), key, previous, leaving),
          commandContext.console());
    } catch (MissingSecretException e) {
      throw new LauncherException(String.valueOf(e.getMessage()), e);
    } catch (SQLException e) {
      throw new LauncherException(
          "Key rotation failed and nothing was changed. Run it again. Control database"
              + " error: "
              + Sql.errorSummary(e),
          e);
    }
  }

  private static void printResult(KeyRotationResult done, CliConsole console) {
    console.print(
        done.anew().entrySet().stream()
            .map(kind -> kind.getValue() + " " + kind.getKey())
            .collect(Collectors.joining(", ", "Re-encrypted: ", ".")));
    if (!done.left().isEmpty()) {
      console.print(
          "Skipped because neither key decrypts them: " + String.join(", ", done.left()) + ".");
    }
  }
}
