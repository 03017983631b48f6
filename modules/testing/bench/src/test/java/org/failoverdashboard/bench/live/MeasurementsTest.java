package org.failoverdashboard.bench.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.bench.Histogram;
import org.junit.jupiter.api.Test;

class MeasurementsTest {
  private final Measurements measurements = new Measurements();

  @Test
  void tableShowsTargetsAndWhetherTheyAreMet() {
    measurements.recordWithLimit("push", "committed to received, p99", 41.2, "ms", 40);
    measurements.recordWithLimit("push", "changes lost", 0, "", 0);
    measurements.recordValue("push", "sessions", 1_000, "");

    assertThat(measurements.formatTable())
        .containsPattern("push +committed to received, p99 +41.2 ms +at most 40 +MISSED")
        .containsPattern("push +changes lost +0 +at most 0 +met")
        .containsPattern("push +sessions +1000\\R");
  }

  @Test
  void missingMeasurementCountsAsMissedTarget() {
    measurements.recordPercentiles("two", "received", new Histogram(), 0.99, 60);

    assertThat(measurements.formatTable()).contains("MISSED");
  }
}
