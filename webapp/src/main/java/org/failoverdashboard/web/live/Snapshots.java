package org.failoverdashboard.web.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.failoverdashboard.access.api.Visible;
import org.failoverdashboard.web.live.Push.Slice;
import org.failoverdashboard.web.live.status.ObserverStatus;
import org.failoverdashboard.web.live.status.Picture;

/**
 * Caches serialized dashboard snapshots for one second per visibility, so that simultaneous
 * connections share one.
 */
final class Snapshots {
  private static final Duration YOUNG = Duration.ofSeconds(1);

  /** About 50 kB of JSON. */
  static final int CLUSTERS_A_SLICE = 50;

  private final Function<Visible, Picture> picture;
  private final Message.Writer writer;
  private final Map<Visible, Written> last = new HashMap<>();

  /**
   * A snapshot.
   *
   * @param epoch whose numbers it has
   * @param seq it says all up to this number
   * @param frames to be sent one after the other; at least one
   */
  record Written(String epoch, long seq, long atNanos, List<Frame> frames) {}

  /**
   * @param picture all that is visible, now; answered from memory
   */
  Snapshots(Function<Visible, Picture> picture, Message.Writer writer) {
    this.picture = picture;
    this.writer = writer;
  }

  /** One that is young; the one of now where there is none. */
  Written lately(Visible visible, String epoch, long seq) {
    long now = writer.time().nanoTime();
    last.values().removeIf(written -> now - written.atNanos() >= YOUNG.toNanos());
    Written known = last.get(visible);
    return known != null && known.epoch().equals(epoch) ? known : now(visible, epoch, seq);
  }

  /** The one of now. */
  Written now(Visible visible, String epoch, long seq) {
    Written fresh = new Written(epoch, seq, writer.time().nanoTime(), written(visible, epoch, seq));
    last.put(visible, fresh);
    return fresh;
  }

  private List<Frame> written(Visible visible, String epoch, long seq) {
    // First: a state may be over before the rest of the picture is put together.
    long now = writer.time().nanoTime();
    Picture whole = picture.apply(visible);
    List<Slice> slices = slices(whole);
    Picture first = reduced(whole, slices.getFirst());
    int more = slices.size() - 1;
    List<Frame> frames = new ArrayList<>();
    frames.add(
        Frame.of(
            writer.write(
                "snapshot", seq, now, (n, at) -> new Push.Snapshot(epoch, n, at, more, first))));
    for (Slice slice : slices.subList(1, slices.size())) {
      frames.add(Frame.of(writer.write("part", seq, now, (n, at) -> new Push.Part(n, at, slice))));
    }
    return List.copyOf(frames);
  }

  /**
   * What of a picture grows with the installation, in at least one slice: a browser is sent the
   * next when the one before has left. So a thousand browsers that come at once, each of which is
   * shown a thousand clusters, take the memory of a slice each and not of everything.
   */
  static List<Slice> slices(Picture picture) {
    int longest =
        Math.max(
            Math.max(picture.clusters().size(), picture.regions().size()),
            picture.observers().stream().mapToInt(one -> one.sees().size()).max().orElse(0));
    return IntStream.range(0, Math.max(1, Math.ceilDiv(longest, CLUSTERS_A_SLICE)))
        .mapToObj(number -> slice(picture, number))
        .toList();
  }

  private static Slice slice(Picture picture, int number) {
    List<ObserverStatus> observers = new ArrayList<>();
    for (ObserverStatus one : picture.observers()) {
      observers.add(one.with(some(one.sees(), number)));
    }
    return new Slice(some(picture.clusters(), number), some(picture.regions(), number), observers);
  }

  private static <T> List<T> some(List<T> all, int number) {
    int from = Math.min(all.size(), number * CLUSTERS_A_SLICE);
    return all.subList(from, Math.min(all.size(), from + CLUSTERS_A_SLICE));
  }

  /** The picture with the clusters, regions and sights of that slice alone. */
  private static Picture reduced(Picture whole, Slice slice) {
    return new Picture(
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
