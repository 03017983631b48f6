package org.failoverdashboard.web.live;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.web.live.PushMessage.InstanceSummary;
import org.failoverdashboard.web.live.PushMessage.NodeNumbers;
import org.failoverdashboard.web.live.SerializedPush.Audience;
import org.failoverdashboard.web.live.UpdateThrottle.BatchTimer;
import org.failoverdashboard.web.live.UpdateThrottle.MetricsBandwidthBudget;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.DashboardState;
import org.failoverdashboard.web.live.status.DashboardState.Degraded;
import org.failoverdashboard.web.live.status.DashboardStateService;
import org.failoverdashboard.web.live.status.InstanceStatus;
import org.failoverdashboard.web.live.status.InstanceStatus.Sees;
import org.failoverdashboard.web.live.status.LeaseGateStatus;
import org.jspecify.annotations.Nullable;

/**
 * Numbers and serializes changes, and broadcasts them to all browsers in batches.
 *
 * <p>Invariant: only one thread uses it, so messages arrive in sequence order and a snapshot falls
 * exactly between two numbers.
 */
final class LiveFeed {
  private static final Duration THROTTLE_INTERVAL = Duration.ofMillis(100);
  private static final int BACKLOG_SIZE = 4_096;

  /** No keepalive is sent within this time after a message. */
  private static final Duration RECENT_SEND_WINDOW = Duration.ofMillis(900);

  private static final String NUMBERS_KEY = "numbers";

  /** After this time the browser must reconnect and authenticate again. */
  private static final Duration MAX_SESSION_DURATION = Duration.ofHours(1);

  /** The feed outlives its last browser by this time, so that the browser can resume. */
  private static final int LINGER_SECONDS = 30;

  private final String runId;
  private final SerializedPush.Writer writer;
  private final BrowserCatchUp browserCatchUp;
  private final Time time;

  /** Each with the moment in which it joined, by the monotonic clock. */
  private final Map<BrowserChannel, Long> joinedNanosByChannel = new LinkedHashMap<>();

  /** What those see who do not see everything; a round is put together for each of them. */
  private final Set<VisibleClusters> restrictedAudiences = new HashSet<>();

  private final SerializedPush.Latest backlog = new SerializedPush.Latest(BACKLOG_SIZE);
  private final List<SerializedPush> outgoing = new ArrayList<>();
  private final UpdateThrottle updateThrottle = new UpdateThrottle(THROTTLE_INTERVAL);
  private final BatchTimer batchTimer = new BatchTimer();
  private final MetricsBandwidthBudget budget = new MetricsBandwidthBudget();
  private final SentInstanceStates sentStates = new SentInstanceStates();
  private final Map<ClusterId, ClusterStatus.Ready> readinessByCluster = new HashMap<>();
  private List<Degraded> degraded = List.of();
  private long seq;
  private long eventCount;

  /** Changes with every inventory change, because missed updates cannot be replayed across one. */
  private String epoch;

  private int restartCount;
  private int secondsUnused;

  /**
   * @param epoch unique to this feed
   * @param stateProvider all that is visible, now; answered from memory
   */
  LiveFeed(
      String epoch,
      Function<VisibleClusters, DashboardState> stateProvider,
      ObjectMapper json,
      Time time) {
    this.runId = epoch;
    this.epoch = epoch;
    this.writer = new SerializedPush.Writer(json, time);
    this.browserCatchUp =
        new BrowserCatchUp(backlog, new DashboardSnapshotCache(stateProvider, writer), writer);
    this.time = time;
  }

