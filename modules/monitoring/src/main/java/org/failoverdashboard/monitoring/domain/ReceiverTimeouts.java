package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Shortens {@code wal_receiver_timeout} on the standbys of a primary that this observer cannot use,
 * so that they ask it for a sign of life: a standby whose primary fell silent says that it streams
 * for as long as that timeout, one minute by default, exactly as if the primary were idle.
 *
 * <p>After half of the timeout the receiver asks the primary for an answer (PostgreSQL manual,
 * 19.6.3): a living primary gives it, and nothing else happens; without an answer the receiver
 * ends, and the standby says that it no longer streams. Either way the observations then tell, and
 * the diagnosis follows from them alone.
 *
 * <p>{@code postgresql.auto.conf} is put back as soon as the receiver has read it; the receiver
 * itself keeps the short timeout until the next reload, which is when the primary was heard.
 *
 * <p>Invariant: the timeout is longer than thrice the usual way to the primary and back, of which
 * half is left for its answer, or as long as any link on earth needs, so that a distant primary is
 * not taken for a silent one.
 */
public final class ReceiverTimeouts {
  /** The standbys' servers. */
  public interface Standbys {
    /** The timeout in its {@code postgresql.auto.conf}; null when none is set there. */
    @Nullable String timeout(Node standby) throws NodeException, InterruptedException;

    /** Writes it there, or removes it; nothing of the server reads it yet. */
    void timeout(Node standby, @Nullable String setting) throws NodeException, InterruptedException;

    /** Has every process of the server read its configuration. */
    void reload(Node standby) throws NodeException, InterruptedException;

    /** Looks at it, and records what was seen; empty when it does not answer. */
    Optional<ServerState> look(ClusterId cluster, Node standby) throws InterruptedException;

    /** Does that beside everything else; a failure is told and goes no further. */
    void start(String name, Task task);
  }

  /** What is done on a standby. */
  @FunctionalInterface
  public interface Task {
    void run() throws NodeException, InterruptedException;
  }

  /**
   * Since then a receiver counts anew when its timeout changes; before, from the last message
   * (PostgreSQL's walreceiver.c, {@code WalReceiverMain}): the time since then is added, or it
   * would give up without asking.
   */
  private static final int COUNTS_ANEW = 160_000;

  /** Before, it looks at the clock every 100 ms, once to ask and once to give up. */
  private static final Duration LOOKS_AT_CLOCK = Duration.ofMillis(200);

