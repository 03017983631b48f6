package org.failoverdashboard.monitoring.domain.lag;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast;
import org.failoverdashboard.monitoring.api.views.LagForecast.Trend;
import org.jspecify.annotations.Nullable;

/**
 * One period of lag on one standby. It smooths the cause and the forecast, so that neither flaps.
 *
 * <p>Windows count samples, which are a second or one probe interval apart, whichever is longer.
 * Not thread-safe.
 */
final class LagEpisode {
  private static final int ONSET_SAMPLES = 4;
  private static final int CONFIRMATION_SAMPLES = 5;
  private static final int CAUSE_SAMPLES = 10;
  private static final int FORECAST_SAMPLES = 30;

  /** Less WAL than this is replayed almost immediately. */
  private static final long SMALL_BACKLOG_BYTES = 1L << 20;

  private final List<LagSample> samples = new ArrayList<>();
  private final Lsn startLsn;
  private @Nullable Long replaySpeed;
  private LagClassifier.@Nullable Explanation explanation;
  private LagForecast forecast = LagForecast.UNKNOWN;
  private boolean previouslyBlocked;
  private int recoveredSamples;
  private int otherCauseSamples;
  private int noEstimateSamples;

  /**
   * @param startLsn the replay position when the lag began
   * @param replaySpeed from an earlier episode; null if it was never measured
   */
  LagEpisode(Lsn startLsn, @Nullable Long replaySpeed) {
    this.startLsn = startLsn;
    this.replaySpeed = replaySpeed;
  }

  /**
   * @param recovered whether the lag is well below the level at which an episode begins
   */
  void add(LagSample sample, boolean recovered, List<WaitSample> waits, WalRateTracker wal) {
    boolean reconfigured =
        !samples.isEmpty() && samples.getLast().isIntentional() != sample.isIntentional();
    if (reconfigured) {
      samples.clear();
      forecast = LagForecast.UNKNOWN;
    } else if (samples.size() == FORECAST_SAMPLES) {
      samples.removeFirst();
    }
    samples.add(sample);
    recoveredSamples = recovered ? recoveredSamples + 1 : 0;
    if (recovered && reconfigured) {
      explanation = null;
    }
    if (!recovered && (explanation != null || samples.size() >= ONSET_SAMPLES)) {
      updateExplanation(
          LagClassifier.classify(
              new LagEvidence(
                  recentSamples(CAUSE_SAMPLES),
                  waits,
                  wal.burstAfter(startLsn),
                  previouslyBlocked,
                  cause())),
          reconfigured);
    }
    measureReplaySpeed();
    updateForecast(sample, recovered);
  }

  private void updateExplanation(LagClassifier.Explanation next, boolean immediately) {
    otherCauseSamples++;
    if (immediately
        || cause() == LagCause.UNKNOWN
        || cause() == next.cause()
        || otherCauseSamples >= CONFIRMATION_SAMPLES) {
      explanation = next;
      otherCauseSamples = 0;
    }
    previouslyBlocked |=
        switch (cause()) {
          case REPLAY_PAUSED, REPLAY_DELAYED, BLOCKING_SESSION -> true;
          case WAL_BURST, NETWORK, STANDBY_DISK, SLOW_REPLAY, UNKNOWN -> false;
        };
  }

  /** The replay rate shows the standby's capacity only while replay has work and is free to run. */
  private void measureReplaySpeed() {
    List<LagSample> busySamples =
        recentSamples(CAUSE_SAMPLES).reversed().stream()
            .takeWhile(it ->
                it.hold() == LagSample.Hold.NONE && it.stages().replayBytes() > SMALL_BACKLOG_BYTES)
            .toList()
            .reversed();
    if (busySamples.size() >= ONSET_SAMPLES && cause() != LagCause.REPLAY_DELAYED) {
      long replayRate = LagSample.replayRate(busySamples);
      replaySpeed = replayRate == 0 ? null : replayRate;
    }
  }

  private void updateForecast(LagSample sample, boolean recovered) {
    Duration failoverDelay = failoverDelay(sample.stages().replayBytes());
    if (sample.isIntentional()) {
      forecast = new LagForecast(Trend.NOT_CATCHING_UP, null, failoverDelay);
      return;
    }
    List<LagSample> recentSamples = recentSamples(CatchUpEstimator.MIN_SAMPLES);
    boolean stalled = !recovered && LagSample.replayRate(recentSamples) == 0;
    Duration catchUpTime = stalled ? null : CatchUpEstimator.estimate(samples).orElse(null);
    noEstimateSamples = catchUpTime == null ? noEstimateSamples + 1 : 0;
    if (catchUpTime == null && !stalled && noEstimateSamples < CONFIRMATION_SAMPLES) {
      catchUpTime = forecast.catchUp();
    }
    Trend fallbackTrend =
        recovered || recentSamples.size() < CatchUpEstimator.MIN_SAMPLES
            ? Trend.UNKNOWN
            : Trend.NOT_CATCHING_UP;
    forecast =
        new LagForecast(
            catchUpTime == null ? fallbackTrend : Trend.CATCHING_UP, catchUpTime, failoverDelay);
  }

  private @Nullable Duration failoverDelay(long unreplayedBytes) {
    if (unreplayedBytes <= SMALL_BACKLOG_BYTES) {
      return Duration.ZERO;
    }
    return replaySpeed == null
        ? null
        : Duration.ofMillis(Math.round(unreplayedBytes * 1e3 / replaySpeed));
  }

  private List<LagSample> recentSamples(int count) {
    return samples.subList(Math.max(0, samples.size() - count), samples.size());
  }

  private LagCause cause() {
    return explanation == null ? LagCause.UNKNOWN : explanation.cause();
  }

  boolean hasEnded() {
    return recoveredSamples >= (explanation == null ? 1 : CONFIRMATION_SAMPLES);
  }

  /** Returns the last measured capacity of replay, in bytes per second. */
  @Nullable Long replaySpeed() {
    return replaySpeed;
  }

  /** Returns null until the lag has lasted a few seconds. */
  @Nullable LagAnalysis analysis() {
    return explanation == null
        ? null
        : new LagAnalysis(
            explanation.cause(), explanation.summary(), explanation.blockers(), forecast);
  }
}
