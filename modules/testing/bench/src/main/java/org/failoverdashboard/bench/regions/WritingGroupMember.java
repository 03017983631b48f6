package org.failoverdashboard.bench.regions;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.group.GroupClient;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.group.GroupLog;
import org.failoverdashboard.group.GroupMember;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.domain.GroupException;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.network.Json;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.MemberInstance;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StartCommand;

/**
 * A member process for {@link ElectionScenario}, with a writer in place of the instance. It appends
 * each acknowledged commit to a file: its id, the epoch, and when it was sent and acknowledged.
 */
public record WritingGroupMember(InstallationSecrets secrets, Heartbeat.Installation installation)
    implements GroupMember.Instance {

  private static final String INSERT_SQL =
      "insert into commit values (?, repeat('x', 500)) returning (select max(epoch) from control_epoch)";

  private static final int SIGSTOP = 19;

  /** raise(3). */
  public interface Raise {
    int call(int signal);
  }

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
    Thread.ofPlatform().daemon().start(() -> serveRequests(member, files, time));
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
      if (Files.exists(data.resolve("fill-requested"))) {
        fillSegment(connection);
        Files.delete(data.resolve("fill-requested"));
      }
      time.sleep(Duration.ofMillis(20));
    }
  }

  /** The bytes are random, because the tunnel compresses. Old rows would prolong each rebuild. */
  private static void fillSegment(Connection connection) throws SQLException {
    byte[] bytes = new byte[SegmentTransfer.SEGMENT_BYTES * 6 / 10];
    ThreadLocalRandom.current().nextBytes(bytes);
    Sql.execute(
        connection,
        "create table if not exists filler (bytes bytea)",
        "truncate filler",
        "select pg_switch_wal()");
    Sql.update(connection, "insert into filler values (?)", (Object) bytes);
  }

  private static void serveRequests(GroupMember member, GroupFiles files, Time time) {
    Raise raise =
        PacketDelay.bindFunction(
            Raise.class,
            "raise",
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    // The first call takes longer than some steps.
    raise.call(0);
    Path suspend = files.dataDirectory().resolve("suspend-requested");
    Path accepted = files.dataDirectory().resolve("suspend-accepted");
    Path switchover = files.dataDirectory().resolve("switchover-requested");
    try {
      String self = files.self().id();
      ElectionStep.Target target = null;
      while (true) {
        if (Files.exists(suspend)) {
          target = Json.read(Files.readString(suspend), ElectionStep.Target.class);
          Files.move(suspend, accepted);
        }
        if (Files.exists(switchover)) {
          String name = Files.readString(switchover);
          Files.delete(switchover);
          Thread.ofPlatform()
              .daemon()
              .start(() -> new GroupClient(files).change(view -> view.switchOver(name)));
        }
        if (Files.notExists(accepted)) {
          target = null;
        } else if (target != null && target.isReached(member.view(), self)) {
          raise.call(SIGSTOP);
          target = null;
        }
        time.sleep(Duration.ofMillis(target == null ? 50 : 2));
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("Cannot serve the benchmark's requests.", e);
    }
  }

  @Override
  public void install(InstallationSecrets replacement) {
    throw new GroupException("This benchmark does not rotate keys.");
  }
}
