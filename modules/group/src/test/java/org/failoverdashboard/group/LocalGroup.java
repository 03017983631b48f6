package org.failoverdashboard.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.database.MemberDatabase;
import org.failoverdashboard.group.database.SuperuserLogin;
import org.failoverdashboard.group.domain.GroupDescriber;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Member;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Members in this process, with the distribution's PostgreSQL and real TLS, and without Liberty.
 */
final class LocalGroup implements AutoCloseable {
  static final Heartbeat.Installation INSTALLATION = new Heartbeat.Installation("1.0", Map.of());
  private static final InstalledPostgres POSTGRES = InstalledPostgres.newest("");

  final Map<String, GroupMember> running = new ConcurrentHashMap<>();
  final List<String> log = new CopyOnWriteArrayList<>();
  volatile Duration clockOffset = Duration.ZERO;

  private final Path directory = TempDirectories.passable("failover-group");
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicLong nextId = new AtomicLong();
  private final Map<String, HostPort> addresses = new HashMap<>();
  private final Time time =
      new Time() {
        @Override
        public Instant now() {
          return Instant.now().plus(clockOffset);
        }

        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
          Thread.sleep(duration);
        }
      };

  private record StoredSecrets(Path directory, Heartbeat.Installation installation)
      implements GroupMember.Instance {
    @Override
    public InstallationSecrets secrets() {
      return InstallationSecrets.in(directory);
    }

    @Override
    public void install(InstallationSecrets secrets) {
      secrets.saveIn(directory);
    }
  }

  JoinToken create(String name) throws Exception {
    GroupLog.configure(
        new GroupFiles(directory),
        line -> {
          log.add(line);
          System.out.println(line);
        });
    JoinToken token = enrollment(name).create(POSTGRES, _ -> {});
    start(name);
    Eventually.holds("a primary", () -> running.get(name).view().hasWritablePrimary());
    Sql.execute(database(name), "create table acknowledged (id bigint primary key)");
    return token;
  }

  void join(String name, JoinToken token) throws Exception {
    enrollment(name).join(JoinToken.parse(token.text()), INSTALLATION);
    start(name);
  }

  JoinToken invite(String member) {
    return client(member).invite(Instant.now().plus(Enrollment.TOKEN_LIFETIME));
  }

  Enrollment enrollment(String name) {
    return new Enrollment(
        directory.resolve(name),
        name,
        "region-" + name,
        addresses.computeIfAbsent(name, _ -> twoPorts()),
        time);
  }

  static HostPort twoPorts() {
    int port = PortAllocator.shared().next();
    return PortAllocator.shared().next() == port + 1 ? new HostPort("127.0.0.1", port) : twoPorts();
  }

  GroupFiles files(String name) {
    return GroupFiles.in(directory.resolve(name));
  }

  GroupClient client(String name) {
    return new GroupClient(files(name));
  }

  void start(String name) throws IOException {
    running.put(
        name,
        new GroupMember(
            files(name), POSTGRES, new StoredSecrets(directory.resolve(name), INSTALLATION), time));
    running.get(name).start();
  }

  void kill(String name) {
    running.remove(name).kill();
  }

  GroupView view() {
    return running.values().iterator().next().view();
  }

  String summary(String name) {
    return GroupDescriber.describe(running.get(name).view(), time.now()).summary();
  }

  /** Every running member must give this cause. */
  void awaitCause(String cause) {
    for (String name : running.keySet()) {
      Eventually.holds(
          () -> cause + " in: " + summary(name),
          Eventually.TIMEOUT,
          () -> summary(name).contains(cause));
    }
  }

  /** Bypasses the tunnels. */
  DataSource ownServer(String name) throws IOException {
    Path data = files(name).postgres();
    return new SuperuserLogin(
            MemberDatabase.settings(
                data, POSTGRES, InstallationSecrets.in(directory.resolve(name))))
        .dataSource(
            Integer.parseInt(Files.readAllLines(data.resolve("postmaster.pid")).get(3).strip()),
            "postgres",
            Duration.ofSeconds(10));
  }

  String primary() {
    return view().state().primary().map(Member::name).orElse("");
  }

  List<String> standbys() {
    return running.keySet().stream().filter(it -> !it.equals(primary())).toList();
  }

  DataSource database(String name) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(
        "jdbc:postgresql://127.0.0.1:%d/failover?socketTimeout=3&sslmode=disable"
            .formatted(running.get(name).databasePort()));
    source.setUser("failover_owner");
    source.setPassword(
        InstallationSecrets.in(directory.resolve(name)).passwordOf("failover_owner"));
    return source;
  }

  boolean commits(String name) {
    long id = nextId.incrementAndGet();
    try {
      Sql.update(database(name), "insert into acknowledged values (?)", id);
      return acknowledged.add(id);
    } catch (SQLException _) {
      return false;
    }
  }

  /** Every running member must commit, and read every row that was ever acknowledged. */
  void awaitCommits() throws SQLException {
    for (String name : running.keySet()) {
      Eventually.holds(
          () -> "a commit through " + name + ": " + view(),
          Eventually.TIMEOUT,
          () -> commits(name));
      assertThat(Sql.list(database(name), "select id from acknowledged", row -> row.getLong(1)))
          .containsAll(acknowledged);
    }
  }

  void awaitProtection() throws SQLException {
    Eventually.holds(
        () -> "protection: " + view(),
        Duration.ofSeconds(90),
        () ->
            running.values().stream()
                .allMatch(it -> GroupDescriber.describe(it.view(), time.now()).tolerant()));
    awaitCommits();
  }

  @Override
  public void close() {
    running.values().forEach(GroupMember::kill);
    TempDirectories.delete(directory);
  }
}
