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
  private static final int LATENCY_INDEX = 2;

  private final ChartBuckets rawBuckets =
      new ChartBuckets(FROM, Duration.ofSeconds(10), SampleResolution.RAW);
  private final ChartBuckets rollupBuckets =
      new ChartBuckets(FROM, Duration.ofSeconds(10), SampleResolution.HOUR);

  @Test
  void assignsBucketsWithMicrosecondPrecision() {
    Instant start = Instant.parse("2026-11-24T12:00:00Z");
    rawBuckets.at(start.plusSeconds(10)).count(1, 1);
    rawBuckets.at(start.plusSeconds(9)).count(1, 0);
    rawBuckets.at(start).count(1, 1);

    assertThat(rawBuckets.points())
        .extracting(Point::at, Point::samples, Point::availability)
        .containsExactly(tuple(start, 2L, 0.5), tuple(start.plusSeconds(10), 1L, 1.0));
  }

  @Test
  void rollupStartingBeforeRangeCountsInFirstBucket() {
    rollupBuckets.at(FROM.minusSeconds(3_000)).count(3_600, 3_600);

    assertThat(rollupBuckets.points()).extracting(Point::at).containsExactly(rollupBuckets.from());
  }

  @Test
  void percentileOfRawSamplesIsExact() {
    for (double value : new double[] {9, 1, 4, 2, 7}) {
      rawBuckets.at(FROM).band(LATENCY_INDEX).add(value);
    }
    assertThat(firstLatencyBand(rawBuckets)).isEqualTo(new Band(1, 4.6, 9, 8.6));
  }

  @Test
  void rollupsAreWeightedBySampleCountAndKeepHighestPercentile() {
    BandSum band = rollupBuckets.at(FROM).band(LATENCY_INDEX);
    band.add(3, 1, 5, 9, 4.5);
    band.add(11);

    assertThat(firstLatencyBand(rollupBuckets)).isEqualTo(new Band(1, 5, 11, 11));
  }

  private static @Nullable Band firstLatencyBand(ChartBuckets steps) {
    return steps.points().getFirst().latencyMs();
  }
}
