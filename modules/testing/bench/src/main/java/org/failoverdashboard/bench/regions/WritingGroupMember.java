package org.failoverdashboard.bench.regions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.GroupLog;
import org.failoverdashboard.group.GroupMember;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.MemberInstance;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StartCommand;

/**
 * A member process for {@link GroupBench}, with a writer in place of the instance. It appends each
 * acknowledged commit to a file: its id, the epoch, and when it was sent and acknowledged.
 */
public record WritingGroupMember(InstallationSecrets secrets, Heartbeat.Installation installation)
    implements GroupMember.Instance {

  private static final String INSERT_SQL =
      "insert into commit values (?, repeat('x', 500)) returning (select max(epoch) from control_epoch)";

  public static void main(String[] arguments) throws Exception {
    Time time = new SystemTime();
    Path data = Path.of(arguments[0]);
    GroupFiles files = GroupFiles.in(data);
    GroupLog.configure(files, System.out::println);
    InstallationSecrets secrets = InstallationSecrets.in(data);
    InstalledPostgres postgres = InstalledPostgres.newest("");
    GroupMember member =
        new GroupMember(
            files,
            postgres,
            new WritingGroupMember(
                secrets,
                MemberInstance.installationOf(
                    StartCommand.settings(data, CommandContext.ofProcess()))),
            time);
    ShutdownHook.register("stop-member", member::close);
    member.start();
    while (true) {
      try (Connection connection =
          DriverManager.getConnection(
              "jdbc:postgresql://127.0.0.1:%d/postgres?sslmode=disable&socketTimeout=60"
                  .formatted(member.databasePort()),
              "postgres",
              secrets.controlPassword())) {
        Sql.execute(connection, "create table if not exists commit (id bigint, padding text)");
        write(connection, data, time);
      } catch (SQLException _) {
        time.sleep(Duration.ofMillis(100));
      }
    }
  }

  /** Linux has one monotonic clock for all processes, so the send time also serves as the id. */
  private static void write(Connection connection, Path data, Time time)
      throws SQLException, IOException, InterruptedException {
    while (true) {
      long sent = time.nanoTime();
      long epoch = Sql.one(connection, INSERT_SQL, row -> row.getLong(1), sent);
      Files.writeString(
          data.resolve("acknowledged"),
          "%d %d %d\n".formatted(sent, time.nanoTime(), epoch),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      if (Files.exists(data.resolve("dump-requested"))) {
        Files.write(
            data.resolve("stored"),
            Sql.list(connection, "select id from commit", row -> row.getString(1)));
        Files.delete(data.resolve("dump-requested"));
      }
      time.sleep(Duration.ofMillis(20));
    }
  }

  @Override
  public void install(InstallationSecrets replacement) {
    throw new GroupException("This benchmark does not rotate keys.");
  }
}
