package org.failoverdashboard.failover.internal.moves;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.failover.domain.EvacuationRules;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Stored;
import org.failoverdashboard.failover.internal.operations.OperationPreview;
import org.failoverdashboard.failover.internal.operations.OperationReader;
import org.failoverdashboard.failover.internal.operations.Submission;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Applies the policy {@code evacuate_after_ms}: it creates a move out of a degraded region, and
 * chooses the targets for {@link RegionMoveExecutor}. The region stays open, because closing it
 * would take a failover candidate from clusters that did not opt in.
 */
@SingletonBean
public final class AutomaticEvacuation {
  /** A backlog is expected on these links. The move's maximum pause limits it instead. */
  private static final List<String> OVERRIDES = List.of(SwitchoverRules.LONG_PAUSE_RULE);

  /** {@link #advance} runs every two seconds while the measurements support an evacuation. */
  private static final Duration MAX_EVIDENCE_AGE = Duration.ofSeconds(4);

  private record Evidence(
      RecordedDegradation recorded, Predicate<FaultLocation> isHealthy, long atNanos) {}

  private final OperationPreview preview;
  private final OperationReader operations;
  private final RegionMoveStore moves;
  private final AutomaticMoveStore store;
  private final Time time;
  private final Map<String, Evidence> evidenceByRegion = new ConcurrentHashMap<>();

  @Inject
  public AutomaticEvacuation(
      OperationPreview preview,
      OperationReader operations,
      RegionMoveStore moves,
      AutomaticMoveStore store,
      Time time) {
    this.preview = preview;
    this.operations = operations;
    this.moves = moves;
    this.store = store;
    this.time = time;
  }

  /**
   * Adds the clusters that are due to the move. Its switchovers start only while these calls
   * continue.
   *
   * @return a sentence on the progress; empty if no cluster is due
   */
  public String advance(RecordedDegradation recorded, Predicate<FaultLocation> isHealthy) {
    List<Cluster> due =
        preview.monitoring().all().stream()
            .map(it -> it.observations().cluster())
            .filter(it -> EvacuationRules.isDue(it, recorded))
            .sorted(Cluster.BY_IMPORTANCE)
            .toList();
    if (due.isEmpty() || moves.closedRegions().containsAll(recorded.location().regions())) {
      return "";
    }
    evidenceByRegion.put(
        recorded.location().regions().getFirst(),
        new Evidence(recorded, isHealthy, time.nanoTime()));
    Stored move =
        moves.read(RegionMoveStore.BY_DEGRADATION_CLAUSE, recorded.id()).stream()
            .findFirst()
            .orElse(null);
    if (move != null && move.move().paused()) {
      return move.move().endedAt() == null
          ? " The automatic evacuation is paused."
          : " The automatic evacuation was stopped.";
    }
    Set<String> obstacles = addClusters(recorded, move, due);
    return obstacles.isEmpty()
        ? " The automatic evacuation is running."
        : " The automatic evacuation is blocked: " + String.join("; ", obstacles) + ".";
  }

  /** Returns what keeps the clusters from moving. */
  private Set<String> addClusters(
      RecordedDegradation recorded, @Nullable Stored move, List<Cluster> due) {
    Map<ClusterId, Row> rows =
        move == null
            ? Map.of()
            : move.rows().stream().collect(Collectors.toMap(it -> it.home().cluster(), it -> it));
    Set<ClusterId> moved = operations.recentlyEvacuated();
    Set<String> obstacles = new TreeSet<>();
    List<Cluster> added = new ArrayList<>();
    for (Cluster cluster : due) {
      Row row = rows.get(cluster.id());
      if (preview.managerClient().manages(cluster.id())) {
        obstacles.add("another tool manages a cluster");
      } else if (moved.contains(cluster.id())) {
        obstacles.add("a primary was already moved within the last 24 hours");
      } else if (move == null || row == null) {
        added.add(cluster);
      } else {
        obstacle(move, row).ifPresent(obstacles::add);
      }
    }
    if (!added.isEmpty()) {
      store.add(recorded, added);
    }
    return obstacles;
  }

  private Optional<String> obstacle(Stored move, Row row) {
    return switch (row.member().state()) {
      case WAITING -> Optional.ofNullable(row.member().said());
      case MOVED -> Optional.of("a primary has returned to the region");
      case NOT_MOVED -> {
        AutomaticMoveStore.Attempts attempts = store.attempts(move, row);
        yield Optional.of(
            attempts.areExhausted()
                ? attempts.rolledBack() + " switchovers of a cluster were rolled back"
                : "a switchover has failed and will be retried");
      }
      case MOVING, RECOVERED -> Optional.empty();
    };
  }

  /**
   * Submits the cluster's switchover if the policy allows it now, and otherwise records why not.
   */
  boolean submit(Stored move, Row row, Function<OperationService.Request, Submission> submitter) {
    Submission submission = submitIfAllowed(move, row, submitter);
    if (submission.id() == null) {
      store.setObstacle(move, row, submission.rejection().replaceFirst("\\.$", ""));
      return false;
    }
    store.clearObstaclesFrom(move, row);
    return true;
  }

  private Submission submitIfAllowed(
      Stored move, Row row, Function<OperationService.Request, Submission> submitter) {
    ClusterObserved observed = preview.monitoring().cluster(row.home().cluster()).orElse(null);
    if (observed == null) {
      return new Submission(null, "the cluster is not monitored yet");
    }
    Cluster cluster = observed.observations().cluster();
    if (cluster.paused() || cluster.policy().evacuateAfter().isZero()) {
      return new Submission(null, "the cluster is paused, or its evacuate_after_ms is 0");
    }
    Evidence evidence = evidenceByRegion.get(move.move().place());
    if (evidence == null || time.nanoTime() - evidence.atNanos() >= MAX_EVIDENCE_AGE.toNanos()) {
      return new Submission(
          null, "the latest measurements do not show that a switchover would help");
    }
    if (!EvacuationRules.isDue(cluster, evidence.recorded())
        || preview.managerClient().manages(cluster.id())) {
      return new Submission(null, "the policy no longer applies to the cluster");
    }
    return EvacuationRules.chooseTarget(
            cluster,
            evidence.isHealthy(),
            target ->
                preview.forecast(
                    observed,
                    Operation.Kind.SWITCHOVER,
                    target,
                    preview.snapshotFactory().closed(),
                    OVERRIDES))
        .map(target ->
            new OperationService.Request(
                cluster.name(),
                Operation.Kind.SWITCHOVER,
                target.name(),
                OVERRIDES,
                move.move().reason()))
        .map(submitter)
        .orElseGet(() ->
            new Submission(
                null,
                "commits would not get faster, or no healthy standby can take over within "
                    + UnitFormat.time(EvacuationRules.MAX_PAUSE)));
  }

  /**
   * Queues a failed cluster again after a delay. Returns false if the policy has given up on it.
   */
  boolean retry(Stored move, Row row) {
    AutomaticMoveStore.Attempts attempts = store.attempts(move, row);
    if (!attempts.areExhausted() && !attempts.backingOff()) {
      moves.retry(move, row);
    }
    return !attempts.areExhausted();
  }
}
