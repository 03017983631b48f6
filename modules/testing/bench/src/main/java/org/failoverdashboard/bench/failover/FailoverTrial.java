package org.failoverdashboard.bench.failover;

import com.fasterxml.jackson.databind.JsonNode;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.bench.failover.SummaryResult.Run;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.AcknowledgedCommit;
import org.failoverdashboard.lab.writers.CommitGap;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.lab.writers.SplitBrainDetector;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** One benchmark run, from the injected primary failure until the cluster is healthy again. */
final class FailoverTrial {
  private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How long the clients write before each fault. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  /** How long after its successor's first commit the old primary is freed again. */
  private static final Duration FAULT_UNDO_DELAY = Duration.ofSeconds(3);

  private final FailoverScenario scenario;
  private final LabDashboard dashboard;
  private final LabCluster cluster;
  private final LabWriter writer;
  private final SplitBrainDetector local;
  private final CommandContext commandContext;
  private final Time time;

  FailoverTrial(
      FailoverScenario scenario,
      LabDashboard dashboard,
      LabCluster cluster,
      BenchClients clients,
      CommandContext commandContext) {
    this.scenario = scenario;
    this.dashboard = dashboard;
    this.cluster = cluster;
    this.writer = clients.writer();
    this.local = clients.local();
    this.commandContext = commandContext;
    this.time = commandContext.time();
  }

  Run run() {
    LabNode primary = awaitStablePrimary();
    FailoverScenario.Target target =
        new FailoverScenario.Target(cluster.name(), primary, dashboard.client());
    scenario.prepare(cluster, commandContext.console());
    long faultNanos = time.nanoTime();
    Instant faultAt = time.now();
    scenario.strike(target);
    await("writes on another node", () -> commitOnNewPrimary(faultNanos, primary));
    if (scenario.needsUndo()) {
      commandContext.pause(FAULT_UNDO_DELAY);
      scenario.undo(target);
    }
    JsonNode incident = await("the end of the incident", () -> findEndedIncident(faultAt, primary));
    dashboard.awaitHealthy();
    LabNode successor = await("a primary", cluster::primary);
    if (!cluster.awaitStreaming(successor)) {
      throw new LauncherException(
          "Not all standbys streamed from " + successor.name() + " in time.");
    }
    return measureRun(incident, primary, successor, faultAt, faultNanos);
  }

  private Run measureRun(
      JsonNode incident, LabNode primary, LabNode successor, Instant faultAt, long faultNanos) {
    CommitGap gap = writer.longestGapSince(faultNanos - SETTLE_TIME.toNanos() / 2).orElseThrow();
    List<AcknowledgedCommit> recentCommits =
        Stream.concat(
                writer.acknowledged().stream(),
                local.writes().stream()
                    .map(it -> new AcknowledgedCommit(it.id(), it.acknowledgedNanos(), it.node())))
            .filter(row -> row.nanoTime() - faultNanos > 0)
            .toList();
    return new Run(
        gap.length().toNanos() / 1e6,
        millisUntilConfirmed(incident, faultAt),
        countLostRows(successor),
        new LateCommits(recentCommits, primary.name()).count(),
        phaseTimes(incident));
  }

  /** Everything streams, and the writers have been writing for a while. */
  private LabNode awaitStablePrimary() {
    dashboard.awaitHealthy();
    LabNode primary = await("a primary", cluster::primary);
    if (!cluster.awaitStreaming(primary)) {
      throw new LauncherException("The standbys of " + primary.name() + " do not stream in time.");
    }
    commandContext.pause(SETTLE_TIME);
    return primary;
  }

  private Optional<Boolean> commitOnNewPrimary(long nanoTime, LabNode failedNode) {
    return writer
        .latest()
        .filter(row -> row.nanoTime() - nanoTime > 0 && !row.node().equals(failedNode.name()))
        .map(row -> true);
  }

  private Optional<JsonNode> findEndedIncident(Instant faultAt, LabNode failedNode) {
    for (JsonNode incident : dashboard.client().get("/api/v1/incidents?limit=5").path("items")) {
      boolean incidentMatches =
          incident.path("old_primary").asText().equals(failedNode.name())
              && !incident.path("ended_at").isNull()
              && !Instant.parse(incident.path("ended_at").asText()).isBefore(faultAt);
      if (incidentMatches) {
        return Optional.of(incident);
      }
    }
    return Optional.empty();
  }

  /** When each was reached first, in ms since the incident began. */
  private static Map<String, Double> phaseTimes(JsonNode incident) {
    Map<String, Double> phases = new LinkedHashMap<>();
    for (JsonNode phase : incident.path("phases")) {
      phases.putIfAbsent(
          phase.path("phase").asText().toLowerCase(Locale.ROOT),
          phase.path("elapsed_ms").asDouble());
    }
    return phases;
  }

  /** NaN for a switchover, which confirms no failure. */
  private static double millisUntilConfirmed(JsonNode incident, Instant faultAt) {
    for (JsonNode phase : incident.path("phases")) {
      if (phase.path("phase").asText().equals("CONFIRMED")) {
        Instant reachedAt = Instant.parse(phase.path("at").asText());
        return Duration.between(faultAt, reachedAt).toNanos() / 1e6;
      }
    }
    return Double.NaN;
  }

  private int countLostRows(LabNode successor) {
    try {
      return writer.lostRows(successor).size() + local.lostWritesOn(successor).size();
    } catch (SQLException e) {
      throw new LauncherException("Cannot count the lost rows: " + e.getMessage(), e);
    }
  }

  private <T> T await(String description, Supplier<Optional<T>> condition) {
    long deadlineNanos = time.nanoTime() + AWAIT_TIMEOUT.toNanos();
    while (time.nanoTime() - deadlineNanos < 0) {
      Optional<T> result = condition.get();
      if (result.isPresent()) {
        return result.get();
      }
      commandContext.pause(POLL_INTERVAL);
    }
    throw new LauncherException(
        "Timed out after "
            + AWAIT_TIMEOUT.toSeconds()
            + " s waiting for "
            + description
            + ": "
            + dashboard.status(cluster));
  }

  /**
   * Whether two nodes ever accepted writes at once: commits that the old primary acknowledged after
   * another node had acknowledged its first.
   *
   * @param commits what was acknowledged to any client since the old primary was struck
   * @param oldPrimary its name
   */
  record LateCommits(List<AcknowledgedCommit> commits, String oldPrimary) {

    /** How many there are; zero means that the two never overlapped. */
    int count() {
      OptionalLong firstCommitNanos = firstSuccessorCommit();
      if (firstCommitNanos.isEmpty()) {
        return 0;
      }
      return Math.toIntExact(
          commits.stream()
              .filter(row -> row.node().equals(oldPrimary))
              .filter(row -> row.nanoTime() - firstCommitNanos.getAsLong() > 0)
              .count());
    }

    private OptionalLong firstSuccessorCommit() {
      return commits.stream()
          .filter(row -> !row.node().equals(oldPrimary))
          .mapToLong(AcknowledgedCommit::nanoTime)
          .reduce((left, other) -> left - other <= 0 ? left : other);
    }
  }
}
