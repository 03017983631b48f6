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
 * Carries out one switchover: quiesce the primary and cut the other standbys, wait until the target
 * holds all WAL, cut it too, promote it, prove, publish, follow. Whatever can be asked and recorded
 * beforehand is, since nobody can write from the quiescing on.
 *
 * <p>Invariants: as {@link Failover}'s. The target is promoted only when it holds everything up to
 * a position that was read while the primary could acknowledge nothing more, and no standby that
 * shall follow it holds more than it. Until a promotion was intended, whatever fails gives the
 * primary its writability back and every standby its upstream; a primary is given it back only
 * while no promotion was intended, so never two take writes.
 */
public final class Switchover {
  private static final Duration QUIESCE = Duration.ofSeconds(3);
  private static final Duration CATCH_UP = Duration.ofSeconds(5);

  /** Longer than a file of the archive may take (docs/inventory.md). */
  private static final Duration HELD_UP = Duration.ofSeconds(3);

  /**
   * A silent control database is noticed this often while a standby is waited for: only an observer
   * that leads gives the primary its writers back, and believes it for 2.5 s then ({@link
   * Ledger#ANSWER}).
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
   * @param failover of the same claim: from the cut on they are the same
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

  /** Does all of it, or gives back what it took. */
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
   * Ends what an earlier leader began: a promotion that was intended is finished; anything less is
   * undone, since whoever ordered it did not mean so much later.
   *
   * @param undoing why this observer was undoing it already; null when it was not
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
              undoing, "the observer that led the switchover went away in its middle"));
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    }
  }

  /**
   * The control database has gone away, and the primary need not wait for it. Where the target's
   * promotion may have been recorded without an answer, the target gets its upstream back first:
   * nobody promotes it then ({@link Servers#promote}). Whoever leads when the database is back ends
   * it.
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
          // Whoever leads by now may have promoted the target while this observer slept.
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

  /**
   * The other standbys are cut beside the quiescing, since nobody can write any more in any case.
   */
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
   * A primary that nobody writes to still writes WAL of its own: the end is read when the others
   * get no more of it, or they could hold what the target lacks, and never follow it.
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

  /** A standby whose replay is held up goes on receiving: only the primary can end that. */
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

  /** With the records in between: clients wait for those, too. */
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
          "target-held-up", target.name() + " would not take writes soon: " + held.heldUpBy());
    }
    report.fenced(
        primary.name() + " takes no writes, and acknowledges none to sessions that insist");
    return failover.finish(target, loss());
  }

  /**
   * Some of what keeps a standby in recovery shows only once it was cut: then it asks its archive
   * for more.
   */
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

  /** The fence holds those who do not wait for anybody only while they keep to read-only. */
  private Loss loss() {
    List<String> exempt = electorate().waited().exempt();
    return exempt.isEmpty() ? new Loss.None() : new Loss.Unwaited(0, exempt);
  }

  /** What keeps it from being all that was ever acknowledged; null when nothing does. */
  private @Nullable String lacking(Reading reading, Lsn end) {
    if (reading.receivesFrom() != null) {
      return "still receives WAL from %s after it was cut".formatted(reading.receivesFrom());
    }
    if (reading.timeline() != electorate().timeline()) {
      return "is on timeline %d, and %s on %d"
          .formatted(reading.timeline(), primary.name(), electorate().timeline());
    }
    return reading.position().compareTo(end) >= 0
        ? null
        : "was cut with WAL up to %s, and that of %s ends at %s"
            .formatted(reading.position(), primary.name(), end);
  }

  /**
   * The way back was recorded with the way there: a primary without writers waits for no further
   * record while nobody else can act. One that died meanwhile cannot be given anything back: the
   * switchover stays as it is until the rules say that it is dead, and goes on as a failover then.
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
