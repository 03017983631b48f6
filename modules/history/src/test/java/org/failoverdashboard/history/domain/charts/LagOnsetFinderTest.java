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
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** The greatest delay of each minute in ms; null where it was not known. */
  private final Map<Instant, Optional<Double>> delays = new TreeMap<>();

  @Test
  void itIsLateSinceTheLastMinuteInWhichItNeverWas() {
    minutes(600, 400, 5.0);
    minutes(400, 0, 20_000.0);

    assertThat(late()).contains(new LagOnset(minute(400), false));
  }

  @Test
  void oneThatIsInTimeNowIsNotLate() {
    minutes(100, 1, 20_000.0);
    minutes(1, 0, 5.0);

    assertThat(late()).isEmpty();
  }

  @Test
  void minutesInWhichNothingWasKnownEndNothing() {
    minutes(100, 90, 5.0);
    minutes(90, 60, 20_000.0);
    minutes(60, 30, null);
    minutes(30, 0, 20_000.0);

    assertThat(late()).contains(new LagOnset(minute(90), false));
  }

  @Test
  void ofOneThatNobodySampledLatelyNothingIsKnown() {
    minutes(100, 10, 20_000.0);

    assertThat(late()).isEmpty();
  }

  @Test
  void whereNothingOlderIsKeptItSaysSo() {
    minutes(60 * 24 * 10, 0, 20_000.0);

    assertThat(late()).contains(new LagOnset(minute(60 * 24 * 10), true));
  }

  private Optional<LagOnset> late() {
    return LagOnsetFinder.of(
        (from, to, _) ->
            delays.entrySet().stream()
                .filter(each -> !each.getKey().isBefore(from) && each.getKey().isBefore(to))
                .map(each -> point(each.getKey(), each.getValue().orElse(null)))
                .toList(),
        NOW,
        NOW.minus(Duration.ofDays(20)),
        LIMIT);
  }

  private static Point point(Instant at, @Nullable Double delay) {
    Band band = delay == null ? null : new Band(0, delay, delay, delay);
    return new Point(at, 60, 1, null, band, null, null, null);
  }

  private void minutes(int from, int to, @Nullable Double delay) {
    List<Instant> all = new ArrayList<>();
    for (int ago = from; ago > to; ago--) {
      all.add(minute(ago));
    }
    all.forEach(at -> delays.put(at, Optional.ofNullable(delay)));
  }

  /** The first is the one that has just begun. */
  private static Instant minute(int ago) {
    return Instant.parse("2026-12-20T12:01:00Z").minus(Duration.ofMinutes(ago));
  }
}
