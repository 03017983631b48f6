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
  private static final int BATCH_SIZE = 50;

  private final SerializedPush.Latest backlog;
  private final DashboardSnapshotCache snapshotCache;
  private final SerializedPush.Writer writer;

  /** Each with what it has seen. */
  private final Map<BrowserChannel, Optional<Change.Seen>> pendingChannels = new LinkedHashMap<>();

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
    pendingChannels.put(channel, Optional.ofNullable(seen));
  }

  void remove(BrowserChannel channel) {
    pendingChannels.remove(channel);
  }

  boolean isEmpty() {
    return pendingChannels.isEmpty();
  }

  /**
   * Sends one batch of browsers what they missed. Pending broadcasts must be sent first, because
   * the snapshot includes them.
   *
   * @param onAdmitted called for each browser
   */
  void sendMissed(Now now, Consumer<BrowserChannel> onAdmitted) {
    for (int i = 0; i < BATCH_SIZE; i++) {
      var pendingIterator = pendingChannels.entrySet().iterator();
      if (!pendingIterator.hasNext()) {
        return;
      }
      Map.Entry<BrowserChannel, Optional<Change.Seen>> entry = pendingIterator.next();
      pendingIterator.remove();
      BrowserChannel channel = entry.getKey();
      onAdmitted.accept(channel);
      channel.restart(catchUpFrames(channel.visibleClusters(), entry.getValue(), now));
    }
  }

  /** A change of permissions changes the epoch, which forces a snapshot. */
  private List<WebSocketFrame> catchUpFrames(
      VisibleClusters visibleClusters, Optional<Change.Seen> seen, Now now) {
    Now scopedPosition = new Now(now.epoch() + visibleClusters.fingerprint(), now.seq());
    return seen.filter(
            it -> it.epoch().equals(scopedPosition.epoch()) && it.seq() <= scopedPosition.seq())
        .flatMap(it -> replayFrames(visibleClusters, it))
        .orElseGet(() -> snapshotFrames(visibleClusters, scopedPosition));
  }

  /** A browser that disconnects midway resumes from the last message it received. */
  private Optional<List<WebSocketFrame>> replayFrames(
      VisibleClusters visibleClusters, Change.Seen seen) {
    return pushesAfter(visibleClusters, seen.seq())
        .map(messages -> {
          List<SerializedPush> pushes = new ArrayList<>();
          pushes.add(
              writer.write(
                  "resumed",
                  seen.seq(),
                  writer.time().nanoTime(),
                  (seq, timestamp) -> new PushMessage.Resumed(seen.epoch(), seq, timestamp)));
          pushes.addAll(messages);
          return WebSocketFrame.splitUnshared(pushes);
        });
  }

  private Optional<List<SerializedPush>> pushesAfter(VisibleClusters visibleClusters, long seq) {
    return backlog
        .pushesAfter(seq)
        .map(pushes ->
            pushes.stream().filter(push -> push.audience().includes(visibleClusters)).toList());
  }

  /** A snapshot of a moment ago and what changed since, or else one of now. */
  private List<WebSocketFrame> snapshotFrames(VisibleClusters visibleClusters, Now now) {
    DashboardSnapshotCache.Written snapshot =
        snapshotCache.recentSnapshot(visibleClusters, now.epoch(), now.seq());
    Optional<List<SerializedPush>> laterPushes = pushesAfter(visibleClusters, snapshot.seq());
    if (laterPushes.isEmpty()) {
      return snapshotCache.createSnapshot(visibleClusters, now.epoch(), now.seq()).frames();
    }
    List<WebSocketFrame> frames = new ArrayList<>(snapshot.frames());
    frames.addAll(WebSocketFrame.splitUnshared(laterPushes.get()));
    return frames;
  }
}
