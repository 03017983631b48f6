package org.failoverdashboard.history.domain.events;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.failover.api.RunningInstance;

/**
 * Lets one instance record each state change, although all observe it. The others keep their latest
 * changes, so that a new leader instance can fill the gap. Their own views stay in the view
 * streams.
 */
public final class StateChangeFilter {

  private static final Set<String> TYPES =
      Set.of(
          "node.state_changed",
          "cluster.commits_stalled",
          "cluster.writes_stalled",
          "cluster.writes_resumed");

  /** Longer than a failed leader instance keeps its lease. */
  private static final Duration RETENTION = Duration.ofSeconds(10);

  private static final int MAX_HELD = 10_000;

  private final Deque<DomainEvent> held = new ArrayDeque<>();
  private final Map<String, DomainEvent> lastRecorded = new ConcurrentHashMap<>();
  private boolean recording = true;

  /** Passes the event on, unless it is a state change that another instance records. */
  public void offer(DomainEvent event, Consumer<DomainEvent> recorder) {
    if (!TYPES.contains(event.type()) || !hold(event)) {
      recorder.accept(event);
    }
  }

  private synchronized boolean hold(DomainEvent event) {
    if (!recording) {
      held.add(event);
      if (held.size() > MAX_HELD) {
        held.removeFirst();
      }
    }
    return !recording;
  }

  /** Notes an event that any instance has recorded. */
  public void recorded(DomainEvent event) {
    if (TYPES.contains(event.type())) {
      lastRecorded.put(subject(event), event);
    }
  }

  /** Applies the current leadership. An instance without peers records even without the lease. */
  public synchronized void update(
      List<RunningInstance> instances, Instant now, Consumer<DomainEvent> recorder) {
    if (instances.isEmpty()) {
      return;
    }
    recording =
        instances.stream().anyMatch(it -> it.here() && it.leads())
            || instances.stream().map(RunningInstance::name).distinct().count() == 1;
    while (recording && !held.isEmpty()) {
      DomainEvent event = held.removeFirst();
      DomainEvent last = lastRecorded.get(subject(event));
      if (last == null || (!last.at().isAfter(event.at()) && !state(last).equals(state(event)))) {
        recorded(event);
        recorder.accept(event);
      }
    }
    if (instances.stream().anyMatch(RunningInstance::leads)) {
      held.removeIf(event -> event.at().plus(RETENTION).isBefore(now));
    }
  }

  private static String subject(DomainEvent event) {
    return event.stream() + "/" + event.payload().getOrDefault("node", "");
  }

  private static Object state(DomainEvent event) {
    return event.payload().getOrDefault("to", event.type());
  }
}
