package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.domain.Candidates;
import org.failoverdashboard.core.plan.FailoverState.Trigger;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Executes or resumes one failover: detaches the standbys, promotes the best one, verifies a write,
 * publishes it and repoints the others. The former primary is fenced in parallel. {@link
 * FailoverState} defines the sequence.
 *
 * <p>Invariants: each change to a server follows an intent that was just recorded under the lease.
 * Only a standby that was detached and read after the claim is promoted. A second node is promoted
 * in the same term only if the first is dead, or was fenced while in recovery and holds nothing
 * that the second lacks. After an intent to promote, a rollback requires evidence that the
 * promotion did not and will not happen.
 */
public final class Failover {
  /** The rule ID for a failover that ends because another tool manages the cluster. */
  public static final String MANAGED = "managed-elsewhere";

  /** The rule ID for a failover that ends because the former primary has returned. */
  public static final String PRIMARY_BACK = "primary-back";

  /**
   * The promotion timeout while other candidates exist. A promotion normally takes milliseconds.
   */
  private static final Duration SOON = Duration.ofSeconds(4);

  /**
   * A promotion requests about six files from the archive in sequence. Within this time, starting
   * over with another slow candidate would not be faster.
   */
  private static final Duration ALL_FILES = Duration.ofSeconds(12);

  private final Claim claim;
  private final Servers servers;
  private final Ledger ledger;
  private final Together together;
  private final FailoverReport report;
  private final Counsel counsel;
  private final Patience patience;
  private final Mandate mandate;
  private final OldPrimary oldPrimary;
  private final FirstWrite firstWrite;
  private final FailoverStandbys standbys;

  private FailoverState state = FailoverState.CLAIMED;
  private Duration waitedForRecovery = Duration.ZERO;

  public Failover(
      Claim claim,
      Servers servers,
      Ledger ledger,
      Together together,
      FailoverReport report,
      Counsel counsel,
      Time time,
      Patience patience) {
    this.claim = claim;
    this.servers = servers;
    this.ledger = ledger;
    this.together = together;
    this.report = report;
    this.counsel = counsel;
    this.patience = patience;
    this.mandate = new Mandate(claim, ledger, report, time, patience.intent());
    this.oldPrimary = new OldPrimary(claim.electorate(), servers, together, mandate, time);
    this.firstWrite = new FirstWrite(claim, servers, ledger, mandate, report, patience);
    this.standbys =
        new FailoverStandbys(claim, servers, ledger, together, mandate, report, patience);
  }

  /** Queries the upstream of each standby. This changes nothing and needs no claim. */
  public static Together.Pending<Servers.Upstream> ask(
      Electorate electorate, Servers servers, Together together) {
    return together.begin(FailoverStandbys.cuttable(electorate).toList(), servers::upstream);
  }

  /**
   * Starts a newly claimed failover, unless another failover manager has appeared on the standbys.
   *
   * @param upstreams queried while the claim was recorded
   */
  public FailoverEnd begin(Together.Pending<Servers.Upstream> upstreams)
      throws InterruptedException {
    standbys.usePrefetched(upstreams);
    String manager =
        upstreams.await().values().stream()
            .filter(upstream -> electorate().mayBeCopied(upstream.database()))
            .map(Servers.Upstream::manager)
            .filter(name -> !name.isEmpty())
            .findFirst()
            .orElse(null);
    return manager == null
        ? carryOn(Progress.NONE)
        : leave(null, MANAGED, manager + " is running on the standbys and manages failover");
  }

  /** Loads the progress of a previous attempt. */
  void takeOver(Progress progress) {
    standbys.resumeFrom(progress);
    if (progress.fencing()) {
      oldPrimary.perhapsFenced();
    }
  }

  /** Resumes from the recorded progress. */
  public FailoverEnd carryOn(Progress progress) throws InterruptedException {
    return carryOn(progress, true);
  }

  /**
   * Resumes without current proof that the primary is dead, because detached standbys cannot act as
   * witnesses. Promotes only if the detach itself stops the primary's commits, and rolls back
   * otherwise.
   */
  public FailoverEnd carryOnUnproved(Progress progress) throws InterruptedException {
    return carryOn(progress, false);
  }

  private FailoverEnd carryOn(Progress progress, boolean proved) throws InterruptedException {
    takeOver(progress);
    try {
      Optional<Node> promoting =
          progress.promotingNode().flatMap(id -> electorate().cluster().node(id));
      return promoting.isPresent() ? finishPromotionOf(promoting.get()) : promoteBest(proved);
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    } finally {
      oldPrimary.leave();
    }
  }

