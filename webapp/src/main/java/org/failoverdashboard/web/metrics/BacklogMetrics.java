package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.EventBacklog;

/** Exports metrics for pending and dropped events and samples. */
@ApplicationScoped
class BacklogMetrics {
  void register(
      @Observes Startup startup,
      MetricRegistry registry,
      EventBacklog events,
      SampleBacklog samples) {
    registry.gauge(
        metadata("failover_events_waiting", "Events waiting to be written to the control database"),
        events,
        now -> now.status().waiting());
    registry.gauge(
        metadata("failover_events_lost", "Events dropped since startup"),
        events,
        now -> now.status().lost());
    registry.gauge(
        metadata(
            "failover_samples_waiting", "Samples waiting to be written to the control database"),
        samples,
        now -> now.status().waiting());
    registry.gauge(
        metadata("failover_samples_lost", "Samples dropped since startup"),
        samples,
        now -> now.status().lost());
  }

  private static Metadata metadata(String name, String description) {
    return Metadata.builder().withName(name).withDescription(description).build();
  }
}
