package org.failoverdashboard.core.supervise.incidents;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a suspected primary kept running. That needs proof, because a primary that
 * freezes or restarts also recovers by itself, and its clients had an outage.
 */
final class FalseAlarmDetector {
  /** Messages this close to the start or the end of a freeze were sent outside it. */
  private static final long MARGIN_NANOS = Duration.ofMillis(250).toNanos();

  private @Nullable Long heardNanos;
  private boolean proved;
  private boolean ruledOut;

  void observe(DecisionSnapshot snapshot) {
    NodeObservations primary = snapshot.primary().orElse(null);
    switch (snapshot.diagnosis().kind()) {
      case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE -> {
        if (heardNanos != null) {
          proved |= snapshot.nowNanos() - heardNanos >= MARGIN_NANOS;
        } else if (primary != null && standbysHear(snapshot, primary)) {
          heardNanos = snapshot.nowNanos();
        }
      }
      case PRIMARY_REJECTING -> {
        proved = true;
        ruledOut |=
            primary == null
                || primary
                    .failure()
                    .filter(it -> it.kind() == FailureKind.AUTHENTICATION)
                    .isEmpty();
      }
      default -> ruleOut();
    }
  }

  /** Asks all streaming standbys, because a cascading one hears only its upstream standby. */
  private static boolean standbysHear(DecisionSnapshot snapshot, NodeObservations primary) {
    long sinceNanos = primary.unusableSince().orElse(snapshot.nowNanos()) + MARGIN_NANOS;
    List<NodeObservations> streaming =
        snapshot.observations().others().stream()
            .filter(it -> it.lastKnown().filter(ServerState::replicates).isPresent())
            .toList();
    return !streaming.isEmpty()
        && streaming.stream().allMatch(it -> it.receivedMessageSince(sinceNanos));
  }

  void ruleOut() {
    ruledOut = true;
  }

  boolean isFalseAlarm() {
    return proved && !ruledOut;
  }
}
