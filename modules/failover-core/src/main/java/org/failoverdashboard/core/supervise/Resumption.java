package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.domain.Facts;
import org.failoverdashboard.core.domain.WaitForNobody;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Progress;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.Response;
import org.jspecify.annotations.Nullable;

/**
 * Goes on with a failover that another observer, or this one before, has begun.
 *
 * <p>Invariant: before a promotion was intended, what forbids a promotion forbids it here too, and
 * the silence of standbys that were cut proves nothing: it is our own doing. Once it was intended
 * it is finished, unless the servers show that it never came and that the cluster goes on without
 * it.
 */
final class Resumption {
  /** How long after the silence limit the witnesses that are left may take to answer. */
  private static final Duration TESTIMONY = Duration.ofSeconds(1);

  /** How long to wait for what the servers say of themselves. */
  private static final Duration LOOK = Duration.ofMillis(400);

  /** What an order lifts that does not ask for proof of the primary's death. */
  private static final String NOT_PROVED = "not-proved";

  private enum Stand {
    /** Proved again: nobody can use the primary. */
    DEAD,
    /** The primary answers somebody, or another node took its place. */
    ALIVE,
    /** The witnesses are to be asked. */
    OPEN,
    /** They were asked for long enough, and some of them cannot know. */
    UNPROVED
  }

  private record Attempt(UUID failover, long sinceNanos) {}

  private final Means means;
  private final SupervisedCluster state;
  private final ClusterCounsel counsel;
  private final AtomicReference<@Nullable Claim> waiting = new AtomicReference<>();
  private @Nullable Attempt attempt;

  /** The failover whose standbys are known to have streamed from its old primary. */
  private @Nullable UUID learnt;

  Resumption(Means means, SupervisedCluster state, ClusterCounsel counsel) {
    this.means = means;
    this.state = state;
    this.counsel = counsel;
  }

  /** A failover is recorded as running; false when it is the one this supervision is at. */
  boolean offer(Claim claim) {
    state.recordedAsRunning(claim);
    boolean ours = state.isAt(claim);
    if (!ours) {
      waiting.set(claim);
    }
    return !ours;
  }

  /** The failover to carry on, handed out once. */
  Optional<Claim> take() {
    return Optional.ofNullable(waiting.getAndSet(null));
  }

  /** False when it cannot be told yet what is to be done: the witnesses are to be asked first. */
  boolean resume(Claim claim, ClusterObserved seen) throws InterruptedException {
    OpenIncident open = state.carriedOn(claim);
    state.at(claim);
    try {
      Cluster cluster = seen.observations().cluster();
      if (cluster.term() > claim.term()) {
        String reason = "the cluster is in a later term: the record of this one's end was lost";
        state.carryOut(claim, open, failover -> failover.leave(null, "term-lost", reason));
        return true;
      }
      return resume(claim, progress(claim, cluster), open, seen);
    } catch (LedgerException notNow) {
      state.leave();
      state.blocked(open, "no-progress", notNow.reason());
      return true;
    }
  }

  /**
   * Within its term only this failover publishes anybody: that one was promoted, even if the
   * records have lost it. What is seen of the published primary says nothing of the old one then.
   */
  private Progress progress(Claim claim, Cluster cluster) throws LedgerException {
    Progress recorded = means.records().progress(claim);
    NodeId published = cluster.term() == claim.term() ? cluster.primary() : null;
    return published == null || published.equals(claim.electorate().oldPrimary())
        ? recorded
        : new Progress(published, recorded.fencing(), recorded.upstreams());
  }

  /**
   * An order names another primary than the node that was to be promoted: where that one is gone,
   * this failover ends, and the order is carried out afterwards.
   *
   * @return whether it ended, or was tried to
   */
  boolean giveWay(Claim claim, NodeId named, ClusterObserved seen) throws InterruptedException {
    try {
      Progress progress = means.records().progress(claim);
      NodeId chosen = progress.promoting();
      if (chosen == null || chosen.equals(named) || !isGone(seen.observations(), chosen)) {
        return false;
      }
      OpenIncident open = state.carriedOn(claim);
      state.at(claim);
      String reason = "an order names another primary, and whoever was to be promoted is gone";
      state.carryOut(claim, open, failover -> failover.giveWay(progress, "adopted", reason));
      return true;
    } catch (LedgerException error) {
      means.errors().failed("read the progress of a failover", error);
      state.leave();
      return false;
    }
  }