  /** Rolls back a previous attempt that promoted no node. */
  public FailoverEnd giveUp(Progress progress, String rule, String reason)
      throws InterruptedException {
    takeOver(progress);
    try {
      return abandon(rule, reason);
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    }
  }

  /**
   * Abandons a previous attempt because a node was promoted externally. The former primary stays
   * fenced. Unavailable standbys are repointed later.
   */
  public FailoverEnd giveWay(Progress progress, String rule, String reason)
      throws InterruptedException {
    takeOver(progress);
    try {
      reattachStandbys();
      return recordAbandoned(rule, reason);
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    }
  }

  /**
   * Keeps the candidate of a previous attempt a standby, because the former primary accepts writes
   * again. A standby with a pending promotion does not stream (PostgreSQL's xlogrecovery.c, {@code
   * WaitForWALToBecomeAvailable}), so it stays fenced until it streams.
   */
  public FailoverEnd holdBack(Progress progress, Node chosen) throws InterruptedException {
    takeOver(progress);
    try {
      if (isFenced(chosen)) {
        reattachStandbys();
      }
      return new FailoverEnd.Suspended(
          chosen.name()
              + " may still have a pending promotion until it streams again. If it does"
              + " not stream soon, check its log, and rebuild it if the required WAL is"
              + " gone");
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    }
  }

  /** Unfences a former candidate that streams again, then rolls back. */
  public FailoverEnd giveUp(Progress progress, Node heldBack, String rule, String reason)
      throws InterruptedException {
    try {
      mandate.take(Step.LIFT, heldBack, () -> lift(heldBack));
    } catch (ServerException failed) {
      return new FailoverEnd.Suspended(failed.reason());
    }
    return giveUp(progress, rule, reason);
  }

  /**
   * Abandons the failover without a rollback, because another manager has taken over.
   *
   * @param cut a candidate with a possibly pending promotion, which is fenced first; null if there
   *     is none
   */
  public FailoverEnd leave(@Nullable Node cut, String rule, String reason)
      throws InterruptedException {
    try {
      if (cut != null && !isFenced(cut)) {
        return new FailoverEnd.Suspended(
            cut.name() + " was selected for promotion and may have been promoted");
      }
      return recordAbandoned(rule, reason);
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    }
  }

  private FailoverEnd promoteBest(boolean proved) throws LedgerException, InterruptedException {
    oldPrimary.tryToFence();
    detachAll();
    return switch (standbys.selectCandidate(proved && !electorate().mayLive())) {
      case Candidates.Choice.Refuse refuse when standbys.noneExcluded() ->
          abandon(refuse.rule(), refuse.reason());
      case Candidates.Choice.Refuse refuse ->
          new FailoverEnd.Suspended(
              refuse.reason()
                  + "; the promoted node is unavailable: restart it, or adopt another"
                  + " node as the primary");
      case Candidates.Choice.Promote promote
          when !proved && promote.loss().whyUnstopped().isPresent() ->
          abandon(
              "proof-lost",
              "there is no longer proof that the primary is dead; its standbys are"
                  + " reattached so that they can check it");
      case Candidates.Choice.Promote promote -> promote(promote.node(), promote.loss());
    };
  }

  private void detachAll() throws LedgerException, InterruptedException {
    standbys.detachAll(prepareDetach());
  }

  /** Records the intent to detach the reachable standbys, and returns them. */
  Collection<Node> prepareDetach() throws LedgerException, InterruptedException {
    state = state.after(Trigger.DETACH);
    return standbys.intendCut();
  }

  FailoverEnd promote(Node chosen, Loss loss) throws LedgerException, InterruptedException {
    Veto objection = counsel.objection(electorate()).orElse(null);
    if (objection != null && standbys.noneExcluded()) {
      return abandon("vetoed", objection.reason());
    }
    tellFenced(loss);
    return finish(chosen, loss);
  }

  private void tellFenced(Loss loss) {
    List<String> exempt = electorate().waited().waitingForNobody();
    if (!loss.isAtRisk() && exempt.isEmpty()) {
      report.fenced(
          "its synchronous standbys are detached, so it cannot acknowledge synchronous commits");
      return;
    }
    String unheld =
        loss instanceof Loss.AtRisk risk && !oldPrimary.isFenced()
            ? risk.why()
            : "these do not wait for a standby: " + String.join(", ", exempt);
    oldPrimary.proof().ifPresentOrElse(report::fenced, () -> report.notFenced(unheld));
  }

