package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.history.api.incidents.Incident;
import org.jspecify.annotations.Nullable;

/**
 * The input to the alert rules: one instance's view of the system at a point in time.
 *
 * @param at the time of the snapshot
 * @param massFailure null unless the mass-failover circuit breaker has tripped
 * @param sharing whether Redis is available
 * @param storing whether the last history write succeeded
 * @param unapproved failovers that await approval
 * @param calledOff scheduled switchovers that did not run; see {@link #calledOff}
 * @param closed the codes of evacuated regions, whose nodes may be shut down on purpose
 * @param polledDeletedClusters the address of a load balancer, by the name of the deleted cluster
 *     that it polls
 * @param stalledTasks describes each periodic task of this instance that is stuck or keeps failing
 */
public record AlertFacts(
    Instant at,
    List<ClusterAlertFacts> clusters,
    List<RunningInstance> instances,
    @Nullable MassFailure massFailure,
    boolean sharing,
    boolean storing,
    List<NotificationChannel> channels,
    List<Operation> unapproved,
    List<ScheduledSwitchover> calledOff,
    Set<String> closed,
    Map<String, String> polledDeletedClusters,
    List<String> stalledTasks,
    NetworkFacts network) {
  /** How long the alert for a missed switchover stays open. */
  private static final Duration MISSED_ALERT_DURATION = Duration.ofHours(1);

  public AlertFacts {
    clusters = List.copyOf(clusters);
    instances = List.copyOf(instances);
    channels = List.copyOf(channels);
    unapproved = List.copyOf(unapproved);
    calledOff = List.copyOf(calledOff);
    closed = Set.copyOf(closed);
    stalledTasks = List.copyOf(stalledTasks);
  }

  /**
   * Returns recently missed switchovers that were not rescheduled. Those canceled in advance are
   * excluded, because a user did that on purpose.
   */
  public static List<ScheduledSwitchover> calledOff(
      List<ScheduledSwitchover> switchovers, Instant now) {
    Set<String> rescheduledClusters =
        switchovers.stream()
            .filter(switchover -> switchover.state() == ScheduledSwitchover.State.TO_COME)
            .map(ScheduledSwitchover::cluster)
            .collect(Collectors.toSet());
    return switchovers.stream()
        .filter(switchover -> switchover.state() == ScheduledSwitchover.State.CALLED_OFF)
        .filter(switchover ->
            wasRecentlyMissed(switchover, now)
                && !rescheduledClusters.contains(switchover.cluster()))
        .toList();
  }

  /** Returns each cluster's latest incident, if it is assigned, by cluster name. */
  Map<String, Incident> assignedIncidents() {
    return clusters.stream()
        .flatMap(cluster ->
            cluster.incidents().stream().max(Comparator.comparing(Incident::startedAt)).stream())
        .filter(incident -> incident.holder() != null)
        .collect(Collectors.toMap(Incident::cluster, Function.identity()));
  }

  private static boolean wasRecentlyMissed(ScheduledSwitchover switchover, Instant now) {
    Instant endedAt = switchover.endedAt();
    return endedAt != null
        && !endedAt.isBefore(switchover.beginsAt())
        && endedAt.plus(MISSED_ALERT_DURATION).isAfter(now);
  }
}
