package org.failoverdashboard.web.metrics;

import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;

/** Exports the lease gate of one cluster. Only one thread at a time may update it. */
final class GateMetrics {
  private final Counter slowedSeconds;
  private volatile GateStatus gate;

  private GateMetrics(Counter slowedSeconds, GateStatus gate) {
    this.slowedSeconds = slowedSeconds;
    this.gate = gate;
  }

  static GateMetrics register(MetricRegistry registry, String cluster, GateStatus gate) {
    Tag tag = new Tag("cluster", cluster);
    Counter slowedSeconds =
        registry.counter(
            Metrics.metadata(
                "failover_gate_slowed_seconds_total",
                "Time in which commits waited for a distant standby, because the lease gate was"
                    + " absent or at its limit"),
            tag);
    GateMetrics metrics = new GateMetrics(slowedSeconds, gate);
    var gauges = Metrics.gauges(registry, metrics, tag);
    for (GateState state : GateState.values()) {
      gauges.add(
          "failover_gate_state",
          "1 for the current state of the lease gate, otherwise 0",
          it -> it.gate.state() == state ? 1 : 0,
          new Tag("state", Metrics.label(state)));
    }
    gauges.add(
        "failover_gate_limit_bytes",
        "The loss limit that the lease gate enforces",
        it -> it.gate.limitBytes());
    gauges.add(
        "failover_gate_exposure_bytes",
        "WAL that may be acknowledged but is on no distant standby",
        it -> {
          Long bytes = it.gate.exposureBytes();
          return bytes == null ? Double.NaN : bytes;
        });
    gauges.add(
        "failover_gate_exposure_seconds",
        "Age of the oldest WAL that may be acknowledged but is on no distant standby",
        it -> ClusterMetrics.seconds(it.gate.exposureTime()));
    gauges.add(
        "failover_gate_commit_wait_seconds",
        "Time that recent commits waited for the lease gate",
        it -> ClusterMetrics.seconds(it.gate.commitWait()));
    return metrics;
  }

  void update(GateStatus latest) {
    gate = latest;
    slowedSeconds.inc(Math.max(0, latest.slowedTime().toSeconds() - slowedSeconds.getCount()));
  }
}
