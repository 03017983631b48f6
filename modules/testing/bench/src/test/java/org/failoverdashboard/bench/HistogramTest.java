package org.failoverdashboard.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HistogramTest {
  private final Histogram histogram = new Histogram();

  @Test
  void percentileHasTenthOfMillisecondResolution() {
    for (int ms = 1; ms <= 100; ms++) {
      histogram.record(ms * 1_000L);
    }

    assertThat(histogram.ms(0.5)).isEqualTo(50.1);
    assertThat(histogram.ms(0.99)).isEqualTo(99.1);
    assertThat(histogram.ms(1)).isEqualTo(100.1);
  }

  @Test
  void mergingKeepsOutOfRangeValues() {
    Histogram other = new Histogram();
    histogram.record(-5);
    other.record(3_600_000_000L);

    histogram.add(other);

    assertThat(histogram.total()).isEqualTo(2);
    assertThat(histogram.ms(0.5)).isEqualTo(0.1);
    assertThat(histogram.ms(1)).isEqualTo(30_000.1);
  }

  @Test
  void emptyHistogramHasNoPercentile() {
    assertThat(histogram.ms(0.5)).isNaN();
  }
}