  void accept(Change change) {
    switch (change) {
      case Change.ViewChanged(var due) -> updateThrottle.enqueue(due);
      case Change.ReadinessMoved(var due, var newReadiness) -> {
        if (!newReadiness.equals(readinessByCluster.put(due.view().id(), newReadiness))) {
          updateThrottle.enqueueUrgent(due);
        }
      }
      case Change.IncidentMoved(var incident, long sinceNanos) ->
          enqueuePush(
              "incident:" + incident.id(),
              Audience.of(incident.cluster()),
              sinceNanos,
              (n, timestamp) -> new PushMessage.OfIncident(n, timestamp, incident));
      case Change.Happened(var event, long sinceNanos) ->
          enqueuePush(
              nextEventKey(),
              audienceFor(event),
              sinceNanos,
              (n, timestamp) -> new PushMessage.OfEvent(n, timestamp, event));
      case Change.InventoryMoved() -> startNewEpoch();
      case Change.InstancesChanged(var instances, long sinceNanos) ->
          sendInstanceChanges(instances, sinceNanos);
      case Change.SightMoved(String instanceName, var observation, long sinceNanos) ->
          sendObservationIfChanged(instanceName, observation, sinceNanos);
      case Change.Tick(var degradedParts) -> tick(degradedParts);
      case Change.Joined(BrowserChannel channel, Change.Seen seen) ->
          browserCatchUp.add(channel, seen);
      case Change.Left(BrowserChannel channel) -> {
        joinedNanosByChannel.remove(channel);
        browserCatchUp.remove(channel);
      }
      case Change.ReadsAgain(BrowserChannel channel) -> {
        if (joinedNanosByChannel.containsKey(channel)) {
          browserCatchUp.add(channel, null);
        }
      }
    }
  }

  /** Sends the pending changes and snapshots that are due. */
  void flush() {
    long now = time.nanoTime();
    if (!outgoing.isEmpty() || updateThrottle.nanosUntilDue(now).equals(OptionalLong.of(0))) {
      batchTimer.startBatching(now, joinedNanosByChannel.size());
    }
    if (batchTimer.remainingNanos(now) > 0) {
      return;
    }
    updateThrottle.takeDue(now).forEach(this::sendCluster);
    if (!outgoing.isEmpty() || nanosUntilNumbersDue(now).equals(OptionalLong.of(0))) {
      addNumbers(now);
    }
    sendBatch();
    browserCatchUp.sendMissed(new BrowserCatchUp.Now(epoch, seq), channel -> admit(channel, now));
  }

  /** In how many nanoseconds {@link #flush} has something to do; empty when nothing waits. */
  OptionalLong nextFlush() {
    long now = time.nanoTime();
    OptionalLong delayNanos =
        outgoing.isEmpty() && browserCatchUp.isEmpty()
            ? earliestDelay(updateThrottle.nanosUntilDue(now), now)
            : OptionalLong.of(0);
    return delayNanos.isEmpty()
        ? delayNanos
        : OptionalLong.of(Math.max(batchTimer.remainingNanos(now), delayNanos.getAsLong()));
  }

  private OptionalLong earliestDelay(OptionalLong viewDelay, long now) {
    OptionalLong numbersDelay = nanosUntilNumbersDue(now);
    return viewDelay.isEmpty() || numbersDelay.isEmpty()
        ? (viewDelay.isEmpty() ? numbersDelay : viewDelay)
        : OptionalLong.of(Math.min(viewDelay.getAsLong(), numbersDelay.getAsLong()));
  }

  /** In how many nanoseconds numbers are worth a round of their own; empty when none wait. */
  private OptionalLong nanosUntilNumbersDue(long now) {
    return updateThrottle.hasPendingNumbers()
        ? OptionalLong.of(budget.remainingNanos(now, joinedNanosByChannel.size()))
        : OptionalLong.empty();
  }

  /** Whether no browser is connected or likely to resume. */
  boolean isUnused() {
    return secondsUnused >= LINGER_SECONDS && browserCatchUp.isEmpty();
  }

  int sessionCount() {
    return joinedNanosByChannel.size();
  }

  /** Reuses keys, so that only as many events are kept as a page shows. */
  private String nextEventKey() {
    return "event:" + eventCount++ % DashboardStateService.MAX_EVENTS;
  }

  private void startNewEpoch() {
    sendBatch();
    seq++;
    updateThrottle.clear();
    epoch = runId + "." + ++restartCount;
    joinedNanosByChannel.keySet().forEach(channel -> browserCatchUp.add(channel, null));
  }

