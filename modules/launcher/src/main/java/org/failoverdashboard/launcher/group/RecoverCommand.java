package org.failoverdashboard.launcher.group;

import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.embedded.ControlDatabaseRoles;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.DiskSpace;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.Enrollment;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.JoinToken;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.database.MemberDatabase;
import org.failoverdashboard.group.database.SuperuserLogin;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.MemberInstance;
import org.failoverdashboard.launcher.backup.GroupTransfer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "recover",
    description = {
      "Start a new group from this member's data, after the other two are lost.",
      "Recent changes may be missing, so every cluster is paused."
    })
final class RecoverCommand extends EnrollCommand {
  @Option(
      names = "--yes",
      description = "Confirm that the other members will never run again with their data.")
  boolean confirmed;

  @Override
  void check(DashboardServerSettings settings, CommandContext context) throws IOException {
    GroupFiles files = GroupFiles.in(settings.directory());
    GroupClient client = new GroupClient(files);
    for (Member member : files.state().members()) {
      if (!member.id().equals(files.self().id()) && client.responds(member)) {
        throw new LauncherException(
            member.name()
                + " is running, so nothing was changed. Two members need no recovery; see ./failover group status.");
      }
    }
    InstalledPostgres.ofVersion(
        files.state().postgresVersion(), MemberInstance.configuredPostgres(context));
    if (Files.notExists(files.postgres().resolve("PG_VERSION"))) {
      throw new LauncherException(
          "This member has no copy of the control database. Recover on another member, or restore a backup into a new directory.");
    }
    DiskSpace.requireForCopy(files.postgres(), "The recovery");
    if (!confirmed && !dryRun) {
      throw new LauncherException(
          "Nothing was changed. If the other two members run again, they can act on each cluster until the new group has written its ownership marker there. Make sure that they cannot run, then add --yes.");
    }
  }

  @Override
  CommandContext enroll(DashboardServerSettings settings, CommandContext context)
      throws IOException, SQLException, InterruptedException {
    GroupFiles files = GroupFiles.in(settings.directory());
    String configured = MemberInstance.configuredPostgres(context);
    PostgresSettings postgres =
        MemberDatabase.settings(
            files.postgres(),
            InstalledPostgres.ofVersion(files.state().postgresVersion(), configured),
            InstallationSecrets.in(settings.directory()));
    MemberDatabase database = new MemberDatabase(postgres, context.time());
    GroupTransfer transfer;
    try {
      database.detach();
      transfer =
          GroupTransfer.backUp(
              new SuperuserLogin(postgres)
                  .dataSource(postgres.port(), ControlDatabaseRoles.DATABASE, Duration.ZERO),
              settings,
              context);
    } finally {
      database.stop();
    }
    Member self = files.self();
    JoinToken token =
        new Enrollment(
                settings.directory(), self.name(), self.region(), self.address(), context.time())
            .create(InstalledPostgres.newest(configured), transfer::loadPaused);
    context
        .console()
        .print(
            "This host is the only member of a new group. Every cluster is paused: check each one, then resume it.\n"
                + GroupCommand.invitation(token));
    return context;
  }
}