  /**
   * Ends one of a cluster that is watched only by now, as where its control database was away for
   * long: whoever acts on the servers since then has judged what this failover left there.
   */
  void leave(Claim claim) throws InterruptedException {
    OpenIncident open = state.carriedOn(claim);
    state.at(claim);
    String reason = "somebody else acts on the servers by now";
    state.carryOut(claim, open, failover -> failover.leave(null, "watched-only", reason));
  }

  private boolean isGone(ClusterObservations seen, NodeId node) {
    long limit = seen.cluster().policy().silenceLimit().toNanos();
    return seen.node(node).stream()
        .flatMapToLong(it -> it.unusableSince().stream())
        .anyMatch(since -> means.time().nanoTime() - since >= limit);
  }

  /**
   * Whoever began had proof that the primary was dead, from standbys that had streamed from it. An
   * observer that was started since never saw them do so, and would take none for a witness.
   */
  private void learnWhoStreamed(Claim claim, ClusterObservations seen) {
    NodeObservations old = seen.node(claim.electorate().oldPrimary()).orElse(null);
    if (old == null || old.lastAnswer() != null || claim.id().equals(learnt)) {
      return;
    }
    learnt = claim.id();
    for (Node standby : claim.electorate().standbys()) {
      HostPort from = old.node().replicationAddress();
      means.watches().streams(seen.cluster().id(), standby.id(), from);
    }
  }

  private boolean resume(Claim claim, Progress progress, OpenIncident open, ClusterObserved seen)
      throws InterruptedException {
    learnWhoStreamed(claim, seen.observations());
    boolean looksItself = claim.target() != null && progress.promoting() != null;
    if (!looksItself && !seen.observations().complete()) {
      return later(claim);
    }
    NodeObservations usurper = usurper(progress, seen.observations()).orElse(null);
    if (usurper != null) {
      String reason =
          usurper.node().name() + " was promoted by hand: the old primary gets no writers back";
      state.carryOut(
          claim, open, failover -> failover.giveWay(progress, "promoted-by-hand", reason));
      return true;
    }
    if (claim.target() != null) {
      return resumeSwitchover(claim, progress, open, seen);
    }
    if (progress.promoting() != null) {
      SupervisedCluster.Course course = onwards(claim, progress, seen).orElse(null);
      if (course == null) {
        return later(claim);
      }
      state.carryOut(claim, open, course);
      return true;
    }
    Veto objection = counsel.objection(claim.electorate()).orElse(null);
    if (objection != null) {
      String reason = objection.reason();
      state.carryOut(claim, open, failover -> failover.giveUp(progress, "vetoed", reason));
      return true;
    }
    switch (stand(claim, progress, seen)) {
      case DEAD ->
          state.carryOut(
              proved(claim, seen),
              open,
              failover ->
                  progress.equals(Progress.NONE)
                      ? failover.begin(
                          Failover.ask(claim.electorate(), means.servers(), means.together()))
                      : failover.carryOn(progress));
      case UNPROVED -> {
        if (progress.upstreams().isEmpty()) {
          // A promotion may be lost with it: the rules for standbys that were left cut mind that.
          String reason = "the standbys are cut, and the record of that is lost";
          state.carryOut(claim, open, failover -> failover.giveWay(progress, "proof-lost", reason));
          break;
        }
        state.carryOut(claim.knowing(true), open, failover -> failover.carryOnUnproved(progress));
        if (!state.isAt(claim)) {
          // Its standbys have their upstream back, and bear witness once they tried it.
          state.retry().backOffToMax();
        }
      }
      case ALIVE -> {
        String reason = seen.diagnosis().evidence();
        state.carryOut(
            claim, open, failover -> failover.giveUp(progress, Failover.PRIMARY_BACK, reason));
      }
      case OPEN -> {
        return later(claim);
      }
    }
    attempt = null;
    return true;
  }

