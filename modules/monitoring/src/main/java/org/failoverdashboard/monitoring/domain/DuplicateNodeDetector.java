package org.failoverdashboard.monitoring.domain;

import java.util.Optional;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;

/**
 * Recognizes the published primary behind the address of another node. Such a node must never count
 * as a second primary, because fencing it would stop the only writer.
 */
final class DuplicateNodeDetector {
  private DuplicateNodeDetector() {}

  /** Turns another node's response into a failure if the primary's server has given it. */
  static Observation screen(ClusterObservations observations, Observation probe) {
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null || !isSameWriter(primary.lastKnown(), probe.answer())) {
      return probe;
    }
    String reason =
        "is the same server as the primary %s; correct its address, or delete it"
            .formatted(primary.node().name());
    return new Observation(
        probe.node(),
        probe.instance(),
        probe.at(),
        probe.atNanos(),
        new ProbeResult.Failed(FailureKind.ERROR, reason));
  }

  /** Drops what other nodes reported before the primary's response revealed them as duplicates. */
  static ClusterObservations forgetDuplicates(
      ClusterObservations observations, Observation primaryProbe) {
    ClusterObservations result = observations;
    for (NodeObservations node : observations.others()) {
      if (isSameWriter(primaryProbe.answer(), node.lastKnown())) {
        result = result.forgetting(node.node().id());
      }
    }
    return result;
  }

  private static boolean isSameWriter(Optional<ServerState> primary, Optional<ServerState> other) {
    return other.filter(it -> !it.inRecovery()).isPresent()
        && primary.map(ServerState::identity).equals(other.map(ServerState::identity));
  }
}
