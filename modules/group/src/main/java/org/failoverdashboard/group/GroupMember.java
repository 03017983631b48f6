package org.failoverdashboard.group;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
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
import org.failoverdashboard.group.database.DatabaseController;
import org.failoverdashboard.group.database.InstalledPostgres;
import org.failoverdashboard.group.database.MemberDatabase;
import org.failoverdashboard.group.database.PlacementQuery;
import org.failoverdashboard.group.database.SuperuserLogin;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupDescriber;
import org.failoverdashboard.group.domain.GroupState;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.Invitation;
import org.failoverdashboard.group.domain.Member;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Stagnation;
import org.failoverdashboard.group.network.Heartbeats;
import org.failoverdashboard.group.network.Listener;
import org.failoverdashboard.group.network.MemberKeys;
import org.failoverdashboard.group.network.PrimaryRouter;
import org.failoverdashboard.group.network.Request;
import org.failoverdashboard.group.network.Tunnels;
import org.jspecify.annotations.Nullable;

/**
 * Runs this host's part of a group: Raft, PostgreSQL, Redis and the tunnels to the control primary.
 */
public final class GroupMember implements AutoCloseable {
  private static final Logger LOG = System.getLogger(GroupMember.class.getName());
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

  /** The Failover Dashboard instance on the same host. */
  public interface Instance {
    Heartbeat.Installation installation();

    InstallationSecrets secrets();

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

  @FunctionalInterface
  private interface Task {
    void run() throws IOException, SQLException, InterruptedException;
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
  private final RedisServer redis;
  private final ServerRestarter restarter = new ServerRestarter();
  private final Tunnels tunnels = new Tunnels();
  private final Listener peerListener;
  private final Listener databaseListener = Listener.onLoopback();
  private final Listener replicationListener = Listener.onLoopback();
  private final Listener redisListener = Listener.onLoopback();
  private volatile Heartbeat.@Nullable Placement placement;
  private volatile boolean stopped;
  private final Stagnation summary;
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
    controller = new DatabaseController(shared, postgres, replicationListener.port(), time);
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
            instance,
            databaseListener.port(),
            time));
    controllerThread.start();
    afterEachChange("coordinate", coordinator::step);
    afterEachChange(
        "connections",
        () -> {
          tunnels.closeForbidden();
          heartbeats.subscribeToNewMembers();
        });
    every(Duration.ofMillis(500), "status", this::writeStatus);
    every(Duration.ofSeconds(1), "renew-key", this::renewKey);
    every(Duration.ofSeconds(15), "placement", this::readPlacement);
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
        placement);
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
                case ELECTION -> "electing the control primary.";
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

  private void afterEachChange(String name, Task task) {
    repeat(
        name,
        () -> {
          long observed = shared.changes();
          task.run();
          shared.awaitChange(observed, TICK);
        });
  }

  private void every(Duration interval, String name, Task task) {
    repeat(
        name,
        () -> {
          task.run();
          time.sleep(interval);
        });
  }

  private void repeat(String name, Task task) {
    Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(() -> {
          boolean failing = false;
          while (!stopped) {
            try {
              time.sleep(failing ? Duration.ofSeconds(1) : Duration.ZERO);
              task.run();
              failing = false;
            } catch (IOException | SQLException | RuntimeException e) {
              LOG.log(
                  failing || stopped ? Level.DEBUG : Level.WARNING,
                  "The task %s failed and will be retried: %s".formatted(name, e.getMessage()));
              failing = true;
            } catch (InterruptedException _) {
              return;
            }
          }
        });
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
    stopped = true;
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
