package org.failoverdashboard.group;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.ControlDatabaseRoles;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.embedded.ServerRestarter;
import org.failoverdashboard.group.database.CommitProbe;
import org.failoverdashboard.group.database.DatabaseController;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.database.MemberDatabase;
import org.failoverdashboard.group.database.MemberDisk;
import org.failoverdashboard.group.database.PlacementQuery;
import org.failoverdashboard.group.database.SuperuserLogin;
import org.failoverdashboard.group.database.Upkeep;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupDescriber;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Health;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Invitation;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Stagnation;
import org.failoverdashboard.group.network.Heartbeats;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PortProbe;
import org.failoverdashboard.group.network.PrimaryRouter;
import org.failoverdashboard.group.network.Request;
import org.failoverdashboard.group.network.Tunnels;
import org.jspecify.annotations.Nullable;

/**
 * Runs this host's part of a group: Raft, PostgreSQL, Redis and the tunnels to the control primary.
 */
public final class GroupMember implements AutoCloseable {
  private static final Logger LOG = System.getLogger(GroupMember.class.getName());

  /** A disk that has just recovered may fail again. */
  private static final Duration DISK_RECOVERY_TIME = Duration.ofSeconds(30);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

  /** The Failover Dashboard instance on the same host. */
  public interface Instance {
    Heartbeat.Installation installation();

    InstallationSecrets secrets();

    /** Returns the settings that a joining member receives. */
    default Map<String, String> sharedSettings() {
      return Map.of();
    }

    /** Stores the secrets, and returns when the instance uses them. */
    void install(InstallationSecrets secrets);

    /**
     * Returns why the instance could not run a failover, such as "does not respond". Must not
     * block.
     */
    default Optional<String> problem() {
      return Optional.empty();
    }
  }

  private final GroupFiles files;
  private final Instance instance;
  private final Time time;
  private final MemberKeys keys;
  private final MemberState shared;
  private final Coordinator coordinator;
  private final Heartbeats heartbeats;
  private final PostgresSettings postgres;
  private final DatabaseController controller;
  private final Thread controllerThread;
  private final String name;
  private final MemberTasks tasks;
  private final MemberDisk disk;
  private final CommitProbe commits;
  private final Upkeep upkeep;
  private final List<PortProbe> portProbes;
  private final RedisServer redis;
  private final ServerRestarter restarter = new ServerRestarter();
  private final Tunnels tunnels = new Tunnels();
  private final Listener peerListener;
  private final Listener databaseListener = Listener.onLoopback();
  private final Listener replicationListener = Listener.onLoopback();
  private final Listener redisListener = Listener.onLoopback();
  private volatile Heartbeat.@Nullable Placement placement;
  private volatile long diskFitNanos;
  private final Stagnation summary;
  private boolean withdrawn;
  private String loggedSummary = "";

  public GroupMember(GroupFiles files, InstalledPostgres programs, Instance instance, Time time)
      throws IOException {
    this.files = files;
    this.instance = instance;
    this.time = time;
    summary = new Stagnation(time);
    keys = new MemberKeys(files.key());
    shared = new MemberState(files.self().id(), files.state(), this::store, this::details, time);
    coordinator = new Coordinator(files, shared, keys, time);
    heartbeats = new Heartbeats(shared, keys, time);
    postgres = MemberDatabase.settings(files.postgres(), programs, instance.secrets());
    name = files.self().name();
    tasks = new MemberTasks(shared, time);
    disk = new MemberDisk(files.root(), shared, time);
    diskFitNanos = time.nanoTime();
    commits = new CommitProbe(shared, postgres, databaseListener.port(), time);
    portProbes =
        List.of(new PortProbe(shared, keys, 0, time), new PortProbe(shared, keys, 1, time));
    upkeep = new Upkeep(name, postgres, programs, shared);
    controller = new DatabaseController(shared, postgres, disk, replicationListener.port(), time);
    controllerThread =
        Thread.ofPlatform().daemon().name("control-database").unstarted(controller::run);
    redis =
        new RedisServer(
            new RedisSettings(
                files.root().resolve("redis"),
                PortAllocator.shared().next(),
                instance.secrets().redisPassword(),
                false),
            time);
    peerListener = new Listener(Listener.bindAddress(files.self().address()));
  }

  /** Returns without waiting for a primary. */
  public void start() throws IOException {
    disk.restorePositions();
    Retirement retirement = new Retirement(files, shared);
    retirement.restore();
    withdrawIfDismissed();
    coordinator.startRaft();
    redis.start();
    restarter.watch(
        "Redis", redis::isRunning, redis::start, message -> LOG.log(Level.WARNING, message));
    PrimaryRouter router = new PrimaryRouter(shared, keys, tunnels, postgres.port(), redis.port());
    databaseListener.start(socket -> router.route(socket, Request.DATABASE));
    replicationListener.start(socket -> router.route(socket, Request.REPLICATION));
    redisListener.start(socket -> router.route(socket, Request.REDIS));
    peerListener.start(
        new RequestHandler(
            shared,
            keys,
            coordinator,
            heartbeats,
            router,
            retirement,
            instance,
            databaseListener.port(),
            time));
    controllerThread.start();
    tasks.afterEachChange("coordinate", coordinator::step);
    tasks.afterEachChange(
        "connections",
        () -> {
          tunnels.closeForbidden();
          heartbeats.subscribeToNewMembers();
          withdrawIfDismissed();
        });
    tasks.every(Duration.ofMillis(500), "status", this::writeStatus);
    tasks.every(Duration.ofSeconds(1), "renew-key", this::renewKey);
    tasks.every(Duration.ofSeconds(15), "placement", this::readPlacement);
    tasks.every(Duration.ofMillis(500), "test-commits", commits::probe);
    portProbes.forEach(it -> tasks.every(Duration.ofMillis(300), "probe-port", it::run));
    tasks.every(Duration.ofSeconds(1), "store-positions", disk::storePositions);
    tasks.every(Duration.ofSeconds(10), "upkeep", upkeep::run);
    tasks.every(Duration.ofSeconds(1), "retire-former-members", retirement::notifyFormerMembers);
  }

