package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.SwitchoverForecast;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.PrimaryShutdown;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.SwitchoverOptions;
import org.failoverdashboard.core.readiness.SwitchoverChecks;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Holds one cluster's pending operation, executes switchovers and records refusals. */
public final class OperationRunner {
  /** From this round trip on, logins and transfers lengthen a switchover noticeably. */
  private static final Duration DISTANT_ROUND_TRIP = Duration.ofMillis(20);

  private static final int ROUND_TRIP_SAMPLES = 3;
  static final Duration MISSED_PROBE_GRACE = Duration.ofSeconds(6);

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final SupervisedCluster supervisedCluster;
  private final PreflightChecks preflightChecks;
  private final AtomicReference<@Nullable PendingOperation> queuedOperation =
      new AtomicReference<>();

  public OperationRunner(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      SupervisedCluster supervisedCluster,
      PreflightChecks preflightChecks) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.supervisedCluster = supervisedCluster;
    this.preflightChecks = preflightChecks;
  }

  /** Queues an operation. Any thread may call this, also repeatedly. */
  public void offer(PendingOperation operation) {
    queuedOperation.set(operation);
  }

  /** Removes and returns the queued operation. It is queued again while it is stored as pending. */
  public Optional<PendingOperation> take() {
    return Optional.ofNullable(queuedOperation.getAndSet(null));
  }

  /** Returns the queued operation if it is an adoption. */
  public Optional<PendingOperation> pendingAdoption() {
    return Optional.ofNullable(queuedOperation.get())
        .filter(it -> it.kind() == PendingOperation.Kind.ADOPT);
  }

  /** Records that the operation is refused. */
  public void refuse(PendingOperation operation, Decision decision, long token) {
    try {
      supervisorContext.records().recordResult(operation, decision, token);
      supervisedCluster.refused(operation, decision);
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record a refused operation", error);
      // The operation stays pending, and is retried until it expires.
    }
  }

  private static Decision decide(
      PendingOperation operation, DecisionSnapshot snapshot, Readiness readiness) {
    return operation.kind() == PendingOperation.Kind.DRILL
        ? SwitchoverRules.drill(snapshot, operation.target(), readiness, operation.overrides())
        : SwitchoverRules.decide(snapshot, operation.target(), readiness, operation.overrides());
  }

  /** Checks readiness before writes are stopped, then executes the switchover. */
  public void switchOver(PendingOperation operation, ClusterObserved observed)
      throws InterruptedException {
    if (missedOnlyAProbe(observed.observations())) {
      return; // The operation stays pending.
    }
    Readiness readiness = preflightChecks.forSwitchover(observed);
    long token = supervisorContext.leadership().token();
    DecisionSnapshot snapshot = snapshotFactory.snapshot(observed);
    Decision decision = decide(operation, snapshot, readiness);
    PreFailoverTopology preFailoverTopology = DecisionFacts.topology(snapshot).orElse(null);
    if (decision.outcome() != DecisionOutcome.SWITCH_OVER || preFailoverTopology == null) {
      refuse(operation, decision, token);
      return;
    }
    if (!preflightChecks.claimOwnership(observed).isOurs()) {
      return; // The next attempt refuses the operation with the reason.
    }
    Cluster cluster = observed.observations().cluster();
    Node target = cluster.node(Objects.requireNonNull(decision.subject())).orElseThrow();
    SwitchoverPlan plan = SwitchoverPlan.of(snapshot.observations(), target);
    boolean distant = isDistant(cluster.node(preFailoverTopology.oldPrimary()).orElseThrow(), plan);
    PrimaryShutdown shutdown =
        CleanShutdown.create(
            supervisorContext, observed.observations(), target, readiness, distant);
    SlotHandover slots;
    try {
      slots =
          supervisorContext
              .slots()
              .prepare(
                  cluster,
                  target,
                  operation.overrides().contains(SwitchoverChecks.LOGICAL_SLOT_LOSS.id()));
    } catch (NodeOperationException error) {
      refuse(
          operation,
          toRefusal(SwitchoverChecks.LOGICAL_SLOT_LOSS.id(), decision, error.reason()),
          token);
      return;
    }
    SwitchoverEnvironment environment =
        new SwitchoverEnvironment(
            supervisorContext,
            cluster,
            target,
            reason -> refuse(operation, toRefusal(decision, reason), token));
    Duration followerRoundTrip =
        new SwitchoverForecast(snapshot.observations(), plan).followerRoundTrip();
    SwitchoverOptions options =
        new SwitchoverOptions(
            plan,
            operation.overrides(),
            operation.pauseLimit(),
            distant && followerRoundTrip.compareTo(DISTANT_ROUND_TRIP) >= 0,
            slots,
            shutdown,
            environment);
    try (slots) {
      UUID incidentId = supervisorContext.emitter().newId();
      FailoverClaim claim =
          supervisorContext
              .records()
              .claim(operation.id(), incidentId, preFailoverTopology, decision, token);
      supervisedCluster.takeClaim(claim);
      supervisedCluster.switchOver(
          claim,
          supervisedCluster.openRequestedIncident(operation, decision, claim),
          switchover -> switchover.begin(options));
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("start a switchover", error);
      // The operation stays pending, and is retried until it expires.
    } finally {
      environment.resumeClients();
    }
  }

  /** On a link that loses packets, a probe can time out while the standbys keep receiving WAL. */
  private boolean missedOnlyAProbe(ClusterObservations cluster) {
    return cluster
        .primary()
        .filter(
            it -> it.failure().filter(failed -> failed.kind() == FailureKind.TIMED_OUT).isPresent())
        .stream()
        .flatMapToLong(it -> it.unusableSince().stream())
        .anyMatch(since ->
            supervisorContext.nanoTime() - since < MISSED_PROBE_GRACE.toNanos()
                && cluster.others().stream().anyMatch(it -> it.receivedMessageSince(since)));
  }

  private boolean isDistant(Node primary, SwitchoverPlan plan) throws InterruptedException {
    List<Node> nodes =
        Stream.concat(Stream.of(primary, plan.target()), plan.followers().stream()).toList();
    return supervisorContext.together().begin(nodes, this::isDistant).await().containsValue(true);
  }

  /** A single slow response may come from a busy host. */
  private boolean isDistant(Node node) throws NodeOperationException {
    for (int sample = 0; sample < ROUND_TRIP_SAMPLES; sample++) {
      long startNanos = supervisorContext.nanoTime();
      supervisorContext.servers().walStatus(node);
      if (supervisorContext.nanoTime() - startNanos < DISTANT_ROUND_TRIP.toNanos()) {
        return false;
      }
    }
    return true;
  }

  /** Turns an accepted switchover into a refusal because of its poolers. */
  static Decision toRefusal(Decision acceptedDecision, String reason) {
    return toRefusal(SwitchoverRules.POOLER_RULE, acceptedDecision, reason);
  }

  private static Decision toRefusal(String rule, Decision acceptedDecision, String reason) {
    return new Decision(
        rule,
        DecisionOutcome.REFUSE,
        reason,
        acceptedDecision.subject(),
        acceptedDecision.candidates(),
        acceptedDecision.loss(),
        List.of(),
        List.of(),
        acceptedDecision.votes());
  }
}
