package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Resumes a failover or switchover that was interrupted, on this or another instance.
 *
 * <p>Invariant: until a promotion intent is recorded, every guard still applies, and detached
 * standbys are no evidence that the primary has failed. After the intent, the promotion is
 * finished, unless the servers show that it never happened and the cluster continued without it.
 */
final class FailoverResumer {
  /** Extra time after the silence limit for the remaining witnesses to respond. */
  private static final Duration WITNESS_TIMEOUT = Duration.ofSeconds(1);

  /** The timeout for probing the nodes. */
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(400);

  /** The override that waives proof of the primary's failure. */
  private static final String NOT_PROVED = "not-proved";

  private enum PrimaryEvidence {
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

  private final SupervisorContext supervisorContext;
  private final SupervisedCluster state;
  private final ClusterFailoverAdvisor counsel;
  private final AtomicReference<@Nullable FailoverClaim> waiting = new AtomicReference<>();
  private @Nullable Attempt attempt;

  /** The failover whose standbys are known to have streamed from its old primary. */
  private @Nullable UUID learnt;

  FailoverResumer(
      SupervisorContext supervisorContext,
      SupervisedCluster state,
      ClusterFailoverAdvisor counsel) {
    this.supervisorContext = supervisorContext;
    this.state = state;
    this.counsel = counsel;
  }

  /** Queues a running failover. Returns false if this supervisor already holds its claim. */
  boolean offer(FailoverClaim claim) {
    state.recordedAsRunning(claim);
    boolean ours = state.holdsClaim(claim);
    if (!ours) {
      waiting.set(claim);
    }
    return !ours;
  }

  /** Removes and returns the queued failover. */
  Optional<FailoverClaim> take() {
    return Optional.ofNullable(waiting.getAndSet(null));
  }

  /** Resumes the failover. Returns false if the witnesses must be probed first. */
  boolean resume(FailoverClaim claim, ClusterObserved seen) throws InterruptedException {
    OpenIncident open = state.resumeIncident(claim);
    state.takeClaim(claim);
    try {
      Cluster cluster = seen.observations().cluster();
      if (cluster.term() > claim.term()) {
        String reason =
            "the cluster is in a later term, and the record that ended this failover was lost";
        state.execute(
            claim, open, failover -> failover.abandonWithoutRollback(null, "term-lost", reason));
        return true;
      }
      return resume(claim, progress(claim, cluster), open, seen);
    } catch (FailoverLogException notNow) {
      state.releaseClaim();
      state.blocked(open, "no-progress", notNow.reason());
      return true;
    }
  }

  /**
   * Reads the progress. Only this failover can publish a primary in its term, so a published node
   * was promoted, even if that record is lost.
   */
  private FailoverProgress progress(FailoverClaim claim, Cluster cluster)
      throws FailoverLogException {
    FailoverProgress recorded = supervisorContext.records().progress(claim);
    NodeId published = cluster.term() == claim.term() ? cluster.primary() : null;
    return published == null || published.equals(claim.electorate().oldPrimary())
        ? recorded
        : new FailoverProgress(published, recorded.fencing(), recorded.upstreams());
  }

  /**
   * Ends the failover if its chosen standby is down and a user asks to adopt another node.
   *
   * @return whether ending it was attempted
   */
  boolean yieldToAdoption(FailoverClaim claim, NodeId named, ClusterObserved seen)
      throws InterruptedException {
    try {
      FailoverProgress progress = supervisorContext.records().progress(claim);
      NodeId chosen = progress.promoting();
      if (chosen == null || chosen.equals(named) || !isGone(seen.observations(), chosen)) {
        return false;
      }
      OpenIncident open = state.resumeIncident(claim);
      state.takeClaim(claim);
      String reason =
          "a user named another primary, and the standby chosen for promotion is unavailable";
      state.execute(
          claim, open, failover -> failover.yieldToExternalPromotion(progress, "adopted", reason));
      return true;
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("read the progress of a failover", error);
      state.releaseClaim();
      return false;
    }
  }

