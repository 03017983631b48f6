package org.failoverdashboard.bench.kills;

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
  private static final int LONGEST_LIFE_MS = 3_000;
  private static final int LONGEST_DEATH_MS = 2_000;

  /** Now and then both at once. */
  private static final int BOTH_EVERY = 5;

  private static final Duration COMES_BACK = Duration.ofMinutes(3);
  private static final Duration LAST_WRITES = Duration.ofMinutes(2);
  private static final Duration LOOK_EVERY = Duration.ofMillis(100);

  private final DashboardServerSettings settings;
  private final CommandContext commandContext;
  private final long seed;
  private final SplittableRandom random;
  private int programKills;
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
      return killed(dashboardServer, kills);
    } catch (SQLException e) {
      throw new LauncherException("The benchmark failed: " + e.getMessage(), e);
    } finally {
      dashboardServer.kill();
    }
  }

  private CrashTrialResult killed(DashboardServer dashboardServer, int kills) throws SQLException {
    UUID incident = incident();
    Set<UUID> answered;
    long unanswered;
    try (NoteClients clients =
        NoteClients.start(dashboardServer, incident, commandContext.time())) {
      for (int i = 0; i < kills; i++) {
        awaitAnswers(clients);
        commandContext.pause(Duration.ofMillis(random.nextInt(LONGEST_LIFE_MS)));
        kill(dashboardServer, i);
      }
      awaitAnswers(clients);
      clients.close();
      answered = clients.answered();
      unanswered = clients.unanswered();
    }
    return counted(answered, unanswered);
  }

  private void kill(DashboardServer dashboardServer, int turn) {
    boolean both = turn % BOTH_EVERY == BOTH_EVERY - 1;
    boolean ofProgram = both || turn % 2 == 0;
    boolean ofDatabase = both || turn % 2 == 1;
    PostgresServer database = Objects.requireNonNull(dashboardServer.database());
    if (ofProgram) {
      dashboardServer.liberty().kill();
      programKills++;
    }
    if (ofDatabase) {
      database.killHost();
      databaseKills++;
    }
    commandContext.pause(Duration.ofMillis(random.nextInt(LONGEST_DEATH_MS)));
    if (ofProgram) {
      until("The HTTP port is free", () -> begun(() -> dashboardServer.liberty().start()));
    }
    if (ofDatabase) {
      commandContext.pause(Duration.ofMillis(random.nextInt(LONGEST_DEATH_MS)));
      until("The control database starts again", () -> begun(database::start));
    }
  }

  /** What was killed may hold its port or its memory a moment longer. */
  private static boolean begun(Runnable start) {
    try {
      start.run();
      return true;
    } catch (EmbeddedServerException e) {
      return false;
    }
  }

  private void awaitAnswers(NoteClients clients) {
    int before = clients.answers();
    until("A request succeeds", () -> clients.answers() > before);
  }

  private void until(String what, BooleanSupplier condition) {
    if (!commandContext.await(COMES_BACK, LOOK_EVERY, condition)) {
      throw new LauncherException(
          what + " not within " + COMES_BACK.toMinutes() + " min; seed " + seed);
    }
  }

  /** Something that notes can be added to, from before Failover Dashboard looks. */
  private UUID incident() throws SQLException {
    IdGenerator idGenerator = new UuidV7(commandContext.time(), random.split());
    UUID incident = idGenerator.next();
    try (ControlDatabaseHandle control =
        ControlDatabaseHandle.open(settings, commandContext.time())) {
      new StandaloneHistory(control.dataSource(), "bench", commandContext.time())
          .append(
              List.of(
                  phase(idGenerator, incident, "incident.suspected"),
                  phase(idGenerator, incident, "incident.recovered")));
    }
    return incident;
  }

  private DomainEvent phase(IdGenerator idGenerator, UUID incident, String type) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream("killed"),
        type,
        commandContext.time().now(),
        Actor.observer("bench"),
        incident,
        "Durability benchmark",
        Map.of());
  }

  private CrashTrialResult counted(Set<UUID> answered, long unanswered) throws SQLException {
    try (ControlDatabaseHandle control =
        ControlDatabaseHandle.open(settings, commandContext.time())) {
      DataSource source = control.dataSource();
      long limit = commandContext.time().nanoTime() + LAST_WRITES.toNanos();
      Counted counted = count(source, answered);
      while (counted.missing() > 0 && commandContext.time().nanoTime() < limit) {
        commandContext.pause(LOOK_EVERY);
        counted = count(source, answered);
      }
      return new CrashTrialResult(
          seed,
          programKills,
          databaseKills,
          answered.size(),
          unanswered,
          counted.stored(),
          counted.missing(),
          counted.twice(),
          StandaloneHistory.verify(source, null).intact());
    }
  }

  private record Counted(long stored, long missing, long twice) {}

  private static Counted count(DataSource source, Set<UUID> answered) throws SQLException {
    List<UUID> stored =
        Sql.list(
            source,
            "select id from event where type = 'incident.note_added'",
            row -> row.getObject(1, UUID.class));
    Set<UUID> distinct = new HashSet<>(stored);
    Set<UUID> left = new HashSet<>(answered);
    left.removeAll(distinct);
    return new Counted(stored.size(), left.size(), stored.size() - distinct.size());
  }
}
