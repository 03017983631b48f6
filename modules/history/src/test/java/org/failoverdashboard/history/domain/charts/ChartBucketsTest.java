package org.failoverdashboard.history.domain.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.history.api.charts.Chart.Band;
import org.failoverdashboard.history.api.charts.Chart.Point;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.domain.charts.ChartBuckets.BandSum;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChartBucketsTest {
  private static final Instant FROM = Instant.parse("2026-11-24T12:00:00.000000700Z");
  private static final int LATENCY = 2;

  private final ChartBuckets raw =
      new ChartBuckets(FROM, Duration.ofSeconds(10), SampleResolution.RAW);
  private final ChartBuckets sums =
      new ChartBuckets(FROM, Duration.ofSeconds(10), SampleResolution.HOUR);

  @Test
  void aMomentBelongsToTheStepThatBeganByTheMicrosecondOfTheDatabase() {
    Instant begin = Instant.parse("2026-11-24T12:00:00Z");
    raw.at(begin.plusSeconds(10)).count(1, 1);
    raw.at(begin.plusSeconds(9)).count(1, 0);
    raw.at(begin).count(1, 1);

    assertThat(raw.points())
        .extracting(Point::at, Point::samples, Point::availability)
        .containsExactly(tuple(begin, 2L, 0.5), tuple(begin.plusSeconds(10), 1L, 1.0));
  }

  @Test
  void aSumThatBeganBeforeCountsForTheFirstStep() {
    sums.at(FROM.minusSeconds(3_000)).count(3_600, 3_600);

    assertThat(sums.points()).extracting(Point::at).containsExactly(sums.from());
  }

  @Test
  void thePercentileOfRawSamplesIsExact() {
    for (double value : new double[] {9, 1, 4, 2, 7}) {
      raw.at(FROM).band(LATENCY).add(value);
    }
    assertThat(latency(raw)).isEqualTo(new Band(1, 4.6, 9, 8.6));
  }

  @Test
  void sumsWeighAsMuchAsTheyHoldAndTheirGreatestPercentileStands() {
    BandSum band = sums.at(FROM).band(LATENCY);
    band.add(3, 1, 5, 9, 4.5);
    band.add(11);

    assertThat(latency(sums)).isEqualTo(new Band(1, 5, 11, 11));
  }

  private static @Nullable Band latency(ChartBuckets steps) {
    return steps.points().getFirst().latencyMs();
  }
}
