package org.failoverdashboard.history.api.incidents;

import java.time.Instant;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.jspecify.annotations.Nullable;

/** Computes reliability statistics of clusters on demand. */
public interface ReliabilityService {
  /**
   * @param from before {@code to}
   * @param to not after now
   * @param objective between 0 and 1, for all; null: that of each cluster's policy
   * @throws HistoryUnavailableException when the control database does not answer
   */
  ReliabilityReport between(Instant from, Instant to, @Nullable Double objective);
}
