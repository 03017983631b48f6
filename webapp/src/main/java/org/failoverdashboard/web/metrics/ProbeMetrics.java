package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Exports metrics for probe latency and probe failures. */
@ApplicationScoped
public class ProbeMetrics {
  private final Map<NodeId, Long> lastCountedNanos = new ConcurrentHashMap<>();
  private final Map<FailureKind, Counter> failures = new EnumMap<>(FailureKind.class);
  private Timer roundTripTimer;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected ProbeMetrics() {}

  @Inject
  public ProbeMetrics(MetricRegistry registry) {
    // Each kind once: a registry looks through all it has whenever it is asked for a counter.
    for (FailureKind kind : FailureKind.values()) {
      failures.put(
          kind,
          registry.counter(
              Metadata.builder()
                  .withName("failover_probe_failures_total")
                  .withDescription("Failed probes")
                  .build(),
              new Tag("kind", kind.name().toLowerCase(Locale.ROOT))));
    }
    this.roundTripTimer =
        registry.timer(
            Metadata.builder()
                .withName("failover_probe")
                .withDescription("Round-trip time of successful probes")
                .build());
  }

  /** Counts only new observations, because each event contains the whole cluster. */
  void onObserved(@Observes ClusterObserved observed) {
    for (NodeObservations node : observed.observations().nodes()) {
      Observation latest = node.latest();
      if (latest != null && isNew(latest)) {
        count(latest.result());
      }
    }
  }

  private boolean isNew(Observation latest) {
    Long before = lastCountedNanos.put(latest.node(), latest.atNanos());
    return before == null || before != latest.atNanos();
  }

  private void count(ProbeResult result) {
    switch (result) {
      case ProbeResult.Answered(var state) -> roundTripTimer.update(state.roundTrip());
      case ProbeResult.Failed(FailureKind kind, _, _) ->
          Objects.requireNonNull(failures.get(kind)).inc();
    }
  }
}
