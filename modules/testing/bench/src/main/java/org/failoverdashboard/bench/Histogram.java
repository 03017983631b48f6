package org.failoverdashboard.bench;

/** A latency histogram with 0.1 ms resolution, capped at {@value #MAX_MS} ms. Not thread-safe. */
public final class Histogram {
  private static final int MAX_MS = 30_000;
  private static final int BUCKETS_PER_MS = 10;
  private static final int MICROS_PER_BUCKET = 1_000 / BUCKETS_PER_MS;

  private final int[] bucketCounts = new int[MAX_MS * BUCKETS_PER_MS + 1];
  private long totalCount;

  public void record(long micros) {
    bucketCounts[(int) Math.clamp(micros / MICROS_PER_BUCKET, 0, bucketCounts.length - 1)]++;
    totalCount++;
  }

  public void add(Histogram other) {
    for (int i = 0; i < bucketCounts.length; i++) {
      bucketCounts[i] += other.bucketCounts[i];
    }
    totalCount += other.totalCount;
  }

  public long total() {
    return totalCount;
  }

  /**
   * The smallest time, in ms, that at least this share of all does not exceed.
   *
   * @return NaN when there is none
   */
  public double ms(double quantile) {
    long rank = Math.max(1, (long) Math.ceil(quantile * totalCount));
    long cumulativeCount = 0;
    for (int i = 0; i < bucketCounts.length; i++) {
      cumulativeCount += bucketCounts[i];
      if (cumulativeCount >= rank) {
        // A time lies somewhere in its tenth: the end of it is said.
        return (i + 1.0) / BUCKETS_PER_MS;
      }
    }
    return Double.NaN;
  }
}
