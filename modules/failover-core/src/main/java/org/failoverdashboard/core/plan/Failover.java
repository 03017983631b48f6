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
 * Carries out one failover, from its claim or from wherever an earlier leader left it: cut, read,
 * choose, promote, prove, publish, follow; and beside all of it, fence the old primary.
 *
 * <p>Invariants: every effect on a server comes after its intent was recorded under the lease, a
 * moment before. Nobody is promoted but a standby that was cut and read after the claim. A second
 * node is promoted in the same term only with proof that the first can acknowledge nothing: it is
 * dead, or was fenced while it was still in recovery, and holds nothing that the second lacks.
 * Giving up restores every upstream and lifts the fence; once a promotion was intended that is done
 * only where the servers show that it never came, and never will.
 */
public final class Failover {
  /** The rule that ends one where another program decides. */
  public static final String MANAGED = "managed-elsewhere";

  /** The rule that ends one whose old primary serves again. */
  public static final String PRIMARY_BACK = "primary-back";

  /**
   * How long one that was told to leave recovery is waited for while others could. It takes
   * milliseconds where nothing holds it up.
   */
  private static final Duration SOON = Duration.ofSeconds(4);

  /**
   * A promotion asks the archive for some six files, one after the other, and whoever begins anew
   * asks for all of them: so long one goes on that others would be no quicker than.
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

  /**
   * Asks what those stream from that may be cut: nothing is done to them, so no claim is needed for
   * it.
   */
  public static Together.Pending<Servers.Upstream> ask(
      Electorate electorate, Servers servers, Together together) {
    return together.begin(FailoverStandbys.cuttable(electorate).toList(), servers::upstream);
  }

  /**
   * Begins one that was just claimed, unless another program was started on the standbys since
   * anybody looked: it may just restart the primary.
   *
   * @param upstreams what the standbys stream from, asked while the claim was recorded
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
        : leave(null, MANAGED, manager + " runs on the standbys, and decides");
  }

  /** What an earlier leader left, or nothing, taken over. */
  void takeOver(Progress progress) {
    standbys.resumeFrom(progress);
    if (progress.fencing()) {
      oldPrimary.perhapsFenced();
    }
  }

  /** Goes on from what is recorded until it ends one way or another. */
  public FailoverEnd carryOn(Progress progress) throws InterruptedException {
    return carryOn(progress, true);
  }

  /**
   * Goes on although nothing seen now proves that the primary is dead: the standbys that an earlier
   * leader cut cannot bear witness. Somebody is promoted only where the cut itself proves that the
   * primary can acknowledge nothing; otherwise all is given back, and the standbys are asked anew.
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

  /** Gives up what an earlier leader began: nobody was promoted, and nobody shall be. */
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
   * Gives up what an earlier leader began, since somebody else promoted a node meanwhile. The old
   * primary stays as it is, without writers, and the rules say who is the primary now. That does
   * not wait for a standby that is away: whoever lost the primary is pointed to it later.
   *
   * @param rule which rule says so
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
   * Has whoever an earlier leader meant to promote stay a standby, since the old primary takes
   * writes again. It may have been told to leave recovery, and would not stream then (PostgreSQL's
   * xlogrecovery.c, {@code WaitForWALToBecomeAvailable}): until it does it is fenced, and the rest
   * is left to the next try.
   */
  public FailoverEnd holdBack(Progress progress, Node chosen) throws InterruptedException {
    takeOver(progress);
    try {
      if (isFenced(chosen)) {
        reattachStandbys();
      }
      return new FailoverEnd.Suspended(
          chosen.name()
              + " was to be promoted, and may be until it streams again: if it does not soon, see its"
              + " log, and build it anew where the WAL that it needs is gone");
    } catch (LedgerException lost) {
      return new FailoverEnd.Suspended(lost.reason());
    }
  }

