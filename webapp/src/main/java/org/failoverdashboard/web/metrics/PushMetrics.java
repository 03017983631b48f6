package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.MetricUnits;
import org.eclipse.microprofile.metrics.Timer;

/** Exports metrics for WebSocket sessions and push latency. */
@ApplicationScoped
public class PushMetrics {
  private final AtomicInteger sessionCount = new AtomicInteger();
  private Timer latencyTimer;

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected PushMetrics() {}

  @Inject
  public PushMetrics(MetricRegistry registry) {
    registry.gauge(
        Metrics.metadata("failover_websocket_sessions", "Open WebSocket sessions"),
        sessionCount,
        AtomicInteger::get);
    latencyTimer =
        registry.timer(
            Metadata.builder()
                .withName("failover_push_latency")
                .withUnit(MetricUnits.SECONDS)
                .withDescription(
                    "Time from detecting a change to sending it to a browser, sampled"
                        + " every 16th frame")
                .build());
  }

  public void sessions(int openSessions) {
    sessionCount.set(openSessions);
  }

  public void sent(long nanos) {
    latencyTimer.update(Duration.ofNanos(nanos));
  }
}
