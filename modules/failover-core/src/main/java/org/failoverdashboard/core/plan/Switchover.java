package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Executes one switchover: quiesces the primary, waits for the target to catch up, and promotes it.
 * Queries and records come first where possible, to shorten the write outage.
 *
 * <p>The invariants of {@link Failover} apply. The target must hold all WAL up to a position read
 * after the primary was quiesced, and no follower may hold more. A failure before the intent to
 * promote rolls everything back. The primary is never released after that intent, so two nodes
 * never accept writes.
 */
public final class Switchover {
  private static final Duration QUIESCE = Duration.ofSeconds(3);
  private static final Duration CATCH_UP = Duration.ofSeconds(5);

  /** Longer than a fetch from the WAL archive may take (docs/inventory.md). */
  private static final Duration HELD_UP = Duration.ofSeconds(3);

  /**
   * How often the control database is checked during a wait. An outage must be detected while this
   * instance can still release the primary ({@link Ledger#ANSWER}).
   */
  private static final Duration BETWEEN_RECORDS = Duration.ofMillis(500);

  private final Claim claim;
  private final Node primary;
  private final Node target;
  private final Servers servers;
  private final SwitchoverReport report;
  private final Failover failover;
  private final Time time;
  private boolean quiescing;
  private boolean released;

  /**
   * @param failover executes the shared steps under the same claim
   * @param target a standby of the claim's cluster
   */
  public Switchover(
      Claim claim,
      Node target,
      Servers servers,
      SwitchoverReport report,
      Failover failover,
      Time time) {
    this.claim = claim;
    this.primary = electorate().cluster().node(electorate().oldPrimary()).orElseThrow();
    this.target = target;
    this.servers = servers;
    this.report = report;
    this.failover = failover;
    this.time = time;
  }

  /** Runs the switchover, and rolls it back on failure. */
  public FailoverEnd begin() throws InterruptedException {
    List<Node> standbys = List.of();
    try {
      standbys = List.copyOf(failover.prepareDetach());
      failover
          .mandate()
          .intend(
              Map.of(Step.QUIESCE, List.of(primary)),
              Map.of(Step.RELEASE, List.of(primary), Step.RESTORE, standbys));
      quiescing = true;
      return quiesceAndPromote(standbys);
    } catch (LedgerException lost) {
      return quiescing && !failover.state().isPromotionRecorded()
          ? releaseUnrecorded(standbys, lost.reason())
          : new FailoverEnd.Suspended(lost.reason());
    }
  }

  /**
   * Completes an interrupted switchover if its promotion was recorded, and otherwise rolls it back,
   * because the request is outdated.
   *
   * @param undoing the reason for a rollback in progress; otherwise null
   */
  public FailoverEnd carryOn(Progress progress, @Nullable String undoing)
      throws InterruptedException {
    if (progress.promoting() != null) {
      return failover.carryOn(progress);
    }
    failover.takeOver(progress);
    try {
      return undo(
          "interrupted",
          Objects.requireNonNullElse(
              undoing, "the leader instance became unavailable during the switchover"));
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    }
  }

  /**
   * Releases the primary while the control database is unavailable. If the promotion may have been
   * recorded, the target is reattached first, so that {@link Servers#promote} refuses it.
   */
  private FailoverEnd releaseUnrecorded(List<Node> standbys, String reason)
      throws InterruptedException {
    FailoverEnd suspended = new FailoverEnd.Suspended(reason, reason);
    if (!released && !failover.leads()) {
      return suspended;
    }
    List<Node> cut = new ArrayList<>(standbys);
    try {
      if (failover.state() == FailoverState.RECORDING_PROMOTION) {
        failover.standbys().restore(target);
        cut.remove(target);
        if (!failover.leads()) {
          // A new leader may have promoted the target while this instance was suspended.
          return suspended;
        }
      }
      if (!released) {
        releaseNow();
      }
      report.released(primary, reason);
      failover.restoreUnrecorded(cut);
      return suspended;
    } catch (ServerException failed) {
      return new FailoverEnd.Suspended(reason + "; " + failed.reason(), reason);
    }
  }

  /** Detaches the other standbys in parallel with quiescing the primary. */
  private FailoverEnd quiesceAndPromote(Collection<Node> standbys)
      throws LedgerException, InterruptedException {
    if (!standbys.contains(target)) {
      return undo("target-lost", failover.standbys().whyNotCut(target));
    }
    List<Node> others = standbys.stream().filter(node -> !node.equals(target)).toList();
    Together.Pending<Reading> cutting = failover.standbys().beginCut(others);
    Lsn end;
    try {
      end = quiesced();
      report.quiesced(primary, end);
    } catch (ServerException failed) {
      cutting.await();
      return undo("not-quiesced", failed.reason());
    }
    Collection<Reading> cut = cutting.await().values();
    return others.isEmpty() ? catchUpAndPromote(end) : readAgainAndPromote(cut);
  }

  /**
   * A quiesced primary still writes WAL. Its position is read again after the detach, so that no
   * other standby can be ahead of the target.
   */
  private FailoverEnd readAgainAndPromote(Collection<Reading> others)
      throws LedgerException, InterruptedException {
    Lsn end;
    try {
      endReceiversLeft(others);
      end = quiesced();
    } catch (ServerException failed) {
      return undo("not-quiesced", failed.reason());
    }
    return catchUpAndPromote(end);
  }