  private void tick(List<Degraded> degradedParts) {
    long now = time.nanoTime();
    joinedNanosByChannel.forEach((channel, joinedNanos) -> {
      channel.onTick();
      if (now - joinedNanos > MAX_SESSION_DURATION.toNanos()) {
        channel.close("come again");
      }
    });
    joinedNanosByChannel.keySet().removeIf(BrowserChannel::isClosed);
    if (joinedNanosByChannel.isEmpty()) {
      secondsUnused++;
    }
    restrictedAudiences.clear();
    joinedNanosByChannel.keySet().forEach(this::trackAudience);
    if (!degradedParts.equals(degraded)) {
      degraded = degradedParts;
      enqueuePush(
          "degraded",
          Audience.ALL_USERS,
          now,
          (n, timestamp) -> new PushMessage.OfDegraded(n, timestamp, degradedParts));
      return;
    }
    if (outgoing.isEmpty() && !batchTimer.hasSentSince(now - RECENT_SEND_WINDOW.toNanos())) {
      outgoing.add(write("pulse", PushMessage.Pulse::new));
    } else if (!restrictedAudiences.isEmpty()) {
      // What was sent may have been of clusters that they do not see.
      outgoing.add(write("pulse", PushMessage.Pulse::new).withAudience(Audience.RESTRICTED_USERS));
    }
  }

  private void admit(BrowserChannel channel, long now) {
    secondsUnused = 0;
    joinedNanosByChannel.putIfAbsent(channel, now);
    trackAudience(channel);
  }

  private void trackAudience(BrowserChannel channel) {
    if (!channel.visibleClusters().everything()) {
      restrictedAudiences.add(channel.visibleClusters());
    }
  }

  private static Audience audienceFor(DomainEvent event) {
    return event.cluster().map(Audience::of).orElse(Audience.UNRESTRICTED_USERS);
  }

  private void sendInstanceChanges(List<InstanceStatus> instances, long sinceNanos) {
    if (sentStates.updateHeadsIfChanged(instances)) {
      List<InstanceSummary> heads = instances.stream().map(InstanceSummary::from).toList();
      enqueuePush(
          "observers",
          Audience.ALL_USERS,
          sinceNanos,
          (n, timestamp) -> new PushMessage.OfInstances(n, timestamp, heads));
    }
    for (InstanceStatus instance : instances) {
      instance
          .sees()
          .forEach(
              observation -> sendObservationIfChanged(instance.name(), observation, sinceNanos));
    }
  }

  private void sendCluster(UpdateThrottle.Due due) {
    ClusterStatus cluster = ClusterStatus.of(due.view(), readinessByCluster.get(due.view().id()));
    enqueuePush(
        "cluster:" + cluster.id(),
        Audience.of(cluster.name()),
        due.sinceNanos(),
        (n, _) -> new PushMessage.OfCluster(n, due.at(), cluster));
  }

  private void sendObservationIfChanged(String instanceName, Sees observation, long sinceNanos) {
    if (!sentStates.updateIfChanged(instanceName, observation)) {
      return;
    }
    enqueuePush(
        "sees:" + instanceName + ":" + observation.cluster(),
        Audience.of(observation.cluster()),
        sinceNanos,
        (n, timestamp) -> new PushMessage.OfSight(n, timestamp, instanceName, observation));
  }

  /** With the next round. */
  private void enqueuePush(
      String key, Audience audience, long sinceNanos, SerializedPush.Writer.Numbered numbered) {
    seq++;
    SerializedPush serializedPush =
        writer.write(key, seq, sinceNanos, numbered).withAudience(audience);
    backlog.put(serializedPush);
    outgoing.add(serializedPush);
  }

  private void sendBatch() {
    if (outgoing.isEmpty()) {
      return;
    }
    Map<VisibleClusters, List<WebSocketFrame>> framesByAudience = new HashMap<>();
    framesByAudience.put(VisibleClusters.EVERYTHING, batchFrames(VisibleClusters.EVERYTHING));
    restrictedAudiences.forEach(audience -> framesByAudience.put(audience, batchFrames(audience)));
    outgoing.clear();
    long startNanos = time.nanoTime();
    joinedNanosByChannel
        .keySet()
        .forEach(channel ->
            channel.offer(framesByAudience.getOrDefault(channel.visibleClusters(), List.of())));
    batchTimer.markSent(startNanos, time.nanoTime());
  }

  private List<WebSocketFrame> batchFrames(VisibleClusters visibleClusters) {
    return WebSocketFrame.split(
        outgoing.stream()
            .filter(serializedPush -> serializedPush.audience().includes(visibleClusters))
            .toList());
  }

