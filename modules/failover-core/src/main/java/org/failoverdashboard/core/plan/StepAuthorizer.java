package org.failoverdashboard.core.plan;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes each step of a failover by recording its intent under the lease.
 *
 * <p>Invariant: a step runs only while its intent is recent. An instance that was suspended records
 * it again, which fails if it has lost the lease.
 */
final class StepAuthorizer {
  private static final int MAX_ATTEMPTS = 3;

  private record Intent(FailoverStep step, NodeId node) {}

  @FunctionalInterface
  interface Recording {
    void record() throws FailoverLogException;
  }

  @FunctionalInterface
  interface Effect<T> {
    T take() throws NodeOperationException, InterruptedException;
  }

  private final FailoverClaim claim;
  private final FailoverLog failoverLog;
  private final FailoverListener listener;
  private final Time time;
  private final Duration maxIntentAge;
  private final Map<Intent, Long> intentNanos = new ConcurrentHashMap<>();

  /** The error of the last write; null if it succeeded. */
  private volatile @Nullable FailoverLogException lastFailure;

  StepAuthorizer(
      FailoverClaim claim,
      FailoverLog failoverLog,
      FailoverListener listener,
      Time time,
      Duration maxIntentAge) {
    this.claim = claim;
    this.failoverLog = failoverLog;
    this.listener = listener;
    this.time = time;
    this.maxIntentAge = maxIntentAge;
  }

  /** Records that these steps are about to be taken; a step on no node is left out. */
  void recordIntent(Map<FailoverStep, List<Node>> nodesByStep) throws FailoverLogException {
    Map<FailoverStep, List<Node>> nonEmptySteps = new EnumMap<>(FailoverStep.class);
    nodesByStep.forEach((step, nodes) -> {
      if (!nodes.isEmpty()) {
        nonEmptySteps.put(step, nodes);
      }
    });
    recordIntent(nonEmptySteps, () -> failoverLog.recordIntent(claim, nonEmptySteps));
  }

  /**
   * Also records steps that may follow, such as a rollback, in case later writes fail. They are
   * reported only when they run.
   */
  void recordIntent(
      Map<FailoverStep, List<Node>> nodesByStep, Map<FailoverStep, List<Node>> laterSteps)
      throws FailoverLogException {
    Map<FailoverStep, List<Node>> allSteps = new EnumMap<>(laterSteps);
    allSteps.putAll(nodesByStep);
    record(allSteps, () -> failoverLog.recordIntent(claim, allSteps));
    nodesByStep.forEach(listener::intended);
  }

  /** Records an intent with a custom write instead of {@link FailoverLog#recordIntent}. */
  void recordIntent(Map<FailoverStep, List<Node>> nodesByStep, Recording recording)
      throws FailoverLogException {
    record(nodesByStep, recording);
    nodesByStep.forEach(listener::intended);
  }

  /** Records the promotion together with the steps that complete it. */
  void recordPromotionIntent(Node candidate, List<Node> followers, PromotionAssessment assessment)
      throws FailoverLogException {
    Map<FailoverStep, List<Node>> steps =
        new EnumMap<>(
            Map.of(
                FailoverStep.PROMOTE,
                List.of(candidate),
                FailoverStep.REPOINT,
                followers,
                FailoverStep.PROVE,
                List.of(candidate)));
    steps.values().removeIf(List::isEmpty);
    recordIntent(steps, () -> failoverLog.recordPromotionIntent(claim, steps, assessment));
  }

  /** Only records the intent. The caller reports the steps when they start. */
  void record(Map<FailoverStep, List<Node>> nodesByStep, Recording recording)
      throws FailoverLogException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      long startNanos = time.nanoTime();
      runRecording(recording);
      if (time.nanoTime() - startNanos < maxIntentAge.toNanos()) {
        nodesByStep.forEach((step, nodes) ->
            nodes.forEach(node -> intentNanos.put(new Intent(step, node.id()), startNanos)));
        return;
      }
    }
    throw new FailoverLogException(
        UNAVAILABLE, "the control database responds too slowly to continue safely");
  }

  private void runRecording(Recording recording) throws FailoverLogException {
    try {
      recording.record();
      lastFailure = null;
    } catch (FailoverLogException failure) {
      lastFailure = failure;
      throw failure;
    }
  }

  /** Rethrows the last write error, which avoids a second timeout. */
  void requireLastRecord() throws FailoverLogException {
    FailoverLogException failure = lastFailure;
    if (failure != null) {
      throw failure;
    }
  }

  /** Takes a step on a node, and reports a failure. Replay in progress is no failure. */
  <T> T runStep(FailoverStep step, Node node, Effect<T> effect)
      throws NodeOperationException, InterruptedException {
    try {
      renewIntent(step, node);
      return effect.take();
    } catch (ReplayPendingException progress) {
      throw progress;
    } catch (NodeOperationException failure) {
      listener.failed(step, node, failure.reason());
      throw failure;
    }
  }

  /**
   * Makes sure, right before an effect, that its intent is fresh.
   *
   * @throws NodeOperationException when it cannot be recorded any more: the step is not taken
   */
  void renewIntent(FailoverStep step, Node node) throws NodeOperationException {
    Long recordedNanos = intentNanos.get(new Intent(step, node.id()));
    if (recordedNanos != null && time.nanoTime() - recordedNanos < maxIntentAge.toNanos()) {
      return;
    }
    try {
      confirmIntent(step, node);
    } catch (FailoverLogException logFailure) {
      String reason = "step skipped on " + node.name() + ": " + logFailure.reason();
      throw new NodeOperationException(false, reason, logFailure);
    }
  }

  /** Records the intent again, to confirm that this instance still holds the lease. */
  void confirmIntent(FailoverStep step, Node node) throws FailoverLogException {
    Map<FailoverStep, List<Node>> nodesByStep = Map.of(step, List.of(node));
    record(nodesByStep, () -> failoverLog.recordIntent(claim, nodesByStep));
  }
}