  /** Completes a recorded promotion. No other node may be promoted unless this one fails. */
  private FailoverEnd finishPromotionOf(Node chosen) throws LedgerException, InterruptedException {
    oldPrimary.tryToFence();
    return finish(chosen, null);
  }

  /**
   * Records the intent to promote, and completes the failover. This attempt cannot roll back
   * afterwards.
   *
   * @param loss null if a previous attempt assessed it
   */
  FailoverEnd finish(Node chosen, @Nullable Loss loss)
      throws LedgerException, InterruptedException {
    List<Node> others = standbys.followersOf(chosen);
    Duration limit = others.isEmpty() ? patience.promote() : SOON;
    state = state.after(Trigger.RECORD_PROMOTION);
    mandate.intend(
        Map.of(Step.PROMOTE, List.of(chosen), Step.REPOINT, others, Step.PROVE, List.of(chosen)));
    state = state.after(Trigger.PROMOTE);
    if (oldPrimary.isTried()) {
      // The former primary may restart before a promotion with a long replay ends.
      oldPrimary.watchFor(limit.plus(patience.prove()));
    }
    Together.Pending<Node> following = together.begin(others, node -> follow(node, chosen));
    try {
      Servers.Promoted promoted = standbys.promote(chosen, limit);
      report.promoted(chosen, promoted, loss);
      firstWrite.prove(chosen, others.stream().filter(standbys::canFollowSoon).toList());
      counsel.leads(chosen);
      publish(chosen, loss != null && loss.isExcluded());
      awaitFollowers(chosen, following, others);
    } catch (RecoveryException late) {
      following.cancel();
      waitedForRecovery = waitedForRecovery.plus(limit);
      if (waitedForRecovery.compareTo(patience.promote()) < 0) {
        return passOver(chosen, loss);
      }
      return isOldPrimaryBack() && standbys.noneExcluded() && isFenced(chosen)
          ? openOldPrimary(late.reason())
          : new FailoverEnd.Suspended(late.reason());
    } catch (ServerException failed) {
      following.cancel();
      return counsel.dead(chosen)
          ? next(chosen)
          : new FailoverEnd.Suspended(
              "%s; %s may have been promoted. If it is down, restart it, or keep it stopped, promote another node manually and adopt that node"
                  .formatted(failed.reason(), chosen.name()));
    } finally {
      // No repoint task may outlive this attempt: the supervisor may resume the failover at once.
      following.cancel();
    }
    ledger.completed(claim);
    state = state.after(Trigger.COMPLETE);
    return new FailoverEnd.Completed(chosen);
  }

  /** Whether the former primary returned during or before this attempt. */
  private boolean isOldPrimaryBack() {
    boolean wasDead = electorate().order() == null && !electorate().mayLive();
    return oldPrimary.cameBack() || (wasDead && oldPrimary.isFenced());
  }

  /**
   * Unfences the returned primary, because the candidate may be stuck indefinitely. The next
   * attempt calls {@link #holdBack}.
   */
  private FailoverEnd openOldPrimary(String late) throws LedgerException, InterruptedException {
    oldPrimary.leave();
    List<Node> fenced = oldPrimary.toLift();
    mandate.intend(Map.of(Step.LIFT, fenced));
    together.begin(fenced, node -> mandate.take(Step.LIFT, node, () -> lift(node))).await();
    return new FailoverEnd.Suspended(
        late + "; " + electorate().oldPrimaryName() + " has returned and remains the primary");
  }

  /**
   * Replaces a candidate that is stuck in recovery if another standby qualifies, and otherwise
   * waits again. The others may have streamed missing WAL from it in the meantime.
   */
  private FailoverEnd passOver(Node late, @Nullable Loss loss)
      throws LedgerException, InterruptedException {
    detachAll();
    Candidates.Choice choice = standbys.selectReplacementFor(late);
    if (choice instanceof Candidates.Choice.Promote next
        && mayReplace(next, standbys.position(late))
        && isFenced(late)) {
      standbys.exclude(late);
      return finish(next.node(), next.loss());
    }
    return finish(late, loss);
  }

  /**
   * A replacement must hold as much WAL, or all acknowledged commits. One that is delayed itself
   * qualifies only after {@link #ALL_FILES}.
   *
   * @param late the stuck candidate's position; null if unknown, in which case it may have left
   *     recovery
   */
  private boolean mayReplace(Candidates.Choice.Promote next, @Nullable Reading late) {
    Reading reading = standbys.position(next.node());
    if (late == null || reading == null) {
      return false;
    }
    boolean holdsAsMuch =
        reading.timeline() == late.timeline() && reading.position().compareTo(late.position()) >= 0;
    boolean free = reading.heldUpBy() == null || waitedForRecovery.compareTo(ALL_FILES) >= 0;
    return free && (!next.loss().isAtRisk() || holdsAsMuch);
  }

