package org.failoverdashboard.alerting.internal;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.InstanceAlerts;
import org.failoverdashboard.alerting.domain.LeaderlessAlerts;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.jspecify.annotations.Nullable;

/**
 * Notifies all channels of a control database outage and of its end. This alert cannot be stored,
 * so the last leader instance sends it from memory. Other instances send it if they lose contact
 * with the leader, because a duplicate is better than no notification.
 *
 * <p>Any other failure that prevents the evaluation of alerts is sent the same way, as a stalled
 * task. So is a cluster that has no primary while there is no leader.
 */
final class ControlDatabaseOutageNotifier {
  private static final Duration ONE_MINUTE = Duration.ofMinutes(1);

  /** A channel that is newer than this may miss an outage. */
  private static final Duration CHANNEL_REFRESH = Duration.ofSeconds(10);

  /** How long other instances wait for the last leader to notify. */
  private static final Duration FOLLOWER_ALERT_DELAY = Duration.ofMinutes(3);

  /** Leadership can expire shortly before the outage is detected. */
  private static final Duration RECENT_WINDOW = Duration.ofSeconds(15);

  private final Function<Boolean, Map<String, ChannelTarget>> channels;
  private final UnstoredAlerts alerts;
  private final LeaderlessAlerts leaderless;
  private final InstanceRegistry instanceRegistry;
  private final PeerViews peerViews;
  private final Time time;
  private @Nullable Long targetsReadNanos;
  private @Nullable Long lastLeaderNanos;

  /** The name of the last leader instance. */
  private @Nullable String leaderName;

  private @Nullable Long outageStartNanos;

  /**
   * @param channels loads the targets by channel name, given whether this instance is the leader
   */
  ControlDatabaseOutageNotifier(
      Function<Boolean, Map<String, ChannelTarget>> channels,
      UnstoredAlerts alerts,
      LeaderlessAlerts leaderless,
      InstanceRegistry instanceRegistry,
      PeerViews peerViews,
      Time time) {
    this.channels = channels;
    this.alerts = alerts;
    this.leaderless = leaderless;
    this.instanceRegistry = instanceRegistry;
    this.peerViews = peerViews;
    this.time = time;
  }

  /** Runs on its own thread, because the others may be waiting for the control database. */
  void report(List<ClusterView> clusters) {
    leaderless
        .evaluate(clusters, instanceRegistry.all(), peerViews.all(), time.nanoTime())
        .forEach(match -> alerts.replace(InstanceAlerts.FAILOVER_UNAVAILABLE, match));
    alerts.end(
        InstanceAlerts.FAILOVER_UNAVAILABLE,
        name ->
            clusters.stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .map(LeaderlessAlerts::recovery)
                .orElseGet(() ->
                    Optional.of(new AlertOutcome(false, "The cluster is no longer monitored"))));
    alerts.deliver();
  }

  /**
   * Records that an evaluation did not fail. Only a leader proves that the database accepts writes.
   */
  void onAvailable(boolean isLeader) {
    Optional<RunningInstance> leader =
        instanceRegistry.all().stream().filter(RunningInstance::leads).findFirst();
    if (leader.isEmpty()) {
      onUnavailable("No instance holds the leader lease in the control database.");
    } else {
      leaderName = leader.get().name();
      outageStartNanos = null;
      alerts.end(
          InstanceAlerts.DATABASE_UNAVAILABLE,
          _ -> Optional.of(new AlertOutcome(true, "The control database is available again")));
      alerts.end(
          InstanceAlerts.TASK_STALLED,
          _ ->
              Optional.of(
                  new AlertOutcome(
                      isLeader,
                      isLeader
                          ? "Alerts are evaluated again"
                          : "Another instance has become the leader")));
    }
    if (isLeader) {
      lastLeaderNanos = time.nanoTime();
    }
    if (hasElapsed(targetsReadNanos, CHANNEL_REFRESH)) {
      alerts.setTargets(channels.apply(isLeader));
      targetsReadNanos = time.nanoTime();
    }
  }

  /** Records that alerts could not be evaluated. */
  void onFailure(RuntimeException failure) {
    SQLException sql = SqlErrors.sqlCause(failure);
    if (SqlErrors.isCausedByOutage(failure)) {
      onUnavailable(
          sql == null
              ? String.valueOf(failure.getMessage())
              : "The control database is unavailable.");
    } else {
      notifyIfDue(
          InstanceAlerts.TASK_STALLED,
          _ ->
              "Alerts cannot be evaluated. "
                  + (sql == null
                      ? "See the log of the leader instance."
                      : "The control database rejected a statement: " + Sql.errorSummary(sql)));
    }
  }

  /**
   * Records that the control database is unavailable.
   *
   * @param reason a complete sentence
   */
  void onUnavailable(String reason) {
    notifyIfDue(
        InstanceAlerts.DATABASE_UNAVAILABLE,
        wasLeader ->
            (wasLeader
                    ? "No failover can be started. "
                    : "This instance cannot reach the control database or the leader instance."
                        + " Failover may be impossible. ")
                + reason);
  }

  /**
   * @param summary builds the summary, given whether this instance was the leader
   */
  private void notifyIfDue(AlertRule kind, Function<Boolean, String> summary) {
    if (outageStartNanos == null) {
      outageStartNanos = time.nanoTime();
    }
    boolean wasLeader =
        lastLeaderNanos != null && outageStartNanos - lastLeaderNanos < RECENT_WINDOW.toNanos();
    if (!hasElapsed(outageStartNanos, wasLeader ? ONE_MINUTE : FOLLOWER_ALERT_DELAY)
        || (!wasLeader && isLeaderAlive())) {
      return;
    }
    alerts.open(kind, new AlertMatch("fleet", null, null, List.of(), summary.apply(wasLeader)));
  }

  private boolean isLeaderAlive() {
    return peerViews.all().stream().anyMatch(peerView -> peerView.instance().equals(leaderName));
  }

  private boolean hasElapsed(@Nullable Long since, Duration duration) {
    return since == null || time.nanoTime() - since >= duration.toNanos();
  }
}
