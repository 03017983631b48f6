package org.failoverdashboard.failover.api;

import java.util.List;

/** Lists the recorded network faults from memory. */
@FunctionalInterface
public interface DegradationService {
  /** Returns regions first, then links, nodes and instances. */
  List<RecordedDegradation> current();
}