  private void addNumbers(long now) {
    if (!updateThrottle.hasPendingNumbers() || !budget.allows(now)) {
      return;
    }
    List<UpdateThrottle.Due> due =
        updateThrottle.takeNumberUpdates(budget.maxNodes(now, joinedNanosByChannel.size()));
    budget.markSent(now);
    // Metrics are not kept for later connections.
    if (joinedNanosByChannel.isEmpty()) {
      return;
    }
    List<ClusterStatus> statuses =
        due.stream().map(update -> ClusterStatus.of(update.view(), null)).toList();
    outgoing.add(serializeNumbers(statuses, VisibleClusters.EVERYTHING));
    restrictedAudiences.forEach(audience -> outgoing.add(serializeNumbers(statuses, audience)));
  }

  private SerializedPush serializeNumbers(
      List<ClusterStatus> statuses, VisibleClusters visibleClusters) {
    List<ClusterStatus> visible =
        statuses.stream().filter(cluster -> visibleClusters.sees(cluster.name())).toList();
    Map<String, LeaseGateStatus> gates = new HashMap<>();
    for (ClusterStatus cluster : visible) {
      if (cluster.gate() != null) {
        gates.put(cluster.id(), cluster.gate());
      }
    }
    List<NodeNumbers> numbers =
        visible.stream()
            .flatMap(cluster -> cluster.nodes().stream())
            .map(NodeNumbers::from)
            .toList();
    return write(
            NUMBERS_KEY, (n, timestamp) -> new PushMessage.OfNumbers(n, timestamp, numbers, gates))
        .withAudience(Audience.just(visibleClusters));
  }

  private SerializedPush write(String key, SerializedPush.Writer.Numbered numbered) {
    return writer.write(key, seq, time.nanoTime(), numbered);
  }

  /** Remembers the instance states already sent, so that only changes are sent again. */
  private static final class SentInstanceStates {
    private List<InstanceSummary> heads = List.of();
    private final Map<String, Map<String, Sees>> sentByInstance = new HashMap<>();

    /**
     * Returns whether the instances or the leader differ from those last sent, and records them as
     * sent.
     */
    boolean updateHeadsIfChanged(List<InstanceStatus> instances) {
      List<InstanceSummary> now =
          instances.stream().map(instance -> InstanceSummary.from(instance).withoutAge()).toList();
      boolean statusChanged = !now.equals(heads);
      heads = now;
      Set<String> names = new HashSet<>(instances.stream().map(InstanceStatus::name).toList());
      sentByInstance.keySet().retainAll(names);
      return statusChanged;
    }

    /** Returns whether the view differs from the one last sent, and records it as sent. */
    boolean updateIfChanged(String instanceName, Sees observation) {
      Map<String, Sees> sentByCluster =
          sentByInstance.computeIfAbsent(instanceName, _ -> new HashMap<>());
      Sees summary = observation.essence();
      return !summary.equals(sentByCluster.put(observation.cluster(), summary));
    }
  }

  /** An input event of the feed. */
  sealed interface Change {
    record ViewChanged(UpdateThrottle.Due due) implements Change {}

    /**
     * A cluster's readiness changed.
     *
     * @param due the view read after the change; a newer one may already have been sent
     */
    record ReadinessMoved(UpdateThrottle.Due due, ClusterStatus.Ready readiness)
        implements Change {}

    record IncidentMoved(Incident incident, long sinceNanos) implements Change {}

    record Happened(DomainEvent event, long sinceNanos) implements Change {}

    /** Clusters or regions came, went or were renamed. */
    record InventoryMoved() implements Change {}

    /**
     * The current status of all instances. One may have joined, left or become the leader, or
     * nothing may have changed.
     */
    record InstancesChanged(List<InstanceStatus> instances, long sinceNanos) implements Change {
      public InstancesChanged {
        instances = List.copyOf(instances);
      }
    }

    /** Another instance's view of a cluster has changed. */
    record SightMoved(String instance, Sees sight, long sinceNanos) implements Change {}

    /** A second has passed. */
    record Tick(List<Degraded> degraded) implements Change {
      public Tick {
        degraded = List.copyOf(degraded);
      }
    }

    /**
     * A browser opened its WebSocket.
     *
     * @param seen the last it saw before; null when it is new
     */
    record Joined(BrowserChannel channel, @Nullable Seen seen) implements Change {}

    record Left(BrowserChannel channel) implements Change {}

    /** A browser that had fallen behind reads again. */
    record ReadsAgain(BrowserChannel channel) implements Change {}

    /** A place in the sequence of changes of one run of an instance. */
    record Seen(String epoch, long seq) {}
  }
}