  /** A standby with blocked replay keeps receiving until the primary ends the connection. */
  private void endReceiversLeft(Collection<Reading> cut) throws InterruptedException {
    List<String> left =
        cut.stream()
            .filter(reading -> reading.receivesFrom() != null)
            .map(reading -> electorate().waited().nameOf(reading.node()))
            .toList();
    if (!left.isEmpty()) {
      try {
        failover.mandate().take(Step.QUIESCE, primary, () -> servers.endSenders(primary, left));
      } catch (ServerException told) {
        // That standby may need pg_rewind then. A primary that is gone fails at the next step.
      }
    }
  }

  private FailoverEnd catchUpAndPromote(Lsn end) throws LedgerException, InterruptedException {
    try {
      catchUp(end);
    } catch (ServerException failed) {
      report.failed(Step.QUIESCE, target, failed.reason());
      return undo("target-behind", failed.reason());
    }
    return cutAndPromote(end);
  }

  private void catchUp(Lsn end) throws ServerException, LedgerException, InterruptedException {
    long begun = time.nanoTime();
    Lsn held = servers.catchUp(target, end, BETWEEN_RECORDS);
    for (int slices = 1; held.compareTo(end) < 0; slices++) {
      Duration waited = waited(begun, slices);
      if (waited.compareTo(CATCH_UP) >= 0) {
        throw new ServerException(
            false,
            "%s holds WAL up to %s after %d ms, and the primary's ends at %s"
                .formatted(target.name(), held, waited.toMillis(), end));
      }
      failover.mandate().confirm(Step.QUIESCE, primary);
      held = servers.catchUp(target, end, BETWEEN_RECORDS);
    }
  }

  /** Includes the time for recording intents, which also delays clients. */
  private Duration waited(long begun, int slices) {
    Duration passed = Duration.ofNanos(time.nanoTime() - begun);
    Duration asked = BETWEEN_RECORDS.multipliedBy(slices);
    return passed.compareTo(asked) > 0 ? passed : asked;
  }

  private Lsn quiesced() throws ServerException, InterruptedException {
    return failover
        .mandate()
        .take(Step.QUIESCE, primary, () -> servers.quiesce(primary, claim.term(), QUIESCE));
  }

  private FailoverEnd cutAndPromote(Lsn end) throws LedgerException, InterruptedException {
    Reading held;
    try {
      held = cutTarget();
    } catch (ServerException failed) {
      return undo("target-lost", failed.reason());
    }
    String lacking = lacking(held, end);
    if (lacking != null) {
      return undo("target-lost", target.name() + " " + lacking);
    }
    if (held.staysInRecovery()) {
      return undo(
          "target-held-up", target.name() + " would not accept writes soon: " + held.heldUpBy());
    }
    report.fenced(primary.name() + " is read-only and no longer acknowledges commits");
    return failover.finish(target, loss());
  }

  /** Some delays, such as a slow archive, become visible only after the detach. */
  private Reading cutTarget() throws ServerException, LedgerException, InterruptedException {
    Reading held = failover.standbys().cutNow(target);
    long begun = time.nanoTime();
    for (int slices = 0;
        held.staysInRecovery() && waited(begun, slices).compareTo(HELD_UP) < 0;
        slices++) {
      failover.mandate().confirm(Step.QUIESCE, primary);
      held = servers.settled(held, BETWEEN_RECORDS);
    }
    return held;
  }

  /** Sessions with asynchronous commits can bypass the fence by turning read-only mode off. */
  private Loss loss() {
    List<String> exempt = electorate().waited().exempt();
    return exempt.isEmpty() ? new Loss.None() : new Loss.Unwaited(0, exempt);
  }

  /** Returns why the target may lack acknowledged commits, or null. */
  private @Nullable String lacking(Reading reading, Lsn end) {
    if (reading.receivesFrom() != null) {
      return "still receives WAL from %s after it was detached".formatted(reading.receivesFrom());
    }
    if (reading.timeline() != electorate().timeline()) {
      return "is on timeline %d, and %s on %d"
          .formatted(reading.timeline(), primary.name(), electorate().timeline());
    }
    return reading.position().compareTo(end) >= 0
        ? null
        : "was detached at %s, but the WAL of %s ends at %s"
            .formatted(reading.position(), primary.name(), end);
  }

  /**
   * Rolls back. The rollback intent was recorded in advance, so the leader releases the primary at
   * once. If the primary has died, the switchover stays open and later continues as a failover.
   */
  private FailoverEnd undo(String rule, String reason)
      throws LedgerException, InterruptedException {
    try {
      if (quiescing && failover.leads()) {
        releaseNow();
      } else {
        failover.mandate().intend(Map.of(Step.RELEASE, List.of(primary)));
        failover.mandate().take(Step.RELEASE, primary, this::release);
      }
    } catch (ServerException failed) {
      return new FailoverEnd.Suspended(reason + "; " + failed.reason(), reason);
    }
    failover.mandate().requireLastRecord();
    FailoverEnd end = failover.giveBack(rule, reason);
    if (end instanceof FailoverEnd.Suspended suspended) {
      return new FailoverEnd.Suspended(suspended.reason(), reason);
    }
    report.released(primary, reason);
    return end;
  }

  private void releaseNow() throws ServerException {
    report.intended(Step.RELEASE, List.of(primary));
    try {
      released = release();
    } catch (ServerException failed) {
      report.failed(Step.RELEASE, primary, failed.reason());
      throw failed;
    }
  }

  private boolean release() throws ServerException {
    servers.release(primary, claim.term());
    return true;
  }

  private Electorate electorate() {
    return claim.electorate();
  }
}
