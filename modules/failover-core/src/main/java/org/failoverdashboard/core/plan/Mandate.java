package org.failoverdashboard.core.plan;

import static org.failoverdashboard.core.plan.LedgerException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes each step of a failover by recording its intent under the lease.
 *
 * <p>Invariant: a step runs only while its intent is recent. An instance that was suspended records
 * it again, which fails if it has lost the lease.
 */
final class Mandate {
  private static final int ATTEMPTS = 3;

  private record Intent(Step step, NodeId node) {}

  @FunctionalInterface
  interface Recording {
    void record() throws LedgerException;
  }

  @FunctionalInterface
  interface Effect<T> {
    T take() throws ServerException, InterruptedException;
  }

  private final Claim claim;
  private final Ledger ledger;
  private final FailoverReport report;
  private final Time time;
  private final Duration fresh;
  private final Map<Intent, Long> intended = new ConcurrentHashMap<>();

  /** The error of the last write; null if it succeeded. */
  private volatile @Nullable LedgerException refusal;

  Mandate(Claim claim, Ledger ledger, FailoverReport report, Time time, Duration fresh) {
    this.claim = claim;
    this.ledger = ledger;
    this.report = report;
    this.time = time;
    this.fresh = fresh;
  }

  /** Records that these steps are about to be taken; a step on no node is left out. */
  void intend(Map<Step, List<Node>> steps) throws LedgerException {
    Map<Step, List<Node>> some = new EnumMap<>(Step.class);
    steps.forEach((step, nodes) -> {
      if (!nodes.isEmpty()) {
        some.put(step, nodes);
      }
    });
    intend(some, () -> ledger.intend(claim, some));
  }

  /**
   * Also records the rollback steps, in case later writes fail. They are reported only when they
   * run.
   */
  void intend(Map<Step, List<Node>> steps, Map<Step, List<Node>> wayBack) throws LedgerException {
    Map<Step, List<Node>> all = new EnumMap<>(wayBack);
    all.putAll(steps);
    intend(steps, () -> ledger.intend(claim, all));
  }

  /** Records an intent with a custom write instead of {@link Ledger#intend}. */
  void intend(Map<Step, List<Node>> steps, Recording recording) throws LedgerException {
    record(steps, recording);
    steps.forEach(report::intended);
  }

  private void record(Map<Step, List<Node>> steps, Recording recording) throws LedgerException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      long before = time.nanoTime();
      tryTo(recording);
      if (time.nanoTime() - before < fresh.toNanos()) {
        steps.forEach((step, nodes) ->
            nodes.forEach(node -> intended.put(new Intent(step, node.id()), before)));
        return;
      }
    }
    throw new LedgerException(
        UNAVAILABLE, "the control database responds too slowly to continue safely");
  }

  private void tryTo(Recording recording) throws LedgerException {
    try {
      recording.record();
      refusal = null;
    } catch (LedgerException refused) {
      refusal = refused;
      throw refused;
    }
  }

  /** Rethrows the last write error, which avoids a second timeout. */
  void requireLastRecord() throws LedgerException {
    LedgerException refused = refusal;
    if (refused != null) {
      throw refused;
    }
  }

  /** Takes a step on a node, and reports when it could not be taken. */
  <T> T take(Step step, Node node, Effect<T> effect) throws ServerException, InterruptedException {
    try {
      renew(step, node);
      return effect.take();
    } catch (ServerException failed) {
      report.failed(step, node, failed.reason());
      throw failed;
    }
  }

  /**
   * Makes sure, right before an effect, that its intent is fresh.
   *
   * @throws ServerException when it cannot be recorded any more: the step is not taken
   */
  void renew(Step step, Node node) throws ServerException {
    Long recorded = intended.get(new Intent(step, node.id()));
    if (recorded != null && time.nanoTime() - recorded < fresh.toNanos()) {
      return;
    }
    try {
      confirm(step, node);
    } catch (LedgerException forbidden) {
      String reason = "step skipped on " + node.name() + ": " + forbidden.reason();
      throw new ServerException(false, reason, forbidden);
    }
  }

  /** Records the intent again, to confirm that this instance still holds the lease. */
  void confirm(Step step, Node node) throws LedgerException {
    Map<Step, List<Node>> again = Map.of(step, List.of(node));
    record(again, () -> ledger.intend(claim, again));
  }
}