  /** Gives up as well to promote that one, which streams again and may still be fenced for it. */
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
   * Ends it as it stands: others decide by now who the primary is, and nothing is given back.
   *
   * @param cut who might still be promoted by it, and is kept from taking writes; null where nobody
   */
  public FailoverEnd leave(@Nullable Node cut, String rule, String reason)
      throws InterruptedException {
    try {
      if (cut != null && !isFenced(cut)) {
        return new FailoverEnd.Suspended(cut.name() + " was to be promoted, and may have been");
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
                  + "; whoever was promoted is gone: start it again, or have an order to adopt name"
                  + " the primary");
      case Candidates.Choice.Promote promote
          when !proved && promote.loss().whyUnstopped().isPresent() ->
          abandon(
              "proof-lost",
              "nothing seen now proves that the primary is dead: its standbys get their upstream"
                  + " back, to bear witness");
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
      report.fenced("cut from its synchronous standbys, it can acknowledge nothing that waits");
      return;
    }
    String unheld =
        loss instanceof Loss.AtRisk risk && !oldPrimary.isFenced()
            ? risk.why()
            : "these do not wait for a standby: " + String.join(", ", exempt);
    oldPrimary.proof().ifPresentOrElse(report::fenced, () -> report.notFenced(unheld));
  }

  /**
   * An earlier leader intended to promote that one: it alone may be promoted, unless it is dead.
   */
  private FailoverEnd finishPromotionOf(Node chosen) throws LedgerException, InterruptedException {
    oldPrimary.tryToFence();
    return finish(chosen, null);
  }

  /**
   * From the intent to promote that one on there is no way back while this observer leads.
   *
   * @param loss null where an earlier leader judged it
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
      // Whatever starts it again may be quicker than a promotion that has much to replay.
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
              "%s; should %s be gone, it may have been promoted: start it again, or keep it stopped, promote another one by hand, and have an order to adopt name that"
                  .formatted(failed.reason(), chosen.name()));
    } finally {
      // No repoint task may outlive this attempt: the supervisor may resume the failover at once.
      following.cancel();
    }
    ledger.completed(claim);
    state = state.after(Trigger.COMPLETE);
    return new FailoverEnd.Completed(chosen);
  }

  /** Here, or before this observer carried the failover on: it was proved dead then. */
  private boolean isOldPrimaryBack() {
    boolean wasDead = electorate().order() == null && !electorate().mayLive();
    return oldPrimary.cameBack() || (wasDead && oldPrimary.isFenced());
  }

  /**
   * Whoever was to be promoted may be held up for ever, and the old primary is back: it serves
   * again. The next try sees that, and has the other one stay a standby ({@link #holdBack}).
   */
  private FailoverEnd openOldPrimary(String late) throws LedgerException, InterruptedException {
    oldPrimary.leave();
    List<Node> fenced = oldPrimary.toLift();
    mandate.intend(Map.of(Step.LIFT, fenced));
    together.begin(fenced, node -> mandate.take(Step.LIFT, node, () -> lift(node))).await();
    return new FailoverEnd.Suspended(
        late + "; " + electorate().oldPrimaryName() + " is back instead");
  }

  /**
   * The one that was to be promoted is held up in recovery. Meanwhile the others could stream from
   * it what they lacked. If one of them may take its place, that is promoted instead; otherwise the
   * first is waited for again.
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
   * Only one that holds as much, or all that was acknowledged; and one that is held up itself only
   * where it cannot get much worse.
   *
   * @param late where the one stands that is held up; null when it did not tell: it may have left
   *     recovery by now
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

  /** Whether it can take no writes, now and when it leaves recovery. */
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

  /**
   * A quiesced primary that died in its switchover comes back without taking writes: that stays on
   * record, so that it is released then.
   */
  private FailoverEnd abandon(String rule, String reason)
      throws LedgerException, InterruptedException {
    return claim.target() == null ? giveBack(rule, reason) : new FailoverEnd.Suspended(reason);
  }

  /**
   * Gives every standby that was cut its upstream back, and ends it. Once the primary serves again
   * that waits for nobody: whoever lost it is pointed to it later, as after {@link #giveWay}.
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
      return new FailoverEnd.Suspended("the old primary may be fenced, and it does not answer");
    }
    return recordAbandoned(rule, reason);
  }

  /** Gives those their upstream back without a new record, while nobody else can act. */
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

  /** Whether nobody else can act on the cluster. */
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
