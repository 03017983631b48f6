package org.failoverdashboard.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class MeasurementsTest {
  private final Measurements measurements = new Measurements();

  @Test
  void tableShowsTargetsAndWhetherTheyAreMet() {
    measurements.recordWithLimit("push", "committed to received, p99", 41.2, "ms", 40);
    measurements.recordWithLimit("push", "changes lost", 0, "", 0);
    measurements.recordValue("push", "sessions", 1_000, "");
    measurements.recordWithMinimum("history", "events written", 6_000, "/s", 5_000);

    assertThat(measurements.formatTable())
        .containsPattern("push +committed to received, p99 +41.2 ms +at most 40 +MISSED")
        .containsPattern("push +changes lost +0 +at most 0 +met")
        .containsPattern("push +sessions +1000\\R")
        .containsPattern("history +events written +6000 /s +at least 5000 +met");
    assertThat(measurements.meetsTargets()).isFalse();
  }

  @Test
  void missingMeasurementCountsAsMissedTarget() {
    measurements.recordPercentiles("push", "received", new Histogram(3), 99, 60);

    assertThat(measurements.formatTable()).contains("MISSED");
  }
}