  private static final Duration ASK_AGAIN_AFTER = Duration.ofSeconds(10);
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);
  private static final Duration WHEN_DUE = Duration.ofMillis(3);

  /**
   * Nobody else counts it in microseconds, which PostgreSQL takes (manual, 19.1.1), or sets so few
   * milliseconds, as earlier versions did: a rest of an observer that ended in between.
   */
  private static final Pattern OURS = Pattern.compile("\\d+us|\\d{1,3}ms|1000ms");

  private final Standbys standbys;
  private final Time time;
  private final RoundTrips roundTrips = new RoundTrips();
  private final Map<NodeId, Long> askedAtNanos = new ConcurrentHashMap<>();

  /** Clusters on whose servers others act. */
  private final Set<ClusterId> leftAlone = ConcurrentHashMap.newKeySet();

  /** What people set on a standby, where they did. */
  private final Map<NodeId, String> own = new ConcurrentHashMap<>();

  public ReceiverTimeouts(Standbys standbys, Time time) {
    this.standbys = standbys;
    this.time = time;
  }

  /** Nothing is begun on the standbys of that cluster, or it may be again. */
  public void leaveAlone(ClusterId cluster, boolean alone) {
    if (alone) {
      leftAlone.add(cluster);
    } else {
      leftAlone.remove(cluster);
    }
  }

  /** Something was observed; returns at once. */
  public void observed(ClusterObservations seen) {
    if (seen.primary().flatMap(NodeObservations::current).isPresent()) {
      roundTrips.learn(seen);
      calm(seen);
      return;
    }
    if (leftAlone.contains(seen.cluster().id())) {
      return;
    }
    long now = time.nanoTime();
    for (Node standby : Witnesses.worthAsking(seen, now)) {
      if (mayAsk(standby.id(), now)) {
        Duration patience = roundTrips.patience(seen, standby, now);
        boolean anew = countsAnew(seen, standby);
        standbys.start(
            "ask-" + standby.name(),
            () -> {
              if (anew) {
                ask(seen.cluster().id(), standby, patience, Duration.ZERO);
              } else {
                Duration counted = sinceLastMessage(seen.cluster().id(), standby);
                ask(seen.cluster().id(), standby, patience.plus(LOOKS_AT_CLOCK), counted);
              }
            });
      }
    }
  }

  private static boolean countsAnew(ClusterObservations seen, Node standby) {
    return seen.node(standby.id())
        .flatMap(NodeObservations::current)
        .filter(state -> state.versionNumber() >= COUNTS_ANEW)
        .isPresent();
  }

  /** When the reload gets there: it is three ways there and back later than this look. */
  private Duration sinceLastMessage(ClusterId cluster, Node standby) throws InterruptedException {
    long begun = time.nanoTime();
    Duration age =
        standbys
            .look(cluster, standby)
            .map(ServerState::receiver)
            .map(ServerState.Receiver::lastMessageAge)
            .orElse(Duration.ZERO);
    return age.plus(Duration.ofNanos(time.nanoTime() - begun).multipliedBy(3));
  }

  /** The primary answers: what was shortened is undone, as soon as the standby answers as well. */
  private void calm(ClusterObservations seen) {
    if (askedAtNanos.isEmpty()) {
      return;
    }
    for (NodeObservations node : seen.nodes()) {
      if (node.current().isPresent() && askedAtNanos.remove(node.node().id()) != null) {
        standbys.start("calm-" + node.node().name(), () -> calm(node.node()));
      }
    }
  }

  /** The way to it may have been gone when its configuration was to be put back. */
  private void calm(Node standby) throws NodeException, InterruptedException {
    String written = standbys.timeout(standby);
    if (isOurs(written)) {
      standbys.timeout(standby, own.get(standby.id()));
    }
    standbys.reload(standby);
  }

  private boolean mayAsk(NodeId standby, long now) {
    Long before = askedAtNanos.get(standby);
    if (before != null && now - before < ASK_AGAIN_AFTER.toNanos()) {
      return false;
    }
    askedAtNanos.put(standby, now);
    return true;
  }

  /**
   * @param counted what its receiver has counted already of any timeout
   */
  private void ask(ClusterId cluster, Node standby, Duration timeout, Duration counted)
      throws NodeException, InterruptedException {
    String written = awaitOthers(cluster, standby, timeout);
    if (!isOurs(written)) {
      own.compute(standby.id(), (id, before) -> written);
    }
    boolean heard;
    try {
      long micros = TimeUnit.NANOSECONDS.toMicros(timeout.plus(counted).toNanos());
      standbys.timeout(standby, micros + "us");
      standbys.reload(standby);
      heard = hears(cluster, standby, timeout);
    } finally {
      standbys.timeout(standby, own.get(standby.id()));
    }
    if (heard) {
      // A primary that pauses for a moment later on is not to lose all of its standbys at once.
      standbys.reload(standby);
    }
  }

  /** Another observer that asks puts back what it found, unless it ended before it could. */
  private @Nullable String awaitOthers(ClusterId cluster, Node standby, Duration timeout)
      throws NodeException, InterruptedException {
    long begun = time.nanoTime();
    String written = standbys.timeout(standby);
    while (isOurs(written)
        && !own.containsKey(standby.id())
        && time.nanoTime() - begun < timeout.multipliedBy(2).toNanos()) {
      time.sleep(BETWEEN_LOOKS);
      standbys.look(cluster, standby);
      written = standbys.timeout(standby);
    }
    return written;
  }

  private static boolean isOurs(@Nullable String written) {
    return written != null && OURS.matcher(written).matches();
  }

  /** Looks often until the receiver has ended, or has heard something. */
  private boolean hears(ClusterId cluster, Node standby, Duration timeout)
      throws InterruptedException {
    long asked = time.nanoTime();
    long limit = timeout.multipliedBy(2).toNanos();
    while (time.nanoTime() - asked < limit) {
      time.sleep(untilNextLook(timeout.minusNanos(time.nanoTime() - asked)));
      Duration sinceAsked = Duration.ofNanos(time.nanoTime() - asked);
      Optional<Duration> lastMessage =
          standbys
              .look(cluster, standby)
              .map(ServerState::receiver)
              .filter(ServerState.Receiver::streaming)
              .map(ServerState.Receiver::lastMessageAge);
      if (lastMessage.isEmpty()) {
        return false;
      }
      if (lastMessage.get().compareTo(sinceAsked) <= 0) {
        return true;
      }
    }
    return false;
  }

  /** A failover waits for the look that finds the receiver gone: that one comes when it is due. */
  private static Duration untilNextLook(Duration untilDue) {
    if (untilDue.abs().compareTo(BETWEEN_LOOKS) >= 0) {
      return BETWEEN_LOOKS;
    }
    return untilDue.isPositive() ? untilDue.plus(WHEN_DUE) : WHEN_DUE;
  }
}
