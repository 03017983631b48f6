package org.failoverdashboard.alerting.domain;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;

/**
 * Keeps the open alerts of a cluster from contradicting each other.
 *
 * <p>An alert stays open after its condition has ended, until recovery is certain. Resolving it
 * when the cluster gets worse would send a false all-clear, so its summary is marked as past
 * instead.
 */
final class AlertConflicts {
  private static final String PAST_PREFIX = "Previously: ";

  /** Alerts that say whether and how the primary serves clients. */
  private static final Set<String> PRIMARY_STATES =
      Set.of(
          "primary-lost",
          "failover-refused",
          "not-replaced",
          "primary-lacks-data",
          "not-monitored",
          "two-primaries",
          PrimaryAlerts.NO_PRIMARY,
          PrimaryAlerts.WRITES_STALLED,
          PrimaryAlerts.SLOW,
          PrimaryAlerts.SLOW_COMMITS,
          PrimaryAlerts.SLOWER_THAN_USUAL,
          StandbyAlerts.GOAL_UNMET);

  private static final Set<String> STANDBY_STATES =
      Set.of(StandbyAlerts.NO_STANDBY, StandbyAlerts.STANDBY_UNAVAILABLE);

  private AlertConflicts() {}

  /**
   * Returns the new summary of an alert whose condition no longer holds, if it needs one.
   *
   * @param isMatching whether the condition of an alert kind holds for the same cluster
   */
  static Optional<String> supersededSummary(Alert alert, Predicate<String> isMatching) {
    boolean superseded =
        Stream.of(PRIMARY_STATES, STANDBY_STATES)
            .filter(group -> group.contains(alert.kind()))
            .flatMap(Set::stream)
            .anyMatch(isMatching);
    return superseded && !alert.summary().startsWith(PAST_PREFIX)
        ? Optional.of(PAST_PREFIX + alert.summary())
        : Optional.empty();
  }
}
