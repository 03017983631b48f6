package org.failoverdashboard.launcher;

import java.nio.file.Path;
import java.util.Optional;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.embedded.InstallationSecrets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the passwords that {@code start} prints only to a terminal. */
@Command(
    name = "passwords",
    description = "Print the initial passwords of admin and of Prometheus.")
final class PasswordsCommand implements LauncherCommand {
  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext context) {
    Path directory = dataOption.resolve(context);
    if (!InstallationSecrets.existIn(directory)) {
      throw new LauncherException(
          "No secrets can be read in %s. Start Failover Dashboard first, and run this command as its user or with sudo."
              .formatted(directory));
    }
    InstallationSecrets secrets = InstallationSecrets.in(directory);
    context
        .console()
        .print(
            "admin    %s\nmetrics  %s"
                .formatted(
                    configured(Setting.ADMIN_PASSWORD, context).orElseGet(secrets::adminPassword),
                    configured(Setting.METRICS_PASSWORD, context)
                        .orElseGet(secrets::metricsPassword)));
  }

  private static Optional<String> configured(Setting setting, CommandContext context) {
    return setting.text(context.variables().get(setting.variable()));
  }
}
