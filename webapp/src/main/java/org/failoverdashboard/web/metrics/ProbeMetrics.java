package org.failoverdashboard.web.metrics;

import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Exports metrics for probe latency and probe failures. */
@SingletonBean
public class ProbeMetrics {
  private final Map<NodeId, Long> lastCountedNanos = new ConcurrentHashMap<>();
  private final Map<FailureKind, Counter> failureCounters = new EnumMap<>(FailureKind.class);
  private final Timer roundTripTimer;

  @Inject
  public ProbeMetrics(MetricRegistry registry) {
    // Each kind once: a registry looks through all it has whenever it is asked for a counter.
    for (FailureKind kind : FailureKind.values()) {
      failureCounters.put(
          kind,
          registry.counter(
              Metrics.metadata("failover_probe_failures_total", "Failed probes"),
              new Tag("kind", Metrics.label(kind))));
    }
    this.roundTripTimer =
        registry.timer(Metrics.metadata("failover_probe", "Round-trip time of successful probes"));
  }

  /** Counts only new observations, because each event contains the whole cluster. */
  void onObserved(@Observes ClusterObserved observed) {
    for (NodeObservations node : observed.observations().nodes()) {
      Observation latestObservation = node.latest();
      if (latestObservation != null && isNew(latestObservation)) {
        countProbe(latestObservation.result());
      }
    }
  }

  private boolean isNew(Observation latestObservation) {
    Long before = lastCountedNanos.put(latestObservation.node(), latestObservation.atNanos());
    return before == null || before != latestObservation.atNanos();
  }

  private void countProbe(ProbeResult result) {
    switch (result) {
      case ProbeResult.Answered(var state) -> roundTripTimer.update(state.roundTrip());
      case ProbeResult.Failed(FailureKind kind, _, _) ->
          Objects.requireNonNull(failureCounters.get(kind)).inc();
    }
  }
}
