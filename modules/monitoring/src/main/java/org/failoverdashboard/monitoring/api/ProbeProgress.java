package org.failoverdashboard.monitoring.api;

import java.util.List;
import org.failoverdashboard.common.threads.LoopProgress;

/** Reports whether this instance keeps probing. A failed probe also counts as a round. */
@FunctionalInterface
public interface ProbeProgress {
  /** Returns the probe loop of each node, without taking a lock. */
  List<LoopProgress> loops();
}
