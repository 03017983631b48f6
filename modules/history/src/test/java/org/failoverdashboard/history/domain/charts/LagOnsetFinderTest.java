package org.failoverdashboard.history.domain.charts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.failoverdashboard.history.api.charts.Chart.Band;
import org.failoverdashboard.history.api.charts.Chart.Point;
import org.failoverdashboard.history.api.charts.ChartService.LagOnset;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LagOnsetFinderTest {
  private static final Instant NOW = Instant.parse("2026-12-20T12:00:30Z");
  private static final Duration LAG_THRESHOLD = Duration.ofSeconds(10);

  /** The greatest delay of each minute in ms; null where it was not known. */
  private final Map<Instant, Optional<Double>> delays = new TreeMap<>();

  @Test
  void lagOnsetIsAfterLastMinuteWithoutLag() {
    setDelayForMinutes(600, 400, 5.0);
    setDelayForMinutes(400, 0, 20_000.0);

    assertThat(findOnset()).contains(new LagOnset(minutesAgo(400), false));
  }

  @Test
  void findsNoOnsetWhenNotLaggingNow() {
    setDelayForMinutes(100, 1, 20_000.0);
    setDelayForMinutes(1, 0, 5.0);

    assertThat(findOnset()).isEmpty();
  }

  @Test
  void minutesWithoutDataDoNotEndLag() {
    setDelayForMinutes(100, 90, 5.0);
    setDelayForMinutes(90, 60, 20_000.0);
    setDelayForMinutes(60, 30, null);
    setDelayForMinutes(30, 0, 20_000.0);

    assertThat(findOnset()).contains(new LagOnset(minutesAgo(90), false));
  }

  @Test
  void findsNoOnsetWithoutRecentSamples() {
    setDelayForMinutes(100, 10, 20_000.0);

    assertThat(findOnset()).isEmpty();
  }

  @Test
  void flagsLagOnsetOlderThanRetainedSamples() {
    setDelayForMinutes(60 * 24 * 10, 0, 20_000.0);

    assertThat(findOnset()).contains(new LagOnset(minutesAgo(60 * 24 * 10), true));
  }

  @Test
  void lagThatBeganInTheFirstSampledMinuteHasAKnownOnset() {
    Point rising =
        new Point(minutesAgo(1), 60, 1, null, new Band(0, 1, 20_000, 1), null, null, null);
    LagOnsetFinder.Minutes minutes =
        (from, to, points) -> {
          assertThat(Duration.between(from, to)).hasMinutes(points);
          return to.isAfter(NOW) ? List.of(rising) : List.of();
        };

    assertThat(LagOnsetFinder.of(minutes, NOW, NOW.minus(Duration.ofDays(1)), LAG_THRESHOLD))
        .contains(new LagOnset(minutesAgo(1), false));
  }

  private Optional<LagOnset> findOnset() {
    return LagOnsetFinder.of(
        (from, to, _) ->
            delays.entrySet().stream()
                .filter(entry -> !entry.getKey().isBefore(from) && entry.getKey().isBefore(to))
                .map(entry -> point(entry.getKey(), entry.getValue().orElse(null)))
                .toList(),
        NOW,
        NOW.minus(Duration.ofDays(20)),
        LAG_THRESHOLD);
  }

  private static Point point(Instant time, @Nullable Double delay) {
    Band band = delay == null ? null : new Band(delay, delay, delay, delay);
    return new Point(time, 60, 1, null, band, null, null, null);
  }

  private void setDelayForMinutes(int from, int to, @Nullable Double delay) {
    List<Instant> instants = new ArrayList<>();
    for (int minutesAgo = from; minutesAgo > to; minutesAgo--) {
      instants.add(minutesAgo(minutesAgo));
    }
    instants.forEach(instant -> delays.put(instant, Optional.ofNullable(delay)));
  }

  /** The first is the one that has just begun. */
  private static Instant minutesAgo(int minutes) {
    return Instant.parse("2026-12-20T12:01:00Z").minus(Duration.ofMinutes(minutes));
  }
}
