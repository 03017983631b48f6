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
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  /** Empty when it must not be acted on. */
  private final Optional<Node> node;

  /** False if some roles or databases commit without waiting for a standby. */
  private final boolean allCommitsSynchronous;

  private final NodeOperations nodeOperations;
  private final ParallelExecutor parallelExecutor;
  private final StepAuthorizer stepAuthorizer;
  private final Time time;
  private final AtomicReference<@Nullable String> fenceEvidence = new AtomicReference<>();
  private final AtomicBoolean mayBeFenced = new AtomicBoolean();
  private final AtomicBoolean fenced = new AtomicBoolean();
  private final AtomicBoolean wasUnavailable = new AtomicBoolean();
  private final AtomicBoolean fencedAfterReturn = new AtomicBoolean();
  private final AtomicBoolean canceled = new AtomicBoolean();
  private final AtomicBoolean retryStarted = new AtomicBoolean();
  private volatile long deadlineNanos;
  private ParallelExecutor.@Nullable Pending<Node> fenceAttempt;
  private ParallelExecutor.@Nullable Pending<Node> retryTask;

  FormerPrimaryFencer(
      PreFailoverTopology preFailoverTopology,
      NodeOperations nodeOperations,
      ParallelExecutor parallelExecutor,
      StepAuthorizer stepAuthorizer,
      Time time) {
    this.node = preFailoverTopology.fenceablePrimary();
    this.allCommitsSynchronous = preFailoverTopology.waited().asynchronousExemptions().isEmpty();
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
    if (fenceAttempt == null) {
      fenceAttempt = parallelExecutor.begin(nodesToFence(), this::fence);
    }
  }

  /** Keeps trying to fence it for at most this long. */
  void retryFor(Duration timeout) {
    deadlineNanos = time.nanoTime() + timeout.toNanos();
    if (!fenced.get() && !retryStarted.getAndSet(true)) {
      retryTask = parallelExecutor.begin(nodesToFence(), this::retryFence);
    }
  }

  private Node retryFence(Node formerPrimary) throws InterruptedException {
    try {
      while (!canceled.get() && time.nanoTime() - deadlineNanos < 0) {
        time.sleep(RETRY_INTERVAL);
        try {
          return fence(formerPrimary);
        } catch (NodeOperationException stillUnavailable) {
          // It is tried again.
        }
      }
      return formerPrimary;
    } finally {
      retryStarted.set(false);
    }
  }

  private Node fence(Node formerPrimary) throws NodeOperationException {
    stepAuthorizer.renewIntent(FailoverStep.FENCE, formerPrimary);
    try {
      int terminatedSessions = nodeOperations.fence(formerPrimary);
      mayBeFenced.set(true);
      fenced.set(true);
      fencedAfterReturn.set(wasUnavailable.get());
      fenceEvidence.set(
          allCommitsSynchronous
              ? formerPrimary.name()
                  + " was made read-only, "
                  + terminatedSessions
                  + " of its sessions ended"
              : null);
      return formerPrimary;
    } catch (NodeOperationException failure) {
      wasUnavailable.set(true);
      if (failure.gone()) {
        fenceEvidence.compareAndSet(null, formerPrimary.name() + " refuses connections");
      } else {
        mayBeFenced.set(true);
      }
      throw failure;
    }
  }

  boolean isFenced() {
    return fenced.get();
  }

  /** Whether fencing was attempted, which a switchover never does. */
  boolean wasAttempted() {
    return fenceAttempt != null;
  }

  /** Whether it was unavailable at first and fenced after it returned. */
  boolean wasFencedAfterReturn() {
    return fencedAfterReturn.get();
  }

  /** Returns the evidence that it cannot acknowledge commits, if any. */
  Optional<String> fencingEvidence() {
    return Optional.ofNullable(fenceEvidence.get());
  }

  /** Cancels the background tasks and waits for them. */
  void cancel() throws InterruptedException {
    canceled.set(true);
    if (retryTask != null) {
      retryTask.cancel();
    }
    if (fenceAttempt != null) {
      fenceAttempt.cancel();
    }
  }

  /** Returns the nodes to unfence in a rollback. */
  List<Node> nodesToUnfence() {
    return mayBeFenced.get() ? List.copyOf(nodesToFence()) : List.of();
  }

  private Collection<Node> nodesToFence() {
    return node.stream().toList();
  }
}
