package org.failoverdashboard.monitoring.domain;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.observations.Writes;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * All that is known of one cluster, and the view made of it.
 *
 * <p>Invariant: views are announced in the order in which they were made, since both happen under
 * this object's lock; whoever listens returns at once.
 *
 * <p>Invariant: whoever asks what is known waits for nobody. The lock may be held for long: a
 * virtual thread that meets another lock while it holds this one gives its core away, and on a full
 * machine gets it back only after all others had theirs.
 */
public final class ClusterWatch {
  private record Known(ClusterObservations seen, ClusterView view) {}

  /** An answer older than that is looked at again: it may get stale, and lag grows. */
  private static final Duration FRESH = Duration.ofMillis(1_500);

  private final Announcer announcer;
  private final Consumer<ClusterObservations> signOfLife;
  private final Time time;
  private final PrimaryPositions positions = new PrimaryPositions();
  private final ReentrantLock changing = new ReentrantLock();

  /** Written under the lock only. */
  private volatile Known known;

  private volatile boolean closed;

  /** A watch that asks for no sign of life itself. */
  public ClusterWatch(Cluster cluster, Announcer announcer, Time time) {
    this(cluster, announcer, _ -> {}, time);
  }

  /**
   * @param signOfLife asks a silent primary for one, as {@link ReceiverTimeouts} does; returns at
   *     once
   */
  public ClusterWatch(
      Cluster cluster, Announcer announcer, Consumer<ClusterObservations> signOfLife, Time time) {
    this.announcer = announcer;
    this.signOfLife = signOfLife;
    this.time = time;
    ClusterObservations nothing =
        new ClusterObservations(
            cluster, cluster.nodes().stream().map(NodeObservations::none).toList());
    Diagnosis diagnosis = Diagnoser.diagnose(nothing, time.nanoTime());
    this.known = new Known(nothing, view(nothing, diagnosis, null));
  }

  /**
   * Where the results of a node's probes go.
   *
   * @param observer the name under which they are recorded
   * @param answered is given each answer once it is announced
   */
  public NodeMonitor.Sink sink(NodeId node, String observer, Consumer<ServerState> answered) {
    return (result, atNanos) -> {
      if (closed) {
        return;
      }
      observed(new Observation(node, observer, time.now(), atNanos, result));
      if (result instanceof ProbeResult.Answered answer) {
        answered.accept(answer.state());
      }
    };
  }

  /** The cluster left the inventory: a probe that is under way still is not announced. */
  public void close() {
    closed = true;
  }

  public void observed(Observation observation) {
    change(seen -> {
      ClusterObservations after = seen.after(observation);
      if (observation.node().equals(after.cluster().primary())) {
        observation
            .answer()
            .filter(state -> !state.inRecovery())
            .ifPresent(state -> positions.record(state.position(), observation.atNanos()));
      }
      return after;
    });
  }

  /** A small write was tried. */
  public void checked(NodeId node, @Nullable WriteCheck check) {
    change(seen -> seen.checked(node, check));
  }

  /** Somebody who acted on a standby saw it stream from there. */
  public void streams(NodeId standby, HostPort from) {
    change(seen -> seen.streams(standby, from, time.nanoTime()));
  }

  /** The records say who was a primary before; they are read far more often than that changes. */
  public void replaced(Set<NodeId> nodes) {
    if (!nodes.equals(known.seen().replaced())) {
      change(seen -> seen.replacing(nodes));
    }
  }

  /** Whether others decide who the primary is. */
  public void leaveAlone(boolean alone) {
    if (alone != known.seen().ledElsewhere()) {
      change(seen -> seen.ledByOthers(alone));
    }
  }

  /** The history of a node's timeline was read. */
  public void told(NodeId node, TimelineHistory history) {
    change(seen -> seen.told(node, history));
  }

  /** The inventory changed, or another node became the primary. */
  public void changed(Cluster cluster) {
    if (cluster.equals(known.seen().cluster())) {
      return;
    }
    change(seen -> {
      if (!Objects.equals(cluster.primary(), seen.cluster().primary())) {
        positions.clear();
      }
      return seen.with(cluster);
    });
  }

  /**
   * Looks at the same observations again, where some of what they mean depends on their age. Where
   * somebody else is at it, that one looks.
   */
  public void reconsider() {
    if (ages(known.seen(), time.nanoTime()) && changing.tryLock()) {
      try {
        lookAgain(known.seen(), known.view());
      } finally {
        changing.unlock();
      }
    }
  }

  /**
   * Whether the same observations may mean something else a moment later, by their age alone. A
   * thousand clusters that are well need not be looked at again between two probes.
   *
   * @return false only when every node has answered lately, and writes are known of no trouble
   */
  static boolean ages(ClusterObservations seen, long nowNanos) {
    return seen.nodes().stream()
        .anyMatch(node ->
            node.current().isEmpty() || node.stale(FRESH, nowNanos) || troubled(node.writes()));
  }

