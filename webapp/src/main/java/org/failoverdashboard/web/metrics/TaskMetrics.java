package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Instant;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.tasks.StepStatus;

/** Exports the time of each periodic task's last success. */
@ApplicationScoped
class TaskMetrics {
  void register(@Observes StepStatus status, MetricRegistry registry) {
    registry.gauge(
        Metrics.metadata(
            "failover_task_last_success_timestamp_seconds",
            "Unix time at which a periodic task last succeeded"),
        status,
        TaskMetrics::lastSuccessSeconds,
        new Tag("task", status.name()));
  }

  private static double lastSuccessSeconds(StepStatus status) {
    Instant lastSuccess = status.lastSuccess();
    return lastSuccess == null ? Double.NaN : lastSuccess.toEpochMilli() / 1_000.0;
  }
}
