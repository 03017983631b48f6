package org.failoverdashboard.monitoring.domain.lag;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.jspecify.annotations.Nullable;

/**
 * The input of {@link LagClassifier}. Both lists are in time order.
 *
 * @param samples never empty
 * @param burst the WAL burst since the lag began; null if there was none
 * @param heldEarlier whether replay has been paused, delayed or blocked since the lag began
 * @param previous the cause that is currently reported
 */
record LagEvidence(
    List<LagSample> samples,
    List<WaitSample> waits,
    WalRateTracker.@Nullable Burst burst,
    boolean heldEarlier,
    LagCause previous) {
  private static final int MIN_WAIT_SAMPLES = 6;

  LagSample latest() {
    return samples.getLast();
  }

  double mean(ToLongFunction<LagStages> stage) {
    return samples.stream().map(LagSample::stages).mapToLong(stage).average().orElse(0);
  }

  boolean hasWaits() {
    return waits.size() >= MIN_WAIT_SAMPLES;
  }

  /** Returns the fraction of the wait samples that match; 0 if there are too few. */
  double waitFraction(Predicate<WaitSample> condition) {
    return hasWaits() ? (double) waits.stream().filter(condition).count() / waits.size() : 0;
  }

  /**
   * Whether a fraction is large enough. The reported cause needs less, so that it does not flap.
   */
  boolean supports(LagCause cause, double fraction) {
    return fraction >= (cause == previous ? 0.3 : 0.6);
  }
}
