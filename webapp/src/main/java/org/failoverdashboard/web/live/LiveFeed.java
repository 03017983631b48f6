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
import org.failoverdashboard.web.live.PushMessage.NodeNumbers;
import org.failoverdashboard.web.live.PushMessage.ObserverHead;
import org.failoverdashboard.web.live.SerializedPush.Audience;
import org.failoverdashboard.web.live.UpdateThrottle.BatchTimer;
import org.failoverdashboard.web.live.UpdateThrottle.MetricsBandwidthBudget;
import org.failoverdashboard.web.live.status.ClusterStatus;
import org.failoverdashboard.web.live.status.DashboardState;
import org.failoverdashboard.web.live.status.DashboardState.Degraded;
import org.failoverdashboard.web.live.status.DashboardStateService;
import org.failoverdashboard.web.live.status.ObserverStatus;
import org.failoverdashboard.web.live.status.ObserverStatus.Sees;
import org.jspecify.annotations.Nullable;

/**
 * Numbers and serializes changes, and broadcasts them to all browsers in batches.
 *
 * <p>Invariant: only one thread uses it, so messages arrive in sequence order and a snapshot falls
 * exactly between two numbers.
 */
final class LiveFeed {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int BACKLOG = 4_096;

  /** No keepalive is sent within this time after a message. */
  private static final Duration LATELY = Duration.ofMillis(900);

  private static final String NUMBERS = "numbers";

  /** After this time the browser must reconnect and authenticate again. */
  private static final Duration LONGEST_SESSION = Duration.ofHours(1);

  /** The feed outlives its last browser by this time, so that the browser can resume. */
  private static final int LINGER_SECONDS = 30;

  private final String run;
  private final SerializedPush.Writer writer;
  private final BrowserCatchUp browserCatchUp;
  private final Time time;

  /** Each with the moment in which it joined, by the monotonic clock. */
  private final Map<BrowserChannel, Long> channels = new LinkedHashMap<>();

  /** What those see who do not see everything; a round is put together for each of them. */
  private final Set<VisibleClusters> partial = new HashSet<>();

  private final SerializedPush.Latest backlog = new SerializedPush.Latest(BACKLOG);
  private final List<SerializedPush> outgoing = new ArrayList<>();
  private final UpdateThrottle updateThrottle = new UpdateThrottle(PAUSE);
  private final BatchTimer batchTimer = new BatchTimer();
  private final MetricsBandwidthBudget budget = new MetricsBandwidthBudget();
  private final SentInstanceStates told = new SentInstanceStates();
  private final Map<ClusterId, ClusterStatus.Ready> readiness = new HashMap<>();
  private List<Degraded> degraded = List.of();
  private long seq;
  private long happened;

  /** Another one from each change of the inventory on: what is missed over it cannot be told. */
  private String epoch;

  private int restarts;
  private int secondsUnused;

  /**
   * @param epoch unique to this feed
   * @param picture all that is visible, now; answered from memory
   */
  LiveFeed(
      String epoch,
      Function<VisibleClusters, DashboardState> picture,
      ObjectMapper json,
      Time time) {
    this.run = epoch;
    this.epoch = epoch;
    this.writer = new SerializedPush.Writer(json, time);
    this.browserCatchUp =
        new BrowserCatchUp(backlog, new DashboardSnapshotCache(picture, writer), writer);
    this.time = time;
  }

  void accept(Change change) {
    switch (change) {
      case Change.ViewChanged(var due) -> updateThrottle.changed(due);
      case Change.ReadinessMoved(var due, var found) -> {
        if (!found.equals(readiness.put(due.view().id(), found))) {
          updateThrottle.again(due);
        }
      }
      case Change.IncidentMoved(var incident, long since) ->
          send(
              "incident:" + incident.id(),
              Audience.of(incident.cluster()),
              since,
              (n, at) -> new PushMessage.OfIncident(n, at, incident));
      case Change.Happened(var event, long since) ->
          send(place(), ofEvent(event), since, (n, at) -> new PushMessage.OfEvent(n, at, event));
      case Change.InventoryMoved() -> restart();
      case Change.ObserversMoved(var all, long since) -> observersMoved(all, since);
      case Change.SightMoved(String observer, var sight, long since) ->
          sightMoved(observer, sight, since);
      case Change.Tick(var parts) -> tick(parts);
      case Change.Joined(BrowserChannel channel, Change.Seen seen) ->
          browserCatchUp.add(channel, seen);
      case Change.Left(BrowserChannel channel) -> {
        channels.remove(channel);
        browserCatchUp.remove(channel);
      }
      case Change.ReadsAgain(BrowserChannel channel) -> {
        if (channels.containsKey(channel)) {
          browserCatchUp.add(channel, null);
        }
      }
    }
  }

