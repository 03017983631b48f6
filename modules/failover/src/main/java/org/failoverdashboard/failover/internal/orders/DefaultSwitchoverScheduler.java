package org.failoverdashboard.failover.internal.orders;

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
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.domain.ScheduleDecision;
import org.failoverdashboard.failover.domain.ScheduledFailback;
import org.failoverdashboard.failover.internal.orders.ScheduledSwitchoverStore.Stored;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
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

  private static final Actor RULE = Actor.rule("appointment");
  private static final Actor HOME = Actor.rule("home");

  /** How often a batch of clusters is checked for a failback. */
  private static final Duration HOMECOMINGS = Duration.ofSeconds(30);

  /** The retry delay after a refusal. Each attempt creates an operation and events. */
  private static final Duration AGAIN = Duration.ofSeconds(30);

  private final Inventory inventory;
  private final MonitoringService monitors;
  private final SnapshotFactory snapshotFactory;
  private final OperationPreview preview;
  private final ManagerClient managerClient;
  private final Leadership leadership;
  private final DefaultOperationService orders;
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
    boolean hasBegun(UUID operation);
  }

  /** The operation of each submitted switchover, in case the control database loses it. */
  private final Map<UUID, UUID> kept = new HashMap<>();

  /** When each requester was first seen without permission, in nanoseconds. */
  private final Map<UUID, Long> barred = new HashMap<>();

  /** The last refusal of each reopened switchover. */
  private final Map<UUID, Refusal> refusals = new HashMap<>();

  private record Refusal(String why, long atNanos) {}

  /** Selects the next batch of clusters to check for a failback. */
  private final RoundRobinBatcher homecomings = new RoundRobinBatcher(20);

  private long lookedForHomecomings;

  @Inject
  public DefaultSwitchoverScheduler(
      Inventory inventory,
      MonitoringService monitors,
      SnapshotFactory snapshotFactory,
      OperationPreview preview,
      ManagerClient managerClient,
      Leadership leadership,
      DefaultOperationService orders,
      SwitchoverPermission switchoverPermission,
      ScheduledSwitchoverStore store,
      EventEmitter emitter,
      Time time,
      StartedOperations started) {
    this.inventory = inventory;
    this.monitors = monitors;
    this.snapshotFactory = snapshotFactory;
    this.preview = preview;
    this.managerClient = managerClient;
    this.leadership = leadership;
    this.orders = orders;
    this.switchoverPermission = switchoverPermission;
    this.store = store;
    this.emitter = emitter;

    this.time = time;
    this.started = started;
    this.lookedForHomecomings = time.nanoTime();
  }

  @Override
  public UUID schedule(
      Request request, Actor by, Set<String> responsible, @Nullable String idempotencyKey) {
    IdempotentRequest sender = new IdempotentRequest(by, idempotencyKey, request.toString());
    Optional<UUID> repeated = store.findRepeated(sender);
    if (repeated.isPresent()) {
      return repeated.get();
    }
    // A switchover to another cluster cannot be scheduled. Do not reveal that the cluster
    // exists.
    Cluster of = inventory.cluster(request.cluster()).orElse(null);
    if (of != null && request.target() != null && of.node(request.target()).isEmpty()) {
      throw new InvalidInputException(List.of(OperationService.unknownTarget(of)));
    }
    Decision decision = orders.dryRun(request.order(), by);
    check(request);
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
    DomainEvent told =
        emitter.event(
            cluster.name(),
            "cluster.switchover_set",
            by,
            reason,
            Map.of(
                "appointment", id.toString(),
                "target", request.target() == null ? "" : request.target(),
                "begins_at", request.at().toString(),
                "ends_at", request.at().plus(request.window()).toString()));
    return store.record(
        new ScheduledSwitchoverStore.Entry(id, cluster, request, sender, responsible), told);
  }

  private void check(Request request) {
    List<Violation> wrong = new ArrayList<>();
    Instant now = time.now();
    if (request.at().isBefore(now) || request.at().isAfter(now.plus(MAX_LEAD_TIME))) {
      wrong.add(
          new Violation(
              "at", "must be in the future, by at most %d days".formatted(MAX_LEAD_TIME.toDays())));
    }
    if (request.window().compareTo(SHORTEST_WINDOW) < 0
        || request.window().compareTo(LONGEST_WINDOW) > 0) {
      wrong.add(
          new Violation(
              "window_minutes",
              "must be from %d to %d"
                  .formatted(SHORTEST_WINDOW.toMinutes(), LONGEST_WINDOW.toMinutes())));
    }
    InvalidInputException.throwIfAny(wrong);
  }

  @Override
  public void cancel(UUID id, Actor by, @Nullable String given) {
    String reason = ReasonValidator.required(given);
    ScheduledSwitchover scheduledSwitchover =
        find(id)
            .orElseThrow(
                () -> new NotInInventoryException("There is no scheduled switchover " + id + "."));
    String outcome = "canceled by " + by.name() + ": " + reason;
    if (!cancel(scheduledSwitchover, ScheduledSwitchover.State.TO_COME, by, reason, outcome)
        && find(id).filter(it -> it.state() == ScheduledSwitchover.State.KEPT).isPresent()) {
      throw new InventoryConflictException(
          "", "The switchover has already been submitted and cannot be canceled.");
    }
  }

  /** Returns false unless the switchover was in the expected state. */
  private boolean cancel(
      ScheduledSwitchover scheduled,
      ScheduledSwitchover.State expected,
      Actor by,
      String reason,
      String outcome) {
    DomainEvent event =
        emitter.event(
            scheduled.cluster(),
            "cluster.switchover_called_off",
            by,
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
            .flatMap(orders::operation)
            .orElseThrow();
    // Patroni says in its own words how far it came.
    String why =
        (operation.term() == null ? "" : "it started and was rolled back: ") + operation.outcome();
    cancel(scheduledSwitchover, ScheduledSwitchover.State.KEPT, RULE, why, why);
  }

  @Override
  public Optional<ScheduledSwitchover> find(UUID id) {
    return store.read(ScheduledSwitchoverStore.ONE, id).stream()
        .map(this::withObstacle)
        .findFirst();
  }

  @Override
  public List<ScheduledSwitchover> all() {
    return store.read(ScheduledSwitchoverStore.ALL).stream().map(this::withObstacle).toList();
  }

  /**
   * Submits due switchovers and cancels impossible ones, on the leader instance. Called every
   * second.
   */
  public void reconcile() {
    if (!leadership.leading()) {
      barred.clear();
      refusals.clear();
      return;
    }
    long now = time.nanoTime();
    store
        .reopen()
        .forEach(
            reopened -> refusals.put(reopened.getKey(), new Refusal(reopened.getValue(), now)));
    for (Stored undone : store.read(ScheduledSwitchoverStore.ROLLED_BACK)) {
      cancelRolledBack(undone.appointment());
    }
    List<Stored> open = store.read(ScheduledSwitchoverStore.OPEN);
    List<UUID> ids = open.stream().map(each -> each.appointment().id()).toList();
    barred.keySet().retainAll(ids);
    refusals.keySet().retainAll(ids);
    for (Stored each : open) {
      reconcile(each, now);
    }
    if (now - lookedForHomecomings >= HOMECOMINGS.toNanos()) {
      lookedForHomecomings = now;
      for (ClusterObserved seen :
          homecomings.next(monitors.all(), one -> one.observations().cluster().id())) {
        ScheduledFailback home =
            ScheduledFailback.of(
                    seen.observations(), snapshotFactory.closed(), time.now(), time.nanoTime())
                .orElse(null);
        // Scheduling connects to all servers, so skip it if the target is down.
        if (home != null && answers(seen, home.target())) {
          Submission.of(() -> schedule(home.request(), HOME, Set.of(), home.key()));
        }
      }
    }
  }

  private static boolean answers(ClusterObserved seen, Node node) {
    return seen.observations().node(node.id()).flatMap(NodeObservations::current).isPresent();
  }

  private void reconcile(Stored each, long now) {
    ScheduledSwitchover scheduledSwitchover = each.appointment();
    UUID order = kept.get(scheduledSwitchover.id());
    if (order != null && started.hasBegun(order)) {
      store.restoreSubmitted(scheduledSwitchover.id());
      return;
    }
    String bar = barred(scheduledSwitchover);
    if (bar == null) {
      barred.remove(scheduledSwitchover.id());
    }
    long since = bar == null ? now : barred.computeIfAbsent(scheduledSwitchover.id(), _ -> now);
    ScheduleDecision scheduleDecision =
        ScheduleDecision.of(
            each.window(), obstacleOrRefusal(each, now), bar, Duration.ofNanos(now - since));
    if (scheduleDecision.callOff() != null) {
      cancel(
          scheduledSwitchover,
          ScheduledSwitchover.State.TO_COME,
          RULE,
          scheduleDecision.callOff(),
          scheduleDecision.callOff());
    }
    if (scheduleDecision.order()) {
      submit(each);
    }
  }

  /** A recent refusal delays the retry, and is the reported reason when the window ends. */
  private @Nullable String obstacleOrRefusal(Stored each, long now) {
    String obstacle = obstacle(each);
    Refusal refusal = refusals.get(each.appointment().id());
    return obstacle == null
            && refusal != null
            && (each.window() == ScheduleDecision.Window.OVER
                || now - refusal.atNanos() < AGAIN.toNanos())
        ? refusal.why()
        : obstacle;
  }

  /** Returns why the requester may no longer switch over, or null. */
  private @Nullable String barred(ScheduledSwitchover scheduledSwitchover) {
    Actor by = scheduledSwitchover.orderedBy();
    if (by.equals(HOME)) {
      return inventory
              .cluster(scheduledSwitchover.cluster())
              .filter(cluster -> ScheduledFailback.wants(cluster, scheduledSwitchover.target()))
              .isPresent()
          ? null
          : "the policy no longer fails %s back to %s"
              .formatted(scheduledSwitchover.cluster(), scheduledSwitchover.target());
    }
    return switchoverPermission.maySwitchOver(by, scheduledSwitchover.cluster())
        ? null
        : "%s scheduled it, but no longer has permission to switch over %s"
            .formatted(by.name(), scheduledSwitchover.cluster());
  }

  /**
   * Why the cluster could not be switched over now; null when it could. Patroni is asked about its
   * clusters when their time has come: that goes over the network.
   */
  private @Nullable String obstacle(Stored each) {
    if (managerClient.manages(each.cluster())) {
      return null;
    }
    return monitors
        .cluster(each.cluster())
        .flatMap(observed -> preview.obstacle(observed, Operation.Kind.SWITCHOVER, each.target()))
        .orElse(null);
  }

  /** Adds the current obstacle. */
  private ScheduledSwitchover withObstacle(Stored each) {
    ScheduledSwitchover scheduledSwitchover = each.appointment();
    if (scheduledSwitchover.state() != ScheduledSwitchover.State.TO_COME) {
      return scheduledSwitchover;
    }
    String bar = barred(scheduledSwitchover);
    return scheduledSwitchover.blocked(bar == null ? obstacle(each) : bar);
  }

  private void submit(Stored stored) {
    ScheduledSwitchover scheduled = stored.appointment();
    UUID operation =
        orders
            .submitFor(
                new OperationParent(
                    OperationParent.Type.SCHEDULE, scheduled.id(), stored.attempt() + 1),
                new OperationService.Request(
                    scheduled.cluster(),
                    Operation.Kind.SWITCHOVER,
                    scheduled.target(),
                    List.of(),
                    scheduled.reason()),
                scheduled.orderedBy(),
                stored.responsible())
            .id();
    if (operation != null) {
      kept.put(scheduled.id(), operation);
    }
  }
}
