package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.embedded.ControlServer;
import org.failoverdashboard.embedded.ProgramSecrets;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.failoverdashboard.regions.api.secrets.SecretTools.Resealed;

/**
 * Implements {@code ./failover rotate-key}, which re-encrypts all stored secrets with a new key.
 * The keys come from the environment or from the data directory. The command is safe to interrupt
 * and run again.
 */
final class RotateKey {
  private static final String KEY = "FAILOVER_SECRET_KEY";
  private static final String PREVIOUS = "FAILOVER_SECRET_KEY_PREVIOUS";
  static final String LEAVING = "leave-unreadable";

  private RotateKey() {}

  static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("data", LEAVING));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException(
          "Usage: ./failover rotate-key [--data DIR] [--leave-unreadable on]");
    }
    Map<String, String> variables = environment.variables();
    if (variables.containsKey(KEY) || variables.containsKey(PREVIOUS)) {
      ofEnvironment(parsed, environment);
    } else {
      ofDirectory(parsed, environment);
    }
  }

  private static void ofEnvironment(Arguments parsed, Environment environment) {
    String key = given(environment, KEY);
    String previous = given(environment, PREVIOUS);
    if (key.equals(previous)) {
      throw new LauncherException(KEY + " and " + PREVIOUS + " are the same key.");
    }
    reseal(parsed, environment, key, previous);
    environment
        .console()
        .say(
            "After every instance has run with the new key for 12 hours (the session"
                + " lifetime), restart them without "
                + PREVIOUS
                + ". Keep the old key for as long as you keep earlier backups, which need it.");
  }

  private static void ofDirectory(Arguments parsed, Environment environment) {
    Path data = Start.dataDirectory(parsed, environment);
    if (!ProgramSecrets.areIn(data)) {
      throw new LauncherException(
          "There is no secrets.properties in "
              + data
              + ". Specify the data directory with --data, or set "
              + KEY
              + " and "
              + PREVIOUS
              + ".");
    }
    StateDirectory.take(data, "Failover Dashboard");
    ProgramSecrets secrets = ProgramSecrets.withNewKey(data);
    reseal(parsed, environment, secrets.secretKey(), String.valueOf(secrets.previousKey()));
    ProgramSecrets.keyReplaced(data, environment.time().now());
    environment
        .console()
        .say("The new key is in " + data.resolve("secrets.properties") + ": back it up.");
  }

  private static String given(Environment environment, String name) {
    String key = environment.variables().getOrDefault(name, "").strip();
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

  private static void reseal(
      Arguments parsed, Environment environment, String key, String previous) {
    Path data = Start.dataDirectory(parsed, environment);
    try (ControlServer control =
        ControlServer.open(Start.settings(data, environment), environment.time())) {
      boolean leaving = parsed.isOn(LEAVING, false);
      tell(SecretTools.reseal(control.dataSource(), key, previous, leaving), environment.console());
    } catch (MissingSecretException e) {
      throw new LauncherException(String.valueOf(e.getMessage()), e);
    } catch (SQLException e) {
      throw new LauncherException(
          "Key rotation failed and nothing was changed. Run it again. Control database"
              + " error: "
              + Sql.why(e),
          e);
    }
  }

  private static void tell(Resealed done, Console console) {
    console.say(
        done.anew().entrySet().stream()
            .map(kind -> kind.getValue() + " " + kind.getKey())
            .collect(Collectors.joining(", ", "Re-encrypted: ", ".")));
    if (!done.left().isEmpty()) {
      console.say(
          "Skipped because neither key decrypts them: " + String.join(", ", done.left()) + ".");
    }
  }
}
