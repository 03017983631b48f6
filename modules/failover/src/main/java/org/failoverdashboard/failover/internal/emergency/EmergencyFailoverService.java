package org.failoverdashboard.failover.internal.emergency;

import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.EmergencyApproval;
import org.failoverdashboard.core.api.EmergencyRequest;
import org.failoverdashboard.core.api.EmergencyResponse;
import org.failoverdashboard.core.api.EmergencyResponse.Outcome;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.EmergencyRules;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.EmergencyApprovals;
import org.failoverdashboard.failover.internal.emergency.EmergencyRecord.Stage;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Checks an operator's request for a failover without the control database, and plans, starts or
 * resumes it.
 */
@SingletonBean
public record EmergencyFailoverService(
    EmergencyContext context,
    EmergencyReconciler reconciler,
    PreflightChecks readiness,
    ManagerClient managers,
    OwnershipStore ownership,
    PeerViews peers)
    implements EmergencyApprovals {
  /** Longer than the election of a control primary, after which a normal failover follows. */
  private static final Duration MIN_OUTAGE = Duration.ofSeconds(10);

  @Inject
  public EmergencyFailoverService {}

  /** Returns when the failover has ended. The caller must have checked the operator's authority. */
  public EmergencyResponse handle(EmergencyRequest request)
      throws InterruptedException, IOException {
    if (!awaitLastingOutage()) {
      return refused(
          "the control database is available, so a normal failover is possible. Use ./failover failover");
    }
    Cluster cluster = context.inventory().cluster(request.cluster()).orElse(null);
    if (cluster == null) {
      return new EmergencyResponse(
          Outcome.INVALID,
          "This instance knows no cluster %s. It knows: %s."
              .formatted(
                  request.cluster(),
                  context.inventory().clusters().stream().map(Cluster::name).limit(50).toList()));
    }
    Optional<String> error = validate(request, cluster);
    if (error.isPresent()) {
      return new EmergencyResponse(Outcome.INVALID, error.get());
    }
    Lock lock = context.journal().lockOf(cluster.id());
    if (!lock.tryLock(5, TimeUnit.SECONDS)) {
      return refused(
          "an emergency failover of this cluster is running. Run the command again to see its result");
    }
    try {
      return decide(request, context.freshSnapshot(cluster), context.journal().of(cluster.id()));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Optional<EmergencyApproval> pending(ClusterId id) {
    if (reconciler.outageDuration().compareTo(MIN_OUTAGE) < 0) {
      return Optional.empty();
    }
    return context
        .monitoring()
        .cluster(id)
        .filter(it -> it.diagnosis().kind().primaryLost() && it.observations().complete())
        .map(context.snapshots()::localSnapshot)
        .filter(it -> conflict(it).isEmpty())
        .map(it ->
            EmergencyRules.plan(
                it,
                new ManualFailoverRequest(
                    Actor.instance(context.monitoring().instanceName()), "", null, Set.of()),
                Set.of()))
        .map(plan -> applyOwnership(plan, readiness.cached(id)))
        .filter(EmergencyRules.Plan::needsApproval)
        .map(EmergencyRules::approval);
  }

  /**
   * A database whose commits hang counts as available until a statement times out, so only a lease
   * renewal ends the wait early.
   */
  private boolean awaitLastingOutage() throws InterruptedException {
    long deadline = context.time().nanoTime() + MIN_OUTAGE.multipliedBy(3).toNanos();
    while (!context.leadership().reachesDatabase() && context.time().nanoTime() - deadline < 0) {
      if (!context.isDatabaseAvailable()
          && reconciler.outageDuration().compareTo(MIN_OUTAGE) >= 0) {
        return true;
      }
      context.time().sleep(Duration.ofMillis(100));
    }
    return false;
  }

  private static Optional<String> validate(EmergencyRequest request, Cluster cluster) {
    if (request.target() != null && cluster.node(request.target()).isEmpty()) {
      return Optional.of("%s has no node %s.".formatted(cluster.name(), request.target()));
    }
    return request.overrides().stream()
        .filter(id -> !EmergencyRules.OVERRIDES.contains(id))
        .findFirst()
        .map(id -> "Unknown override %s. Use the IDs that the plan names.".formatted(id))
        .or(() ->
            ReasonValidator.violation(request.reason())
                .filter(_ -> !request.dryRun())
                .map(it -> "--reason " + it.reason() + "."));
  }

  private EmergencyResponse decide(
      EmergencyRequest request, DecisionSnapshot snapshot, List<EmergencyRecord> earlier)
      throws InterruptedException, IOException {
    if (!snapshot.observations().complete()) {
      return refused("this instance has not probed every node yet. Try again in a few seconds");
    }
    EmergencyRecord last = earlier.isEmpty() ? null : earlier.getLast();
    NodeObservations candidate =
        Optional.ofNullable(last)
            .map(it -> it.steps().candidate())
            .flatMap(snapshot.observations()::node)
            .orElse(null);
    if (last != null
        && candidate != null
        && (last.isPublished() ? candidate.acceptsWrites() : !streamsAgain(candidate))) {
      return resume(request, snapshot, last, candidate.node());
    }
    Optional<String> conflict = conflict(snapshot);
    return conflict.isPresent() ? refused(conflict.get()) : plan(request, snapshot, last);
  }

  private Optional<String> conflict(DecisionSnapshot snapshot) {
    return EmergencyRules.conflict(snapshot, null).or(() -> seenByPeer(snapshot.cluster()));
  }

  /** A standby with an upstream is not promoted, so the choice is made again. */
  static boolean streamsAgain(NodeObservations candidate) {
    return candidate
        .current()
        .filter(state -> state.inRecovery() && state.hasUpstream())
        .isPresent();
  }

  private Optional<String> seenByPeer(Cluster cluster) {
    return peers.all().stream()
        .filter(view ->
            view.cluster().equals(cluster.id())
                && view.age().compareTo(MIN_OUTAGE) < 0
                && view.diagnosis().primaryResponds())
        .map(view -> "instance %s reports: %s".formatted(view.instance(), view.evidence()))
        .findFirst();
  }

  private EmergencyResponse resume(
      EmergencyRequest request, DecisionSnapshot snapshot, EmergencyRecord entry, Node candidate)
      throws InterruptedException, IOException {
    if (request.target() != null && !request.target().equals(candidate.name())) {
      return refused(
          "an earlier emergency failover has chosen " + candidate.name() + ". Omit --target");
    }
    if (entry.steps().stage() == Stage.COMPLETED) {
      return new EmergencyResponse(
          Outcome.COMPLETED,
          "An emergency failover has already promoted %s. Its state: %s."
              .formatted(candidate.name(), snapshot.diagnosis().evidence()));
    }
    Optional<String> conflict = EmergencyRules.conflict(snapshot, candidate.id());
    if (conflict.isPresent()) {
      return refused(conflict.get());
    }
    if (request.dryRun()) {
      return new EmergencyResponse(
          Outcome.PLANNED,
          "Finish the earlier promotion of %s, and repoint the other standbys."
              .formatted(candidate.name()));
    }
    OpenIncident incident = incident(entry, snapshot, OptionalLong.empty());
    incident.markResumed();
    return new EmergencyAttempt(context, entry, entry.topology(snapshot.cluster()), incident)
        .run(
            manualRequest(request, snapshot.cluster()),
            request.overrides().contains(EmergencyRules.COMMIT_ALONE));
  }

  private EmergencyResponse plan(
      EmergencyRequest request, DecisionSnapshot snapshot, @Nullable EmergencyRecord last)
      throws InterruptedException, IOException {
    Cluster cluster = snapshot.cluster();
    Set<NodeId> detachedHere =
        last == null || last.isPublished() ? Set.of() : last.progress().upstreams().keySet();
    Readiness checks =
        readiness.recent(new ClusterObserved(snapshot.observations(), snapshot.diagnosis()));
    if (!ownership.known()) {
      readiness.invalidate(cluster.id());
    }
    EmergencyRules.Plan plan =
        applyOwnership(
            EmergencyRules.plan(snapshot, manualRequest(request, cluster), detachedHere), checks);
    Map<String, String> risks = plan.risks();
    Decision decision = plan.decision();
    if (decision.outcome() != DecisionOutcome.FAIL_OVER) {
      return refused("%s (rule %s)".formatted(decision.reason(), decision.rule()));
    }
    String text = describe(snapshot, decision, risks);
    List<String> missing =
        risks.keySet().stream().filter(id -> !request.overrides().contains(id)).toList();
    EmergencyApproval approval = EmergencyRules.approval(plan);
    boolean changed =
        request.approve() != null
            && !(request.approve().equals(approval.digest()) && missing.isEmpty());
    if (changed || (plan.needsApproval() && (request.target() == null || !missing.isEmpty()))) {
      return new EmergencyResponse(
          Outcome.REFUSED,
          "%s\n\nNothing was changed: %s. Make sure that the primary and the unreachable instances are stopped. To accept this plan, run:\n%s"
              .formatted(
                  text,
                  changed
                      ? "this plan differs from the approved one"
                      : "a failover to " + approval.target() + " needs approval",
                  approval.command()));
    }
    if (!missing.isEmpty()) {
      return new EmergencyResponse(
          Outcome.REFUSED,
          text
              + "\n\nNothing was changed. To accept these risks, add --override "
              + String.join(",", missing));
    }
    return request.dryRun()
        ? new EmergencyResponse(Outcome.PLANNED, text)
        : start(request, snapshot, plan, last);
  }

  /**
   * An instance that started during the outage lacks its installation's ID, so every ownership
   * marker looks foreign.
   */
  private EmergencyRules.Plan applyOwnership(EmergencyRules.Plan plan, Readiness checks) {
    if (!ownership.known()
        && checks.monitorOnly()
        && !managers.manages(plan.topology().cluster().id())
        && !checks.has(Trait.PREVENTS_OWNERSHIP)) {
      Map<String, String> risks = new LinkedHashMap<>(plan.risks());
      risks.put(
          EmergencyRules.OWNER_UNKNOWN,
          "this instance started without the control database, so it cannot check that its installation manages this cluster");
      return new EmergencyRules.Plan(plan.decision(), plan.topology(), risks);
    }
    return new EmergencyRules.Plan(
        ReadinessRules.permitted(plan.decision(), checks), plan.topology(), plan.risks());
  }

  private EmergencyResponse start(
      EmergencyRequest request,
      DecisionSnapshot snapshot,
      EmergencyRules.Plan plan,
      @Nullable EmergencyRecord last)
      throws InterruptedException, IOException {
    // The operator has accepted their absence, so no step waits for the unreachable standbys.
    PreFailoverTopology topology =
        plan.topology()
            .withMaintenance(
                snapshot.observations().others().stream()
                    .filter(it -> it.current().isEmpty())
                    .map(it -> it.node().id())
                    .collect(Collectors.toSet()));
    ManualFailoverRequest failoverRequest = Objects.requireNonNull(topology.request());
    EmergencyRecord unfinished = last == null || last.isPublished() ? null : last;
    long term =
        unfinished != null
            ? unfinished.term()
            : 1 + (last == null ? snapshot.cluster().term() : last.term());
    UUID id = unfinished == null ? context.emitter().newId() : unfinished.id();
    EmergencyRecord entry =
        new EmergencyRecord(
            id,
            context.emitter().newId(),
            snapshot.cluster().id(),
            term,
            context.time().now(),
            failoverRequest,
            new EmergencyRecord.FormerPrimary(
                topology.oldPrimary(),
                topology.database(),
                topology.position(),
                topology.timeline()),
            new EmergencyRecord.Steps(
                Stage.STARTED,
                unfinished == null ? List.of() : unfinished.steps().upstreams(),
                null,
                Lsn.ZERO));
    OpenIncident incident =
        incident(entry, snapshot, snapshot.primary().orElseThrow().unusableSince());
    incident.suspected(snapshot.diagnosis());
    Decision decision = plan.decision();
    incident.confirmed(
        snapshot.withRequest(failoverRequest),
        decision.with(
            decision.outcome(),
            "emergency failover %s; overrides: %s"
                .formatted(decision.reason(), new TreeSet<>(request.overrides()))));
    return new EmergencyAttempt(context, entry, topology, incident)
        .run(failoverRequest, request.overrides().contains(EmergencyRules.COMMIT_ALONE));
  }

  private OpenIncident incident(
      EmergencyRecord entry, DecisionSnapshot snapshot, OptionalLong startNanos) {
    Node former = snapshot.cluster().node(entry.former().node()).orElseThrow();
    return new OpenIncident(
            entry.incident(),
            snapshot.cluster().name(),
            former.name(),
            former.region(),
            startNanos,
            Actor.instance(context.monitoring().instanceName()),
            context.emitter())
        .withLeadership(() -> false);
  }

  private ManualFailoverRequest manualRequest(EmergencyRequest request, Cluster cluster) {
    return new ManualFailoverRequest(
        Actor.user(request.operator() + "@" + context.monitoring().instanceName()),
        request.reason().strip(),
        Optional.ofNullable(request.target()).flatMap(cluster::node).map(Node::id).orElse(null),
        request.overrides().stream()
            .filter(ManualFailoverRequest.OVERRIDABLE_GUARDS::contains)
            .collect(Collectors.toSet()));
  }

  private String describe(DecisionSnapshot snapshot, Decision decision, Map<String, String> risks) {
    PromotionCandidate best = decision.bestCandidate().orElseThrow();
    DataLoss loss = Objects.requireNonNull(decision.loss());
    String followers =
        EmergencyRules.followers(snapshot.observations(), best.node())
            .map(it -> it.node().name())
            .collect(Collectors.joining(", "));
    boolean fenceCommand =
        context.hooks().has(Hook.FENCE, snapshot.cluster()) && loss.splitBrainRisk().isPresent();
    return """
    Primary:    %s
    Fence:      detach the standbys, %sand make the primary read-only if it responds
    Promote:    %s, at %s
    Repoint:    %s
    Clients:    load balancers that ask this instance follow, and any route command runs; PgBouncer and DNS are not updated
    Data loss:  %s\
    """
            .formatted(
                snapshot.diagnosis().evidence(),
                fenceCommand ? "run the fence command, " : "",
                best.node().name(),
                best.position(),
                followers.isEmpty() ? "no standby" : followers,
                loss.describe())
        + risks.entrySet().stream()
            .map(it -> "\nRisk:       " + it.getKey() + ": " + it.getValue())
            .collect(Collectors.joining());
  }

  private static EmergencyResponse refused(String reason) {
    return new EmergencyResponse(Outcome.REFUSED, "Nothing was changed: " + reason + ".");
  }
}
