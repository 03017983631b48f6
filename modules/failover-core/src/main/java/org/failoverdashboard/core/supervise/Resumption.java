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
 * Resumes a failover or switchover that was interrupted, on this or another instance.
 *
 * <p>Invariant: until a promotion intent is recorded, every guard still applies, and detached
 * standbys are no evidence that the primary has failed. After the intent, the promotion is
 * finished, unless the servers show that it never happened and the cluster continued without it.
 */
final class Resumption {
  /** Extra time after the silence limit for the remaining witnesses to respond. */
  private static final Duration TESTIMONY = Duration.ofSeconds(1);

  /** The timeout for probing the nodes. */
  private static final Duration LOOK = Duration.ofMillis(400);

  /** The override that waives proof of the primary's failure. */
  private static final String NOT_PROVED = "not-proved";

  private enum Stand {
    /** The primary's failure is confirmed again. */
    DEAD,
    /** The primary is reachable, or another node has replaced it. */
    ALIVE,
    /** The witnesses must be probed. */
    OPEN,
    /** The time is up, and some witnesses cannot provide evidence. */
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

  /** Queues a running failover. Returns false if this supervisor already holds its claim. */
  boolean offer(Claim claim) {
    state.recordedAsRunning(claim);
    boolean ours = state.isAt(claim);
    if (!ours) {
      waiting.set(claim);
    }
    return !ours;
  }

  /** Removes and returns the queued failover. */
  Optional<Claim> take() {
    return Optional.ofNullable(waiting.getAndSet(null));
  }

