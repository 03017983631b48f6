package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.domain.ScheduleDecision;
import org.failoverdashboard.failover.domain.ScheduledFailback;
import org.failoverdashboard.failover.internal.operations.ScheduledSwitchoverStore.Stored;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Stores scheduled switchovers and submits them when they are due.
 *
 * <p>Invariant: one transaction submits the operation and ends the schedule entry, so a canceled
 * switchover never runs and any leader instance can continue. A refused operation is retried within
 * the window. A rolled-back one cancels the entry.
 */
@SingletonBean
public final class DefaultSwitchoverScheduler implements SwitchoverScheduler {

  private static final Actor SCHEDULE_ACTOR = Actor.rule("appointment");
  private static final Actor FAILBACK_ACTOR = Actor.rule("home");

  /** How often a batch of clusters is checked for a failback. */
  private static final Duration FAILBACK_CHECK_INTERVAL = Duration.ofSeconds(30);

  /** The retry delay after a refusal. Each attempt creates an operation and events. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

  private final Inventory inventory;
  private final MonitoringService monitoring;
  private final SnapshotFactory snapshotFactory;
  private final OperationPreview preview;
  private final ManagerClient managerClient;
  private final Leadership leadership;
  private final DefaultOperationService operations;
  private final SwitchoverPermission switchoverPermission;
  private final ScheduledSwitchoverStore store;
  private final EventEmitter emitter;

  private final Time time;

  private final StartedOperations started;

  /**
   * Knows the operations that this instance has started, even if the control database lost them.
   */
  @FunctionalInterface
  public interface StartedOperations {
    boolean hasBegun(UUID operationId);
  }

  /** The operation of each submitted switchover, in case the control database loses it. */
  private final Map<UUID, UUID> submittedOperations = new HashMap<>();

  /** When each requester was first seen without permission, in nanoseconds. */
  private final Map<UUID, Long> unauthorizedSince = new HashMap<>();

  /** The last refusal of each reopened switchover. */
  private final Map<UUID, Refusal> refusals = new HashMap<>();

  private record Refusal(String why, long atNanos) {}

  /** Selects the next batch of clusters to check for a failback. */
  private final RoundRobinBatcher failbackBatcher = new RoundRobinBatcher(20);

  private long lastFailbackCheckNanos;

  @Inject
  public DefaultSwitchoverScheduler(
      Inventory inventory,
      MonitoringService monitoring,
      SnapshotFactory snapshotFactory,
      OperationPreview preview,
      ManagerClient managerClient,
      Leadership leadership,
      DefaultOperationService operations,
      SwitchoverPermission switchoverPermission,
      ScheduledSwitchoverStore store,
      EventEmitter emitter,
      Time time,
      StartedOperations started) {
    this.inventory = inventory;
    this.monitoring = monitoring;
    this.snapshotFactory = snapshotFactory;
    this.preview = preview;
    this.managerClient = managerClient;
    this.leadership = leadership;
    this.operations = operations;
    this.switchoverPermission = switchoverPermission;
    this.store = store;
    this.emitter = emitter;

    this.time = time;
    this.started = started;
    this.lastFailbackCheckNanos = time.nanoTime();
  }

  @Override
  public UUID schedule(
      Request request,
      Actor actor,
      Set<String> responsibleUsers,
      @Nullable String idempotencyKey,
      @Nullable String previewDigest) {
    IdempotentRequest idempotency =
        new IdempotentRequest(
            actor, idempotencyKey, request.toString().replace(", overrides=[]]", "]"));
    Optional<UUID> existingId = store.findDuplicate(idempotency);
    if (existingId.isPresent()) {
      return existingId.get();
    }
    // A switchover to another cluster cannot be scheduled. Do not reveal that the cluster
    // exists.
    Cluster existingCluster = inventory.cluster(request.cluster()).orElse(null);
    if (existingCluster != null
        && request.target() != null
        && existingCluster.node(request.target()).isEmpty()) {
      throw new InvalidInputException(List.of(OperationService.unknownTarget(existingCluster)));
    }
    OperationService.DryRun dryRun = operations.preview(request.toOperation(), actor);
    validateRequest(request);
    PreviewDigest.require(previewDigest, dryRun.previewDigest(), "Cluster " + request.cluster());
    Decision decision = dryRun.decision();
    if (decision.outcome() != DecisionOutcome.SWITCH_OVER) {
      throw new InventoryConflictException(
          "",
          "The switchover was not scheduled, because it would be refused now: "
              + decision.reason()
              + ".");
    }
    Cluster cluster = inventory.cluster(request.cluster()).orElseThrow();
    UUID id = emitter.newId();
    String reason = ReasonValidator.required(request.reason());
    DomainEvent event =
        emitter.event(
            cluster.name(),
            "cluster.switchover_set",
            actor,
            reason,
            Map.of(
                "appointment", id.toString(),
                "target", request.target() == null ? "" : request.target(),
                "begins_at", request.at().toString(),
                "ends_at", request.at().plus(request.window()).toString()));
    return store.record(
        new ScheduledSwitchoverStore.Entry(id, cluster, request, idempotency, responsibleUsers),
        event);
  }

