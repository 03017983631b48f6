package org.failoverdashboard.history.api.incidents;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports whether history queries use the control database's primary or its read replica. */
public interface HistoryReadSource {

  /**
   * The current read source.
   *
   * @param behind the replica's lag; null for the primary or if unknown
   * @param why the reason for using the primary or a lagging replica; otherwise empty
   */
  record ReadSourceStatus(boolean replica, @Nullable Duration behind, String why) {}

  /** Empty where no replica is configured. */
  Optional<ReadSourceStatus> current();
}
