package org.failoverdashboard.core.supervise.rejoin;

import java.time.Duration;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the rejoin command runs next for one node. Thread-safe, because a command reports
 * its end from its own thread.
 */
final class RejoinSchedule {
  /** Lets the first writes on the new primary finish before a base backup competes with them. */
  private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);

  private static final Backoff RETRY_BACKOFF =
      new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /** No probe shows when an obstacle to a rewind passes, and the primary recycles WAL meanwhile. */
  private static final Backoff REACHABLE_HOST_BACKOFF =
      new Backoff(Duration.ofSeconds(5), Duration.ofSeconds(30));

  /** Limits the events and the load on the primary that a lasting failure causes. */
  private static final int MAX_FREQUENT_RETRIES = 30;

  /** Behind a firewall, a host that is back looks the same as one that is down. */
  private static final Backoff BLOCKED_COMMITS_BACKOFF =
      new Backoff(Duration.ofSeconds(5), Duration.ofSeconds(15));

  /** What a probe shows of a node, from least to most. */
  private enum Reachability {
    NONE,
    HOST,
    SERVER
  }

  private long attemptCount;
  private long delayStartNanos;
  private long attemptStartNanos;
  private @Nullable NodeId upstream;
  private boolean nodeRecovering;
  private boolean attemptFailed;
  private boolean failedWhileUnreachable;
  private boolean waitReported;
  private Reachability lowestReachability = Reachability.SERVER;

  RejoinSchedule(long nowNanos) {
    delayStartNanos = nowNanos;
  }

  synchronized void observe(NodeObservations node) {
    if (reachability(node).compareTo(lowestReachability) < 0) {
      lowestReachability = reachability(node);
    }
  }

  /**
   * Counts an attempt and returns true if one is due. The backoff starts over when the
   * circumstances of the last attempt no longer apply.
   */
  synchronized boolean startIfDue(
      NodeObservations node, NodeObservations primary, boolean retryRequested, long nowNanos) {
    boolean reachableAgain = attemptFailed && reachability(node).compareTo(lowestReachability) > 0;
    if (upstream != null && !wasAttemptedFor(primary)) {
      attemptCount = 0;
    }
    if (retryRequested || reachableAgain) {
      attemptCount = 0;
    } else if (nowNanos - delayStartNanos < retryDelay(primary).toNanos()) {
      return false;
    }
    attemptCount++;
    delayStartNanos = nowNanos;
    attemptStartNanos = nowNanos;
    upstream = primary.node().id();
    nodeRecovering = false;
    attemptFailed = false;
    lowestReachability = reachability(node);
    return true;
  }

  synchronized void recordResult(boolean succeeded, long nowNanos) {
    attemptFailed = !succeeded;
    failedWhileUnreachable = attemptFailed && lowestReachability == Reachability.NONE;
    delayStartNanos = nowNanos;
  }

  /** Whether the last failure no longer applies, because the host has returned since. */
  synchronized boolean isFailureOutdated(NodeObservations node) {
    return failedWhileUnreachable && isReachable(node);
  }

  /** Returns true only once. */
  synchronized boolean shouldReportWait() {
    boolean first = !waitReported;
    waitReported = true;
    return first;
  }

  synchronized boolean hasFailed() {
    return attemptFailed;
  }

  synchronized long attempts() {
    return attemptCount;
  }

  static boolean isReachable(NodeObservations node) {
    return reachability(node) != Reachability.NONE;
  }

  synchronized boolean wasAttemptedFor(NodeObservations primary) {
    return primary.node().id().equals(upstream);
  }

  /**
   * Returns whether the last attempt may have started the node as a standby that is still
   * recovering (PostgreSQL manual, 26.4.3). A retry would restart the copy indefinitely. A timeout
   * does not change this result; a refused connection or a new primary does.
   */
  synchronized boolean isRecovering(
      NodeObservations node, NodeObservations primary, long nowNanos) {
    if (!wasAttemptedFor(primary)) {
      return false;
    }
    FailureKind failure = node.failure().map(ProbeResult.Failed::kind).orElse(null);
    boolean replaying =
        SnapshotFactory.startedAsStandbySince(node, attemptStartNanos)
            && node.current().filter(state -> isCatchingUp(state, primary.node())).isPresent();
    if (replaying
        || failure == FailureKind.STARTING_UP
        || failure == FailureKind.STARTING_OR_STOPPING) {
      nodeRecovering = true;
      delayStartNanos = nowNanos;
      return true;
    }
    // After a failed attempt, the host may have started the server as a primary.
    boolean mayBePrimary =
        attemptFailed
            && SuccessorDetector.rejectsProbes(node)
            && node.lastKnown().filter(ServerState::inRecovery).isEmpty();
    return nodeRecovering
        && failure != null
        && !mayBePrimary
        && reachability(node) != Reachability.HOST;
  }

  /**
   * A standby streams its last segment again from the start, on the old timeline. That can take
   * minutes on a slow link.
   */
  private static boolean isCatchingUp(ServerState standby, Node primary) {
    ServerState.Receiver receiver = standby.receiver();
    return (standby.recovery() != null && !standby.recovery().complete())
        || (receiver != null
            && receiver.streaming()
            && !standby.hasDiverged()
            && (primary.replicationAddress().equals(receiver.from())
                || primary.address().equals(receiver.from())));
  }

  private Duration retryDelay(NodeObservations primary) {
    if (attemptCount == 0) {
      return INITIAL_DELAY;
    }
    if (attemptFailed && primary.writes().waitingSinceNanos() != null) {
      return BLOCKED_COMMITS_BACKOFF.delay(attemptCount);
    }
    boolean mayPassSoon =
        attemptFailed && !failedWhileUnreachable && attemptCount <= MAX_FREQUENT_RETRIES;
    return (mayPassSoon ? REACHABLE_HOST_BACKOFF : RETRY_BACKOFF).delay(attemptCount);
  }

  private static Reachability reachability(NodeObservations node) {
    FailureKind failure = node.failure().map(ProbeResult.Failed::kind).orElse(null);
    return switch (failure) {
      case TIMED_OUT, UNROUTABLE, UNRESOLVED -> Reachability.NONE;
      case REFUSED, RESET, BLOCKED -> Reachability.HOST;
      case null, default -> Reachability.SERVER;
    };
  }
}
