package org.failoverdashboard.bench.crashes;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Kills Failover Dashboard and its control database at random times under REST load, then checks
 * that all acknowledged events were stored.
 */
public final class InstanceCrashTrial {
  private static final int MAX_UPTIME_MS = 3_000;
  private static final int MAX_DOWNTIME_MS = 2_000;

  /** Now and then both at once. */
  private static final int KILL_BOTH_PERIOD = 5;

  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final DashboardServerSettings settings;
  private final CommandContext commandContext;
  private final long seed;
  private final SplittableRandom random;
  private int instanceKills;
  private int databaseKills;

  public InstanceCrashTrial(Path directory, long seed, CommandContext commandContext) {
    this.settings =
        DashboardServerSettings.onFreePorts(
            commandContext.repository(),
            directory,
            // What people are answered here comes from one person.
            Map.of("FAILOVER_LIMITS_REQUESTS_PER_SECOND", "0"));
    this.commandContext = commandContext;
    this.seed = seed;
    this.random = new SplittableRandom(seed);
  }

  /** Kills so often, and leaves nothing running. */
  public CrashTrialResult run(int kills) {
    DashboardServer dashboardServer = DashboardServer.start(settings, commandContext.time());
    try {
      dashboardServer.awaitReady();
      return runKills(dashboardServer, kills);
    } catch (SQLException e) {
      throw new LauncherException("The benchmark failed: " + e.getMessage(), e);
    } finally {
      dashboardServer.kill();
    }
  }

  private CrashTrialResult runKills(DashboardServer dashboardServer, int kills)
      throws SQLException {
    UUID incidentId = createIncident();

    try (NoteClients clients =
        NoteClients.start(dashboardServer, incidentId, commandContext.time())) {
      for (int i = 0; i < kills; i++) {
        awaitAcknowledgment(clients);
        commandContext.pause(Duration.ofMillis(random.nextInt(MAX_UPTIME_MS)));
        killProcesses(dashboardServer, i);
      }
      awaitAcknowledgment(clients);
      clients.close();
      return buildResult(clients.acknowledgedIds(), clients.unacknowledgedCount());
    }
  }

  private void killProcesses(DashboardServer dashboardServer, int round) {
    boolean killBoth = round % KILL_BOTH_PERIOD == KILL_BOTH_PERIOD - 1;
    boolean killInstance = killBoth || round % 2 == 0;
    boolean killDatabase = killBoth || round % 2 == 1;
    PostgresServer database = Objects.requireNonNull(dashboardServer.database());
    if (killInstance) {
      dashboardServer.liberty().kill();
      instanceKills++;
    }
    if (killDatabase) {
      database.killHost();
      databaseKills++;
    }
    commandContext.pause(Duration.ofMillis(random.nextInt(MAX_DOWNTIME_MS)));
    if (killInstance) {
      await("The HTTP port is free", () -> tryStart(() -> dashboardServer.liberty().start()));
    }
    if (killDatabase) {
      commandContext.pause(Duration.ofMillis(random.nextInt(MAX_DOWNTIME_MS)));
      await("The control database starts again", () -> tryStart(database::start));
    }
  }

  /** What was killed may hold its port or its memory a moment longer. */
  private static boolean tryStart(Runnable start) {
    try {
      start.run();
      return true;
    } catch (EmbeddedServerException e) {
      return false;
    }
  }

  private void awaitAcknowledgment(NoteClients clients) {
    int initialCount = clients.acknowledgedCount();
    await("A request succeeds", () -> clients.acknowledgedCount() > initialCount);
  }

  private void await(String description, BooleanSupplier condition) {
    if (!commandContext.await(RECOVERY_TIMEOUT, POLL_INTERVAL, condition)) {
      throw new LauncherException(
          description + " not within " + RECOVERY_TIMEOUT.toMinutes() + " min; seed " + seed);
    }
  }

  /** Something that notes can be added to, from before Failover Dashboard looks. */
  private UUID createIncident() throws SQLException {
    IdGenerator idGenerator = new UuidV7(commandContext.time(), random.split());
    UUID incidentId = idGenerator.next();
    try (ControlDatabaseHandle control =
        ControlDatabaseHandle.open(settings, commandContext.time())) {
      new StandaloneHistory(control.dataSource(), "bench", commandContext.time())
          .append(
              List.of(
                  phaseEvent(idGenerator, incidentId, "incident.suspected"),
                  phaseEvent(idGenerator, incidentId, "incident.recovered")));
    }
    return incidentId;
  }

  private DomainEvent phaseEvent(IdGenerator idGenerator, UUID incidentId, String type) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream("killed"),
        type,
        commandContext.time().now(),
        Actor.observer("bench"),
        incidentId,
        "Durability benchmark",
        Map.of());
  }

  private CrashTrialResult buildResult(Set<UUID> acknowledged, long unacknowledged)
      throws SQLException {
    try (ControlDatabaseHandle control =
        ControlDatabaseHandle.open(settings, commandContext.time())) {
      DataSource source = control.dataSource();
      long deadlineNanos = commandContext.time().nanoTime() + FLUSH_TIMEOUT.toNanos();
      Counted counted = countEvents(source, acknowledged);
      while (counted.missing() > 0 && commandContext.time().nanoTime() < deadlineNanos) {
        commandContext.pause(POLL_INTERVAL);
        counted = countEvents(source, acknowledged);
      }
      return new CrashTrialResult(
          seed,
          instanceKills,
          databaseKills,
          acknowledged.size(),
          unacknowledged,
          counted.stored(),
          counted.missing(),
          counted.twice(),
          StandaloneHistory.verify(source, null).intact());
    }
  }

  private record Counted(long stored, long missing, long twice) {}

  private static Counted countEvents(DataSource source, Set<UUID> acknowledged)
      throws SQLException {
    List<UUID> storedIds =
        Sql.list(
            source,
            "select id from event where type = 'incident.note_added'",
            row -> row.getObject(1, UUID.class));
    Set<UUID> distinctIds = new HashSet<>(storedIds);
    long missingCount = acknowledged.stream().filter(id -> !distinctIds.contains(id)).count();
    return new Counted(storedIds.size(), missingCount, storedIds.size() - distinctIds.size());
  }
}
