package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.Clusters.ordersCluster;
import static org.failoverdashboard.web.Clusters.primary;

import java.util.List;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.web.Clusters;
import org.failoverdashboard.web.json.JsonMapperProducer;
import org.failoverdashboard.web.live.LiveFeed.Change;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LiveFeedRunnerTest implements BrowserChannel.Listener {
  private final ManualTime time = new ManualTime();
  private int feedCount;
  private int buildCount;
  private final LiveFeedRunner runner =
      new LiveFeedRunner(this::newFeed, this::currentState, _ -> {});

  @Test
  void buildsNoMessagesBeforeFirstBrowserConnects() {
    offerView(2);

    assertThat(buildCount).isZero();
    assertThat(feedCount).isZero();
  }

  @Test
  void firstBrowserGetsSnapshotThenChangesIncludingKnownReadiness() throws InterruptedException {
    FakeWire browser = FakeWire.fast();
    join(browser, null);
    offerView(2);
    runner.step();

    assertThat(browser.sentMessages).hasSize(2);
    assertThat(browser.sentMessages.getFirst()).contains("\"snapshot\"");
    assertThat(browser.sentMessages.getLast()).contains("\"term\":2", "\"findings\":7");
  }

  @Test
  void soleBrowserResumesFeedAfterShortDisconnect() throws InterruptedException {
    assertThat(reconnectAfter(20)).contains("\"resumed\"", "\"term\":2");
  }

  @Test
  void feedStopsAfterLastBrowserLeavesAndRestartsWithSnapshot() throws InterruptedException {
    assertThat(reconnectAfter(40)).contains("\"snapshot\"", "epoch2");
    assertThat(buildCount).isZero();
  }

  private String reconnectAfter(int seconds) throws InterruptedException {
    BrowserChannel channel = join(FakeWire.fast(), null);
    advanceSeconds(100);
    runner.offer(() -> new Change.Left(channel));
    advanceSeconds(seconds);
    offerView(2);
    FakeWire browser = FakeWire.fast();
    join(browser, new Change.Seen("epoch1", 1));
    return String.join("", browser.sentMessages);
  }

  private void advanceSeconds(int seconds) throws InterruptedException {
    for (int i = 0; i < seconds; i++) {
      runner.offer(() -> new Change.Tick(List.of()));
    }
    runner.step();
  }

  private BrowserChannel join(FakeWire wire, Change.@Nullable Seen seen)
      throws InterruptedException {
    BrowserChannel channel =
        new BrowserChannel(wire, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 100), this);
    runner.join(new Change.Joined(channel, seen));
    runner.step();
    return channel;
  }

  private void offerView(long term) {
    runner.offer(() -> {
      buildCount++;
      return new Change.ViewChanged(view(term));
    });
  }

  private UpdateThrottle.Due view(long term) {
    return new UpdateThrottle.Due(ordersCluster(term, primary()), time.now(), time.nanoTime());
  }

  private List<Change> currentState() {
    return List.of(
        new Change.ReadinessMoved(
            view(1), new ClusterStatus.Ready(false, true, false, 7, 0, false, false)));
  }

  private LiveFeed newFeed() {
    feedCount++;
    return new LiveFeed(
        "epoch" + feedCount, _ -> Clusters.emptyState(), new JsonMapperProducer().mapper(), time);
  }

  @Override
  public void sent(WebSocketFrame frame) {}

  @Override
  public void readsAgain(BrowserChannel channel) {}
}