  /** Resumes the failover. Returns false if the witnesses must be probed first. */
  boolean resume(Claim claim, ClusterObserved seen) throws InterruptedException {
    OpenIncident open = state.carriedOn(claim);
    state.at(claim);
    try {
      Cluster cluster = seen.observations().cluster();
      if (cluster.term() > claim.term()) {
        String reason =
            "the cluster is in a later term, and the record that ended this failover was lost";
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
   * Reads the progress. Only this failover can publish a primary in its term, so a published node
   * was promoted, even if that record is lost.
   */
  private Progress progress(Claim claim, Cluster cluster) throws LedgerException {
    Progress recorded = means.records().progress(claim);
    NodeId published = cluster.term() == claim.term() ? cluster.primary() : null;
    return published == null || published.equals(claim.electorate().oldPrimary())
        ? recorded
        : new Progress(published, recorded.fencing(), recorded.upstreams());
  }

  /**
   * Ends the failover if its chosen standby is down and a user asks to adopt another node.
   *
   * @return whether ending it was attempted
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
      String reason =
          "a user named another primary, and the standby chosen for promotion is unavailable";
      state.carryOut(claim, open, failover -> failover.giveWay(progress, "adopted", reason));
      return true;
    } catch (LedgerException error) {
      means.errors().failed("read the progress of a failover", error);
      state.leave();
      return false;
    }
  }

  /**
   * Ends the failover of a cluster that has become monitor-only, without changing any server. The
   * other manager has already dealt with the state that it left.
   */
  void leave(Claim claim) throws InterruptedException {
    OpenIncident open = state.carriedOn(claim);
    state.at(claim);
    String reason = "another failover manager now controls the servers";
    state.carryOut(claim, open, failover -> failover.leave(null, "watched-only", reason));
  }

  private boolean isGone(ClusterObservations seen, NodeId node) {
    long limit = seen.cluster().policy().silenceLimit().toNanos();
    return seen.node(node).stream()
        .flatMapToLong(it -> it.unusableSince().stream())
        .anyMatch(since -> means.time().nanoTime() - since >= limit);
  }

  /**
   * Registers the recorded standbys as witnesses. An instance that started after the failure never
   * saw them stream from the primary.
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
          usurper.node().name()
              + " was promoted manually, so writes are not restored on the former primary";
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
          // A promotion record may be lost too. The rules for detached standbys allow for that.
          String reason = "the standbys are detached, and the record of that step was lost";
          state.carryOut(claim, open, failover -> failover.giveWay(progress, "proof-lost", reason));
          break;
        }
        state.carryOut(claim.knowing(true), open, failover -> failover.carryOnUnproved(progress));
        if (!state.isAt(claim)) {
          // The standbys are reattached, and become witnesses once they have tried to connect.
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
   * Finishes an intended promotion, unless the cluster continued without it during the
   * interruption.
   *
   * @return empty while the evidence is insufficient
   */
  private Optional<SupervisedCluster.Course> onwards(
      Claim claim, Progress progress, ClusterObserved before) throws InterruptedException {
    if (isKeptOut(progress, before.observations())) {
      String reason = "the promotion was stopped, and the chosen standby accepted no writes";
      return Optional.of(failover -> failover.giveWay(progress, "held-back", reason));
    }
    ClusterObserved seen = before;
    NodeObservations old = before.observations().node(claim.electorate().oldPrimary()).orElse(null);
    if (old != null && old.current().filter(WaitForNobody::fences).isPresent()) {
      // The previous attempt may have unfenced it.
      means.watches().look(before.observations().cluster().id(), List.of(old.node()), LOOK);
      seen = state.observed().orElse(before);
    }
    if (withoutIt(claim, progress, seen).isPresent()) {
      // The latest probes may predate detaching the standbys.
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
   * Returns whether the node whose promotion was stopped is down, or left recovery fenced. It was
   * fenced before the standbys were reattached, so it holds no writes of its own.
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
   * Returns whether the former primary may still serve clients: it has only just become
   * unresponsive, or the node whose promotion was stopped does not respond.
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
    // The failover ends once the node has been down for the silence limit.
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
   * Returns how to end the failover without a promotion. This applies if the chosen node responds
   * and has accepted no writes, and either another node accepts writes or the chosen node has an
   * upstream again, which prevents {@link Servers#promote}.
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
      String reason = promoted + " was promoted manually, and " + node.name() + " was not";
      Node cut = follows || fenced ? null : node;
      return Optional.of(failover -> failover.leave(cut, "promoted-by-hand", reason));
    }
    NodeObservations old = seen.observations().node(claim.electorate().oldPrimary()).orElse(null);
    if (isBack(claim, progress, seen)) {
      String reason =
          "%s accepts writes again, and %s was not promoted"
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

  /** Finds another former standby that accepts writes. */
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
   * Returns whether the former primary is usable again. Stalled writes may be the reason for this
   * failover: on a full disk, small transactions still reach their commit and wait for the detached
   * standbys.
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
   * Finds a manually promoted node. After a promotion intent, it counts only if the chosen node is
   * down and the manual promotion followed the primary's failure.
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

  /** Keeps earlier proof of the primary's failure, and adds any new proof. */
  private static Claim proved(Claim claim, ClusterObserved seen) {
    return claim.electorate().mayLive()
        ? claim.knowing(Facts.mayLive(seen.observations(), seen.diagnosis()))
        : claim;
  }

  /**
   * Finishes or rolls back a switchover once the primary responds. It continues as a failover if
   * the primary is confirmed dead and its writes were never restored. Otherwise the standbys are
   * reattached as witnesses, and the rules decide again.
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
      String reason =
          promoted + " was promoted manually, so writes are not restored on the former primary";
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
      String reason = "the primary failed during the switchover: " + seen.diagnosis().evidence();
      state.carryOut(claim, open, failover -> failover.giveWay(known, "proof-lost", reason));
      return true;
    }
    return later(claim);
  }

  /**
   * Returns whether the switchover was rolled back despite a promotion intent. The control database
   * may have committed the intent without responding, which makes {@link Switchover} roll back.
   * Only fresh probes count. An unavailable target was not promoted if the primary accepts writes
   * again.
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

  /** Returns whether the primary responds, even if it is quiesced or a second primary exists. */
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
