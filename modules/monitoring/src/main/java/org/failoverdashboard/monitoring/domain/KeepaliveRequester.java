package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Makes standbys check an unreachable primary by temporarily lowering their {@code
 * wal_receiver_timeout}. Otherwise a standby reports that it is streaming for up to a minute after
 * its primary stops responding.
 *
 * <p>After half the timeout, the WAL receiver requests a keepalive (PostgreSQL manual, 19.6.3). A
 * running primary replies; without a reply the receiver exits. The diagnosis then follows from the
 * normal observations.
 *
 * <p>{@code postgresql.auto.conf} is restored as soon as the receiver has read it. The receiver
 * keeps the short timeout until the next reload, which follows a response from the primary.
 *
 * <p>Invariant: the timeout allows for three typical round trips, or for any intercontinental link,
 * so that a distant primary is not mistaken for a failed one.
 */
public final class KeepaliveRequester {
  /** The operations needed on standby servers. */
  public interface Standbys {
    /** The timeout in its {@code postgresql.auto.conf}; null when none is set there. */
    @Nullable String timeout(Node standby) throws NodeException, InterruptedException;

    /** Sets the timeout, or removes it if null, without reloading the configuration. */
    void timeout(Node standby, @Nullable String setting) throws NodeException, InterruptedException;

    /** Reloads the server's configuration. */
    void reload(Node standby) throws NodeException, InterruptedException;

    /** Probes the standby and records the result; empty if it does not respond. */
    Optional<ServerState> probe(ClusterId cluster, Node standby) throws InterruptedException;

    /** Runs the task in the background and logs a failure. */
    void start(String name, Task task);
  }

  /** A background task on a standby. */
  @FunctionalInterface
  public interface Task {
    void run() throws NodeException, InterruptedException;
  }

  /**
   * From this version, a receiver restarts its timer when the timeout changes. Earlier versions
   * count from the last message (PostgreSQL's walreceiver.c, {@code WalReceiverMain}), so its age
   * is added, or they would exit without requesting a keepalive.
   */
  private static final int COUNTS_ANEW = 160_000;

  /** Earlier versions check the clock every 100 ms: once to request a keepalive, once to exit. */
  private static final Duration LOOKS_AT_CLOCK = Duration.ofMillis(200);

  private static final Duration ASK_AGAIN_AFTER = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration WHEN_DUE = Duration.ofMillis(3);

  /**
   * Matches a value left by an instance that stopped midway. Administrators are unlikely to use
   * microseconds (manual, 19.1.1), or the few milliseconds that earlier releases set.
   */
  private static final Pattern OURS = Pattern.compile("\\d+us|\\d{1,3}ms|1000ms");

  private final Standbys standbys;
  private final Time time;
  private final RoundTripEstimator roundTripEstimator = new RoundTripEstimator();
  private final Map<NodeId, Long> askedAtNanos = new ConcurrentHashMap<>();

  /** The externally managed clusters. */
  private final Set<ClusterId> externallyManaged = ConcurrentHashMap.newKeySet();

  /** The administrator's own setting on each standby that has one. */
  private final Map<NodeId, String> own = new ConcurrentHashMap<>();

  public KeepaliveRequester(Standbys standbys, Time time) {
    this.standbys = standbys;
    this.time = time;
  }

  /** Sets whether the cluster is managed externally, in which case no new check is started. */
  public void setExternallyManaged(ClusterId cluster, boolean alone) {
    if (alone) {
      externallyManaged.add(cluster);
    } else {
      externallyManaged.remove(cluster);
    }
  }

