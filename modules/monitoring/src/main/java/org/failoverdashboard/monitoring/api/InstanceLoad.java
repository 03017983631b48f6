package org.failoverdashboard.monitoring.api;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Reports whether this instance has enough CPU time for its probes. */
@FunctionalInterface
public interface InstanceLoad {
  /** The text for the log and the pages. */
  String OVERLOAD_NOTICE =
      "This instance lacks CPU time for its probes. Failover continues, but healthy clusters are"
          + " probed and checked less often. Add CPU, or raise probe_interval_ms.";

  /** Whether probes have been late for several seconds, so that less urgent work must wait. */
  boolean isOverloaded();

  /**
   * Returns the condition for one deferrable periodic task. An overload only halves its rate,
   * because the takeover of a cluster assumes that its owner runs a readiness check every minute.
   */
  default BooleanSupplier deferrable() {
    AtomicLong runs = new AtomicLong();
    return () -> !isOverloaded() || runs.incrementAndGet() % 2 == 0;
  }
}
