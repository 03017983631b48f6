package org.failoverdashboard.core.supervise;

import static org.failoverdashboard.monitoring.api.observations.FailureKind.Meaning.DEAD_AFTER_SILENCE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.Adoption;
import org.failoverdashboard.core.domain.Facts;
import org.failoverdashboard.core.domain.LoneCommits;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.domain.SecondPerson;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverEnd;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.orders.Orders;
import org.failoverdashboard.core.supervise.orders.PatroniRun;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Decides about one cluster for one observer whenever something was observed of it, and carries the
 * decision out; about one that is well and stays so, once a second. It makes no thread of its own,
 * and waits at its {@link Bell} and in its {@link Means} only.
 *
 * <p>Invariant: one thread calls {@link #run}, so that of one cluster only one thing is decided and
 * done at a time by this observer.
 */
public final class ClusterSupervisor {
  /** What it sleeps beside: rung once or many times, it wakes once. */
  public interface Bell {
    /** Returns at once. */
    void ring();

    /** Returns when it was rung since the last time. */
    void await() throws InterruptedException;
  }

  /** When to consider again. */
  public enum Next {
    AT_ONCE,
    /** When something was observed, or after a while, since guards change by time alone. */
    WHEN_WOKEN,
    /** When something new was observed; all is well, so that the while may be a long one. */
    WHEN_OBSERVED
  }

  /** Where all is well, this is often enough. */
  private static final Duration CALM = Duration.ofSeconds(1);

  /** How long to wait for the witnesses' answers before asking again. */
  private static final Duration TESTIMONY = Duration.ofMillis(400);

  /** Asking without a pause would only slow down the answers, and the promotion of others. */
  private static final Duration BETWEEN_QUESTIONS = Duration.ofMillis(2);

  /**
   * While a silence is too short to prove anything no answer can, and the witnesses' connections
   * are needed to have them ask the primary for a sign of life.
   */
  private static final Duration BEFORE_LIMIT = Duration.ofMillis(50);

  /** Up to so many ask no more together than one alone. */
  private static final long MOST_ASKING = 50;

  private final ClusterId cluster;
  private final Means means;
  private final Situation situation;
  private final DecisionListener decisions;
  private final Preflight preflight;
  private final Bell bell;
  private final SupervisedCluster state;
  private final Resumption resumption;
  private final Corrections corrections;
  private final Followers followers;
  private final Orders orders;
  private final PatroniRun patroni;

  /** Apart from the others': a failover that is found running by then is carried on at once. */
  private final SupervisedCluster.Hesitation reattaching;

  /** When the witnesses may be asked again, as {@link Time#nanoTime}. */
  private long asksAgain;

  /** Until then nothing changes by time alone, by the monotonic clock. */
  private volatile long calmUntilNanos;

  /** The cluster as it was when the last decision found it healthy; null in any other case. */
  private volatile @Nullable Cluster healthy;

  private volatile boolean ending;

  /**
   * @param preflight tells what would stand in the way
   * @param decisions hears of what is decided
   */
  public ClusterSupervisor(
      ClusterId cluster,
      Means means,
      Situation situation,
      Preflight preflight,
      DecisionListener decisions,
      Bell bell) {
    this.bell = bell;
    this.cluster = cluster;
    this.decisions = decisions;
    this.preflight = preflight;
    this.means = means;
    this.situation = situation;
    this.state = new SupervisedCluster(cluster, means, situation);
    ClusterCounsel counsel = new ClusterCounsel(cluster, means, situation);
    this.resumption = new Resumption(means, state, counsel);
    this.corrections = new Corrections(means, situation, state);
    this.followers = new Followers(means, situation);
    this.orders = new Orders(means, situation, state, preflight);
    this.patroni = new PatroniRun(means, situation, state, corrections, orders);
    this.reattaching = new SupervisedCluster.Hesitation(means.time());
    this.asksAgain = means.time().nanoTime();
    this.calmUntilNanos = asksAgain;
  }

  // ---- what other threads tell it; each returns at once

  /**
   * Each probe of each node leads here. That a healthy cluster is healthy still says no more than
   * that time passes.
   */
  public void observed(ClusterObserved seen) {
    boolean asBefore =
        seen.diagnosis().kind() == Diagnosis.Kind.HEALTHY
            && seen.observations().cluster().equals(healthy)
            && seen.observations().ledElsewhere() == preflight.lately(cluster).watchedOnly();
    if (asBefore) {
      timePasses();
    } else {
      wake();
    }
  }

  private void wake() {
    bell.ring();
  }

  /** A moment has passed, which may be a reason to consider again. */
  public void timePasses() {
    if (means.time().nanoTime() - calmUntilNanos >= 0 || awaited()) {
      wake();
    }
  }

  /**
   * A failover is recorded as running; ignored while it is the one this supervisor is at.
   *
   * @return whether there is something new to consider
   */
  public boolean carryOn(Claim claim) {
    boolean news = resumption.offer(claim);
    if (news) {
      wake();
    }
    return news;
  }

  /** An incident was told by an observer that led before, and has not ended. */
  public void inherit(ToldIncident incident) {
    state.offer(incident);
    wake();
  }

  /** Something was ordered and waits to be carried out. */
  public void carryOut(PlacedOrder ordered) {
    orders.offer(ordered);
    wake();
  }

  /** Ends {@link #run} once nothing of the cluster is under way. */
  public void end() {
    ending = true;
    bell.ring();
  }

  /** Whether another observer waits for what this one says of the cluster. */
  boolean awaited() {
    return situation.awaited(cluster);
  }

  // ---- its own thread

  /**
   * Considers until it is told to end, or interrupted.
   *
   * @param failures is told of a decision that failed unexpectedly
   */
  public void run(Consumer<RuntimeException> failures) throws InterruptedException {
    bell.await();
    while (!ending || situation.isActing(cluster)) {
      considerSafely(failures);
      bell.await();
    }
  }

  /** Whatever goes wrong with one decision, the next one is made. */
  private void considerSafely(Consumer<RuntimeException> failures) throws InterruptedException {
    try {
      switch (consider()) {
        case AT_ONCE -> wake();
        case WHEN_WOKEN -> {}
        case WHEN_OBSERVED -> calmUntilNanos = means.time().nanoTime() + CALM.toNanos();
      }
    } catch (RuntimeException unexpected) {
      failed();
      failures.accept(unexpected);
    }
  }

  /** The last consideration ended by an error; the next one is made a while later. */
  void failed() {
    state.leave();
    state.hesitation().begin();
  }

  /** Makes one decision and carries it out. */
  public Next consider() throws InterruptedException {
    // Before the observations are read: whichever comes later than they wakes it again.
    healthy = null;
    ClusterObserved seen = means.watches().cluster(cluster).orElse(null);
    if (seen == null) {
      return Next.WHEN_WOKEN;
    }
    state.inherit();
    situation.testify(seen);
    PlacedOrder naming = orders.naming().orElse(null);
    means.watches().leaveAlone(cluster, preflight.lately(cluster).watchedOnly());
    boolean wait = state.hesitation().tooSoon() && naming == null;
    Claim begun = wait ? null : resumption.take().orElse(null);
    if (begun != null) {
      followers.leave();
      // Before each server was seen nobody knows who acts on them, and no failover goes on either.
      boolean known = begun.target() != null || seen.observations().complete();
      if (known && preflight.before(seen).watchedOnly()) {
        resumption.leave(begun);
        return Next.AT_ONCE;
      }
      if (naming != null
          && Adoption.decide(situation.snapshot(seen), target(naming)).outcome() == Outcome.ADOPT
          && resumption.giveWay(begun, target(naming), seen)) {
        return Next.AT_ONCE;
      }
      return resumption.resume(begun, seen) ? Next.WHEN_WOKEN : ask(seen);
    }
    PlacedOrder ordered = orders.take().orElse(null);
    if (ordered != null) {
      followers.leave();
      return carryOut(ordered, seen);
    }
    long token = means.leadership().token();
    patroni.withdraw(seen.observations(), token);
    Snapshot snapshot = situation.routine(seen);
    Decision decision = followed(snapshot, permitted(snapshot.decide(), seen), seen);
    decisions.decided(snapshot, decision);
    boolean lost = tendFollowers(snapshot, decision, token);
    switch (decision.outcome()) {
      case NOTHING -> {
        state.recovered(snapshot);
        if (state.hesitation().tooSoon() || lost) {
          return Next.WHEN_WOKEN;
        }
        if (seen.diagnosis().kind() == Diagnosis.Kind.HEALTHY) {
          healthy = seen.observations().cluster();
        }
        return Next.WHEN_OBSERVED;
      }
      case WATCH -> state.watching(snapshot, decision);
      case ASK_WITNESSES -> {
        state.watching(snapshot, decision);
        reattach(seen, decision, token);
        return ask(seen);
      }
      case ADOPT -> corrections.adopt(snapshot, decision, token);
      case FENCE -> corrections.fence(snapshot, decision, token);
      case RELEASE -> corrections.release(snapshot, decision, token);
      case FAIL_OVER -> {
        if (!state.hesitation().tooSoon()) {
          Duration forOthers = situation.forOthers(seen.observations().cluster());
          if (forOthers.isPositive()) {
            means.time().sleep(forOthers);
            return Next.AT_ONCE;
          }
          if (!situation.stillHolds(snapshot)) {
            situation.madeRoom(cluster);
            return Next.AT_ONCE;
          }
          failOver(means.emitter().newId(), snapshot, decision, token);
        }
      }
      case REFUSE -> state.refused(snapshot, decision);
      case SWITCH_OVER -> throw new IllegalStateException("no rule of the table switches over");
    }
    return Next.WHEN_WOKEN;
  }

  private Decision permitted(Decision decision, ClusterObserved seen) throws InterruptedException {
    if (!decision.outcome().touchesServers()) {
      return decision;
    }
    Decision permitted = ReadinessRules.permitted(decision, preflight.before(seen));
    boolean others =
        permitted.outcome() == Outcome.RELEASE
            && !preflight.heldHere(cluster)
            && !corrections.undone(cluster);
    return others ? ReadinessRules.quiescedElsewhere(permitted) : permitted;
  }

  /** Where others decide, what a new primary lacks was given up by them. */
  private Decision followed(Snapshot snapshot, Decision decision, ClusterObserved seen)
      throws InterruptedException {
    Optional<Decision> following = ReadinessRules.follow(snapshot, decision);
    return following.isPresent() && preflight.before(seen).watchedOnly()
        ? following.get()
        : decision;
  }

  /** Whatever changes who leads, or may soon, comes before it. */
  private boolean tendFollowers(Snapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    return switch (decision.outcome()) {
      case NOTHING, WATCH ->
          !preflight.lately(cluster).watchedOnly()
              && followers.tend(snapshot.observations(), token);
      case ASK_WITNESSES, ADOPT, FENCE, RELEASE, FAIL_OVER, REFUSE, SWITCH_OVER -> {
        followers.leave();
        yield false;
      }
    };
  }

  private void reattach(ClusterObserved seen, Decision decision, long token)
      throws InterruptedException {
    if (decision.rule().equals(RuleTable.LEFT_CUT)
        && means.leadership().leading()
        && !reattaching.tooSoon()
        && !preflight.before(seen).watchedOnly()) {
      if (followers.reattach(seen.observations(), token)) {
        reattaching.end();
      } else {
        reattaching.begin();
      }
    }
  }

  /** What they answer is decided about at once: the pause comes before the next question. */
  private Next ask(ClusterObserved seen) throws InterruptedException {
    Time time = means.time();
    Duration early = Duration.ofNanos(asksAgain - time.nanoTime());
    if (early.isPositive()) {
      time.sleep(early);
    }
    List<Node> witnesses =
        seen.observations().others().stream()
            .filter(node -> node.current().isPresent())
            .map(NodeObservations::node)
            .toList();
    means.watches().look(cluster, witnesses, TESTIMONY);
    long asking = Math.clamp(situation.suspected(), 1, MOST_ASKING);
    long pause = BETWEEN_QUESTIONS.multipliedBy(asking).toNanos();
    long now = time.nanoTime();
    asksAgain = now + Math.max(pause, Math.min(untilLimit(seen, now), BEFORE_LIMIT.toNanos()));
    return Next.AT_ONCE;
  }

  /** In how many nanoseconds the primary's silence may prove something; 0 if it is not silent. */
  private static long untilLimit(ClusterObserved seen, long now) {
    long limit = seen.observations().cluster().policy().silenceLimit().toNanos();
    return seen.observations()
        .primary()
        .filter(primary ->
            primary.failure().filter(it -> it.kind().meaning() == DEAD_AFTER_SILENCE).isPresent())
        .map(primary -> primary.unusableSince().orElse(now) + limit - now)
        .orElse(0L);
  }

  private Next carryOut(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    if (patroni.takes(ordered)) {
      patroni.carryOut(ordered, seen);
      return Next.AT_ONCE;
    }
    return switch (ordered.kind()) {
      case SWITCHOVER, DRILL -> {
        orders.switchOver(ordered, seen);
        yield Next.WHEN_WOKEN;
      }
      case FAILOVER -> failOver(ordered, seen);
      case ADOPT -> {
        adopt(ordered, seen);
        yield Next.AT_ONCE;
      }
      case COMMIT_ALONE -> {
        commitAlone(ordered, seen);
        yield Next.AT_ONCE;
      }
    };
  }

  private static NodeId target(PlacedOrder ordered) {
    return Objects.requireNonNull(ordered.target());
  }

  /** While a failover runs it stays recorded as waiting, and comes again until it has expired. */
  private void adopt(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    long token = means.leadership().token();
    Snapshot snapshot = situation.snapshot(seen);
    if (snapshot.circumstances().failoverRunning()) {
      return;
    }
    Decision decision = Adoption.decide(snapshot, target(ordered));
    if (decision.outcome() == Outcome.ADOPT) {
      boolean fences = !preflight.before(seen).watchedOnly();
      corrections.adopt(ordered, snapshot, decision, fences, token);
    } else {
      orders.refuse(ordered, decision, token);
    }
  }

  private void commitAlone(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    long token = means.leadership().token();
    Snapshot snapshot = situation.snapshot(seen);
    Decision wanted = LoneCommits.decide(snapshot);
    Decision decision =
        wanted.outcome() == Outcome.RELEASE
            ? ReadinessRules.permitted(wanted, preflight.hold(seen))
            : wanted;
    if (decision.outcome() == Outcome.RELEASE) {
      corrections.commitAlone(ordered, snapshot, decision, token);
    } else {
      orders.refuse(ordered, decision, token);
    }
  }

  /** What is not decided yet stays recorded as waiting, and comes again until it has expired. */
  private Next failOver(PlacedOrder ordered, ClusterObserved seen) throws InterruptedException {
    long token = means.leadership().token();
    Snapshot snapshot = situation.snapshot(seen).ordered(ordered.order());
    Decision decision = permitted(snapshot.decide(), seen);
    switch (decision.outcome()) {
      case FAIL_OVER -> {
        Policy policy = seen.observations().cluster().policy();
        if (!ordered.approved() && SecondPerson.needed(policy, decision)) {
          orders.refuse(ordered, SecondPerson.refused(decision), token);
        } else {
          failOver(ordered.id(), snapshot, decision, token);
        }
      }
      case ASK_WITNESSES -> {
        return ask(seen);
      }
      case NOTHING, WATCH, REFUSE -> orders.refuse(ordered, decision, token);
      case ADOPT, FENCE, RELEASE, SWITCH_OVER -> {}
    }
    return Next.AT_ONCE;
  }

  /**
   * @param id of the failover
   */
  private void failOver(UUID id, Snapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    Electorate electorate = Facts.electorate(snapshot).orElseThrow();
    // The standbys answer while the incident is told.
    Together.Pending<Servers.Upstream> upstreams =
        Failover.ask(electorate, means.servers(), means.together());
    OpenIncident open = state.confirmed(snapshot, decision);
    try {
      Claim claim = means.records().claim(id, open.id(), electorate, decision, token);
      state.at(claim);
      FailoverEnd end = state.failover(claim, open).begin(upstreams);
      state.ended(open, end);
      if (end instanceof FailoverEnd.Abandoned(String rule, _) && rule.equals(Failover.MANAGED)) {
        preflight.forget(cluster);
      }
    } catch (LedgerException notClaimed) {
      upstreams.cancel();
      state.hesitation().begin();
      open.blocked("no-claim", notClaimed.reason(), Map.of());
      state.keep(open);
    }
  }

  // ---- on the thread of whoever rehearses

  /** Decides and acts as if the primary died now, or had to move, without any effect. */
  public void rehearse() throws InterruptedException {
    ClusterObserved seen = means.watches().cluster(cluster).orElse(null);
    if (seen == null) {
      return;
    }
    Snapshot snapshot = situation.snapshot(seen);
    Rehearsal.ofLoss(snapshot, means.watches(), means.time());
    Optional<Electorate> electorate = Facts.electorate(snapshot);
    if (electorate.isPresent()) {
      Rehearsal.of(electorate.get(), means.together(), means.time());
      Node target = electorate.get().standbys().stream().findFirst().orElse(null);
      if (target != null) {
        Rehearsal.of(electorate.get(), target, means.together(), means.time());
      }
    }
  }

  /** Hears of every decision that is made without an order, before it is carried out. */
  @FunctionalInterface
  public interface DecisionListener {
    /** Nobody listens. */
    DecisionListener UNHEARD = (snapshot, decision) -> {};

    /** Returns at once. Called by the thread that supervises the cluster. */
    void decided(Snapshot snapshot, Decision decision);
  }
}
