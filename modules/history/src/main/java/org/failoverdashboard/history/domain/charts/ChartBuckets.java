package org.failoverdashboard.history.domain.charts;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.failoverdashboard.history.api.charts.Chart.Band;
import org.failoverdashboard.history.api.charts.Chart.Point;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates samples and rollups into time buckets of equal length. Each non-empty bucket becomes a
 * chart point.
 */
public final class ChartBuckets {
  private final Instant rangeStart;
  private final long stepMs;
  private final boolean exact;
  private final TreeMap<Long, Step> steps = new TreeMap<>();

  /**
   * @param rangeStart where the first step begins, by the microsecond as PostgreSQL has it
   * @param step at least 1 ms
   * @param level of raw samples alone percentiles are exact; else they are the greatest in a step
   */
  public ChartBuckets(Instant rangeStart, Duration step, SampleResolution level) {
    this.rangeStart = rangeStart.truncatedTo(ChronoUnit.MICROS);
    this.stepMs = step.toMillis();
    this.exact = level == SampleResolution.RAW;
  }

  public Instant from() {
    return rangeStart;
  }

  /** The step in which this moment lies; the first for a sum that began before it. */
  public Step at(Instant time) {
    long stepIndex = Math.max(0, Duration.between(rangeStart, time).toMillis() / stepMs);
    return steps.computeIfAbsent(stepIndex, _ -> new Step(exact));
  }

  /** In the order of time. */
  public List<Point> points() {
    return steps.entrySet().stream()
        .map(step -> step.getValue().toPoint(rangeStart.plusMillis(step.getKey() * stepMs)))
        .toList();
  }

  /** What lies in one step. */
  public static final class Step {
    private final List<BandSum> bands;
    private long sampleCount;
    private long availableCount;
    private double peakLagBytes = -1;
    private @Nullable LagStages peakStages;

    private Step(boolean exact) {
      this.bands = Stream.generate(() -> new BandSum(exact)).limit(4).toList();
    }

    /** So many samples, and in how many of them the node could be used. */
    public void count(long addedSamples, long addedAvailable) {
      sampleCount += addedSamples;
      availableCount += addedAvailable;
    }

    /** Lag in bytes, lag in ms, round trip, rate of WAL: 0 to 3. */
    public BandSum band(int metric) {
      return bands.get(metric);
    }

    /** Keeps the stages of the highest lag. Maxima of single stages would count WAL repeatedly. */
    public void addStages(double lagBytes, LagStages stages) {
      if (lagBytes > peakLagBytes) {
        peakLagBytes = lagBytes;
        peakStages = stages;
      }
    }

    private Point toPoint(Instant time) {
      return new Point(
          time,
          sampleCount,
          availableCount / (double) sampleCount,
          bands.get(0).band(),
          bands.get(1).band(),
          bands.get(2).band(),
          bands.get(3).band(),
          peakStages);
    }
  }

  /** What the known values of one metric add up to. */
  public static final class BandSum {
    private static final double PERCENTILE = 0.95;

    private final boolean exact;
    private double[] values = {};
    private long valueCount;
    private double minValue = Double.POSITIVE_INFINITY;
    private double maxValue = Double.NEGATIVE_INFINITY;
    private double valueSum;
    private double maxP95 = Double.NEGATIVE_INFINITY;

    /**
     * @param exact true: every value comes by itself and is kept for the percentile
     */
    BandSum(boolean exact) {
      this.exact = exact;
    }

    public void add(double value) {
      if (exact) {
        values = valueCount < values.length ? values : Arrays.copyOf(values, values.length * 2 + 1);
        values[(int) valueCount] = value;
      }
      add(1, value, value, value, value);
    }

    /**
     * Adds a sum.
     *
     * @param count of how many values, at least one
     * @param total of all of them
     */
    public void add(long count, double min, double max, double total, double p95) {
      valueCount += count;
      minValue = Math.min(minValue, min);
      maxValue = Math.max(maxValue, max);
      valueSum += total;
      maxP95 = Math.max(maxP95, p95);
    }

    /** Null when no value was known. */
    @Nullable Band band() {
      return valueCount == 0
          ? null
          : new Band(minValue, valueSum / valueCount, maxValue, exact ? percentile() : maxP95);
    }

    /** Between the two nearest values, as {@code percentile_cont} of PostgreSQL. */
    private double percentile() {
      double[] sortedValues = Arrays.copyOf(values, (int) valueCount);
      Arrays.sort(sortedValues);
      double rank = PERCENTILE * (sortedValues.length - 1);
      double lowerValue = sortedValues[(int) Math.floor(rank)];
      double upperValue = sortedValues[(int) Math.ceil(rank)];
      return lowerValue + (rank - Math.floor(rank)) * (upperValue - lowerValue);
    }
  }
}
