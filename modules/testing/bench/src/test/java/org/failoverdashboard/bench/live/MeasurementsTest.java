package org.failoverdashboard.bench.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.bench.Histogram;
import org.junit.jupiter.api.Test;

class MeasurementsTest {
  private final Measurements measurements = new Measurements();

  @Test
  void theTableSaysWhatWasAskedForAndWhetherItIsMet() {
    measurements.ask("push", "committed to received, p99", 41.2, "ms", 40);
    measurements.ask("push", "changes lost", 0, "", 0);
    measurements.state("push", "sessions", 1_000, "");

    assertThat(measurements.table())
        .containsPattern("push +committed to received, p99 +41.2 ms +at most 40 +MISSED")
        .containsPattern("push +changes lost +0 +at most 0 +met")
        .containsPattern("push +sessions +1000\\R");
  }

  @Test
  void whatCouldNotBeMeasuredIsNotMet() {
    measurements.times("two", "received", new Histogram(), 0.99, 60);

    assertThat(measurements.table()).contains("MISSED");
  }
}