  private void validateRequest(Request request) {
    List<Violation> violations = new ArrayList<>();
    Instant now = time.now();
    if (request.at().isBefore(now) || request.at().isAfter(now.plus(MAX_LEAD_TIME))) {
      violations.add(
          new Violation(
              "at", "must be in the future, by at most %d days".formatted(MAX_LEAD_TIME.toDays())));
    }
    if (request.window().compareTo(MIN_WINDOW) < 0 || request.window().compareTo(MAX_WINDOW) > 0) {
      violations.add(
          new Violation(
              "window_minutes",
              "must be from %d to %d".formatted(MIN_WINDOW.toMinutes(), MAX_WINDOW.toMinutes())));
    }
    InvalidInputException.throwIfAny(violations);
  }

  @Override
  public void cancel(UUID id, Actor actor, @Nullable String rawReason) {
    String reason = ReasonValidator.required(rawReason);
    ScheduledSwitchover scheduledSwitchover =
        find(id)
            .orElseThrow(
                () -> new NotInInventoryException("There is no scheduled switchover " + id + "."));
    String outcome = "canceled by " + actor.name() + ": " + reason;
    if (!cancel(scheduledSwitchover, ScheduledSwitchover.State.TO_COME, actor, reason, outcome)
        && find(id).filter(it -> it.state() == ScheduledSwitchover.State.KEPT).isPresent()) {
      throw new InventoryConflictException(
          "", "The switchover has already been submitted and cannot be canceled.");
    }
  }

  /** Returns false unless the switchover was in the expected state. */
  private boolean cancel(
      ScheduledSwitchover scheduled,
      ScheduledSwitchover.State expected,
      Actor actor,
      String reason,
      String outcome) {
    DomainEvent event =
        emitter.event(
            scheduled.cluster(),
            "cluster.switchover_called_off",
            actor,
            reason,
            Map.of(
                "appointment",
                scheduled.id().toString(),
                "begins_at",
                scheduled.beginsAt().toString()));
    return store.cancel(scheduled.id(), expected, outcome, event);
  }

  private void cancelRolledBack(ScheduledSwitchover scheduledSwitchover) {
    Operation operation =
        Optional.ofNullable(scheduledSwitchover.operation())
            .flatMap(operations::operation)
            .orElseThrow();
    // Patroni says in its own words how far it came.
    String reason =
        (operation.term() == null ? "" : "it started and was rolled back: ") + operation.outcome();
    cancel(scheduledSwitchover, ScheduledSwitchover.State.KEPT, SCHEDULE_ACTOR, reason, reason);
  }

  @Override
  public Optional<ScheduledSwitchover> find(UUID id) {
    return store.read(ScheduledSwitchoverStore.BY_ID_CLAUSE, id).stream()
        .map(this::withObstacle)
        .findFirst();
  }

  @Override
  public List<ScheduledSwitchover> all() {
    return store.read(ScheduledSwitchoverStore.ALL_CLAUSE).stream()
        .map(this::withObstacle)
        .toList();
  }

  /**
   * Submits due switchovers and cancels impossible ones, on the leader instance. Called every
   * second.
   */
  public void reconcile() {
    if (!leadership.leading()) {
      unauthorizedSince.clear();
      refusals.clear();
      return;
    }
    long now = time.nanoTime();
    store
        .reopen()
        .forEach(
            reopened -> refusals.put(reopened.getKey(), new Refusal(reopened.getValue(), now)));
    for (Stored rolledBackSwitchover : store.read(ScheduledSwitchoverStore.ROLLED_BACK_SQL)) {
      cancelRolledBack(rolledBackSwitchover.switchover());
    }
    List<Stored> pendingSwitchovers = store.read(ScheduledSwitchoverStore.PENDING_CLAUSE);
    List<UUID> ids = pendingSwitchovers.stream().map(stored -> stored.switchover().id()).toList();
    unauthorizedSince.keySet().retainAll(ids);
    refusals.keySet().retainAll(ids);
    for (Stored stored : pendingSwitchovers) {
      reconcileSwitchover(stored, now);
    }
    if (now - lastFailbackCheckNanos >= FAILBACK_CHECK_INTERVAL.toNanos()) {
      lastFailbackCheckNanos = now;
      for (ClusterObserved observed :
          failbackBatcher.next(
              monitoring.all(), candidate -> candidate.observations().cluster().id())) {
        ScheduledFailback failback =
            ScheduledFailback.of(
                    observed.observations(), snapshotFactory.closed(), time.now(), time.nanoTime())
                .orElse(null);
        // Scheduling connects to all servers, so skip it if the target is down.
        if (failback != null
            && isResponding(observed, failback.target())
            && mayFailBack(observed.observations().cluster().id())) {
          Submission.of(
              () -> schedule(failback.request(), FAILBACK_ACTOR, Set.of(), failback.key(), null));
        }
      }
    }
  }

