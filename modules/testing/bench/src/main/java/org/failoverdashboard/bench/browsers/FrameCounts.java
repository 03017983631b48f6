package org.failoverdashboard.bench.browsers;

import org.HdrHistogram.Histogram;

/**
 * Counts the WebSocket frames received in an interval. One thread updates it and then passes it to
 * the reader.
 */
public final class FrameCounts {
  /** In µs. */
  public final Histogram latency = new Histogram(3);

  public long frames;
  public long bytes;
  public long changes;
  public long lost;
  public long disordered;

  void add(FrameCounts other) {
    latency.add(other.latency);
    frames += other.frames;
    bytes += other.bytes;
    changes += other.changes;
    lost += other.lost;
    disordered += other.disordered;
  }
}
