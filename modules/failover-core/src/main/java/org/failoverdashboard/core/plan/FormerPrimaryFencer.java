package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Fences the former primary in the background as soon as it responds.
 *
 * <p>Invariant: the failover never waits for it. A rollback removes any fence that may have been
 * applied.
 */
final class FormerPrimaryFencer {
  /** The retry interval, which limits how long a returning primary serves clients. */
  private static final Duration BETWEEN = Duration.ofMillis(250);

  /** Empty when it must not be acted on. */
  private final Optional<Node> node;

  /** False if some roles or databases commit without waiting for a standby. */
  private final boolean holdsAll;

  private final NodeOperations nodeOperations;
  private final ParallelExecutor parallelExecutor;
  private final StepAuthorizer stepAuthorizer;
  private final Time time;
  private final AtomicReference<@Nullable String> proof = new AtomicReference<>();
  private final AtomicBoolean mayBeFenced = new AtomicBoolean();
  private final AtomicBoolean fenced = new AtomicBoolean();
  private final AtomicBoolean away = new AtomicBoolean();
  private final AtomicBoolean cameBack = new AtomicBoolean();
  private final AtomicBoolean enough = new AtomicBoolean();
  private final AtomicBoolean watched = new AtomicBoolean();
  private volatile long until;
  private ParallelExecutor.@Nullable Pending<Node> attempt;
  private ParallelExecutor.@Nullable Pending<Node> watch;

  FormerPrimaryFencer(
      PreFailoverTopology preFailoverTopology,
      NodeOperations nodeOperations,
      ParallelExecutor parallelExecutor,
      StepAuthorizer stepAuthorizer,
      Time time) {
    this.node = preFailoverTopology.fenceablePrimary();
    this.holdsAll = preFailoverTopology.waited().asynchronousExemptions().isEmpty();
    this.nodeOperations = nodeOperations;
    this.parallelExecutor = parallelExecutor;
    this.stepAuthorizer = stepAuthorizer;
    this.time = time;
  }

  /** An earlier leader may have fenced it. */
  void markPossiblyFenced() {
    mayBeFenced.set(true);
  }

  /** Makes one attempt, in parallel with the detach. */
  void tryToFence() {
    if (attempt == null) {
      attempt = parallelExecutor.begin(nodes(), this::fence);
    }
  }

  /** Keeps trying to fence it for at most this long. */
  void retryFor(Duration atMost) {
    until = time.nanoTime() + atMost.toNanos();
    if (!fenced.get() && !watched.getAndSet(true)) {
      watch = parallelExecutor.begin(nodes(), this::watch);
    }
  }

  private Node watch(Node old) throws InterruptedException {
    try {
      while (!enough.get() && time.nanoTime() - until < 0) {
        time.sleep(BETWEEN);
        try {
          return fence(old);
        } catch (NodeOperationException stillAway) {
          // It is tried again.
        }
      }
      return old;
    } finally {
      watched.set(false);
    }
  }

  private Node fence(Node old) throws NodeOperationException {
    stepAuthorizer.renew(FailoverStep.FENCE, old);
    try {
      int ended = nodeOperations.fence(old);
      mayBeFenced.set(true);
      fenced.set(true);
      cameBack.set(away.get());
      proof.set(
          holdsAll
              ? old.name() + " was made read-only, " + ended + " of its sessions ended"
              : null);
      return old;
    } catch (NodeOperationException failed) {
      away.set(true);
      if (failed.gone()) {
        proof.compareAndSet(null, old.name() + " refuses connections");
      } else {
        mayBeFenced.set(true);
      }
      throw failed;
    }
  }

  boolean isFenced() {
    return fenced.get();
  }

  /** Whether fencing was attempted, which a switchover never does. */
  boolean wasAttempted() {
    return attempt != null;
  }

  /** Whether it was unavailable at first and fenced after it returned. */
  boolean cameBack() {
    return cameBack.get();
  }

  /** Returns the evidence that it cannot acknowledge commits, if any. */
  Optional<String> proof() {
    return Optional.ofNullable(proof.get());
  }

  /** Cancels the background tasks and waits for them. */
  void cancel() throws InterruptedException {
    enough.set(true);
    if (watch != null) {
      watch.cancel();
    }
    if (attempt != null) {
      attempt.cancel();
    }
  }

  /** Returns the nodes to unfence in a rollback. */
  List<Node> toUnfence() {
    return mayBeFenced.get() ? List.copyOf(nodes()) : List.of();
  }

  private Collection<Node> nodes() {
    return node.stream().toList();
  }
}
