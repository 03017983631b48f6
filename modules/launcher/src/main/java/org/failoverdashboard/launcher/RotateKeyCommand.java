package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.Platform;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.failoverdashboard.regions.standalone.SecretTools.KeyRotationResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code ./failover rotate-key}, which re-encrypts all stored secrets with a new key.
 * The keys come from the environment or from the data directory. The command is safe to interrupt
 * and run again.
 */
@Command(
    name = "rotate-key",
    description = {
      "Re-encrypt all stored secrets with a new key.",
      "See docs/reference/security.md."
    })
final class RotateKeyCommand implements LauncherCommand {
  private static final String KEY_VARIABLE = "FAILOVER_SECRET_KEY";
  private static final String PREVIOUS_KEY_VARIABLE = "FAILOVER_SECRET_KEY_PREVIOUS";

  @Option(
      names = "--leave-unreadable",
      paramLabel = "on|off",
      description = "Skip secrets that neither key decrypts.")
  OnOff leaveUnreadable = OnOff.OFF;

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext commandContext) {
    Map<String, String> variables = commandContext.variables();
    if (variables.containsKey(KEY_VARIABLE) || variables.containsKey(PREVIOUS_KEY_VARIABLE)) {
      rotateFromEnvironment(commandContext);
    } else {
      rotateInDataDirectory(commandContext);
    }
    GroupFiles group = GroupFiles.in(dataOption.resolve(commandContext));
    if (group.exists()) {
      rotatePasswords(group, commandContext);
    }
  }

  /** Only adds a password to the history. The members then change the roles. */
  private static void rotatePasswords(GroupFiles group, CommandContext commandContext) {
    GroupClient client = new GroupClient(group);
    CliConsole console = commandContext.console();
    if (!client.view().allRespond()) {
      console.print(
          "WARNING: The control database's passwords were not rotated, because a member is unavailable. Run the command again when all members run.");
      return;
    }
    client.sharePasswords(InstallationSecrets.in(group.dataDirectory()).withNextPassword());
    if (!commandContext.await(
        Duration.ofMinutes(1),
        Duration.ofMillis(200),
        () -> !InstallationSecrets.in(group.dataDirectory()).hasPendingPassword())) {
      throw new LauncherException(
          "The key was rotated, but the control database still has its old passwords. The members change them when all are healthy and no operation runs. See ./failover group status.");
    }
    console.print("The control database's passwords were rotated.");
  }

  private void rotateFromEnvironment(CommandContext commandContext) {
    String newKey = requireVariable(commandContext, KEY_VARIABLE);
    String previousKey = requireVariable(commandContext, PREVIOUS_KEY_VARIABLE);
    if (newKey.equals(previousKey)) {
      throw new LauncherException(
          KEY_VARIABLE + " and " + PREVIOUS_KEY_VARIABLE + " are the same key.");
    }
    reencryptSecrets(commandContext, newKey, previousKey);
    commandContext
        .console()
        .print(
            "After every instance has run with the new key for 12 hours (the session lifetime), restart them without %s. Keep the old key for as long as you keep earlier backups, which need it."
                .formatted(PREVIOUS_KEY_VARIABLE));
  }

  private void rotateInDataDirectory(CommandContext commandContext) {
    Path dataDir = dataOption.resolve(commandContext);
    if (!InstallationSecrets.existIn(dataDir)) {
      throw new LauncherException(
          "There is no secrets.properties in %s. Specify the data directory with --data, or set %s and %s."
              .formatted(dataDir, KEY_VARIABLE, PREVIOUS_KEY_VARIABLE));
    }
    if (!GroupFiles.in(dataDir).exists()) {
      StateDirectory.lock(dataDir, "Failover Dashboard");
    }
    Consumer<InstallationSecrets> distribute = distribution(dataDir, commandContext);
    InstallationSecrets secrets = InstallationSecrets.withNewKey(dataDir);
    distribute.accept(secrets);
    reencryptSecrets(commandContext, secrets.secretKey(), String.valueOf(secrets.previousKey()));
    InstallationSecrets.keyReplaced(dataDir, commandContext.time().now());
    distribute.accept(InstallationSecrets.in(dataDir));
    commandContext
        .console()
        .print("The new key is in " + dataDir.resolve("secrets.properties") + ": back it up.");
  }

  /**
   * Returns what sends the keys to each member of a group. Their instances restart one at a time.
   */
  private static Consumer<InstallationSecrets> distribution(
      Path dataDir, CommandContext commandContext) {
    if (!GroupFiles.in(dataDir).exists()) {
      return _ -> {};
    }
    Platform.refuseRoot(dataDir);
    GroupClient client = new GroupClient(GroupFiles.in(dataDir));
    GroupView view = client.view();
    if (!view.allKnowState() || !view.hasWritablePrimary()) {
      throw new LauncherException(
          "The key was not changed, because a member is unavailable. See ./failover group status.");
    }
    return secrets ->
        client
            .view()
            .state()
            .members()
            .forEach(member ->
                commandContext
                    .console()
                    .step(
                        "Updating the keys of " + member.name(),
                        () -> client.install(member, secrets)));
  }

  private static String requireVariable(CommandContext commandContext, String name) {
    String key = commandContext.variables().getOrDefault(name, "").strip();
    if (key.isEmpty()) {
      throw new LauncherException(
          "Set the new key in %s and the old key in %s, with the same values as on every instance."
              .formatted(KEY_VARIABLE, PREVIOUS_KEY_VARIABLE));
    }
    return key;
  }

  private void reencryptSecrets(CommandContext commandContext, String key, String previous) {
    Path dataDir = dataOption.resolve(commandContext);
    try (ControlDatabaseHandle control = commandContext.openControlDatabase(dataDir)) {
      boolean skipUnreadable = leaveUnreadable == OnOff.ON;
      printResult(
          SecretTools.reencrypt(control.dataSource(), key, previous, skipUnreadable),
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

  private static void printResult(KeyRotationResult result, CliConsole console) {
    console.print(
        result.anew().entrySet().stream()
            .map(kind -> kind.getValue() + " " + kind.getKey())
            .collect(Collectors.joining(", ", "Re-encrypted: ", ".")));
    if (!result.left().isEmpty()) {
      console.print(
          "Skipped because neither key decrypts them: " + String.join(", ", result.left()) + ".");
    }
  }
}
