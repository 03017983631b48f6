package org.failoverdashboard.bench.soak;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.lab.writers.CommitGap;
import org.failoverdashboard.lab.writers.LabWriter;

/**
 * The result of a soak test.
 *
 * @param failovers false failovers
 * @param suspicions counts of diagnoses other than healthy or degraded
 * @param pauses injected process pauses
 * @param collections forced garbage collections
 * @param worstAnswerMs the slowest status request
 * @param unanswered failed status requests
 * @param worstGapMs the longest time between two commits of a client
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
record SoakResult(
    long minutes,
    long jitterMs,
    long failovers,
    Map<String, Integer> suspicions,
    int pauses,
    long worstPauseMs,
    int collections,
    long worstCollectionMs,
    long worstAnswerMs,
    int unanswered,
    long worstGapMs,
    long commits) {

  static SoakResult of(
      Duration length,
      Duration jitter,
      SoakMonitor monitor,
      PauseInjector pauseInjector,
      List<LabWriter> writers) {
    long worstGap =
        writers.stream()
            .map(LabWriter::longestGap)
            .flatMap(Optional::stream)
            .map(CommitGap::length)
            .mapToLong(Duration::toMillis)
            .max()
            .orElse(0);
    return new SoakResult(
        length.toMinutes(),
        jitter.toMillis(),
        monitor.failovers(),
        monitor.suspicions(),
        Math.toIntExact(pauseInjector.pauseMillis().getCount()),
        Math.max(0, pauseInjector.pauseMillis().getMax()),
        Math.toIntExact(pauseInjector.gcMillis().getCount()),
        Math.max(0, pauseInjector.gcMillis().getMax()),
        monitor.worstResponseTime().toMillis(),
        monitor.failedPolls(),
        worstGap,
        writers.stream().mapToLong(writer -> writer.acknowledged().size()).sum());
  }

  String formatTable() {
    return """

    failovers                         %d
    suspicions, by diagnosis          %s
    times frozen, worst               %d, %d ms
    forced collections, worst         %d, %d ms
    slowest answer of the program     %d ms, none at all %d times
    commits, worst gap between two    %d, %d ms\
    """
        .formatted(
            failovers,
            suspicions.isEmpty() ? "none" : suspicions,
            pauses,
            worstPauseMs,
            collections,
            worstCollectionMs,
            worstAnswerMs,
            unanswered,
            commits,
            worstGapMs);
  }
}