  /** Sends the pending changes and snapshots that are due. */
  void flush() {
    long now = time.nanoTime();
    if (!outgoing.isEmpty() || updateThrottle.nextDue(now).equals(OptionalLong.of(0))) {
      batchTimer.waits(now, channels.size());
    }
    if (batchTimer.remaining(now) > 0) {
      return;
    }
    updateThrottle.due(now).forEach(this::sendCluster);
    if (!outgoing.isEmpty() || numbersRemaining(now).equals(OptionalLong.of(0))) {
      addNumbers(now);
    }
    sendRound();
    browserCatchUp.sendMissed(
        new BrowserCatchUp.Now(epoch, seq), channel -> admitted(channel, now));
  }

  /** In how many nanoseconds {@link #flush} has something to do; empty when nothing waits. */
  OptionalLong nextFlush() {
    long now = time.nanoTime();
    OptionalLong due =
        outgoing.isEmpty() && browserCatchUp.isEmpty()
            ? sooner(updateThrottle.nextDue(now), now)
            : OptionalLong.of(0);
    return due.isEmpty()
        ? due
        : OptionalLong.of(Math.max(batchTimer.remaining(now), due.getAsLong()));
  }

  private OptionalLong sooner(OptionalLong views, long now) {
    OptionalLong numbers = numbersRemaining(now);
    return views.isEmpty() || numbers.isEmpty()
        ? (views.isEmpty() ? numbers : views)
        : OptionalLong.of(Math.min(views.getAsLong(), numbers.getAsLong()));
  }

  /** In how many nanoseconds numbers are worth a round of their own; empty when none wait. */
  private OptionalLong numbersRemaining(long now) {
    return updateThrottle.numbersWait()
        ? OptionalLong.of(budget.remaining(now, channels.size()))
        : OptionalLong.empty();
  }

  /** Whether no browser is connected or likely to resume. */
  boolean isUnused() {
    return secondsUnused >= LINGER_SECONDS && browserCatchUp.isEmpty();
  }

  int sessions() {
    return channels.size();
  }

  /** Reuses keys, so that only as many events are kept as a page shows. */
  private String place() {
    return "event:" + happened++ % DashboardStateService.EVENTS;
  }

  private void restart() {
    sendRound();
    seq++;
    updateThrottle.clear();
    epoch = run + "." + ++restarts;
    channels.keySet().forEach(channel -> browserCatchUp.add(channel, null));
  }

  private void tick(List<Degraded> parts) {
    long now = time.nanoTime();
    channels.forEach((channel, joined) -> {
      channel.secondPassed();
      if (now - joined > LONGEST_SESSION.toNanos()) {
        channel.close("come again");
      }
    });
    channels.keySet().removeIf(BrowserChannel::closed);
    if (channels.isEmpty()) {
      secondsUnused++;
    }
    partial.clear();
    channels.keySet().forEach(this::remember);
    if (!parts.equals(degraded)) {
      degraded = parts;
      send(
          "degraded", Audience.EVERYBODY, now, (n, at) -> new PushMessage.OfDegraded(n, at, parts));
      return;
    }
    if (outgoing.isEmpty() && !batchTimer.sentSince(now - LATELY.toNanos())) {
      outgoing.add(write("pulse", PushMessage.Pulse::new));
    } else if (!partial.isEmpty()) {
      // What was sent may have been of clusters that they do not see.
      outgoing.add(write("pulse", PushMessage.Pulse::new).to(Audience.WHO_SEES_A_PART));
    }
  }

  private void admitted(BrowserChannel channel, long now) {
    secondsUnused = 0;
    channels.putIfAbsent(channel, now);
    remember(channel);
  }

  private void remember(BrowserChannel channel) {
    if (!channel.visible().everything()) {
      partial.add(channel.visible());
    }
  }

  private static Audience ofEvent(DomainEvent event) {
    return event.cluster().map(Audience::of).orElse(Audience.WHO_SEES_ALL);
  }

  private void observersMoved(List<ObserverStatus> all, long sinceNanos) {
    if (told.headsMoved(all)) {
      List<ObserverHead> heads = all.stream().map(ObserverHead::of).toList();
      send(
          "observers",
          Audience.EVERYBODY,
          sinceNanos,
          (n, at) -> new PushMessage.OfObservers(n, at, heads));
    }
    for (ObserverStatus observer : all) {
      observer.sees().forEach(sight -> sightMoved(observer.name(), sight, sinceNanos));
    }
  }

