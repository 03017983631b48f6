package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.failover.api.EmergencyApprovals;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Finds the clusters that lack a primary while no leader instance can report or replace it. */
public final class LeaderlessAlerts {
  /** Longer than a change of leader, including the election of a group. */
  static final Duration DELAY = Duration.ofSeconds(15);

  private static final Set<Diagnosis.Kind> WITHOUT_PRIMARY =
      Set.of(
          Diagnosis.Kind.PRIMARY_DEAD, Diagnosis.Kind.PRIMARY_SUSPECTED, Diagnosis.Kind.NO_PRIMARY);

  /** Limits the notifications if a node keeps failing and returning. */
  private static final Duration MIN_SUMMARY_AGE = Duration.ofSeconds(30);

  private record Summary(String text, long sinceNanos) {}

  private final String instance;
  private final Predicate<ClusterId> isMonitorOnly;
  private final EmergencyApprovals approvals;
  private final Map<ClusterId, Summary> summaries = new HashMap<>();
  private Map<ClusterId, Long> lostSince = Map.of();
  private @Nullable String lastLeader;

  /**
   * @param instance the name of this instance
   */
  public LeaderlessAlerts(
      String instance, Predicate<ClusterId> isMonitorOnly, EmergencyApprovals approvals) {
    this.instance = instance;
    this.approvals = approvals;
    this.isMonitorOnly = isMonitorOnly;
  }

  /** Returns the clusters that this instance must report. */
  public List<AlertMatch> evaluate(
      List<ClusterView> clusters,
      List<RunningInstance> instances,
      List<PeerView> peerViews,
      long nowNanos) {
    Optional<RunningInstance> leader =
        instances.stream().filter(RunningInstance::leads).findFirst();
    if (leader.isPresent()) {
      lastLeader = leader.get().name();
      lostSince = Map.of();
      summaries.clear();
      return List.of();
    }
    // The last leader sends the alert if it is alive. A duplicate is better than no notification.
    Set<ClusterId> leftToPeers =
        peerViews.stream()
            .filter(it ->
                it.age().compareTo(NetworkFacts.MAX_VIEW_AGE) < 0
                    && !it.instance().equals(instance))
            .filter(it ->
                it.diagnosis().acceptsWrites()
                    || (it.instance().equals(lastLeader)
                        && WITHOUT_PRIMARY.contains(it.diagnosis())))
            .map(PeerView::cluster)
            .collect(Collectors.toSet());
    List<ClusterView> lost =
        clusters.stream()
            .filter(it -> WITHOUT_PRIMARY.contains(it.diagnosis().kind()) && recovery(it).isEmpty())
            .toList();
    lostSince =
        lost.stream()
            .collect(
                Collectors.toMap(ClusterView::id, it -> lostSince.getOrDefault(it.id(), nowNanos)));
    summaries.keySet().retainAll(lostSince.keySet());
    return lost.stream()
        .filter(it ->
            !leftToPeers.contains(it.id())
                && nowNanos - lostSince.getOrDefault(it.id(), nowNanos) >= delay(it).toNanos())
        .map(it -> match(it, nowNanos))
        .toList();
  }

  /** Returns empty while the cluster has no primary. */
  public static Optional<AlertOutcome> recovery(ClusterView view) {
    if (view.diagnosis().kind() == Diagnosis.Kind.FOLLOWING) {
      return Optional.of(new AlertOutcome(false, "The cluster is now a standby cluster"));
    }
    boolean commits = view.diagnosis().kind().acceptsWrites();
    NodeId primary = commits ? view.primary() : view.successor();
    // No test write runs on a promoted node until it is recorded as the primary.
    return view.nodes().stream()
        .filter(it -> it.id().equals(primary) && ClusterAlertFacts.responds(it))
        .findFirst()
        .map(it ->
            new AlertOutcome(
                true,
                it.name()
                    + " is the primary. "
                    + (commits ? "Writes work." : "Writes are not verified.")));
  }

  /** Another failover manager needs time for its own failover. */
  private Duration delay(ClusterView view) {
    return isMonitorOnly.test(view.id()) ? AlertRule.ONE_MINUTE : DELAY;
  }

  private AlertMatch match(ClusterView view, long nowNanos) {
    Summary summary = summaries.get(view.id());
    if (summary == null || nowNanos - summary.sinceNanos() >= MIN_SUMMARY_AGE.toNanos()) {
      String text = describe(view);
      if (summary == null || !summary.text().equals(text)) {
        summary = new Summary(text, nowNanos);
        summaries.put(view.id(), summary);
      }
    }
    return new AlertMatch(view.name(), view.name(), null, view.tags(), summary.text());
  }

  private String describe(ClusterView view) {
    String action =
        isMonitorOnly.test(view.id())
            ? "Check the cluster's failover manager"
            : approvals
                .pending(view.id())
                .map(it -> it.describe(instance))
                .orElseGet(() ->
                    "No failover starts without the control database. On %s, run: sudo failover emergency-failover %s --dry-run"
                        .formatted(instance, view.name()));
    return "No primary. Writes are down, unless instance %s is isolated. %s"
        .formatted(instance, action);
  }
}