  /**
   * Ends the failover of a cluster that has become monitor-only, without changing any server. The
   * other manager has already dealt with the state that it left.
   */
  void yieldToOtherManager(FailoverClaim claim) throws InterruptedException {
    OpenIncident open = state.resumeIncident(claim);
    state.takeClaim(claim);
    String reason = "another failover manager now controls the servers";
    state.execute(
        claim, open, failover -> failover.abandonWithoutRollback(null, "watched-only", reason));
  }

  private boolean isGone(ClusterObservations seen, NodeId node) {
    long limit = seen.cluster().policy().silenceLimit().toNanos();
    return seen.node(node).stream()
        .flatMapToLong(it -> it.unusableSince().stream())
        .anyMatch(since -> supervisorContext.time().nanoTime() - since >= limit);
  }

  /**
   * Registers the recorded standbys as witnesses. An instance that started after the failure never
   * saw them stream from the primary.
   */
  private void registerWitnesses(FailoverClaim claim, ClusterObservations seen) {
    NodeObservations old = seen.node(claim.electorate().oldPrimary()).orElse(null);
    if (old == null || old.lastAnswer() != null || claim.id().equals(learnt)) {
      return;
    }
    learnt = claim.id();
    for (Node standby : claim.electorate().standbys()) {
      HostPort from = old.node().replicationAddress();
      supervisorContext.monitors().recordStreaming(seen.cluster().id(), standby.id(), from);
    }
  }