  private void sendCluster(UpdateThrottle.Due due) {
    ClusterStatus cluster = ClusterStatus.of(due.view(), readiness.get(due.view().id()));
    send(
        "cluster:" + cluster.id(),
        Audience.of(cluster.name()),
        due.sinceNanos(),
        (n, _) -> new PushMessage.OfCluster(n, due.at(), cluster));
  }

  private void sightMoved(String observer, Sees sight, long sinceNanos) {
    if (!told.moved(observer, sight)) {
      return;
    }
    send(
        "sees:" + observer + ":" + sight.cluster(),
        Audience.of(sight.cluster()),
        sinceNanos,
        (n, at) -> new PushMessage.OfSight(n, at, observer, sight));
  }

  /** With the next round. */
  private void send(
      String key, Audience audience, long sinceNanos, SerializedPush.Writer.Numbered numbered) {
    seq++;
    SerializedPush serializedPush = writer.write(key, seq, sinceNanos, numbered).to(audience);
    backlog.put(serializedPush);
    outgoing.add(serializedPush);
  }

  private void sendRound() {
    if (outgoing.isEmpty()) {
      return;
    }
    Map<VisibleClusters, List<WebSocketFrame>> rounds = new HashMap<>();
    rounds.put(VisibleClusters.EVERYTHING, round(VisibleClusters.EVERYTHING));
    partial.forEach(part -> rounds.put(part, round(part)));
    outgoing.clear();
    long began = time.nanoTime();
    channels
        .keySet()
        .forEach(channel -> channel.offer(rounds.getOrDefault(channel.visible(), List.of())));
    batchTimer.sent(began, time.nanoTime());
  }

  private List<WebSocketFrame> round(VisibleClusters visibleClusters) {
    return WebSocketFrame.split(
        outgoing.stream()
            .filter(serializedPush -> serializedPush.audience().includes(visibleClusters))
            .toList());
  }

  private void addNumbers(long now) {
    if (!updateThrottle.numbersWait() || !budget.allows(now)) {
      return;
    }
    List<UpdateThrottle.Due> due = updateThrottle.numbers(budget.most(now, channels.size()));
    budget.sent(now);
    // Metrics are not kept for later connections.
    if (channels.isEmpty()) {
      return;
    }
    List<ClusterStatus> told = due.stream().map(one -> ClusterStatus.of(one.view(), null)).toList();
    outgoing.add(numbers(told, VisibleClusters.EVERYTHING));
    partial.forEach(part -> outgoing.add(numbers(told, part)));
  }

  private SerializedPush numbers(List<ClusterStatus> told, VisibleClusters visibleClusters) {
    List<NodeNumbers> numbers =
        told.stream()
            .filter(cluster -> visibleClusters.sees(cluster.name()))
            .flatMap(cluster -> cluster.nodes().stream())
            .map(NodeNumbers::of)
            .toList();
    return write(NUMBERS, (n, at) -> new PushMessage.OfNumbers(n, at, numbers))
        .to(Audience.just(visibleClusters));
  }

  private SerializedPush write(String key, SerializedPush.Writer.Numbered numbered) {
    return writer.write(key, seq, time.nanoTime(), numbered);
  }

  /** Remembers the instance states already sent, so that only changes are sent again. */
  private static final class SentInstanceStates {
    private List<ObserverHead> heads = List.of();
    private final Map<String, Map<String, Sees>> seen = new HashMap<>();

    /** Whether who watches or leads differs from what was told last; then this counts as told. */
    boolean headsMoved(List<ObserverStatus> all) {
      List<ObserverHead> now =
          all.stream().map(observer -> ObserverHead.of(observer).essence()).toList();
      boolean moved = !now.equals(heads);
      heads = now;
      Set<String> names = new HashSet<>(all.stream().map(ObserverStatus::name).toList());
      seen.keySet().retainAll(names);
      return moved;
    }

    /** Whether it says something else than was told last; then it counts as told. */
    boolean moved(String observer, Sees sight) {
      Map<String, Sees> told = seen.computeIfAbsent(observer, _ -> new HashMap<>());
      Sees essence = sight.essence();
      return !essence.equals(told.put(sight.cluster(), essence));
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
     * All observers as they are now: one may have come, gone, taken the lead; or nothing changed.
     */
    record ObserversMoved(List<ObserverStatus> observers, long sinceNanos) implements Change {
      public ObserversMoved {
        observers = List.copyOf(observers);
      }
    }

    /** Another observer sees something else of a cluster than before. */
    record SightMoved(String observer, Sees sight, long sinceNanos) implements Change {}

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
