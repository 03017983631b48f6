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
  private static final int ATTEMPTS = 3;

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
  private final FailoverListener report;
  private final Time time;
  private final Duration fresh;
  private final Map<Intent, Long> intended = new ConcurrentHashMap<>();

  /** The error of the last write; null if it succeeded. */
  private volatile @Nullable FailoverLogException refusal;

  StepAuthorizer(
      FailoverClaim claim,
      FailoverLog failoverLog,
      FailoverListener report,
      Time time,
      Duration fresh) {
    this.claim = claim;
    this.failoverLog = failoverLog;
    this.report = report;
    this.time = time;
    this.fresh = fresh;
  }

  /** Records that these steps are about to be taken; a step on no node is left out. */
  void recordIntent(Map<FailoverStep, List<Node>> steps) throws FailoverLogException {
    Map<FailoverStep, List<Node>> some = new EnumMap<>(FailoverStep.class);
    steps.forEach((step, nodes) -> {
      if (!nodes.isEmpty()) {
        some.put(step, nodes);
      }
    });
    recordIntent(some, () -> failoverLog.recordIntent(claim, some));
  }

  /**
   * Also records the rollback steps, in case later writes fail. They are reported only when they
   * run.
   */
  void recordIntent(Map<FailoverStep, List<Node>> steps, Map<FailoverStep, List<Node>> wayBack)
      throws FailoverLogException {
    Map<FailoverStep, List<Node>> all = new EnumMap<>(wayBack);
    all.putAll(steps);
    recordIntent(steps, () -> failoverLog.recordIntent(claim, all));
  }

  /** Records an intent with a custom write instead of {@link FailoverLog#recordIntent}. */
  void recordIntent(Map<FailoverStep, List<Node>> steps, Recording recording)
      throws FailoverLogException {
    record(steps, recording);
    steps.forEach(report::intended);
  }

  /** Only records the intent. The caller reports the steps when they start. */
  void record(Map<FailoverStep, List<Node>> steps, Recording recording)
      throws FailoverLogException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      long before = time.nanoTime();
      tryTo(recording);
      if (time.nanoTime() - before < fresh.toNanos()) {
        steps.forEach((step, nodes) ->
            nodes.forEach(node -> intended.put(new Intent(step, node.id()), before)));
        return;
      }
    }
    throw new FailoverLogException(
        UNAVAILABLE, "the control database responds too slowly to continue safely");
  }

  private void tryTo(Recording recording) throws FailoverLogException {
    try {
      recording.record();
      refusal = null;
    } catch (FailoverLogException refused) {
      refusal = refused;
      throw refused;
    }
  }

  /** Rethrows the last write error, which avoids a second timeout. */
  void requireLastRecord() throws FailoverLogException {
    FailoverLogException refused = refusal;
    if (refused != null) {
      throw refused;
    }
  }

  /** Takes a step on a node, and reports when it could not be taken. */
  <T> T runStep(FailoverStep step, Node node, Effect<T> effect)
      throws NodeOperationException, InterruptedException {
    try {
      renew(step, node);
      return effect.take();
    } catch (NodeOperationException failed) {
      report.failed(step, node, failed.reason());
      throw failed;
    }
  }

  /**
   * Makes sure, right before an effect, that its intent is fresh.
   *
   * @throws NodeOperationException when it cannot be recorded any more: the step is not taken
   */
  void renew(FailoverStep step, Node node) throws NodeOperationException {
    Long recorded = intended.get(new Intent(step, node.id()));
    if (recorded != null && time.nanoTime() - recorded < fresh.toNanos()) {
      return;
    }
    try {
      confirm(step, node);
    } catch (FailoverLogException forbidden) {
      String reason = "step skipped on " + node.name() + ": " + forbidden.reason();
      throw new NodeOperationException(false, reason, forbidden);
    }
  }

  /** Records the intent again, to confirm that this instance still holds the lease. */
  void confirm(FailoverStep step, Node node) throws FailoverLogException {
    Map<FailoverStep, List<Node>> again = Map.of(step, List.of(node));
    record(again, () -> failoverLog.recordIntent(claim, again));
  }
}