  /** Returns the settings with which a client on this host reaches the control primary. */
  public static Map<String, String> databaseVariables(int port, InstallationSecrets secrets) {
    Map<String, String> variables = new HashMap<>(ControlDatabaseRoles.variables(port, secrets));
    // The tunnel is encrypted, and a request for TLS would cost a round trip.
    variables.put(Setting.DB_TLS.variable(), "disable");
    // A login may wait for a promotion.
    variables.put("CONTROL_DB_LOGIN_TIMEOUT", "6s");
    return variables;
  }

  public int databasePort() {
    return databaseListener.port();
  }

  public String redisUrl() {
    return "redis://:%s@127.0.0.1:%d"
        .formatted(instance.secrets().redisPassword(), redisListener.port());
  }

  public GroupView view() {
    return shared.view();
  }

  private MemberState.Details details() {
    return new MemberState.Details(
        coordinator.isLeader(),
        coordinator.voters(),
        keys.fingerprints(),
        instance.installation(),
        placement,
        health());
  }

  private Health health() {
    List<String> problems = new ArrayList<>();
    disk.problem()
        .ifPresent(it -> {
          diskFitNanos = time.nanoTime() + DISK_RECOVERY_TIME.toNanos();
          problems.add("The disk of %s %s.".formatted(name, it));
        });
    upkeep.problem().ifPresent(problems::add);
    instance.problem().ifPresent(it -> problems.add("The instance on %s %s.".formatted(name, it)));
    if (!redis.isRunning()) {
      problems.add("Redis does not run on %s; see the log there.".formatted(name));
    }
    portProbes.forEach(it -> it.problem(name).ifPresent(problems::add));
    problems.addAll(coordinator.problems());
    problems.addAll(heartbeats.duplicates());
    return new Health(
        time.nanoTime() - diskFitNanos >= 0 && !controller.failsRepeatedlyAsPrimary(),
        commits.result(),
        disk.freeBytes(),
        shared.dismissal().isEmpty() ? problems : List.of(shared.dismissal()),
        upkeep.warnings());
  }

  /** The instance goes on, and shows the reason. */
  private void withdrawIfDismissed() throws IOException {
    if (!withdrawn && !shared.dismissal().isEmpty()) {
      withdrawn = true;
      controller.stop();
      coordinator.close();
    }
  }

  private void store(GroupState state) {
    files.save(state);
    Epoch epoch = state.epoch();
    if (!epoch.equals(shared.epoch())) {
      String primary = state.primary().map(Member::name).orElse("");
      LOG.log(
          Level.INFO,
          "Epoch "
              + epoch.number()
              + ": "
              + switch (epoch.phase()) {
                case ELECTION ->
                    state.slowPrimaries().equals(shared.state().slowPrimaries())
                        ? "electing the control primary."
                        : "replacing the control primary, because its commits fail or are too slow.";
                case PROMOTION -> "promoting " + primary + ".";
                case CONFIRMED -> primary + " is the control primary.";
              });
    }
  }

  private void writeStatus() throws IOException {
    GroupStatus status = GroupDescriber.describe(view(), time.now());
    // States that pass within seconds, as at startup, would be false alarms.
    if (summary.observe(status.summary()).toSeconds() >= 3
        && !status.summary().equals(loggedSummary)) {
      loggedSummary = status.summary();
      LOG.log(Level.INFO, loggedSummary);
    }
    files.save(status);
  }

  /** An open join token names the current key, and an absent member would not learn the new one. */
  private void renewKey() throws IOException {
    GroupView view = view();
    Invitation invitation = view.state().invitation();
    if (view.allKnowState() && (invitation == null || !invitation.isOpen(time.now()))) {
      keys.renew(time.now(), view.state().member(shared.id()).map(Member::keys).orElse(List.of()));
    }
  }

  private void readPlacement() throws SQLException {
    placement =
        shared.database().role() == Role.PRIMARY
            ? PlacementQuery.read(
                new SuperuserLogin(postgres)
                    .dataSource(postgres.port(), ControlDatabaseRoles.DATABASE, STOP_TIMEOUT))
            : null;
  }

  /**
   * Stops in order. A primary first sends all its WAL, and stays in Raft until its successor is
   * elected.
   */
  @Override
  public void close() {
    boolean hasSuccessor = view().toleratesLoss();
    controller.stop();
    try {
      controllerThread.join(STOP_TIMEOUT.toMillis());
      shared.await(
          () -> !hasSuccessor || !shared.epoch().primary().equals(shared.id()), STOP_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    kill();
  }

  /** Stops without notice to the other members. */
  public void kill() {
    tasks.stop();
    heartbeats.stop();
    List.of(peerListener, databaseListener, replicationListener, redisListener)
        .forEach(Listener::close);
    controller.kill();
    restarter.close();
    redis.close();
    try {
      coordinator.close();
      controllerThread.join(STOP_TIMEOUT.toMillis());
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Raft did not stop in order: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