  /**
   * A promotion that was intended is finished, unless the cluster went on without it: nobody was at
   * it, maybe for hours.
   *
   * @return empty while that cannot be told
   */
  private Optional<SupervisedCluster.Course> onwards(
      Claim claim, Progress progress, ClusterObserved before) throws InterruptedException {
    if (isKeptOut(progress, before.observations())) {
      String reason = "whoever was to be promoted was held back, and took no writes";
      return Optional.of(failover -> failover.giveWay(progress, "held-back", reason));
    }
    ClusterObserved seen = before;
    NodeObservations old = before.observations().node(claim.electorate().oldPrimary()).orElse(null);
    if (old != null && old.current().filter(WaitForNobody::fences).isPresent()) {
      // The last try may have opened it again.
      means.watches().look(before.observations().cluster().id(), List.of(old.node()), LOOK);
      seen = state.observed().orElse(before);
    }
    if (withoutIt(claim, progress, seen).isPresent()) {
      // The last looks may be from before the standbys were cut.
      long now = means.time().nanoTime();
      Cluster cluster = before.observations().cluster();
      means.watches().look(cluster.id(), cluster.nodes(), LOOK);
      seen = state.observed().orElse(before);
      Optional<SupervisedCluster.Course> without =
          withoutIt(claim, progress, heardSince(now, seen));
      if (without.isPresent() || withoutIt(claim, progress, seen).isPresent()) {
        return without;
      }
    }
    return mayStillServe(claim, progress, seen.observations())
        ? Optional.empty()
        : Optional.of(failover -> failover.carryOn(progress));
  }

  /**
   * Whether the one that was held back is gone, or left recovery behind its fence. It was fenced
   * before all got their upstream back, so that nobody's writes are there alone.
   */
  private boolean isKeptOut(Progress progress, ClusterObservations seen) {
    NodeId promoting = progress.promoting();
    return promoting != null
        && progress.heldBack()
        && (seen.node(promoting).isEmpty()
            || isGone(seen, promoting)
            || seen.node(promoting)
                .flatMap(NodeObservations::current)
                .filter(WaitForNobody::fences)
                .isPresent());
  }

  /**
   * Whether the old primary has yet to show that it is gone: it does not answer for the first time,
   * or whoever was held back for its sake does not.
   */
  private boolean mayStillServe(Claim claim, Progress progress, ClusterObservations seen) {
    NodeObservations old = seen.node(claim.electorate().oldPrimary()).orElse(null);
    ServerState chosen =
        progress
            .promotingNode()
            .flatMap(seen::node)
            .flatMap(NodeObservations::current)
            .orElse(null);
    if (old == null || claim.electorate().lifted(NOT_PROVED)) {
      return false;
    }
    boolean silent =
        old.failure()
                .filter(failed -> failed.kind().meaning() != FailureKind.Meaning.DEAD_AT_ONCE)
                .isPresent()
            && !isGone(seen, old.node().id());
    // Once it is gone for long the failover ends.
    return chosen == null ? progress.heldBack() : chosen.inRecovery() && silent;
  }

  private static ClusterObserved heardSince(long nanos, ClusterObserved seen) {
    List<NodeObservations> fresh =
        seen.observations().nodes().stream()
            .filter(node -> node.answeredSince(nanos) || node.rejectedSince(nanos))
            .toList();
    Cluster cluster = seen.observations().cluster();
    return new ClusterObserved(new ClusterObservations(cluster, fresh), seen.diagnosis());
  }

  /**
   * How it ends where whoever was chosen answers and has taken no writes, and another node takes
   * them, or it has an upstream by now, with which nobody promotes it ({@link Servers#promote}).
   */
  private Optional<SupervisedCluster.Course> withoutIt(
      Claim claim, Progress progress, ClusterObserved seen) {
    NodeObservations chosen =
        progress.promotingNode().flatMap(seen.observations()::node).orElse(null);
    ServerState its = chosen == null ? null : chosen.current().orElse(null);
    if (chosen == null || its == null || !(its.inRecovery() || WaitForNobody.fences(its))) {
      return Optional.empty();
    }
    Node node = chosen.node();
    boolean follows = its.inRecovery() && its.hasUpstream();
    boolean fenced = WaitForNobody.isIn(its.synchronousStandbyNames());
    String promoted = promotedInstead(claim, progress, seen.observations()).orElse(null);
    if (promoted != null) {
      String reason = promoted + " was promoted by hand, and " + node.name() + " was not";
      Node cut = follows || fenced ? null : node;
      return Optional.of(failover -> failover.leave(cut, "promoted-by-hand", reason));
    }
    NodeObservations old = seen.observations().node(claim.electorate().oldPrimary()).orElse(null);
    if (isBack(claim, progress, seen)) {
      String reason =
          "%s takes writes again, and %s was not promoted"
              .formatted(claim.electorate().oldPrimaryName(), node.name());
      boolean streams = follows && its.receiver() != null && its.receiver().streaming();
      if (its.inRecovery() && !streams) {
        return Optional.of(failover -> failover.holdBack(progress, node));
      }
      return Optional.of(failover ->
          its.inRecovery() && fenced
              ? failover.giveUp(progress, node, Failover.PRIMARY_BACK, reason)
              : failover.giveUp(progress, Failover.PRIMARY_BACK, reason));
    }
    String reason = node.name() + " was given an upstream before it was promoted";
    boolean answers = old != null && old.current().isPresent();
    return follows
        ? Optional.of(failover ->
            answers
                ? failover.giveUp(progress, "proof-lost", reason)
                : failover.giveWay(progress, "proof-lost", reason))
        : Optional.empty();
  }

