package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;

/** Samples the test writes of one cluster. Not thread-safe. */
final class CommitSampler {
  private LatencyWindow window = new LatencyWindow();
  private String key = "";

  /** Identifies the normal, which depends on the primary and on how many standbys it waits for. */
  String key() {
    return key;
  }

  /** Takes its baseline out of {@code stored}. */
  Optional<CommitLatency> closeInterval(
      ClusterObservations observations,
      Map<String, Baseline> stored,
      InstancePauses pauses,
      boolean starved,
      long nowNanos) {
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null) {
      return Optional.empty();
    }
    boolean gated = gatedList(primary).isPresent();
    String current =
        "commits " + primary.node().address() + " " + (gated ? "gate" : requiredStandbys(primary));
    if (!current.equals(key)) {
      key = current;
      window = new LatencyWindow();
    }
    Optional.ofNullable(stored.remove(key)).ifPresent(window::restore);
    Diagnosis.commitTime(observations, nowNanos)
        // Commits without their gate are slow on a healthy network.
        .filter(_ -> !gated || hasGateSender(primary))
        .ifPresent(it -> add(LatencyWindow.millis(it), primary, pauses));
    LatencyWindow.Snapshot samples = window.closeInterval(pauses, starved);
    return Optional.ofNullable(samples.baseline())
        .filter(_ -> !samples.latencies().isEmpty())
        .map(
            normal -> new CommitLatency(LatencyWindow.percentile(samples.latencies(), 75), normal));
  }

  private void add(double ms, NodeObservations primary, InstancePauses pauses) {
    WriteCheck check = primary.writes().check();
    Observation probe = primary.latest();
    if (probe != null
        && check != null
        && check.result() instanceof WriteCheck.Accepted(Duration took)) {
      // The commit time excludes the probe's round trip, so a delayed probe makes it too short.
      Duration roundTrip = probe.answer().map(ServerState::roundTrip).orElse(Duration.ZERO);
      double probePausedMs =
          pauses.millisWithin(InstancePauses.Span.startingAt(probe.atNanos(), roundTrip));
      if (probePausedMs <= ms / 2) {
        window.add(ms, InstancePauses.Span.endingAt(check.recordedNanos(), took));
      }
    } else {
      window.add(ms, null);
    }
  }

  private static Optional<GatedList> gatedList(NodeObservations primary) {
    return primary.lastKnown().flatMap(it -> GatedList.parse(it.synchronousStandbyNames()));
  }

  private static boolean hasGateSender(NodeObservations primary) {
    return primary.lastKnown().stream()
        .flatMap(it -> it.synchronousSenders().stream())
        .anyMatch(it -> GatedList.isGate(it.name()));
  }

  /** With a lease gate, one distant standby is enough. */
  static int requiredStandbys(NodeObservations primary) {
    if (gatedList(primary).isPresent()) {
      return 1;
    }
    return primary
        .lastKnown()
        .map(it -> SynchronousSetting.of(it.synchronousStandbyNames()).needed())
        .orElse(0);
  }
}
