package org.failoverdashboard.monitoring.api;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Reports whether this instance has enough CPU time for its probes. */
@FunctionalInterface
public interface InstanceLoad {
  /** The most by which an overload stretches the interval of probes and of deferrable tasks. */
  int MAX_SLOWDOWN = 4;

  /** The text for the log and the pages. */
  String OVERLOAD_NOTICE =
      "This instance lacks CPU time for its probes. Failover continues, but healthy clusters are"
          + " probed, sampled and checked less often. Add CPU, or raise probe_interval_ms.";

  /** Whether probes have been late for several seconds, so that less urgent work must wait. */
  boolean isOverloaded();

  /**
   * Returns the condition for one deferrable periodic task. The task still runs occasionally during
   * an overload, because its results would otherwise look current when they are not.
   */
  default BooleanSupplier deferrable() {
    AtomicLong runs = new AtomicLong();
    return () -> !isOverloaded() || runs.incrementAndGet() % MAX_SLOWDOWN == 0;
  }
}