  /** Another standby of then that takes writes. */
  private static Optional<String> promotedInstead(
      Claim claim, Progress progress, ClusterObservations seen) {
    return seen.nodes().stream()
        .filter(NodeObservations::takesWrites)
        .map(NodeObservations::node)
        .filter(node -> !node.id().equals(claim.electorate().oldPrimary()))
        .filter(node -> progress.upstreams().containsKey(node.id()))
        .map(Node::name)
        .findFirst();
  }

  /**
   * One whose writes do not come through may be what it was begun for. With its disk full, small
   * ones reach their commit and wait for the standbys that were cut.
   */
  private boolean isBack(Claim claim, Progress progress, ClusterObserved seen) {
    Kind kind = seen.diagnosis().kind();
    boolean orderedForThat =
        claim.electorate().order() != null
            && (kind == Kind.WRITES_STALLED || kind == Kind.COMMITS_STALLED);
    return !orderedForThat
        && seen.observations()
            .node(claim.electorate().oldPrimary())
            .filter(node -> node.takesWrites() || (Succession.letsUsNotIn(node) && !isFenced(node)))
            .isPresent()
        && stand(claim, progress, seen) == Stand.ALIVE;
  }

  private static boolean isFenced(NodeObservations node) {
    return node.lastKnown().filter(WaitForNobody::fences).isPresent();
  }

  private boolean later(Claim claim) {
    state.leave();
    waiting.compareAndSet(null, claim);
    return false;
  }

  /**
   * Whom somebody promoted by hand meanwhile. Once this failover means to promote one, that is the
   * one that counts, unless it is gone and people helped themselves after the primary's death.
   */
  private Optional<NodeObservations> usurper(Progress progress, ClusterObservations seen) {
    NodeId chosen = progress.promoting();
    if (chosen == null) {
      return Succession.usurper(seen);
    }
    return (isGone(seen, chosen) ? Succession.usurpers(seen) : Stream.<NodeObservations>empty())
        .filter(node -> Succession.roseWithoutPrimary(seen, node))
        .filter(node -> !node.node().id().equals(chosen))
        .findFirst();
  }

  /** What was proved once is not forgotten; a primary that answered then may refuse by now. */
  private static Claim proved(Claim claim, ClusterObserved seen) {
    return claim.electorate().mayLive()
        ? claim.knowing(Facts.mayLive(seen.observations(), seen.diagnosis()))
        : claim;
  }

  /**
   * It is finished or undone as soon as the primary answers. One whose primary died meanwhile goes
   * on as a failover, where that is proved and the primary got no writers back; otherwise its
   * standbys get their upstream back to bear witness, and what is done is decided anew.
   */
  private boolean resumeSwitchover(
      Claim claim, Progress progress, OpenIncident open, ClusterObserved before)
      throws InterruptedException {
    boolean undone = progress.promoting() != null && wasUndone(claim, progress);
    Progress known = undone ? progress.undone() : progress;
    ClusterObserved seen = state.observed().orElse(before);
    String promoted =
        undone ? promotedInstead(claim, progress, seen.observations()).orElse(null) : null;
    if (promoted != null) {
      String reason = promoted + " was promoted by hand: the old primary gets no writers back";
      state.carryOut(claim, open, failover -> failover.leave(null, "promoted-by-hand", reason));
      return true;
    }
    if (known.promoting() != null || answers(seen)) {
      String undoing = state.undoing(claim);
      state.switchOver(claim, open, switchover -> switchover.carryOn(known, undoing));
      return true;
    }
    Stand stand = stand(claim, known, seen);
    if (stand == Stand.DEAD && !undone) {
      state.carryOut(proved(claim, seen), open, failover -> failover.carryOn(known));
      return true;
    }
    if (stand == Stand.DEAD || stand == Stand.UNPROVED) {
      String reason = "the primary was lost in the switchover: " + seen.diagnosis().evidence();
      state.carryOut(claim, open, failover -> failover.giveWay(known, "proof-lost", reason));
      return true;
    }
    return later(claim);
  }

