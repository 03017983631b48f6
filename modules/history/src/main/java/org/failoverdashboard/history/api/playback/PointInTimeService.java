package org.failoverdashboard.history.api.playback;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.history.api.HistoryUnavailableException;

/** Reconstructs the state at a past time from events and samples. */
public interface PointInTimeService {
  /** At most so much can be played at once. */
  Duration MAX_PLAYBACK_DURATION = Duration.ofDays(1);

  /**
   * Returns the fleet at a past time, preferring this instance's views.
   *
   * @throws InvalidInputException if the time is outside the stored history
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  PastFleet fleet(Instant time);

  /**
   * One cluster at a moment; empty when there was none of that name.
   *
   * @throws InvalidInputException when nothing is known of that moment
   * @throws HistoryUnavailableException when the control database does not answer
   */
  Optional<PastCluster> cluster(String name, Instant time);

  /**
   * Returns the changes of a cluster in a range; empty if it was never monitored.
   *
   * @param from at most {@link #MAX_PLAYBACK_DURATION} before {@code to}
   * @throws InvalidInputException if the range is outside the stored history
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  Optional<ClusterPlayback> playback(String name, Instant from, Instant to);
}
