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
  private final FakeWire slow = FakeWire.slow();
  private final Told told = new Told();
  private final BrowserChannel channel =
      new BrowserChannel(slow, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 3), told);

  @Test
  void aSlowBrowserGetsTheNewestStateOfEachClusterInOrderAndInOneFrame() {
    offer("on its way", 0);
    offer("orders", 1);
    offer("orders", 2);
    offer("catalog", 3);
    offer("orders", 4);

    slow.catchUp();

    assertThat(slow.sent).containsExactly("on its way 0", "[catalog 3,orders 4]");
    assertThat(told.frames).hasSize(2);
  }

  @Test
  void aBrowserThatIsAMomentLateGetsAllOfItTogether() {
    offer("on its way", 0);
    channel.offer(List.of(WebSocketFrame.of(List.of(message("orders", 1), message("catalog", 2)))));
    offer("orders", 3);

    slow.catchUp();

    assertThat(slow.sent).containsExactly("on its way 0", "[orders 1,catalog 2,orders 3]");
  }

  @Test
  void whatChangesBeforeItsTurnComesGoesInTheSameFrame() {
    slow.standInLine();
    offer("orders", 1);
    offer("catalog", 2);

    slow.itsTurn();
    slow.itsTurn();

    assertThat(slow.sent).containsExactly("[orders 1,catalog 2]");
    assertThat(told.frames).hasSize(1);
  }

  @Test
  void aSnapshotReplacesWhatStandsInLine() {
    slow.standInLine();
    offer("orders", 1);

    restart("snapshot", 2);
    slow.itsTurn();
    slow.itsTurn();

    assertThat(slow.sent).containsExactly("snapshot 2");
  }

  @Test
  void whatTwoBrowsersGetTogetherIsPutTogetherOnce() {
    List<WebSocketFrame> frames =
        List.of(WebSocketFrame.of(message("orders", 1)), WebSocketFrame.of(message("catalog", 2)));

    WebSocketFrame together = WebSocketFrame.takeTogether(new ArrayDeque<>(frames));

    assertThat(together.messages()).hasSize(2);
    assertThat(WebSocketFrame.takeTogether(new ArrayDeque<>(frames))).isSameAs(together);
    assertThat(WebSocketFrame.takeTogether(new ArrayDeque<>(frames.subList(0, 1))))
        .isSameAs(frames.get(0));
  }

  @Test
  void aFrameThatNothingWaitsBeforeIsSentAsItIs() {
    WebSocketFrame frame = WebSocketFrame.of(List.of(message("orders", 1), message("catalog", 2)));

    channel.offer(List.of(frame));

    assertThat(slow.sent.getFirst()).isSameAs(frame.text());
  }

  @Test
  void oneThatFallsTooFarBehindGetsNothingButASnapshotOnceItReadsAgain() {
    offer("on its way", 1);
    offer("a", 2);
    offer("b", 3);
    offer("c", 4);
    offer("d", 5);
    offer("e", 6);
    assertThat(told.readAgain).isZero();

    slow.catchUp();
    offer("f", 7);

    assertThat(told.readAgain).isEqualTo(1);
    assertThat(slow.sent).containsExactly("on its way 1");

    restart("snapshot", 7);
    offer("g", 8);
    slow.catchUp();

    assertThat(slow.sent).containsExactly("on its way 1", "snapshot 7", "g 8");
  }

  @Test
  void aSnapshotReplacesWhatWaits() {
    offer("on its way", 1);
    offer("a", 2);

    restart("snapshot", 3);
    slow.catchUp();

    assertThat(slow.sent).containsExactly("on its way 1", "snapshot 3");
  }

  @Test
  void aBurstGoesInFramesOfBoundedLengthWhoeverWaitsForIt() {
    List<SerializedPush> burst =
        IntStream.range(0, 5).mapToObj(i -> longMessage("event " + i, i)).toList();
    FakeWire fast = FakeWire.fast();
    new BrowserChannel(fast, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 10), told)
        .offer(WebSocketFrame.split(burst));
    BrowserChannel waits =
        new BrowserChannel(slow, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 10), told);
    List.of("on its way", "a", "b", "c")
        .forEach(key -> waits.offer(List.of(WebSocketFrame.of(message(key, 1)))));
    waits.offer(WebSocketFrame.split(burst));
    slow.catchUp();

    assertThat(fast.sent).hasSize(3).allMatch(text -> text.length() <= WebSocketFrame.LONGEST);
    assertThat(slow.sent).hasSize(4).allMatch(text -> text.length() <= WebSocketFrame.LONGEST);
  }

  private static SerializedPush longMessage(String key, long seq) {
    return new SerializedPush(
        key, seq, key + "x".repeat(WebSocketFrame.LONGEST / 2 - 100), 0, Audience.EVERYBODY);
  }

  @Test
  void theNextPartOfASnapshotLeavesWhenTheOneBeforeItHas() {
    channel.restart(parts("snapshot", "part", "last part"));
    offer("a", 2);

    assertThat(slow.sent).containsExactly("snapshot 1");
    slow.done(null);
    assertThat(slow.sent).containsExactly("snapshot 1", "part 1");
    slow.catchUp();

    assertThat(slow.sent).containsExactly("snapshot 1", "part 1", "last part 1", "a 2");
  }

  @Test
  void whatFallsBehindDuringASnapshotGetsItsEndBeforeTheNextOne() {
    channel.restart(parts("snapshot", "part"));
    List.of("a", "b", "c", "d").forEach(key -> offer(key, 2));

    slow.catchUp();

    assertThat(slow.sent).containsExactly("snapshot 1", "part 1");
    assertThat(told.readAgain).isEqualTo(1);
  }

  @Test
  void aSnapshotReplacesOneThatIsOnItsWay() {
    channel.restart(parts("snapshot", "part"));

    restart("newer snapshot", 5);
    slow.catchUp();

    assertThat(slow.sent).containsExactly("snapshot 1", "newer snapshot 5");
  }

  @Test
  void aBrowserThatTakesNothingIsToldToComeBackLater() {
    offer("a", 1);

    slow.done(new IOException("send timed out"));
    offer("b", 2);

    assertThat(slow.closedWith).isEqualTo(1013);
    assertThat(channel.closed()).isTrue();
    assertThat(slow.sent).containsExactly("a 1");
  }

  @Test
  void oneThatTakesNothingForAMinuteIsEndedAndOneThatHasNothingToTakeIsNot() {
    for (int second = 0; second < 100; second++) {
      channel.secondPassed();
    }
    offer("a", 1);
    for (int second = 0; second <= 59; second++) {
      channel.secondPassed();
    }
    assertThat(channel.closed()).isFalse();

    channel.secondPassed();

    assertThat(channel.closed()).isTrue();
  }

  @Test
  void quickSendsOneAfterTheOtherDoNotGoDeep() {
    BrowserChannel[] self = new BrowserChannel[1];
    Told again =
        new Told() {
          @Override
          public void sent(WebSocketFrame frame) {
            super.sent(frame);
            if (frames.size() < 100_000) {
              self[0].offer(List.of(WebSocketFrame.of(message("event", frames.size()))));
            }
          }
        };
    self[0] =
        new BrowserChannel(
            FakeWire.fast(), VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 3), again);

    self[0].offer(List.of(WebSocketFrame.of(message("event", 0))));

    assertThat(again.frames).hasSize(100_000);
  }

  private void offer(String key, long seq) {
    channel.offer(List.of(WebSocketFrame.of(message(key, seq))));
  }

  private void restart(String key, long seq) {
    channel.restart(List.of(WebSocketFrame.of(message(key, seq))));
  }

  private static List<WebSocketFrame> parts(String... keys) {
    return Stream.of(keys).map(key -> WebSocketFrame.of(message(key, 1))).toList();
  }

  private static SerializedPush message(String key, long seq) {
    return new SerializedPush(key, seq, key + " " + seq, 0, Audience.EVERYBODY);
  }

  private static class Told implements BrowserChannel.Listener {
    final List<WebSocketFrame> frames = new ArrayList<>();
    int readAgain;

    @Override
    public void sent(WebSocketFrame frame) {
      frames.add(frame);
    }

    @Override
    public void readsAgain(BrowserChannel channel) {
      readAgain++;
    }
  }
}
