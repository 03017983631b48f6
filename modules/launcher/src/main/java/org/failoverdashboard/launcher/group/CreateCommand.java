package org.failoverdashboard.launcher.group;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.function.IntConsumer;
import org.failoverdashboard.common.network.LocalAddress;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.DiskSpace;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.group.Enrollment;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.JoinToken;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.MemberInstance;
import org.failoverdashboard.launcher.backup.ControlDatabaseUpgrade;
import org.failoverdashboard.launcher.backup.GroupTransfer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "create",
    description = {
      "Make this host the first member, and print a join token.",
      "An existing installation keeps its data, after a backup."
    })
final class CreateCommand extends EnrollCommand {
  @Mixin MemberOptions options = new MemberOptions();

  @Override
  void check(DashboardServerSettings settings, CommandContext context) throws IOException {
    if (GroupFiles.in(settings.directory()).exists()) {
      throw new LauncherException(
          settings.directory()
              + " already belongs to a group. Run it with ./failover start, and get a token with ./failover group invite.");
    }
    InstalledPostgres.newest(MemberInstance.configuredPostgres(context));
    enrollment(settings, context).check();
    DiskSpace.requireForCopy(settings.directory().resolve("control"), "Creating the group");
  }

  @Override
  CommandContext enroll(DashboardServerSettings settings, CommandContext context)
      throws IOException, SQLException {
    IntConsumer load = port -> GroupTransfer.migrate(port, settings, context);
    ControlDatabaseUpgrade.run(settings, context, BinaryCache.of(ProcessUser.detect()));
    if (Files.exists(settings.directory().resolve("control"))) {
      try (ControlDatabaseHandle control = context.openControlDatabase(settings.directory())) {
        load = GroupTransfer.backUp(control.dataSource(), settings, context)::load;
      }
    }
    JoinToken token =
        enrollment(settings, context)
            .create(InstalledPostgres.newest(MemberInstance.configuredPostgres(context)), load);
    context
        .console()
        .print(
            "This host is the first member. The group is protected once two more have joined.\n"
                + GroupCommand.invitation(token));
    return context;
  }

  private Enrollment enrollment(DashboardServerSettings settings, CommandContext context) {
    return options.enrollment(
        settings,
        () -> {
          throw new LauncherException(
              "Give the address at which the other members reach this host, such as --address "
                  + LocalAddress.any()
                  + ".");
        },
        context.time());
  }
}
