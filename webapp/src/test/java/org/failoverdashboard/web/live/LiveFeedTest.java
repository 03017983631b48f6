package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;
import static org.failoverdashboard.web.Clusters.ordersCluster;
import static org.failoverdashboard.web.Clusters.primary;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.web.Clusters;
import org.failoverdashboard.web.json.JsonMapperProducer;
import org.failoverdashboard.web.live.LiveFeed.Change;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.DashboardState.Degraded;
import org.failoverdashboard.web.live.status.InstanceStatus;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LiveFeedTest {
  private static final VisibleClusters ONLY_ORDERS = VisibleClusters.only(Set.of("orders"));
  private static final VisibleClusters ONLY_CATALOG = VisibleClusters.only(Set.of("catalog"));

  private final ObjectMapper json = new JsonMapperProducer().mapper();
  private final ManualTime time = new ManualTime();
  private int snapshotCount;
  private Duration snapshotDuration = Duration.ZERO;
  private final LiveFeed feed =
      new LiveFeed(
          "epoch",
          visibleClusters -> {
            snapshotCount++;
            time.pass(snapshotDuration);
            return Clusters.emptyState();
          },
          json,
          time);

  /** Later pushes of the cluster also include its readiness. */
  @Test
  void readinessIsPushedWithTheCluster() {
    FakeWire browser = join(null);
    ClusterStatus.Ready readiness = new ClusterStatus.Ready(false, true, false, 2, 0, false, false);

    feed.accept(new Change.ReadinessMoved(dueNow(ordersCluster(1, primary())), readiness));
    feed.flush();
    publishTerm(2);

    assertThat(messageAt(browser, 1).at("/cluster/readiness/findings").asInt()).isEqualTo(2);
    assertThat(messageAt(browser, 2).at("/cluster/readiness/needs_somebody").asBoolean()).isTrue();
  }

  /**
   * A readiness update carries a slightly older view, and a newer one may have been pushed in the
   * meantime.
   */
  @Test
  void readinessUpdateNeverResendsStaleClusterView() {
    FakeWire browser = join(null);
    UpdateThrottle.Due staleView = dueNow(ordersCluster(1, primary()));
    time.pass(Duration.ofMillis(1));
    publishTerm(2);
    time.pass(Duration.ofMillis(1));

    feed.accept(
        new Change.ReadinessMoved(
            staleView, new ClusterStatus.Ready(false, true, false, 2, 0, false, false)));
    feed.flush();

    assertThat(messageAt(browser, 2).at("/cluster/readiness/findings").asInt()).isEqualTo(2);
    assertThat(messageAt(browser, 2).at("/cluster/term").asLong()).isEqualTo(2);
  }

  /** The wall clock may have been set since. */
  @Test
  void pushedViewCarriesTheHistoryTimestamp() {
    FakeWire browser = join(null);
    Instant timestamp = time.now().minusSeconds(7);

    feed.accept(
        new Change.ViewChanged(
            new UpdateThrottle.Due(ordersCluster(1, primary()), timestamp, time.nanoTime())));
    feed.flush();

    assertThat(Instant.parse(messageAt(browser, 1).get("at").asText())).isEqualTo(timestamp);
  }

  @Test
  void snapshotCarriesItsStartTime() {
    Instant startedAt = time.now();
    snapshotDuration = Duration.ofMillis(5);

    assertThat(Instant.parse(messageAt(join(null), 0).get("at").asText())).isEqualTo(startedAt);
  }

  @Test
  void aNewBrowserGetsASnapshotThenNumberedChanges() {
    FakeWire browser = join(null);

    publishTerm(1);
    publishEvent(7);

    assertThat(messageTypes(browser)).containsExactly("snapshot", "cluster", "event");
    assertThat(messageAt(browser, 1).get("seq").asLong()).isEqualTo(1);
    assertThat(messageAt(browser, 1).at("/cluster/nodes/0/name").asText()).isEqualTo("orders-1");
    assertThat(messageAt(browser, 1).at("/cluster/nodes/0/position").asText())
        .isEqualTo("0/000003E8");
  }

  @Test
  void reconnectingBrowserGetsMissedChangesWithNewestClusterStates() {
    publishTerm(1);
    publishEvent(7);
    publishTerm(2);
    publishTerm(3);

    FakeWire browser = join(new Change.Seen("epoch", 1));

    assertThat(browser.sentMessages).hasSize(1);
    assertThat(messageTypes(browser)).containsExactly("resumed", "event", "cluster");
    assertThat(messageAt(browser, 2).at("/cluster/term").asLong()).isEqualTo(3);
  }

  @Test
  void interruptedCatchUpResumesWithRemainingMessages() {
    publishTerm(1);
    publishEvent(7);

    FakeWire browser = join(new Change.Seen("epoch", 1));

    assertThat(messageAt(browser, 0).get("seq").asLong()).isEqualTo(1);
  }

  @Test
  void reconnectAfterInventoryChangeAlwaysGetsASnapshot() {
    feed.accept(new Change.InventoryMoved());
    publishEvent(7);

    FakeWire browser = join(new Change.Seen("epoch", 2));

    assertThat(messageTypes(browser)).containsExactly("snapshot");
    assertThat(messageAt(browser, 0).get("epoch").asText()).isEqualTo("epoch.1");
    assertThat(messageTypes(join(new Change.Seen("epoch.1", 2)))).containsExactly("resumed");
  }

  @Test
  void browserConnectedBeforeServerRestartGetsSnapshot() {
    publishTerm(1);

    assertThat(messageTypes(join(new Change.Seen("another epoch", 1)))).containsExactly("snapshot");
    assertThat(messageTypes(join(new Change.Seen("epoch", 99)))).containsExactly("snapshot");
  }

  @Test
  void browserThatMissedTooManyChangesGetsSnapshot() {
    for (int i = 0; i < 5_000; i++) {
      feed.accept(instanceViewChange("cluster-" + i, Diagnosis.Kind.DEGRADED));
    }
    feed.flush();

    assertThat(messageTypes(join(new Change.Seen("epoch", 10)))).containsExactly("snapshot");
    assertThat(messageTypes(join(new Change.Seen("epoch", 4_999))))
        .containsExactly("resumed", "sees");
  }

  @Test
  void browserThatMissedManyEventsGetsOnlyTheNewest() {
    for (int i = 0; i < 100; i++) {
      publishEvent(i);
    }

    FakeWire browser = join(new Change.Seen("epoch", 1));

    assertThat(messageTypes(browser)).hasSize(61).startsWith("resumed", "event");
    assertThat(messageAt(browser, 1).get("seq").asLong()).isEqualTo(41);
    assertThat(messageAt(browser, 60).get("seq").asLong()).isEqualTo(100);
  }

  @Test
  void snapshotIsSerializedOnceBetweenChanges() {
    join(null);
    join(null);

    assertThat(snapshotCount).isEqualTo(1);
  }

  @Test
  void inventoryChangeSendsSnapshotToAllBrowsers() {
    FakeWire browser = join(null);

    feed.accept(new Change.InventoryMoved());
    feed.flush();

    assertThat(messageTypes(browser)).containsExactly("snapshot", "snapshot");
    assertThat(messageAt(browser, 1).get("seq").asLong()).isEqualTo(1);
  }

  @Test
  void sendsHeartbeatOrDegradedStatusEverySecond() {
    FakeWire browser = join(null);

    tick();
    feed.accept(new Change.Tick(List.of(new Degraded("redis", "gone"))));
    feed.flush();

    assertThat(messageTypes(browser)).containsExactly("snapshot", "pulse", "degraded");
  }

  @Test
  void skipsHeartbeatAfterRecentMessage() {
    FakeWire browser = join(null);
    publishTerm(1);
    time.pass(Duration.ofMillis(500));

    tick();

    assertThat(messageTypes(browser)).containsExactly("snapshot", "cluster");
  }

  @Test
  void simultaneousChangesShareOneFrame() {
    FakeWire browser = join(null);

    feed.accept(new Change.ViewChanged(dueNow(ordersCluster(1, primary()))));
    feed.accept(new Change.Happened(event(7), time.nanoTime()));
    feed.flush();

    assertThat(browser.sentMessages).hasSize(2);
    assertThat(messageTypes(browser)).containsExactly("snapshot", "event", "cluster");
  }

  @Test
  void browserJoiningBetweenFlushesGetsNoDuplicates() {
    FakeWire before = join(null);
    feed.accept(new Change.Happened(event(7), time.nanoTime()));

    FakeWire browser = join(null);
    feed.flush();

    assertThat(messageTypes(before)).containsExactly("snapshot", "event");
    assertThat(messageTypes(browser)).containsExactly("snapshot", "event");
    assertThat(messageAt(browser, 0).get("seq").asLong()).isZero();
    assertThat(messageAt(browser, 1).get("seq").asLong()).isEqualTo(1);
  }

  @Test
  void joinWithinASecondGetsCachedSnapshotAndLaterChanges() {
    join(null);
    publishEvent(7);
    FakeWire earlyBrowser = join(null);
    time.pass(Duration.ofSeconds(1));
    FakeWire lateBrowser = join(null);

    assertThat(snapshotCount).isEqualTo(2);
    assertThat(messageTypes(earlyBrowser)).containsExactly("snapshot", "event");
    assertThat(messageTypes(lateBrowser)).containsExactly("snapshot");
    assertThat(messageAt(lateBrowser, 0).get("seq").asLong()).isEqualTo(1);
  }

  @Test
  void inventoryChangeInvalidatesCachedSnapshot() {
    join(null);
    feed.accept(new Change.InventoryMoved());
    feed.flush();

    FakeWire browser = join(null);

    assertThat(snapshotCount).isEqualTo(2);
    assertThat(messageAt(browser, 0).get("seq").asLong()).isEqualTo(1);
  }

  @Test
  void metricOnlyChangePushesOnlyMetrics() {
    FakeWire browser = join(null);
    publishTerm(1);

    time.pass(Duration.ofSeconds(1));
    feed.accept(new Change.ViewChanged(dueNow(ordersCluster(1, primaryAt(2_000)))));
    feed.flush();

    assertThat(messageTypes(browser)).containsExactly("snapshot", "cluster", "numbers");
    assertThat(messageAt(browser, 2).get("seq").asLong()).isEqualTo(1);
    assertThat(messageAt(browser, 2).at("/nodes/0/position").asText()).isEqualTo("0/000007D0");
    assertThat(messageAt(browser, 2).at("/nodes/0").has("lag_bytes")).isFalse();
  }

  @Test
  void exposureIsAMetricButTheStateOfTheGateIsNot() {
    FakeWire browser = join(null);
    publishGate(GateState.CONFIRMING, 10);
    publishGate(GateState.CONFIRMING, 20);
    publishGate(GateState.ABSENT, 20);

    assertThat(messageTypes(browser)).containsExactly("snapshot", "cluster", "numbers", "cluster");
    assertThat(
            messageAt(browser, 2)
                .at("/gates/" + ordersCluster(1).id() + "/exposure_bytes")
                .asLong())
        .isEqualTo(20);
    assertThat(messageAt(browser, 3).at("/cluster/gate/state").asText()).isEqualTo("ABSENT");
  }

  private void publishGate(GateState state, long exposureBytes) {
    GateStatus gate = new GateStatus(state, null, 900, exposureBytes, null, null, Duration.ZERO);
    time.pass(Duration.ofSeconds(1));
    feed.accept(
        new Change.ViewChanged(dueNow(with(ordersCluster(1, primary()), ClusterView::gate, gate))));
    feed.flush();
  }

  @Test
  void metricsWithoutBrowsersScheduleNoFlush() {
    publishTerm(1);
    time.pass(Duration.ofSeconds(1));
    feed.accept(new Change.ViewChanged(dueNow(ordersCluster(1, primaryAt(2_000)))));
    feed.flush();
    assertThat(feed.nextFlush()).isEmpty();

    FakeWire browser = join(null);
    time.pass(Duration.ofSeconds(1));
    feed.accept(new Change.ViewChanged(dueNow(ordersCluster(1, primaryAt(3_000)))));
    feed.flush();

    assertThat(messageTypes(browser)).containsExactly("snapshot", "numbers");
  }

  @Test
  void messageCarriesChangeTimeNotSendTime() {
    FakeWire browser = join(null);
    feed.accept(new Change.ViewChanged(dueNow(ordersCluster(1, primary()))));
    String changedAt = time.now().toString();
    time.pass(Duration.ofMillis(30));

    feed.flush();

    assertThat(messageAt(browser, 1).get("at").asText()).isEqualTo(changedAt);
  }

  @Test
  void browserGetsNewestStateAfterItsQueueOverflows() {
    FakeWire wire = FakeWire.slow();
    BrowserChannel channel =
        new BrowserChannel(
            wire, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 2), new Deaf());
    feed.accept(new Change.Joined(channel, null));
    feed.flush();
    for (int i = 0; i < 4; i++) {
      publishEvent(i);
    }
    wire.catchUp();

    time.pass(Duration.ofSeconds(1));
    feed.accept(new Change.ReadsAgain(channel));
    feed.flush();

    assertThat(messageTypes(wire)).containsExactly("snapshot", "snapshot");
    assertThat(messageAt(wire, 1).get("seq").asLong()).isEqualTo(4);
  }

  @Test
  void pushesOnlyChangedViewsOfOtherInstances() {
    FakeWire browser = join(null);

    feed.accept(instanceViewChange(Diagnosis.Kind.HEALTHY));
    feed.accept(instanceViewChange(Diagnosis.Kind.HEALTHY));
    feed.accept(instanceViewChange(Diagnosis.Kind.DEGRADED));
    feed.flush();

    assertThat(messageTypes(browser)).containsExactly("snapshot", "sees", "sees");
    assertThat(messageAt(browser, 2).at("/sees/diagnosis").asText()).isEqualTo("DEGRADED");
    assertThat(messageAt(browser, 2).get("observer").asText()).isEqualTo("two");
  }

  private Change instanceViewChange(Diagnosis.Kind kind) {
    return instanceViewChange("orders", kind);
  }

  private Change instanceViewChange(String cluster, Diagnosis.Kind kind) {
    return new Change.SightMoved(
        "two", new InstanceStatus.Sees(cluster, 1, kind, "seen", List.of()), time.nanoTime());
  }

  @Test
  void instanceStatusIsNotPushedWhenOnlyItsAgeChanges() {
    FakeWire browser = join(null);

    feed.accept(instanceChange(true, 100));
    feed.accept(instanceChange(true, 1_100));
    feed.accept(instanceChange(false, 2_100));
    feed.flush();

    assertThat(messageTypes(browser)).containsExactly("snapshot", "observers", "observers");
    assertThat(messageAt(browser, 2).at("/observers/0/leads").asBoolean()).isFalse();
    assertThat(messageAt(browser, 2).at("/observers/0/age_ms").asLong()).isEqualTo(2_100);
  }

  private Change instanceChange(boolean leader, long ageMs) {
    return new Change.InstancesChanged(
        List.of(new InstanceStatus("two", false, leader, false, time.now(), ageMs, List.of())),
        time.nanoTime());
  }

  @Test
  void disconnectedBrowserReceivesNothing() {
    FakeWire wire = FakeWire.fast();
    BrowserChannel channel =
        new BrowserChannel(
            wire, VisibleClusters.EVERYTHING, new BrowserChannel.Room(3, 10), new Deaf());
    feed.accept(new Change.Joined(channel, null));
    feed.flush();

    feed.accept(new Change.Left(channel));
    publishTerm(1);

    assertThat(messageTypes(wire)).containsExactly("snapshot");
    assertThat(feed.sessionCount()).isZero();
  }

  @Test
  void browserMustReauthenticateHourly() {
    FakeWire browser = join(null);

    time.pass(Duration.ofMinutes(61));
    tick();

    assertThat(browser.closeCode).isEqualTo(1013);
    assertThat(feed.sessionCount()).isZero();
  }

  @Test
  void clusterScopedBrowserGetsNothingOfOtherClusters() {
    FakeWire unrestricted = join(null);
    FakeWire ordersBrowser = join(ONLY_ORDERS, null);
    FakeWire catalogBrowser = join(ONLY_CATALOG, null);

    publishTerm(1);
    publishEvent(7);
    feed.accept(new Change.Happened(event("system"), time.nanoTime()));
    feed.flush();

    assertThat(messageTypes(unrestricted)).containsExactly("snapshot", "cluster", "event", "event");
    assertThat(messageTypes(ordersBrowser)).containsExactly("snapshot", "cluster", "event");
    assertThat(messageTypes(catalogBrowser)).containsExactly("snapshot");
    assertThat(String.join("", catalogBrowser.sentMessages)).doesNotContain("orders");
  }

  @Test
  void clusterMessageIsSerializedOnceForAllViewers() {
    FakeWire unrestricted = join(null);
    FakeWire ordersBrowser = join(ONLY_ORDERS, null);

    publishTerm(1);

    assertThat(ordersBrowser.sentMessages.getLast()).isSameAs(unrestricted.sentMessages.getLast());
  }

  @Test
  void metricsCoverOnlyVisibleClusters() {
    FakeWire ordersBrowser = join(ONLY_ORDERS, null);
    FakeWire catalogBrowser = join(ONLY_CATALOG, null);
    publishTerm(1);
    time.pass(Duration.ofSeconds(1));
    feed.accept(new Change.ViewChanged(dueNow(ordersCluster(1, primaryAt(2_000)))));
    time.pass(Duration.ofSeconds(2));
    feed.flush();

    assertThat(messageTypes(ordersBrowser)).endsWith("numbers");
    assertThat(
            messageAt(ordersBrowser, ordersBrowser.sentMessages.size() - 1)
                .at("/nodes/0/position")
                .asText())
        .isEqualTo("0/000007D0");
    assertThat(String.join("", catalogBrowser.sentMessages)).doesNotContain("0/000007D0", "orders");
  }

  @Test
  void scopedBrowserGetsHeartbeatsWhileOtherClustersChange() {
    FakeWire catalogBrowser = join(ONLY_CATALOG, null);

    publishTerm(1);
    tick();

    assertThat(messageTypes(catalogBrowser)).endsWith("pulse");
  }

  @Test
  void changedClusterVisibilityForcesNewSnapshot() {
    publishTerm(1);
    String epoch = messageAt(join(ONLY_ORDERS, null), 0).get("epoch").asText();
    Change.Seen seen = new Change.Seen(epoch, 1);

    assertThat(messageTypes(join(ONLY_ORDERS, seen))).containsExactly("resumed");
    assertThat(messageTypes(join(ONLY_CATALOG, seen))).containsExactly("snapshot");
    assertThat(messageTypes(join(seen))).containsExactly("snapshot");
  }

  private FakeWire join(Change.@Nullable Seen seen) {
    return join(VisibleClusters.EVERYTHING, seen);
  }

  private FakeWire join(VisibleClusters visibleClusters, Change.@Nullable Seen seen) {
    FakeWire wire = FakeWire.fast();
    feed.accept(
        new Change.Joined(
            new BrowserChannel(wire, visibleClusters, new BrowserChannel.Room(3, 100), new Deaf()),
            seen));
    feed.flush();
    return wire;
  }

  private void publishTerm(long term) {
    time.pass(Duration.ofSeconds(1));
    feed.accept(new Change.ViewChanged(dueNow(ordersCluster(term, primary()))));
    feed.flush();
  }

  private UpdateThrottle.Due dueNow(ClusterView view) {
    return new UpdateThrottle.Due(view, time.now(), time.nanoTime());
  }

  private void publishEvent(long number) {
    feed.accept(new Change.Happened(event(number), time.nanoTime()));
    feed.flush();
  }

  private DomainEvent event(long number) {
    return event(new UUID(9, number), "cluster:orders");
  }

  private DomainEvent event(String stream) {
    return event(new UUID(9, 99), stream);
  }

  private DomainEvent event(UUID id, String stream) {
    return new DomainEvent(
        id,
        stream,
        "node.state_changed",
        time.now(),
        Actor.instance("here"),
        null,
        "it happened",
        Map.of());
  }

  private void tick() {
    feed.accept(new Change.Tick(List.of()));
    feed.flush();
  }

  private static NodeView primaryAt(long position) {
    return Clusters.node(1, "primary", NodeState.PRIMARY, position, null, null);
  }

  /** A listener that ignores all channel callbacks. */
  private static final class Deaf implements BrowserChannel.Listener {
    @Override
    public void sent(WebSocketFrame frame) {}

    @Override
    public void readsAgain(BrowserChannel channel) {}
  }

  private List<String> messageTypes(FakeWire wire) {
    return messages(wire).stream().map(message -> message.get("type").asText()).toList();
  }

  private JsonNode messageAt(FakeWire wire, int index) {
    return messages(wire).get(index);
  }

  /** Of all frames, in their order. */
  private List<JsonNode> messages(FakeWire wire) {
    List<JsonNode> messages = new ArrayList<>();
    for (String text : wire.sentMessages) {
      JsonNode frame = parse(text);
      if (frame.isArray()) {
        frame.forEach(messages::add);
      } else {
        messages.add(frame);
      }
    }
    return messages;
  }

  private JsonNode parse(String text) {
    try {
      return json.readTree(text);
    } catch (JsonProcessingException malformed) {
      throw new AssertionError(text, malformed);
    }
  }
}
