package org.failoverdashboard.bench.history;

import java.sql.SQLException;
import org.HdrHistogram.Histogram;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.common.time.Time;

/** Times repeated reads of the history. */
record Timings(Measurements measurements, Time time) {
  private static final int READ_COUNT = 100;

  /** What is timed. */
  interface Work {
    void run() throws SQLException;
  }

  void measure(String label, double p95LimitMs, Work read) throws SQLException {
    Histogram micros = new Histogram(3);
    for (int i = 0; i < READ_COUNT; i++) {
      long startNanos = time.nanoTime();
      read.run();
      micros.recordValue((time.nanoTime() - startNanos) / 1_000);
    }
    measurements.recordPercentiles("read", label, micros, 95, p95LimitMs);
  }
}
