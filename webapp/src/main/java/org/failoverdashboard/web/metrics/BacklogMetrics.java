package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.EventBacklog;

/** How many events and samples wait for the control database, and how many could not be kept. */
@ApplicationScoped
class BacklogMetrics {
  void register(
      @Observes Startup started,
      MetricRegistry registry,
      EventBacklog events,
      SampleBacklog samples) {
    registry.gauge(
        described("failover_events_waiting", "Events that wait to be written"),
        events,
        now -> now.status().waiting());
    registry.gauge(
        described("failover_events_lost", "Events since the start that could not be kept"),
        events,
        now -> now.status().lost());
    registry.gauge(
        described("failover_samples_waiting", "Samples that wait to be written"),
        samples,
        now -> now.status().waiting());
    registry.gauge(
        described("failover_samples_lost", "Samples since the start that could not be kept"),
        samples,
        now -> now.status().lost());
  }

  private static Metadata described(String name, String description) {
    return Metadata.builder().withName(name).withDescription(description).build();
  }
}
