package org.failoverdashboard.history.api.incidents;

import java.time.Instant;
import java.util.Map;
import org.failoverdashboard.history.api.HistoryUnavailableException;

/** Finds when each cluster last changed its primary on purpose. */
public interface DrillHistory {
  /**
   * Returns the start of the last completed drill or switchover, by cluster name.
   *
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  Map<String, Instant> lastDrills();
}