  /** Fences the node, and returns whether the fence took effect before it left recovery. */
  private boolean isFenced(Node late) throws LedgerException, InterruptedException {
    mandate.intend(Map.of(Step.FENCE, List.of(late)));
    try {
      return mandate.take(Step.FENCE, late, () -> servers.fenceInRecovery(late));
    } catch (ServerException unknown) {
      return false;
    }
  }

  private FailoverEnd next(Node dead) throws LedgerException, InterruptedException {
    standbys.exclude(dead);
    return promoteBest(true);
  }

  private void publish(Node chosen, boolean nothingLost) throws LedgerException {
    report.intended(Step.PUBLISH, List.of(chosen));
    ledger.publish(claim, chosen, nothingLost);
    state = state.after(Trigger.PUBLISH);
    report.published(chosen);
  }

  private void awaitFollowers(Node chosen, Together.Pending<Node> following, List<Node> others)
      throws LedgerException, InterruptedException {
    oldPrimary.watchFor(patience.follow());
    Collection<Node> streaming = following.await().keySet();
    oldPrimary.leave();
    oldPrimary.proof().ifPresent(report::fenced);
    List<Node> missing = new ArrayList<>(others);
    missing.removeAll(streaming);
    if (firstWrite.proveAgain(chosen, streaming)) {
      report.streamingAgain(streaming, missing);
    }
  }

  private Node follow(Node node, Node primary) throws ServerException, InterruptedException {
    standbys.repoint(node, primary);
    counsel.streams(node, primary);
    return node;
  }

  /** A switchover stays open, so that its quiesced primary is released when it returns. */
  private FailoverEnd abandon(String rule, String reason)
      throws LedgerException, InterruptedException {
    return claim.target() == null ? giveBack(rule, reason) : new FailoverEnd.Suspended(reason);
  }

  /**
   * Reattaches the standbys, unfences the former primary and ends the failover. If the primary is
   * back, unavailable standbys are left to be repointed later.
   */
  FailoverEnd giveBack(String rule, String reason) throws LedgerException, InterruptedException {
    state = state.after(Trigger.ROLL_BACK);
    oldPrimary.leave();
    List<Node> cut = standbys.perhapsCut();
    List<Node> fenced = oldPrimary.toLift();
    mandate.intend(Map.of(Step.RESTORE, cut, Step.LIFT, fenced));
    int restored = standbys.restore(cut);
    int lifted =
        together
            .begin(fenced, node -> mandate.take(Step.LIFT, node, () -> lift(node)))
            .await()
            .size();
    if (restored < standbys.perhapsCut().size() && !rule.equals(PRIMARY_BACK)) {
      return new FailoverEnd.Suspended(
          reason + "; not every standby could be reattached" + standbys.errors(Step.RESTORE));
    }
    if (lifted < fenced.size()) {
      return new FailoverEnd.Suspended(
          "the former primary may be fenced and could not be unfenced");
    }
    return recordAbandoned(rule, reason);
  }

  /** Reattaches standbys without recording a new intent, while this instance is the leader. */
  void restoreUnrecorded(Collection<Node> cut) throws InterruptedException {
    together.begin(cut, node -> leads() ? standbys.restore(node) : node).await();
  }

  private void reattachStandbys() throws LedgerException, InterruptedException {
    state = state.after(Trigger.ROLL_BACK);
    List<Node> detached = standbys.perhapsCut();
    mandate.intend(Map.of(Step.RESTORE, detached));
    standbys.restore(detached);
  }

  private FailoverEnd recordAbandoned(String rule, String reason) throws LedgerException {
    state = state.after(Trigger.ABANDON);
    ledger.abandoned(claim, reason);
    return new FailoverEnd.Abandoned(rule, reason);
  }

  private Node lift(Node node) throws ServerException {
    servers.unfence(node);
    return node;
  }

  FailoverState state() {
    return state;
  }

  FailoverStandbys standbys() {
    return standbys;
  }

  /** Whether this instance is the leader. */
  boolean leads() {
    return counsel.leading();
  }

  Mandate mandate() {
    return mandate;
  }

  private Electorate electorate() {
    return claim.electorate();
  }
}