  /**
   * Whoever was promoted in vain has no way back, but where nobody was: the control database may
   * have recorded the promotion without answering, and the primary, or only the target, was given
   * back what it had ({@link Switchover}). What was seen before this observer led says nothing. A
   * target that is away by now was not promoted either where the primary has its writers back.
   */
  private boolean wasUndone(Claim claim, Progress progress) throws InterruptedException {
    long now = means.time().nanoTime();
    Cluster cluster = claim.electorate().cluster();
    List<Node> both =
        cluster.nodes().stream()
            .filter(node ->
                node.id().equals(progress.promoting())
                    || node.id().equals(claim.electorate().oldPrimary()))
            .toList();
    means.watches().look(cluster.id(), both, LOOK);
    List<NodeObservations> fresh =
        state.observed().stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .filter(node -> node.answeredSince(now))
            .toList();
    boolean written = fresh.stream().anyMatch(NodeObservations::takesWrites);
    return fresh.stream()
        .filter(node -> node.node().id().equals(progress.promoting()))
        .findFirst()
        .map(target ->
            target.current().stream()
                .anyMatch(state -> state.inRecovery() && (state.hasUpstream() || written)))
        .orElse(written);
  }

  /**
   * A primary that was quiesced answers, and takes no writes. One beside which another takes writes
   * has its own back already: what is left is to give the standbys their upstream.
   */
  private static boolean answers(ClusterObserved seen) {
    return switch (seen.diagnosis().kind()) {
      case HEALTHY,
          DEGRADED,
          COMMITS_STALLED,
          WRITES_STALLED,
          NO_PRIMARY,
          FOLLOWING,
          TWO_PRIMARIES ->
          true;
      case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE, PRIMARY_REJECTING, PRIMARY_DEAD, UNKNOWN ->
          false;
    };
  }

  private Stand stand(Claim claim, Progress progress, ClusterObserved seen) {
    Stand answering = claim.electorate().lifted(NOT_PROVED) ? Stand.DEAD : Stand.ALIVE;
    return switch (seen.diagnosis().kind()) {
      case HEALTHY, DEGRADED, COMMITS_STALLED, TWO_PRIMARIES -> Stand.ALIVE;
      case PRIMARY_REJECTING, PRIMARY_UNREACHABLE, NO_PRIMARY, FOLLOWING -> answering;
      case WRITES_STALLED ->
          policy(seen).onWritesStalled() == Response.FAIL_OVER && !seen.observations().lackRoom()
              ? Stand.DEAD
              : answering;
      case PRIMARY_DEAD -> counsel.agreed(seen) ? Stand.DEAD : unproved(claim, progress, seen);
      case PRIMARY_SUSPECTED -> unproved(claim, progress, seen);
      case UNKNOWN -> Stand.OPEN;
    };
  }

  private static Policy policy(ClusterObserved seen) {
    return seen.observations().cluster().policy();
  }

  private Stand unproved(Claim claim, Progress progress, ClusterObserved seen) {
    long now = means.time().nanoTime();
    Attempt since = attempt;
    if (since == null || !since.failover().equals(claim.id())) {
      since = new Attempt(claim.id(), now);
      attempt = since;
    }
    Duration limit = policy(seen).silenceLimit().plus(TESTIMONY);
    boolean asked = now - since.sinceNanos() >= limit.toNanos() && !progress.upstreams().isEmpty();
    return asked || Facts.nobodyIsLeftToAsk(seen.observations(), seen.diagnosis(), now)
        ? Stand.UNPROVED
        : Stand.OPEN;
  }
}
