package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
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
import org.failoverdashboard.monitoring.api.observations.WitnessSelector;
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
  private static final int TIMER_RESTART_VERSION = 160_000;

  /** Earlier versions check the clock every 100 ms: once to request a keepalive, once to exit. */
  private static final Duration CLOCK_CHECK_ALLOWANCE = Duration.ofMillis(200);

  private static final Duration MIN_REQUEST_INTERVAL = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration DUE_PROBE_DELAY = Duration.ofMillis(3);

  /**
   * Matches a value left by an instance that stopped midway. Administrators are unlikely to use
   * microseconds (manual, 19.1.1), or the few milliseconds that earlier releases set.
   */
  private static final Pattern TEMPORARY_VALUE_PATTERN =
      Pattern.compile("\\d+us|\\d{1,3}ms|1000ms");

  private final Standbys standbys;
  private final Time time;
  private final RoundTripEstimator roundTripEstimator = new RoundTripEstimator();
  private final Map<NodeId, Long> requestedAtNanos = new ConcurrentHashMap<>();

  /** The externally managed clusters. */
  private final Set<ClusterId> externallyManagedClusters = ConcurrentHashMap.newKeySet();

  /** The administrator's own setting on each standby that has one. */
  private final Map<NodeId, String> originalTimeouts = new ConcurrentHashMap<>();

  public KeepaliveRequester(Standbys standbys, Time time) {
    this.standbys = standbys;
    this.time = time;
  }

  /** Sets whether the cluster is managed externally, in which case no new check is started. */
  public void setExternallyManaged(ClusterId cluster, boolean managed) {
    if (managed) {
      externallyManagedClusters.add(cluster);
    } else {
      externallyManagedClusters.remove(cluster);
    }
  }

  /** Starts or ends checks after an observation. Does not block. */
  public void observed(ClusterObservations observations) {
    if (observations.primary().flatMap(NodeObservations::current).isPresent()) {
      roundTripEstimator.addSamples(observations);
      restoreTimeout(observations);
      return;
    }
    if (externallyManagedClusters.contains(observations.cluster().id())) {
      return;
    }
    long now = time.nanoTime();
    for (Node standby : WitnessSelector.needingKeepalive(observations, now)) {
      if (tryStartRequest(standby.id(), now)) {
        Duration maxWait = roundTripEstimator.receiverTimeout(observations, standby, now);
        boolean restartsTimer = restartsTimerOnReload(observations, standby);
        standbys.start(
            "ask-" + standby.name(),
            () -> {
              if (restartsTimer) {
                requestKeepalive(observations.cluster().id(), standby, maxWait, Duration.ZERO);
              } else {
                Duration sinceLastMessage = sinceLastMessage(observations.cluster().id(), standby);
                requestKeepalive(
                    observations.cluster().id(),
                    standby,
                    maxWait.plus(CLOCK_CHECK_ALLOWANCE),
                    sinceLastMessage);
              }
            });
      }
    }
  }

  private static boolean restartsTimerOnReload(ClusterObservations observations, Node standby) {
    return observations
        .node(standby.id())
        .flatMap(NodeObservations::current)
        .filter(state -> state.versionNumber() >= TIMER_RESTART_VERSION)
        .isPresent();
  }

  /** Estimates the last message's age at the reload, three round trips after this probe. */
  private Duration sinceLastMessage(ClusterId cluster, Node standby) throws InterruptedException {
    long startNanos = time.nanoTime();
    Duration messageAge =
        standbys
            .probe(cluster, standby)
            .map(ServerState::receiver)
            .map(ServerState.Receiver::lastMessageAge)
            .orElse(Duration.ZERO);
    return messageAge.plus(Duration.ofNanos(time.nanoTime() - startNanos).multipliedBy(3));
  }

  /** Restores the timeout on each responding standby, once the primary responds again. */
  private void restoreTimeout(ClusterObservations observations) {
    if (requestedAtNanos.isEmpty()) {
      return;
    }
    for (NodeObservations node : observations.nodes()) {
      if (node.current().isPresent() && requestedAtNanos.remove(node.node().id()) != null) {
        standbys.start("calm-" + node.node().name(), () -> restoreTimeout(node.node()));
      }
    }
  }

  /** Checks the file again, because the standby may have been unreachable at the first restore. */
  private void restoreTimeout(Node standby) throws NodeException, InterruptedException {
    String configuredTimeout = standbys.timeout(standby);
    if (isTemporaryValue(configuredTimeout)) {
      standbys.timeout(standby, originalTimeouts.get(standby.id()));
    }
    standbys.reload(standby);
  }

  private boolean tryStartRequest(NodeId standby, long now) {
    Long lastRequestNanos = requestedAtNanos.get(standby);
    if (lastRequestNanos != null && now - lastRequestNanos < MIN_REQUEST_INTERVAL.toNanos()) {
      return false;
    }
    requestedAtNanos.put(standby, now);
    return true;
  }

  /**
   * @param elapsed how much of the timeout has already elapsed for the receiver
   */
  private void requestKeepalive(ClusterId cluster, Node standby, Duration timeout, Duration elapsed)
      throws NodeException, InterruptedException {
    long startNanos = time.nanoTime();
    String configuredTimeout = standbys.timeout(standby);
    // Another instance is checking. Wait until it restores the original value, unless it has
    // stopped.
    while (isTemporaryValue(configuredTimeout)
        && !originalTimeouts.containsKey(standby.id())
        && time.nanoTime() - startNanos < timeout.multipliedBy(2).toNanos()) {
      time.sleep(pollInterval());
      configuredTimeout = standbys.timeout(standby);
      if (standbys.probe(cluster, standby).filter(KeepaliveRequester::hasLostStream).isPresent()) {
        // A second check would only occupy the connection that the failover needs.
        return;
      }
    }
    if (!isTemporaryValue(configuredTimeout)) {
      String originalTimeout = configuredTimeout;
      originalTimeouts.compute(standby.id(), (id, before) -> originalTimeout);
    }
    boolean keepaliveReceived;
    try {
      long timeoutMicros = TimeUnit.NANOSECONDS.toMicros(timeout.plus(elapsed).toNanos());
      standbys.timeout(standby, timeoutMicros + "us");
      standbys.reload(standby);
      keepaliveReceived = awaitKeepalive(cluster, standby, timeout);
    } finally {
      standbys.timeout(standby, originalTimeouts.get(standby.id()));
    }
    if (keepaliveReceived) {
      // Apply the restored timeout, so that a later brief stall does not disconnect all
      // standbys.
      standbys.reload(standby);
    }
  }

  private static boolean hasLostStream(ServerState standby) {
    return standby.receiver() == null || !standby.receiver().streaming();
  }

  private static boolean isTemporaryValue(@Nullable String value) {
    return value != null && TEMPORARY_VALUE_PATTERN.matcher(value).matches();
  }

  /** Polls until the receiver exits or receives a message. */
  private boolean awaitKeepalive(ClusterId cluster, Node standby, Duration timeout)
      throws InterruptedException {
    long startNanos = time.nanoTime();
    long maxWaitNanos = timeout.multipliedBy(2).toNanos();
    while (time.nanoTime() - startNanos < maxWaitNanos) {
      time.sleep(untilNextProbe(timeout.minusNanos(time.nanoTime() - startNanos)));
      Duration elapsed = Duration.ofNanos(time.nanoTime() - startNanos);
      Optional<Duration> lastMessageAge =
          standbys
              .probe(cluster, standby)
              .map(ServerState::receiver)
              .filter(ServerState.Receiver::streaming)
              .map(ServerState.Receiver::lastMessageAge);
      if (lastMessageAge.isEmpty()) {
        return false;
      }
      if (lastMessageAge.get().compareTo(elapsed) <= 0) {
        return true;
      }
    }
    return false;
  }

  /** Times a probe for just after the timeout, because the failover is waiting for that result. */
  private Duration untilNextProbe(Duration untilDue) {
    if (untilDue.compareTo(POLL_INTERVAL) >= 0) {
      return Collections.min(List.of(pollInterval(), untilDue));
    }
    if (untilDue.negated().compareTo(POLL_INTERVAL) >= 0) {
      return POLL_INTERVAL;
    }
    return untilDue.isPositive() ? untilDue.plus(DUE_PROBE_DELAY) : DUE_PROBE_DELAY;
  }

  /** The checks of a lost region share a thousand probes a second. */
  private Duration pollInterval() {
    return Duration.ofMillis(Math.clamp(requestedAtNanos.size(), POLL_INTERVAL.toMillis(), 1_000));
  }
}
