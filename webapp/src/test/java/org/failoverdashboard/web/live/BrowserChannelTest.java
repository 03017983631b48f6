package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.web.live.SerializedPush.Audience;
import org.junit.jupiter.api.Test;

class BrowserChannelTest {
  private final FakeWire slowWire = FakeWire.slow();
  private final RecordingListener listener = new RecordingListener();
  private final BrowserChannel channel =
      new BrowserChannel(
          slowWire, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 3), listener);

  @Test
  void slowBrowserGetsNewestClusterStatesInOneFrame() {
    offer("on its way", 0);
    offer("orders", 1);
    offer("orders", 2);
    offer("catalog", 3);
    offer("orders", 4);

    slowWire.catchUp();

    assertThat(slowWire.sentMessages).containsExactly("on its way 0", "[catalog 3,orders 4]");
    assertThat(listener.frames).hasSize(2);
  }

  @Test
  void brieflyDelayedBrowserGetsOneBatch() {
    offer("on its way", 0);
    channel.offer(List.of(WebSocketFrame.of(List.of(message("orders", 1), message("catalog", 2)))));
    offer("orders", 3);

    slowWire.catchUp();

    assertThat(slowWire.sentMessages)
        .containsExactly("on its way 0", "[orders 1,catalog 2,orders 3]");
  }

  @Test
  void changesArrivingWhileSendIsQueuedShareOneFrame() {
    slowWire.startQueuing();
    offer("orders", 1);
    offer("catalog", 2);

    slowWire.runQueuedSend();
    slowWire.runQueuedSend();

    assertThat(slowWire.sentMessages).containsExactly("[orders 1,catalog 2]");
    assertThat(listener.frames).hasSize(1);
  }

  @Test
  void snapshotReplacesQueuedSend() {
    slowWire.startQueuing();
    offer("orders", 1);

    restart("snapshot", 2);
    slowWire.runQueuedSend();
    slowWire.runQueuedSend();

    assertThat(slowWire.sentMessages).containsExactly("snapshot 2");
  }

  @Test
  void identicalBatchesAreBuiltOnce() {
    List<WebSocketFrame> frames =
        List.of(WebSocketFrame.of(message("orders", 1)), WebSocketFrame.of(message("catalog", 2)));

    WebSocketFrame batch = WebSocketFrame.takeMerged(new ArrayDeque<>(frames));

    assertThat(batch.messages()).hasSize(2);
    assertThat(WebSocketFrame.takeMerged(new ArrayDeque<>(frames))).isSameAs(batch);
    assertThat(WebSocketFrame.takeMerged(new ArrayDeque<>(frames.subList(0, 1))))
        .isSameAs(frames.get(0));
  }

  @Test
  void singleFrameIsSentUnchanged() {
    WebSocketFrame frame = WebSocketFrame.of(List.of(message("orders", 1), message("catalog", 2)));

    channel.offer(List.of(frame));

    assertThat(slowWire.sentMessages.getFirst()).isSameAs(frame.text());
  }

  @Test
  void browserGetsOnlySnapshotAfterItsQueueOverflows() {
    offer("on its way", 1);
    offer("a", 2);
    offer("b", 3);
    offer("c", 4);
    offer("d", 5);
    offer("e", 6);
    assertThat(listener.resumeCount).isZero();

    slowWire.catchUp();
    offer("f", 7);

    assertThat(listener.resumeCount).isEqualTo(1);
    assertThat(slowWire.sentMessages).containsExactly("on its way 1");

    restart("snapshot", 7);
    offer("g", 8);
    slowWire.catchUp();

    assertThat(slowWire.sentMessages).containsExactly("on its way 1", "snapshot 7", "g 8");
  }

  @Test
  void snapshotReplacesPendingMessages() {
    offer("on its way", 1);
    offer("a", 2);

    restart("snapshot", 3);
    slowWire.catchUp();

    assertThat(slowWire.sentMessages).containsExactly("on its way 1", "snapshot 3");
  }

  @Test
  void burstIsSplitIntoBoundedFrames() {
    List<SerializedPush> burst =
        IntStream.range(0, 5).mapToObj(i -> longMessage("event " + i, i)).toList();
    FakeWire fastWire = FakeWire.fast();
    new BrowserChannel(
            fastWire, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 10), listener)
        .offer(WebSocketFrame.split(burst));
    BrowserChannel slowChannel =
        new BrowserChannel(
            slowWire, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 10), listener);
    List.of("on its way", "a", "b", "c")
        .forEach(key -> slowChannel.offer(List.of(WebSocketFrame.of(message(key, 1)))));
    slowChannel.offer(WebSocketFrame.split(burst));
    slowWire.catchUp();

    assertThat(fastWire.sentMessages)
        .hasSize(3)
        .allMatch(text -> text.length() <= WebSocketFrame.MAX_LENGTH);
    assertThat(slowWire.sentMessages)
        .hasSize(4)
        .allMatch(text -> text.length() <= WebSocketFrame.MAX_LENGTH);
  }

  private static SerializedPush longMessage(String key, long seq) {
    return new SerializedPush(
        key, seq, key + "x".repeat(WebSocketFrame.MAX_LENGTH / 2 - 100), 0, Audience.ALL_USERS);
  }

  @Test
  void snapshotPartsAreSentOneAtATime() {
    channel.restart(snapshotParts("snapshot", "part", "last part"));
    offer("a", 2);

    assertThat(slowWire.sentMessages).containsExactly("snapshot 1");
    slowWire.completeSend(null);
    assertThat(slowWire.sentMessages).containsExactly("snapshot 1", "part 1");
    slowWire.catchUp();

    assertThat(slowWire.sentMessages).containsExactly("snapshot 1", "part 1", "last part 1", "a 2");
  }

  @Test
  void queueOverflowDuringSnapshotFinishesItBeforeSendingAnother() {
    channel.restart(snapshotParts("snapshot", "part"));
    List.of("a", "b", "c", "d").forEach(key -> offer(key, 2));

    slowWire.catchUp();

    assertThat(slowWire.sentMessages).containsExactly("snapshot 1", "part 1");
    assertThat(listener.resumeCount).isEqualTo(1);
  }

  @Test
  void newSnapshotReplacesOneInProgress() {
    channel.restart(snapshotParts("snapshot", "part"));

    restart("newer snapshot", 5);
    slowWire.catchUp();

    assertThat(slowWire.sentMessages).containsExactly("snapshot 1", "newer snapshot 5");
  }

  @Test
  void stalledBrowserIsClosedWithTryAgainLaterCode() {
    offer("a", 1);

    slowWire.completeSend(new IOException("send timed out"));
    offer("b", 2);

    assertThat(slowWire.closeCode).isEqualTo(1013);
    assertThat(channel.isClosed()).isTrue();
    assertThat(slowWire.sentMessages).containsExactly("a 1");
  }

  @Test
  void closesStalledBrowserAfterAMinuteButNotIdleOne() {
    for (int second = 0; second < 100; second++) {
      channel.onTick();
    }
    offer("a", 1);
    for (int second = 0; second <= 59; second++) {
      channel.onTick();
    }
    assertThat(channel.isClosed()).isFalse();

    channel.onTick();

    assertThat(channel.isClosed()).isTrue();
  }

  @Test
  void consecutiveFastSendsDoNotRecurse() {
    BrowserChannel[] channelRef = new BrowserChannel[1];
    RecordingListener resendingListener =
        new RecordingListener() {
          @Override
          public void sent(WebSocketFrame frame) {
            super.sent(frame);
            if (frames.size() < 100_000) {
              channelRef[0].offer(List.of(WebSocketFrame.of(message("event", frames.size()))));
            }
          }
        };
    channelRef[0] =
        new BrowserChannel(
            FakeWire.fast(),
            VisibleClusters.EVERYTHING,
            new BrowserChannel.Room(3, 3),
            resendingListener);

    channelRef[0].offer(List.of(WebSocketFrame.of(message("event", 0))));

    assertThat(resendingListener.frames).hasSize(100_000);
  }

  private void offer(String key, long seq) {
    channel.offer(List.of(WebSocketFrame.of(message(key, seq))));
  }

  private void restart(String key, long seq) {
    channel.restart(List.of(WebSocketFrame.of(message(key, seq))));
  }

  private static List<WebSocketFrame> snapshotParts(String... keys) {
    return Stream.of(keys).map(key -> WebSocketFrame.of(message(key, 1))).toList();
  }

  private static SerializedPush message(String key, long seq) {
    return new SerializedPush(key, seq, key + " " + seq, 0, Audience.ALL_USERS);
  }

  private static class RecordingListener implements BrowserChannel.Listener {
    final List<WebSocketFrame> frames = new ArrayList<>();
    int resumeCount;

    @Override
    public void sent(WebSocketFrame frame) {
      frames.add(frame);
    }

    @Override
    public void readsAgain(BrowserChannel channel) {
      resumeCount++;
    }
  }
}
