package org.failoverdashboard.failover.internal.network;

import jakarta.inject.Inject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.failover.domain.EvacuationRules;
import org.failoverdashboard.failover.internal.operations.DefaultOperationService;
import org.failoverdashboard.failover.internal.operations.OperationParent;
import org.failoverdashboard.failover.internal.operations.OperationPreview;
import org.failoverdashboard.failover.internal.operations.OperationReader;
import org.failoverdashboard.failover.internal.operations.Submission;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Switches primaries out of a degraded region if their policies ask for it. The region stays open:
 * closing it would take a failover candidate from clusters that did not opt in.
 *
 * <p>Invariant: any leader instance can continue from the stored operations.
 */
@SingletonBean
public record AutomaticEvacuation(
    MonitoringService monitoring,
    SnapshotFactory snapshots,
    OperationPreview preview,
    ManagerClient manager,
    DefaultOperationService operations,
    AuditedDatabase database) {
  private static final Actor ACTOR = Actor.rule("degraded-region");

  /** The switchovers share the degraded links. */
  private static final int MAX_RUNNING = 4;

  /** A backlog is expected on these links. {@link EvacuationRules#MAX_PAUSE} limits it instead. */
  private static final List<String> OVERRIDES = List.of(SwitchoverRules.LONG_PAUSE_RULE);

  private static final String ATTEMPTS_SQL =
      """
      select cluster, count(*), count(*) filter (where state = 'ABANDONED'), bool_or(state in ('WAITING', 'RUNNING')),
             max(ended_at) > clock_timestamp() - count(*) * interval '15 s'
        from (%s where parent_id = ?) attempts group by cluster
      """
          .formatted(OperationReader.SELECT_SQL);

  private record Attempts(int count, int rolledBack, boolean running, boolean backingOff) {
    static final Attempts NONE = new Attempts(0, 0, false, false);
  }

  @Inject
  public AutomaticEvacuation {}

  /**
   * Submits the next switchovers. Returns a sentence on the progress, or nothing if none is due.
   */
  public String advance(RecordedDegradation recorded, Predicate<FaultLocation> isHealthy) {
    List<ClusterObserved> due =
        monitoring.all().stream()
            .filter(it -> EvacuationRules.isDue(it.observations().cluster(), recorded))
            .sorted(Comparator.comparing(it -> it.observations().cluster(), Cluster.BY_IMPORTANCE))
            .toList();
    if (due.isEmpty()) {
      return "";
    }
    Map<String, Attempts> attempts = new HashMap<>();
    database
        .list(
            ATTEMPTS_SQL,
            row ->
                Map.entry(
                    row.getString(1),
                    new Attempts(
                        row.getInt(2), row.getInt(3), row.getBoolean(4), row.getBoolean(5))),
            recorded.id())
        .forEach(it -> attempts.put(it.getKey(), it.getValue()));
    Set<ClusterId> moved = operations.reader().recentlyEvacuated();
    long running = attempts.values().stream().filter(Attempts::running).count();
    Set<String> obstacles = new TreeSet<>();
    for (ClusterObserved observed : due) {
      Cluster cluster = observed.observations().cluster();
      Attempts earlier = attempts.getOrDefault(cluster.name(), Attempts.NONE);
      if (earlier.running() || earlier.backingOff() || running >= MAX_RUNNING) {
        continue;
      }
      if (manager.manages(cluster.id())) {
        obstacles.add("another tool manages a cluster");
      } else if (moved.contains(cluster.id())) {
        obstacles.add("a primary was already moved within the last 24 hours");
      } else if (earlier.rolledBack() >= EvacuationRules.MAX_ATTEMPTS) {
        obstacles.add(earlier.rolledBack() + " switchovers of a cluster were rolled back");
      } else if (submit(observed, recorded, earlier.count() + 1, isHealthy)) {
        running++;
      } else {
        obstacles.add(
            "a cluster has no healthy standby that can take over within "
                + UnitFormat.time(EvacuationRules.MAX_PAUSE));
      }
    }
    return obstacles.isEmpty()
        ? " The automatic evacuation is running."
        : " The automatic evacuation is blocked: " + String.join("; ", obstacles) + ".";
  }

  private boolean submit(
      ClusterObserved observed,
      RecordedDegradation recorded,
      int attempt,
      Predicate<FaultLocation> isHealthy) {
    Cluster cluster = observed.observations().cluster();
    return EvacuationRules.chooseTarget(
            cluster,
            isHealthy,
            target ->
                preview.forecast(
                    observed, Operation.Kind.SWITCHOVER, target, snapshots.closed(), OVERRIDES))
        .map(target ->
            new OperationService.Request(
                cluster.name(),
                Operation.Kind.SWITCHOVER,
                target.name(),
                OVERRIDES,
                Submission.reason("automatic evacuation", recorded.degradation().cause())))
        .map(request ->
            operations
                .submitFor(
                    new OperationParent(OperationParent.Type.DEGRADATION, recorded.id(), attempt),
                    request,
                    ACTOR,
                    Set.of())
                .id())
        .isPresent();
  }
}
