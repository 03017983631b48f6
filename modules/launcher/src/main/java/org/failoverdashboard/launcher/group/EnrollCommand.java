package org.failoverdashboard.launcher.group;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.DataOption;
import org.failoverdashboard.launcher.LauncherCommand;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.MemberInstance;
import org.failoverdashboard.launcher.StartCommand;
import org.failoverdashboard.launcher.StateDirectory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Checks this host, makes its data directory a member, and starts Failover Dashboard. */
abstract class EnrollCommand implements LauncherCommand {
  @Option(names = "--dry-run", order = 70, description = "Only check this host.")
  boolean dryRun;

  @Option(names = "--no-start", order = 71, description = "Prepare the data directory, and exit.")
  boolean noStart;

  @Mixin DataOption dataOption = new DataOption();

  @picocli.CommandLine.Spec @Nullable CommandSpec spec;

  /** Throws if the command cannot succeed, and changes nothing. */
  abstract void check(DashboardServerSettings settings, CommandContext context) throws IOException;

  /** Returns what the check read from standard input, so that the service's user can repeat it. */
  String input() {
    return "";
  }

  /** Returns the context with which the member starts. */
  abstract CommandContext enroll(DashboardServerSettings settings, CommandContext context)
      throws IOException, SQLException, InterruptedException;

  @Override
  public final void run(CommandContext context) {
    context.validateSettings();
    DashboardServerSettings settings = StartCommand.settings(dataOption.resolve(context), context);
    MemberInstance.rejectExternalDatabase(settings);
    try {
      check(settings, context);
      if (dryRun) {
        context.console().print("This host meets the requirements. Nothing was changed.");
      } else if (!noStart && PackagedService.manages(settings)) {
        PackagedService.enroll(
            Objects.requireNonNull(spec).root().commandLine().getParseResult().originalArgs(),
            input(),
            context);
      } else {
        StateDirectory.lock(
            settings.directory(),
            "Failover Dashboard",
            () -> DashboardServer.checkPrerequisites(settings));
        CommandContext enrolled = enroll(settings, context);
        if (!noStart) {
          StartCommand.runLocked(dataOption, enrolled);
        }
      }
    } catch (IOException | SQLException e) {
      throw new LauncherException(
          "The command failed, and the existing data is unchanged. Remove the cause and run it again: "
              + e,
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("The command was interrupted. Run it again.", e);
    }
  }
}
