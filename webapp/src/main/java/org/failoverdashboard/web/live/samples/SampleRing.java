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

    Track(int size) {
      lagBytes = new long[size];
      lagMs = new float[size];
      roundTripMs = new float[size];
      position = new long[size];
      primary = new boolean[size];
      for (int index = 0; index < size; index++) {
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

  private final int size;
  private final long[] times;
  private final Map<String, Track> tracks = new LinkedHashMap<>();
  private long sampleCount;

  /**
   * @param size how many samples are kept
   */
  SampleRing(int size) {
    this.size = size;
    this.times = new long[size];
  }

  synchronized void add(ClusterView view, Instant now) {
    int index = Math.toIntExact(sampleCount % size);
    times[index] = now.toEpochMilli();
    Set<String> names = view.nodes().stream().map(NodeView::name).collect(Collectors.toSet());
    tracks.keySet().retainAll(names);
    for (NodeView node : view.nodes()) {
      tracks
          .computeIfAbsent(node.name(), _ -> new Track(size))
          .record(index, node, node.id().equals(view.primary()));
    }
    sampleCount++;
  }

  /** All after that moment, the oldest first. */
  synchronized Samples samplesSince(Instant start) {
    long from = start.toEpochMilli();
    int[] indexes = indexesAfter(from);
    List<Samples.OfNode> nodes = new ArrayList<>();
    tracks.forEach((name, track) -> nodes.add(toNodeSamples(name, track, indexes)));
    List<Instant> timestamps =
        Arrays.stream(indexes).mapToObj(i -> Instant.ofEpochMilli(times[i])).toList();
    return new Samples(timestamps, nodes);
  }

  /** Returns the highest lag of any standby in each interval, oldest first; null if unknown. */
  synchronized List<@Nullable Long> peakLag(Instant end, Duration interval, int count) {
    long from = end.minus(interval.multipliedBy(count)).toEpochMilli();
    long[] peaks = new long[count];
    Arrays.fill(peaks, NO_VALUE);
    for (int slot : indexesAfter(from)) {
      int index = Math.clamp((times[slot] - from - 1) / interval.toMillis(), 0, count - 1);
      for (Track track : tracks.values()) {
        peaks[index] = Math.max(peaks[index], track.lagBytes[slot]);
      }
    }
    List<@Nullable Long> result = new ArrayList<>(count);
    for (long peak : peaks) {
      result.add(valueOrNull(peak));
    }
    return result;
  }

  private int[] indexesAfter(long from) {
    long oldest = Math.max(0, sampleCount - size);
    return LongStream.range(oldest, sampleCount)
        .mapToInt(number -> Math.toIntExact(number % size))
        .filter(index -> times[index] > from)
        .toArray();
  }

  private static Samples.OfNode toNodeSamples(String name, Track track, int[] indexes) {
    List<@Nullable Long> lagBytes = new ArrayList<>(indexes.length);
    List<@Nullable Double> lagMs = new ArrayList<>(indexes.length);
    List<@Nullable Double> roundTripMs = new ArrayList<>(indexes.length);
    List<@Nullable Long> position = new ArrayList<>(indexes.length);
    List<Boolean> primary = new ArrayList<>(indexes.length);
    for (int index : indexes) {
      lagBytes.add(valueOrNull(track.lagBytes[index]));
      lagMs.add(roundMillis(track.lagMs[index]));
      roundTripMs.add(roundMillis(track.roundTripMs[index]));
      position.add(valueOrNull(track.position[index]));
      primary.add(track.primary[index]);
    }
    return new Samples.OfNode(name, lagBytes, lagMs, roundTripMs, position, primary);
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
