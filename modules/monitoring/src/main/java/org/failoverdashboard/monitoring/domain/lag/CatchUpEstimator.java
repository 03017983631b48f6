package org.failoverdashboard.monitoring.domain.lag;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Extrapolates a standby's backlog to zero, as a pure function. */
final class CatchUpEstimator {
  static final int MIN_SAMPLES = 8;

  /** A decline counts if it exceeds this many standard errors, so that noise is no forecast. */
  private static final int SIGNIFICANCE_FACTOR = 8;

  private static final Duration MAX_ESTIMATE = Duration.ofDays(7);

  private CatchUpEstimator() {}

  /**
   * Prefers the samples since the largest backlog, because the earlier ones describe a fault that
   * has ended.
   *
   * @return empty unless the backlog is clearly shrinking
   */
  static Optional<Duration> estimate(List<LagSample> samples) {
    int peakIndex = 0;
    for (int i = 1; i < samples.size(); i++) {
      if (samples.get(i).stages().total() >= samples.get(peakIndex).stages().total()) {
        peakIndex = i;
      }
    }
    List<LagSample> samplesSincePeak = samples.subList(peakIndex, samples.size());
    return extrapolate(samplesSincePeak).or(() -> extrapolate(samples));
  }

  /** Fits a line by least squares. Its slope is the WAL rate minus the replay rate. */
  private static Optional<Duration> extrapolate(List<LagSample> samples) {
    if (samples.size() < MIN_SAMPLES) {
      return Optional.empty();
    }
    LagSample lastSample = samples.getLast();
    double meanTime =
        samples.stream().mapToDouble(it -> it.secondsSince(lastSample)).average().orElseThrow();
    double meanBytes =
        samples.stream().mapToLong(it -> it.stages().total()).average().orElseThrow();
    double timeSquares = 0;
    double byteSquares = 0;
    double crossProducts = 0;
    for (LagSample sample : samples) {
      double time = sample.secondsSince(lastSample) - meanTime;
      double bytesDeviation = sample.stages().total() - meanBytes;
      timeSquares += time * time;
      byteSquares += bytesDeviation * bytesDeviation;
      crossProducts += time * bytesDeviation;
    }
    double slope = crossProducts / timeSquares;
    double error =
        Math.sqrt(
            Math.max(0, byteSquares - slope * crossProducts) / (samples.size() - 2) / timeSquares);
    double catchUpSeconds = lastSample.stages().total() / -slope;
    return -slope > SIGNIFICANCE_FACTOR * error && catchUpSeconds < MAX_ESTIMATE.toSeconds()
        ? Optional.of(Duration.ofMillis(Math.round(catchUpSeconds * 1e3)))
        : Optional.empty();
  }
}
