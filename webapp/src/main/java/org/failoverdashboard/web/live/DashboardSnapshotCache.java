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
import org.failoverdashboard.web.live.status.ObserverStatus;

/**
 * Caches serialized dashboard snapshots for one second per visibility, so that simultaneous
 * connections share one.
 */
final class DashboardSnapshotCache {
  private static final Duration YOUNG = Duration.ofSeconds(1);

  /** About 50 kB of JSON. */
  static final int CLUSTERS_A_SLICE = 50;

  private final Function<VisibleClusters, DashboardState> picture;
  private final SerializedPush.Writer writer;
  private final Map<VisibleClusters, Written> last = new HashMap<>();

  /**
   * A snapshot.
   *
   * @param epoch whose numbers it has
   * @param seq it says all up to this number
   * @param frames to be sent one after the other; at least one
   */
  record Written(String epoch, long seq, long atNanos, List<WebSocketFrame> frames) {}

  /**
   * @param picture all that is visible, now; answered from memory
   */
  DashboardSnapshotCache(
      Function<VisibleClusters, DashboardState> picture, SerializedPush.Writer writer) {
    this.picture = picture;
    this.writer = writer;
  }

  /** One that is young; the one of now where there is none. */
  Written lately(VisibleClusters visibleClusters, String epoch, long seq) {
    long now = writer.time().nanoTime();
    last.values().removeIf(written -> now - written.atNanos() >= YOUNG.toNanos());
    Written known = last.get(visibleClusters);
    return known != null && known.epoch().equals(epoch) ? known : now(visibleClusters, epoch, seq);
  }

  /** The one of now. */
  Written now(VisibleClusters visibleClusters, String epoch, long seq) {
    Written fresh =
        new Written(epoch, seq, writer.time().nanoTime(), written(visibleClusters, epoch, seq));
    last.put(visibleClusters, fresh);
    return fresh;
  }

  private List<WebSocketFrame> written(VisibleClusters visibleClusters, String epoch, long seq) {
    // First: a state may be over before the rest of the picture is put together.
    long now = writer.time().nanoTime();
    DashboardState whole = picture.apply(visibleClusters);
    List<Slice> slices = slices(whole);
    DashboardState first = reduced(whole, slices.getFirst());
    int more = slices.size() - 1;
    List<WebSocketFrame> frames = new ArrayList<>();
    frames.add(
        WebSocketFrame.of(
            writer.write(
                "snapshot",
                seq,
                now,
                (n, at) -> new PushMessage.Snapshot(epoch, n, at, more, first))));
    for (Slice slice : slices.subList(1, slices.size())) {
      frames.add(
          WebSocketFrame.of(
              writer.write("part", seq, now, (n, at) -> new PushMessage.Part(n, at, slice))));
    }
    return List.copyOf(frames);
  }

  /**
   * What of a picture grows with the installation, in at least one slice: a browser is sent the
   * next when the one before has left. So a thousand browsers that come at once, each of which is
   * shown a thousand clusters, take the memory of a slice each and not of everything.
   */
  static List<Slice> slices(DashboardState dashboardState) {
    int longest =
        Math.max(
            Math.max(dashboardState.clusters().size(), dashboardState.regions().size()),
            dashboardState.observers().stream().mapToInt(one -> one.sees().size()).max().orElse(0));
    return IntStream.range(0, Math.max(1, Math.ceilDiv(longest, CLUSTERS_A_SLICE)))
        .mapToObj(number -> slice(dashboardState, number))
        .toList();
  }

  private static Slice slice(DashboardState dashboardState, int number) {
    List<ObserverStatus> observers = new ArrayList<>();
    for (ObserverStatus one : dashboardState.observers()) {
      observers.add(one.with(some(one.sees(), number)));
    }
    return new Slice(
        some(dashboardState.clusters(), number), some(dashboardState.regions(), number), observers);
  }

  private static <T> List<T> some(List<T> all, int number) {
    int from = Math.min(all.size(), number * CLUSTERS_A_SLICE);
    return all.subList(from, Math.min(all.size(), from + CLUSTERS_A_SLICE));
  }

  /** The picture with the clusters, regions and sights of that slice alone. */
  private static DashboardState reduced(DashboardState whole, Slice slice) {
    return new DashboardState(
        whole.observer(),
        slice.observers(),
        slice.clusters(),
        slice.regions(),
        whole.incidents(),
        whole.events(),
        whole.degraded(),
        whole.simulations(),
        whole.handsOff());
  }
}
