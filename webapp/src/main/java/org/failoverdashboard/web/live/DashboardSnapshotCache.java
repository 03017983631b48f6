package org.failoverdashboard.web.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.web.live.PushMessage.Slice;
import org.failoverdashboard.web.live.status.DashboardState;
import org.failoverdashboard.web.live.status.InstanceStatus;

/**
 * Caches serialized dashboard snapshots for one second per visibility, so that simultaneous
 * connections share one.
 */
final class DashboardSnapshotCache {
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  /** About 50 kB of JSON. */
  static final int CLUSTERS_PER_SLICE = 50;

  private final Function<VisibleClusters, DashboardState> stateProvider;
  private final SerializedPush.Writer writer;
  private final Map<VisibleClusters, Written> cachedSnapshots = new HashMap<>();

  /**
   * A snapshot.
   *
   * @param epoch whose numbers it has
   * @param seq it says all up to this number
   * @param frames to be sent one after the other; at least one
   */
  record Written(String epoch, long seq, long atNanos, List<WebSocketFrame> frames) {}

  /**
   * @param stateProvider all that is visible, now; answered from memory
   */
  DashboardSnapshotCache(
      Function<VisibleClusters, DashboardState> stateProvider, SerializedPush.Writer writer) {
    this.stateProvider = stateProvider;
    this.writer = writer;
  }

  /** One that is young; the one of now where there is none. */
  Written recentSnapshot(VisibleClusters visibleClusters, String epoch, long seq) {
    long now = writer.time().nanoTime();
    cachedSnapshots.values().removeIf(written -> now - written.atNanos() >= MAX_AGE.toNanos());
    Written cachedSnapshot = cachedSnapshots.get(visibleClusters);
    return cachedSnapshot != null && cachedSnapshot.epoch().equals(epoch)
        ? cachedSnapshot
        : createSnapshot(visibleClusters, epoch, seq);
  }

  /** The one of now. */
  Written createSnapshot(VisibleClusters visibleClusters, String epoch, long seq) {
    Written snapshot =
        new Written(epoch, seq, writer.time().nanoTime(), serialize(visibleClusters, epoch, seq));
    cachedSnapshots.put(visibleClusters, snapshot);
    return snapshot;
  }

  private List<WebSocketFrame> serialize(VisibleClusters visibleClusters, String epoch, long seq) {
    // First: a state may be over before the rest of the picture is put together.
    long now = writer.time().nanoTime();
    DashboardState state = stateProvider.apply(visibleClusters);
    List<Slice> slices = slices(state);
    DashboardState first = restrictToSlice(state, slices.getFirst());
    int remainingSlices = slices.size() - 1;
    List<WebSocketFrame> frames = new ArrayList<>();
    frames.add(
        WebSocketFrame.of(
            writer.write(
                "snapshot",
                seq,
                now,
                (n, timestamp) ->
                    new PushMessage.Snapshot(epoch, n, timestamp, remainingSlices, first))));
    for (Slice slice : slices.subList(1, slices.size())) {
      frames.add(
          WebSocketFrame.of(
              writer.write(
                  "part", seq, now, (n, timestamp) -> new PushMessage.Part(n, timestamp, slice))));
    }
    return List.copyOf(frames);
  }

  /**
   * What of a picture grows with the installation, in at least one slice: a browser is sent the
   * next when the one before has left. So a thousand browsers that come at once, each of which is
   * shown a thousand clusters, take the memory of a slice each and not of everything.
   */
  static List<Slice> slices(DashboardState dashboardState) {
    int maxSize =
        Math.max(
            Math.max(dashboardState.clusters().size(), dashboardState.regions().size()),
            dashboardState.instances().stream()
                .mapToInt(instance -> instance.sees().size())
                .max()
                .orElse(0));
    return IntStream.range(0, Math.max(1, Math.ceilDiv(maxSize, CLUSTERS_PER_SLICE)))
        .mapToObj(number -> buildSlice(dashboardState, number))
        .toList();
  }

  private static Slice buildSlice(DashboardState dashboardState, int number) {
    List<InstanceStatus> instances = new ArrayList<>();
    for (InstanceStatus instance : dashboardState.instances()) {
      instances.add(instance.with(sliceOf(instance.sees(), number)));
    }
    return new Slice(
        sliceOf(dashboardState.clusters(), number),
        sliceOf(dashboardState.regions(), number),
        instances);
  }

  private static <T> List<T> sliceOf(List<T> items, int number) {
    int fromIndex = Math.min(items.size(), number * CLUSTERS_PER_SLICE);
    return items.subList(fromIndex, Math.min(items.size(), fromIndex + CLUSTERS_PER_SLICE));
  }

  /** The picture with the clusters, regions and sights of that slice alone. */
  private static DashboardState restrictToSlice(DashboardState state, Slice slice) {
    return new DashboardState(
        state.instance(),
        slice.instances(),
        slice.clusters(),
        slice.regions(),
        state.incidents(),
        state.events(),
        state.degraded(),
        state.simulations(),
        state.suspended());
  }
}
