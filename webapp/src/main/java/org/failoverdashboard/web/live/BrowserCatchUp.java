package org.failoverdashboard.web.live;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.web.live.LiveFeed.Change;
import org.jspecify.annotations.Nullable;

/**
 * Brings browsers up to date when they connect, after they fall behind, and after an inventory
 * change. Not thread-safe.
 */
final class BrowserCatchUp {
  /** Limits the batch, because other browsers receive nothing meanwhile. */
  private static final int AT_ONCE = 50;

  private final SerializedPush.Latest backlog;
  private final DashboardSnapshotCache snapshotCache;
  private final SerializedPush.Writer writer;

  /** Each with what it has seen. */
  private final Map<BrowserChannel, Optional<Change.Seen>> waiting = new LinkedHashMap<>();

  /** The numbers of an epoch, up to now. */
  record Now(String epoch, long seq) {}

  BrowserCatchUp(
      SerializedPush.Latest backlog,
      DashboardSnapshotCache snapshotCache,
      SerializedPush.Writer writer) {
    this.backlog = backlog;
    this.snapshotCache = snapshotCache;
    this.writer = writer;
  }

  void add(BrowserChannel channel, Change.@Nullable Seen seen) {
    waiting.put(channel, Optional.ofNullable(seen));
  }

  void remove(BrowserChannel channel) {
    waiting.remove(channel);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Sends one batch of browsers what they missed. Pending broadcasts must be sent first, because
   * the snapshot includes them.
   *
   * @param admitted called for each browser
   */
  void sendMissed(Now now, Consumer<BrowserChannel> admitted) {
    for (int i = 0; i < AT_ONCE; i++) {
      var next = waiting.entrySet().iterator();
      if (!next.hasNext()) {
        return;
      }
      Map.Entry<BrowserChannel, Optional<Change.Seen>> one = next.next();
      next.remove();
      BrowserChannel channel = one.getKey();
      admitted.accept(channel);
      channel.restart(missing(channel.visible(), one.getValue(), now));
    }
  }

  /** A change of permissions changes the epoch, which forces a snapshot. */
  private List<WebSocketFrame> missing(
      VisibleClusters visibleClusters, Optional<Change.Seen> seen, Now now) {
    Now its = new Now(now.epoch() + visibleClusters.fingerprint(), now.seq());
    return seen.filter(it -> it.epoch().equals(its.epoch()) && it.seq() <= its.seq())
        .flatMap(it -> missed(visibleClusters, it))
        .orElseGet(() -> everything(visibleClusters, its));
  }

  /** A browser that disconnects midway resumes from the last message it received. */
  private Optional<List<WebSocketFrame>> missed(VisibleClusters visibleClusters, Change.Seen seen) {
    return after(visibleClusters, seen.seq())
        .map(messages -> {
          List<SerializedPush> all = new ArrayList<>();
          all.add(
              writer.write(
                  "resumed",
                  seen.seq(),
                  writer.time().nanoTime(),
                  (seq, at) -> new PushMessage.Resumed(seen.epoch(), seq, at)));
          all.addAll(messages);
          return WebSocketFrame.splitForOne(all);
        });
  }

  private Optional<List<SerializedPush>> after(VisibleClusters visibleClusters, long seq) {
    return backlog
        .after(seq)
        .map(all -> all.stream().filter(one -> one.audience().includes(visibleClusters)).toList());
  }

  /** A snapshot of a moment ago and what changed since, or else one of now. */
  private List<WebSocketFrame> everything(VisibleClusters visibleClusters, Now now) {
    DashboardSnapshotCache.Written snapshot =
        snapshotCache.lately(visibleClusters, now.epoch(), now.seq());
    Optional<List<SerializedPush>> since = after(visibleClusters, snapshot.seq());
    if (since.isEmpty()) {
      return snapshotCache.now(visibleClusters, now.epoch(), now.seq()).frames();
    }
    List<WebSocketFrame> frames = new ArrayList<>(snapshot.frames());
    frames.addAll(WebSocketFrame.splitForOne(since.get()));
    return frames;
  }
}
