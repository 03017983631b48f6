package org.failoverdashboard.web.live.samples;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of one cluster's per-second samples, about 25 bytes per node and sample.
 *
 * <p>Invariant: every node has a value or a gap for each stored time.
 */
final class SampleRing {
  private static final long NO_VALUE = Long.MIN_VALUE;

  /** What one node said, at the places of the times. */
  private static final class Track {
    final long[] lagBytes;
    final float[] lagMs;
    final float[] roundTripMs;
    final long[] position;
    final boolean[] primary;

    Track(int capacity) {
      lagBytes = new long[capacity];
      lagMs = new float[capacity];
      roundTripMs = new float[capacity];
      position = new long[capacity];
      primary = new boolean[capacity];
      for (int index = 0; index < capacity; index++) {
        clearSlot(index);
      }
    }

    void clearSlot(int index) {
      lagBytes[index] = NO_VALUE;
      lagMs[index] = Float.NaN;
      roundTripMs[index] = Float.NaN;
      position[index] = NO_VALUE;
      primary[index] = false;
    }

    void record(int index, NodeView node, boolean isPrimary) {
      clearSlot(index);
      primary[index] = isPrimary;
      position[index] = node.position() == null ? NO_VALUE : node.position().bytes();
      roundTripMs[index] = node.roundTrip() == null ? Float.NaN : node.roundTrip().toNanos() / 1e6f;
      if (isPrimary) {
        return;
      }
      lagBytes[index] = node.lagBytes() == null ? NO_VALUE : node.lagBytes();
      lagMs[index] = node.lagTime() == null ? Float.NaN : node.lagTime().toNanos() / 1e6f;
    }
  }

  private final int capacity;
  private final long[] sampleTimesMs;
  private final Map<String, Track> tracksByNode = new LinkedHashMap<>();
  private long sampleCount;

  /**
   * @param capacity how many samples are kept
   */
  SampleRing(int capacity) {
    this.capacity = capacity;
    this.sampleTimesMs = new long[capacity];
  }

  synchronized void add(ClusterView view, Instant now) {
    int index = Math.toIntExact(sampleCount % capacity);
    sampleTimesMs[index] = now.toEpochMilli();
    Set<String> nodeNames = view.nodes().stream().map(NodeView::name).collect(Collectors.toSet());
    tracksByNode.keySet().retainAll(nodeNames);
    for (NodeView node : view.nodes()) {
      tracksByNode
          .computeIfAbsent(node.name(), _ -> new Track(capacity))
          .record(index, node, node.id().equals(view.primary()));
    }
    sampleCount++;
  }

  /** All after that moment, the oldest first. */
  synchronized Samples samplesSince(Instant start) {
    long fromMillis = start.toEpochMilli();
    int[] indexes = indexesAfter(fromMillis);
    List<Samples.OfNode> nodes = new ArrayList<>();
    tracksByNode.forEach((name, track) -> nodes.add(toNodeSamples(name, track, indexes)));
    List<Instant> timestamps =
        Arrays.stream(indexes).mapToObj(i -> Instant.ofEpochMilli(sampleTimesMs[i])).toList();
    return new Samples(timestamps, nodes);
  }

  /** Returns the highest lag of any standby in each interval, oldest first; null if unknown. */
  synchronized List<@Nullable Long> peakLag(Instant end, Duration interval, int count) {
    long from = end.minus(interval.multipliedBy(count)).toEpochMilli();
    long[] peaks = new long[count];
    Arrays.fill(peaks, NO_VALUE);
    for (int slot : indexesAfter(from)) {
      int index = Math.clamp((sampleTimesMs[slot] - from - 1) / interval.toMillis(), 0, count - 1);
      for (Track track : tracksByNode.values()) {
        peaks[index] = Math.max(peaks[index], track.lagBytes[slot]);
      }
    }
    List<@Nullable Long> peakValues = new ArrayList<>(count);
    for (long peak : peaks) {
      peakValues.add(valueOrNull(peak));
    }
    return peakValues;
  }

  private int[] indexesAfter(long from) {
    long oldestSample = Math.max(0, sampleCount - capacity);
    return LongStream.range(oldestSample, sampleCount)
        .mapToInt(number -> Math.toIntExact(number % capacity))
        .filter(index -> sampleTimesMs[index] > from)
        .toArray();
  }

  private static Samples.OfNode toNodeSamples(String name, Track track, int[] indexes) {
    List<@Nullable Long> lagBytes = new ArrayList<>(indexes.length);
    List<@Nullable Double> lagMs = new ArrayList<>(indexes.length);
    List<@Nullable Double> roundTripMs = new ArrayList<>(indexes.length);
    List<@Nullable Long> walPositions = new ArrayList<>(indexes.length);
    List<Boolean> primary = new ArrayList<>(indexes.length);
    for (int index : indexes) {
      lagBytes.add(valueOrNull(track.lagBytes[index]));
      lagMs.add(roundMillis(track.lagMs[index]));
      roundTripMs.add(roundMillis(track.roundTripMs[index]));
      walPositions.add(valueOrNull(track.position[index]));
      primary.add(track.primary[index]);
    }
    return new Samples.OfNode(name, lagBytes, lagMs, roundTripMs, walPositions, primary);
  }

  private static @Nullable Long valueOrNull(long value) {
    return value == NO_VALUE ? null : value;
  }

  /** Rounds to microseconds. */
  private static @Nullable Double roundMillis(float value) {
    return Float.isNaN(value) ? null : Math.round(value * 1_000.0) / 1_000.0;
  }

  /**
   * What was seen of a cluster's nodes, second by second: lists as long as {@code times}, with null
   * where nothing is known.
   */
  public record Samples(List<Instant> times, List<OfNode> nodes) {
    /**
     * One node.
     *
     * @param lagBytes WAL of the primary that it had not replayed; null of a primary
     * @param lagMs how long before the primary had stood there, in ms; null of a primary
     * @param roundTripMs of the last probe, in ms
     * @param position its LSN as a number of bytes: where it wrote, or had received to
     * @param primary whether it was the published primary
     */
    public record OfNode(
        String name,
        List<@Nullable Long> lagBytes,
        List<@Nullable Double> lagMs,
        List<@Nullable Double> roundTripMs,
        List<@Nullable Long> position,
        List<Boolean> primary) {}
  }
}