  private boolean mayFailBack(ClusterId cluster) {
    return !monitoring.isNetworkDegraded(cluster)
        && !operations.reader().recentlyEvacuated().contains(cluster);
  }

  private static boolean isResponding(ClusterObserved observed, Node node) {
    return observed.observations().node(node.id()).flatMap(NodeObservations::current).isPresent();
  }

  private void reconcileSwitchover(Stored stored, long now) {
    ScheduledSwitchover scheduledSwitchover = stored.switchover();
    UUID operationId = submittedOperations.get(scheduledSwitchover.id());
    if (operationId != null && started.hasBegun(operationId)) {
      store.restoreSubmitted(scheduledSwitchover.id());
      return;
    }
    String denialReason = denialReason(scheduledSwitchover);
    if (denialReason == null) {
      unauthorizedSince.remove(scheduledSwitchover.id());
    }
    long deniedSinceNanos =
        denialReason == null
            ? now
            : unauthorizedSince.computeIfAbsent(scheduledSwitchover.id(), _ -> now);
    ScheduleDecision scheduleDecision =
        ScheduleDecision.of(
            stored.window(),
            obstacleOrRefusal(stored, now),
            denialReason,
            Duration.ofNanos(now - deniedSinceNanos));
    if (scheduleDecision.callOff() != null) {
      cancel(
          scheduledSwitchover,
          ScheduledSwitchover.State.TO_COME,
          SCHEDULE_ACTOR,
          scheduleDecision.callOff(),
          scheduleDecision.callOff());
    }
    if (scheduleDecision.submit()) {
      submitSwitchover(stored);
    }
  }

  /** A recent refusal delays the retry, and is the reported reason when the window ends. */
  private @Nullable String obstacleOrRefusal(Stored stored, long now) {
    String obstacle = findObstacle(stored);
    Refusal refusal = refusals.get(stored.switchover().id());
    return obstacle == null
            && refusal != null
            && (stored.window() == ScheduleDecision.Window.OVER
                || now - refusal.atNanos() < RETRY_DELAY.toNanos())
        ? refusal.why()
        : obstacle;
  }

  /** Returns why the requester may no longer switch over, or null. */
  private @Nullable String denialReason(ScheduledSwitchover scheduledSwitchover) {
    Actor actor = scheduledSwitchover.requestedBy();
    if (actor.equals(FAILBACK_ACTOR)) {
      return inventory
              .cluster(scheduledSwitchover.cluster())
              .filter(cluster -> ScheduledFailback.wants(cluster, scheduledSwitchover.target()))
              .isPresent()
          ? null
          : "the policy no longer fails %s back to %s"
              .formatted(scheduledSwitchover.cluster(), scheduledSwitchover.target());
    }
    return switchoverPermission.maySwitchOver(actor, scheduledSwitchover.cluster())
        ? null
        : "%s scheduled it, but no longer has permission to switch over %s"
            .formatted(actor.name(), scheduledSwitchover.cluster());
  }

  /**
   * Why the cluster could not be switched over now; null when it could. Patroni is asked about its
   * clusters when their time has come: that goes over the network.
   */
  private @Nullable String findObstacle(Stored stored) {
    if (stored.switchover().requestedBy().equals(FAILBACK_ACTOR)
        && !mayFailBack(stored.cluster())) {
      return "the network is degraded, or the primary left a degraded region within the last 24 hours";
    }
    if (managerClient.manages(stored.cluster())) {
      return null;
    }
    return monitoring
        .cluster(stored.cluster())
        .flatMap(observed ->
            preview.obstacle(
                observed, Operation.Kind.SWITCHOVER, stored.target(), stored.overrides()))
        .orElse(null);
  }

  /** Adds the current obstacle. */
  private ScheduledSwitchover withObstacle(Stored stored) {
    ScheduledSwitchover scheduledSwitchover = stored.switchover();
    if (scheduledSwitchover.state() != ScheduledSwitchover.State.TO_COME) {
      return scheduledSwitchover;
    }
    String denialReason = denialReason(scheduledSwitchover);
    return scheduledSwitchover.blocked(denialReason == null ? findObstacle(stored) : denialReason);
  }

  private void submitSwitchover(Stored stored) {
    ScheduledSwitchover scheduled = stored.switchover();
    UUID operationId =
        operations
            .submitFor(
                new OperationParent(
                    OperationParent.Type.SCHEDULE, scheduled.id(), stored.attempt() + 1),
                new OperationService.Request(
                    scheduled.cluster(),
                    Operation.Kind.SWITCHOVER,
                    scheduled.target(),
                    stored.overrides(),
                    scheduled.reason()),
                scheduled.requestedBy(),
                stored.responsible())
            .id();
    if (operationId != null) {
      submittedOperations.put(scheduled.id(), operationId);
    }
  }
}