  private boolean resume(
      FailoverClaim claim, FailoverProgress progress, OpenIncident open, ClusterObserved seen)
      throws InterruptedException {
    registerWitnesses(claim, seen.observations());
    boolean looksItself = claim.target() != null && progress.promoting() != null;
    if (!looksItself && !seen.observations().complete()) {
      return retryLater(claim);
    }
    NodeObservations usurper = manuallyPromoted(progress, seen.observations()).orElse(null);
    if (usurper != null) {
      String reason =
          usurper.node().name()
              + " was promoted manually, so writes are not restored on the former primary";
      state.execute(
          claim,
          open,
          failover -> failover.yieldToExternalPromotion(progress, "promoted-by-hand", reason));
      return true;
    }
    if (claim.target() != null) {
      return resumeSwitchover(claim, progress, open, seen);
    }
    if (progress.promoting() != null) {
      SupervisedCluster.FailoverAction failoverAction =
          continuePromotion(claim, progress, seen).orElse(null);
      if (failoverAction == null) {
        return retryLater(claim);
      }
      state.execute(claim, open, failoverAction);
      return true;
    }
    GuardVeto objection = counsel.currentVeto(claim.electorate()).orElse(null);
    if (objection != null) {
      String reason = objection.reason();
      state.execute(claim, open, failover -> failover.abort(progress, "vetoed", reason));
      return true;
    }
    switch (primaryStatus(claim, progress, seen)) {
      case DEAD ->
          state.execute(
              proved(claim, seen),
              open,
              failover ->
                  progress.equals(FailoverProgress.NONE)
                      ? failover.begin(
                          Failover.prefetchUpstreams(
                              claim.electorate(),
                              supervisorContext.servers(),
                              supervisorContext.together()))
                      : failover.resume(progress));
      case UNPROVED -> {
        if (progress.upstreams().isEmpty()) {
          // A promotion record may be lost too. The rules for detached standbys allow for that.
          String reason = "the standbys are detached, and the record of that step was lost";
          state.execute(
              claim,
              open,
              failover -> failover.yieldToExternalPromotion(progress, "proof-lost", reason));
          break;
        }
        state.execute(
            claim.withPrimaryMayLive(true),
            open,
            failover -> failover.resumeWithoutProof(progress));
        if (!state.holdsClaim(claim)) {
          // The standbys are reattached, and become witnesses once they have tried to connect.
          state.retry().backOffToMax();
        }
      }
      case ALIVE -> {
        String reason = seen.diagnosis().evidence();
        state.execute(
            claim, open, failover -> failover.abort(progress, Failover.PRIMARY_BACK, reason));
      }
      case OPEN -> {
        return retryLater(claim);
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
  private Optional<SupervisedCluster.FailoverAction> continuePromotion(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved before)
      throws InterruptedException {
    if (isKeptOut(progress, before.observations())) {
      String reason = "the promotion was stopped, and the chosen standby accepted no writes";
      return Optional.of(
          failover -> failover.yieldToExternalPromotion(progress, "held-back", reason));
    }
    ClusterObserved seen = before;
    NodeObservations old = before.observations().node(claim.electorate().oldPrimary()).orElse(null);
    if (old != null && old.current().filter(FencingStandbyNames::isFenced).isPresent()) {
      // The previous attempt may have unfenced it.
      supervisorContext
          .monitors()
          .probeNow(before.observations().cluster().id(), List.of(old.node()), PROBE_TIMEOUT);
      seen = state.observed().orElse(before);
    }
    if (endWithoutPromotion(claim, progress, seen).isPresent()) {
      // The latest probes may predate detaching the standbys.
      long now = supervisorContext.time().nanoTime();
      Cluster cluster = before.observations().cluster();
      supervisorContext.monitors().probeNow(cluster.id(), cluster.nodes(), PROBE_TIMEOUT);
      seen = state.observed().orElse(before);
      Optional<SupervisedCluster.FailoverAction> without =
          endWithoutPromotion(claim, progress, heardSince(now, seen));
      if (without.isPresent() || endWithoutPromotion(claim, progress, seen).isPresent()) {
        return without;
      }
    }
    return mayStillServe(claim, progress, seen.observations())
        ? Optional.empty()
        : Optional.of(failover -> failover.resume(progress));
  }

  /**
   * Returns whether the node whose promotion was stopped is down, or left recovery fenced. It was
   * fenced before the standbys were reattached, so it holds no writes of its own.
   */
  private boolean isKeptOut(FailoverProgress progress, ClusterObservations seen) {
    NodeId promoting = progress.promoting();
    return promoting != null
        && progress.heldBack()
        && (seen.node(promoting).isEmpty()
            || isGone(seen, promoting)
            || seen.node(promoting)
                .flatMap(NodeObservations::current)
                .filter(FencingStandbyNames::isFenced)
                .isPresent());
  }

  /**
   * Returns whether the former primary may still serve clients: it has only just become
   * unresponsive, or the node whose promotion was stopped does not respond.
   */
  private boolean mayStillServe(
      FailoverClaim claim, FailoverProgress progress, ClusterObservations seen) {
    NodeObservations old = seen.node(claim.electorate().oldPrimary()).orElse(null);
    ServerState chosen =
        progress
            .promotingNode()
            .flatMap(seen::node)
            .flatMap(NodeObservations::current)
            .orElse(null);
    if (old == null || claim.electorate().isOverridden(NOT_PROVED)) {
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
            .filter(node -> node.respondedSince(nanos) || node.rejectedSince(nanos))
            .toList();
    Cluster cluster = seen.observations().cluster();
    return new ClusterObserved(new ClusterObservations(cluster, fresh), seen.diagnosis());
  }

  /**
   * Returns how to end the failover without a promotion. This applies if the chosen node responds
   * and has accepted no writes, and either another node accepts writes or the chosen node has an
   * upstream again, which prevents {@link NodeOperations#promote}.
   */
  private Optional<SupervisedCluster.FailoverAction> endWithoutPromotion(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved seen) {
    NodeObservations chosen =
        progress.promotingNode().flatMap(seen.observations()::node).orElse(null);
    ServerState its = chosen == null ? null : chosen.current().orElse(null);
    if (chosen == null || its == null || !(its.inRecovery() || FencingStandbyNames.isFenced(its))) {
      return Optional.empty();
    }
    Node node = chosen.node();
    boolean follows = its.inRecovery() && its.hasUpstream();
    boolean fenced = FencingStandbyNames.isFencingValue(its.synchronousStandbyNames());
    String promoted = promotedInstead(claim, progress, seen.observations()).orElse(null);
    if (promoted != null) {
      String reason = promoted + " was promoted manually, and " + node.name() + " was not";
      Node cut = follows || fenced ? null : node;
      return Optional.of(
          failover -> failover.abandonWithoutRollback(cut, "promoted-by-hand", reason));
    }
    NodeObservations old = seen.observations().node(claim.electorate().oldPrimary()).orElse(null);
    if (isBack(claim, progress, seen)) {
      String reason =
          "%s accepts writes again, and %s was not promoted"
              .formatted(claim.electorate().oldPrimaryName(), node.name());
      boolean streams = follows && its.receiver() != null && its.receiver().streaming();
      if (its.inRecovery() && !streams) {
        return Optional.of(failover -> failover.cancelPromotion(progress, node));
      }
      return Optional.of(failover ->
          its.inRecovery() && fenced
              ? failover.abort(progress, node, Failover.PRIMARY_BACK, reason)
              : failover.abort(progress, Failover.PRIMARY_BACK, reason));
    }
    String reason = node.name() + " was given an upstream before it was promoted";
    boolean answers = old != null && old.current().isPresent();
    return follows
        ? Optional.of(failover ->
            answers
                ? failover.abort(progress, "proof-lost", reason)
                : failover.yieldToExternalPromotion(progress, "proof-lost", reason))
        : Optional.empty();
  }

  /** Finds another former standby that accepts writes. */
  private static Optional<String> promotedInstead(
      FailoverClaim claim, FailoverProgress progress, ClusterObservations seen) {
    return seen.nodes().stream()
        .filter(NodeObservations::acceptsWrites)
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
  private boolean isBack(FailoverClaim claim, FailoverProgress progress, ClusterObserved seen) {
    Kind kind = seen.diagnosis().kind();
    boolean orderedForThat =
        claim.electorate().order() != null
            && (kind == Kind.WRITES_STALLED || kind == Kind.COMMITS_STALLED);
    return !orderedForThat
        && seen.observations()
            .node(claim.electorate().oldPrimary())
            .filter(node ->
                node.acceptsWrites() || (SuccessorDetector.rejectsProbes(node) && !isFenced(node)))
            .isPresent()
        && primaryStatus(claim, progress, seen) == PrimaryEvidence.ALIVE;
  }

  private static boolean isFenced(NodeObservations node) {
    return node.lastKnown().filter(FencingStandbyNames::isFenced).isPresent();
  }

  private boolean retryLater(FailoverClaim claim) {
    state.releaseClaim();
    waiting.compareAndSet(null, claim);
    return false;
  }

  /**
   * Finds a manually promoted node. After a promotion intent, it counts only if the chosen node is
   * down and the manual promotion followed the primary's failure.
   */
  private Optional<NodeObservations> manuallyPromoted(
      FailoverProgress progress, ClusterObservations seen) {
    NodeId chosen = progress.promoting();
    if (chosen == null) {
      return SuccessorDetector.externallyPromoted(seen);
    }
    return (isGone(seen, chosen)
            ? SuccessorDetector.allExternallyPromoted(seen)
            : Stream.<NodeObservations>empty())
        .filter(node -> SuccessorDetector.promotedAfterPrimaryLoss(seen, node))
        .filter(node -> !node.node().id().equals(chosen))
        .findFirst();
  }

  /** Keeps earlier proof of the primary's failure, and adds any new proof. */
  private static FailoverClaim proved(FailoverClaim claim, ClusterObserved seen) {
    return claim.electorate().mayLive()
        ? claim.withPrimaryMayLive(DecisionFacts.mayLive(seen.observations(), seen.diagnosis()))
        : claim;
  }

  /**
   * Finishes or rolls back a switchover once the primary responds. It continues as a failover if
   * the primary is confirmed dead and its writes were never restored. Otherwise the standbys are
   * reattached as witnesses, and the rules decide again.
   */
  private boolean resumeSwitchover(
      FailoverClaim claim, FailoverProgress progress, OpenIncident open, ClusterObserved before)
      throws InterruptedException {
    boolean undone = progress.promoting() != null && wasUndone(claim, progress);
    FailoverProgress known = undone ? progress.withoutPromotion() : progress;
    ClusterObserved seen = state.observed().orElse(before);
    String promoted =
        undone ? promotedInstead(claim, progress, seen.observations()).orElse(null) : null;
    if (promoted != null) {
      String reason =
          promoted + " was promoted manually, so writes are not restored on the former primary";
      state.execute(
          claim,
          open,
          failover -> failover.abandonWithoutRollback(null, "promoted-by-hand", reason));
      return true;
    }
    if (known.promoting() != null || answers(seen)) {
      String undoing = state.rollback(claim);
      state.switchOver(claim, open, switchover -> switchover.resume(known, undoing));
      return true;
    }
    PrimaryEvidence primaryEvidence = primaryStatus(claim, known, seen);
    if (primaryEvidence == PrimaryEvidence.DEAD && !undone) {
      state.execute(proved(claim, seen), open, failover -> failover.resume(known));
      return true;
    }
    if (primaryEvidence == PrimaryEvidence.DEAD || primaryEvidence == PrimaryEvidence.UNPROVED) {
      String reason = "the primary failed during the switchover: " + seen.diagnosis().evidence();
      state.execute(
          claim, open, failover -> failover.yieldToExternalPromotion(known, "proof-lost", reason));
      return true;
    }
    return retryLater(claim);
  }

  /**
   * Returns whether the switchover was rolled back despite a promotion intent. The control database
   * may have committed the intent without responding, which makes {@link Switchover} roll back.
   * Only fresh probes count. An unavailable target was not promoted if the primary accepts writes
   * again.
   */
  private boolean wasUndone(FailoverClaim claim, FailoverProgress progress)
      throws InterruptedException {
    long now = supervisorContext.time().nanoTime();
    Cluster cluster = claim.electorate().cluster();
    List<Node> both =
        cluster.nodes().stream()
            .filter(node ->
                node.id().equals(progress.promoting())
                    || node.id().equals(claim.electorate().oldPrimary()))
            .toList();
    supervisorContext.monitors().probeNow(cluster.id(), both, PROBE_TIMEOUT);
    List<NodeObservations> fresh =
        state.observed().stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .filter(node -> node.respondedSince(now))
            .toList();
    boolean written = fresh.stream().anyMatch(NodeObservations::acceptsWrites);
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

  private PrimaryEvidence primaryStatus(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved seen) {
    PrimaryEvidence answering =
        claim.electorate().isOverridden(NOT_PROVED) ? PrimaryEvidence.DEAD : PrimaryEvidence.ALIVE;
    return switch (seen.diagnosis().kind()) {
      case HEALTHY, DEGRADED, COMMITS_STALLED, TWO_PRIMARIES -> PrimaryEvidence.ALIVE;
      case PRIMARY_REJECTING, PRIMARY_UNREACHABLE, NO_PRIMARY, FOLLOWING -> answering;
      case WRITES_STALLED ->
          policy(seen).onWritesStalled() == FailureResponse.FAIL_OVER
                  && !seen.observations().primaryOutOfSpace()
              ? PrimaryEvidence.DEAD
              : answering;
      case PRIMARY_DEAD ->
          counsel.hasRequiredVotes(seen) ? PrimaryEvidence.DEAD : unproved(claim, progress, seen);
      case PRIMARY_SUSPECTED -> unproved(claim, progress, seen);
      case UNKNOWN -> PrimaryEvidence.OPEN;
    };
  }

  private static Policy policy(ClusterObserved seen) {
    return seen.observations().cluster().policy();
  }

  private PrimaryEvidence unproved(
      FailoverClaim claim, FailoverProgress progress, ClusterObserved seen) {
    long now = supervisorContext.time().nanoTime();
    Attempt since = attempt;
    if (since == null || !since.failover().equals(claim.id())) {
      since = new Attempt(claim.id(), now);
      attempt = since;
    }
    Duration limit = policy(seen).silenceLimit().plus(WITNESS_TIMEOUT);
    boolean asked = now - since.sinceNanos() >= limit.toNanos() && !progress.upstreams().isEmpty();
    return asked || DecisionFacts.allWitnessesDetached(seen.observations(), seen.diagnosis(), now)
        ? PrimaryEvidence.UNPROVED
        : PrimaryEvidence.OPEN;
  }
}