  private static boolean troubled(Writes writes) {
    WriteCheck check = writes.check();
    return writes.waitingSinceNanos() != null
        || check != null
            && !(check.result() instanceof WriteCheck.Accepted
                || check.result() instanceof WriteCheck.Fenced);
  }

  /** While the primary answers, nobody waits for time to pass who is not told of a change. */
  private void lookAgain(ClusterObservations seen, ClusterView before) {
    boolean answers = seen.primary().flatMap(NodeObservations::current).isPresent();
    Diagnosis diagnosis = Diagnoser.diagnose(seen, time.nanoTime());
    if (answers && view(seen, diagnosis, before).equals(before)) {
      return;
    }
    announce(seen);
  }

  public ClusterObservations observations() {
    return known.seen();
  }

  public ClusterObserved current() {
    ClusterObservations seen = known.seen();
    return new ClusterObserved(seen, Diagnoser.diagnose(seen, time.nanoTime()));
  }

  public ClusterView view() {
    return known.view();
  }

  private void change(UnaryOperator<ClusterObservations> change) {
    changing.lock();
    try {
      announce(change.apply(known.seen()));
    } finally {
      changing.unlock();
    }
  }

  private void announce(ClusterObservations observed) {
    long now = time.nanoTime();
    Diagnosis diagnosis = Diagnoser.diagnose(observed, now);
    ClusterObservations seen = Succession.kept(observed, diagnosis.kind(), now);
    ClusterView before = known.view();
    ClusterView view = view(seen, diagnosis, before);
    known = new Known(seen, view);
    // In this order: whoever read the clock and then the view before has the earlier moment.
    var changed = new ClusterViewChanged(view, time.now(), time.nanoTime());
    announcer.observed(new ClusterObserved(seen, diagnosis));
    signOfLife.accept(seen);
    if (!view.equals(before)) {
      announcer.changed(before, changed);
    }
  }

  private ClusterView view(
      ClusterObservations seen, Diagnosis diagnosis, @Nullable ClusterView before) {
    Cluster cluster = seen.cluster();
    Map<NodeId, NodeView> previous =
        before == null
            ? Map.of()
            : before.nodes().stream().collect(Collectors.toMap(NodeView::id, Function.identity()));
    long nowNanos = time.nanoTime();
    var now = time.now();
    List<NodeView> nodes =
        seen.nodes().stream()
            .map(node ->
                Views.view(seen, node, positions, previous.get(node.node().id()), nowNanos, now))
            .toList();
    return new ClusterView(
        cluster.id(),
        cluster.name(),
        cluster.term(),
        cluster.primary(),
        diagnosis,
        cluster.paused(),
        cluster.tags(),
        nodes,
        before != null && before.diagnosis().kind() == diagnosis.kind() ? before.since() : now,
        leads(seen),
        Succession.claimant(seen).map(node -> node.node().id()).orElse(null));
  }

  /**
   * Whom clients are led to but to the published primary. Of a cluster that was added paused none
   * is published before somebody resumes it: they find the only one that takes writes.
   */
  private static @Nullable NodeId leads(ClusterObservations seen) {
    List<NodeObservations> writers = Succession.strays(seen);
    boolean unpublished = seen.cluster().primary() == null && seen.cluster().paused();
    return unpublished && seen.complete() && writers.size() == 1
        ? writers.getFirst().node().id()
        : seen.successor();
  }

  /** Who is told what monitoring sees; returns at once. */
  public interface Announcer {
    /** After every observation. */
    void observed(ClusterObserved observed);

    /** When the view differs from the one before. */
    void changed(ClusterView before, ClusterViewChanged after);
  }

  /**
   * Announces by events, on this thread; in the container they are CDI's.
   *
   * <p>Invariant: a listener that fails never ends the watching: its error is logged and goes no
   * further.
   */
  public record Events(
      Consumer<ClusterObserved> onObserved,
      Consumer<ClusterViewChanged> onChanged,
      Consumer<DomainEvent> onHappened,
      ViewTransitions transitions)
      implements Announcer {
    private static final Logger LOG = System.getLogger(ClusterWatch.class.getName());

    @Override
    public void observed(ClusterObserved seen) {
      fire(onObserved, seen);
    }

    @Override
    public void changed(ClusterView before, ClusterViewChanged after) {
      fire(onChanged, after);
      for (DomainEvent event : transitions.between(before, after.view())) {
        fire(onHappened, event);
      }
    }

    private static <T> void fire(Consumer<T> listeners, T event) {
      try {
        listeners.accept(event);
      } catch (RuntimeException failure) {
        LOG.log(Level.ERROR, "A listener failed on " + event.getClass().getSimpleName(), failure);
      }
    }
  }
}