  /** Starts or ends checks after an observation. Does not block. */
  public void observed(ClusterObservations seen) {
    if (seen.primary().flatMap(NodeObservations::current).isPresent()) {
      roundTripEstimator.addSamples(seen);
      restoreTimeout(seen);
      return;
    }
    if (externallyManaged.contains(seen.cluster().id())) {
      return;
    }
    long now = time.nanoTime();
    for (Node standby : WitnessSelector.needingKeepalive(seen, now)) {
      if (mayAsk(standby.id(), now)) {
        Duration maxWait = roundTripEstimator.receiverTimeout(seen, standby, now);
        boolean anew = countsAnew(seen, standby);
        standbys.start(
            "ask-" + standby.name(),
            () -> {
              if (anew) {
                requestKeepalive(seen.cluster().id(), standby, maxWait, Duration.ZERO);
              } else {
                Duration counted = sinceLastMessage(seen.cluster().id(), standby);
                requestKeepalive(
                    seen.cluster().id(), standby, maxWait.plus(LOOKS_AT_CLOCK), counted);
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

  /** Estimates the last message's age at the reload, three round trips after this probe. */
  private Duration sinceLastMessage(ClusterId cluster, Node standby) throws InterruptedException {
    long begun = time.nanoTime();
    Duration age =
        standbys
            .probe(cluster, standby)
            .map(ServerState::receiver)
            .map(ServerState.Receiver::lastMessageAge)
            .orElse(Duration.ZERO);
    return age.plus(Duration.ofNanos(time.nanoTime() - begun).multipliedBy(3));
  }

  /** Restores the timeout on each responding standby, once the primary responds again. */
  private void restoreTimeout(ClusterObservations seen) {
    if (askedAtNanos.isEmpty()) {
      return;
    }
    for (NodeObservations node : seen.nodes()) {
      if (node.current().isPresent() && askedAtNanos.remove(node.node().id()) != null) {
        standbys.start("calm-" + node.node().name(), () -> restoreTimeout(node.node()));
      }
    }
  }

  /** Checks the file again, because the standby may have been unreachable at the first restore. */
  private void restoreTimeout(Node standby) throws NodeException, InterruptedException {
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
   * @param counted how much of the timeout has already elapsed for the receiver
   */
  private void requestKeepalive(ClusterId cluster, Node standby, Duration timeout, Duration counted)
      throws NodeException, InterruptedException {
    long begun = time.nanoTime();
    String written = standbys.timeout(standby);
    // Another instance is checking. Wait until it restores the original value, unless it has
    // stopped.
    while (isOurs(written)
        && !own.containsKey(standby.id())
        && time.nanoTime() - begun < timeout.multipliedBy(2).toNanos()) {
      time.sleep(POLL_INTERVAL);
      written = standbys.timeout(standby);
      if (standbys.probe(cluster, standby).filter(KeepaliveRequester::hasLostStream).isPresent()) {
        // A second check would only occupy the connection that the failover needs.
        return;
      }
    }
    if (!isOurs(written)) {
      String original = written;
      own.compute(standby.id(), (id, before) -> original);
    }
    boolean heard;
    try {
      long micros = TimeUnit.NANOSECONDS.toMicros(timeout.plus(counted).toNanos());
      standbys.timeout(standby, micros + "us");
      standbys.reload(standby);
      heard = awaitKeepalive(cluster, standby, timeout);
    } finally {
      standbys.timeout(standby, own.get(standby.id()));
    }
    if (heard) {
      // Apply the restored timeout, so that a later brief stall does not disconnect all
      // standbys.
      standbys.reload(standby);
    }
  }

  private static boolean hasLostStream(ServerState standby) {
    return standby.receiver() == null || !standby.receiver().streaming();
  }

  private static boolean isOurs(@Nullable String written) {
    return written != null && OURS.matcher(written).matches();
  }

  /** Polls until the receiver exits or receives a message. */
  private boolean awaitKeepalive(ClusterId cluster, Node standby, Duration timeout)
      throws InterruptedException {
    long asked = time.nanoTime();
    long limit = timeout.multipliedBy(2).toNanos();
    while (time.nanoTime() - asked < limit) {
      time.sleep(untilNextProbe(timeout.minusNanos(time.nanoTime() - asked)));
      Duration sinceAsked = Duration.ofNanos(time.nanoTime() - asked);
      Optional<Duration> lastMessage =
          standbys
              .probe(cluster, standby)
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

  /** Times a probe for just after the timeout, because the failover is waiting for that result. */
  private static Duration untilNextProbe(Duration untilDue) {
    if (untilDue.abs().compareTo(POLL_INTERVAL) >= 0) {
      return POLL_INTERVAL;
    }
    return untilDue.isPositive() ? untilDue.plus(WHEN_DUE) : WHEN_DUE;
  }
}
