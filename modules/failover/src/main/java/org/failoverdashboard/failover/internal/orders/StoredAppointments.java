package org.failoverdashboard.failover.internal.orders;

import static org.failoverdashboard.failover.internal.ledger.ControlSql.asking;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.failover.api.Appointment;
import org.failoverdashboard.failover.api.Appointments;
import org.failoverdashboard.failover.api.Authority;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OrderService;
import org.failoverdashboard.failover.domain.Due;
import org.failoverdashboard.failover.domain.Homecoming;
import org.failoverdashboard.failover.internal.orders.AppointmentStore.Stored;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.InvalidInputException.Violation;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.text.Reasons;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.regions.api.time.Turns;
import org.jspecify.annotations.Nullable;

/**
 * Stores scheduled switchovers and submits them when they are due.
 *
 * <p>Invariant: one transaction submits the operation and ends the schedule entry, so a canceled
 * switchover never runs and any leader instance can continue. A refused operation is retried within
 * the window. A rolled-back one cancels the entry.
 */
public final class StoredAppointments implements Appointments {
  private static final Logger LOG = System.getLogger(StoredAppointments.class.getName());
  private static final Actor RULE = Actor.rule("appointment");
  private static final Actor HOME = Actor.rule("home");

  /** How often a batch of clusters is checked for a failback. */
  private static final Duration HOMECOMINGS = Duration.ofSeconds(30);

  /** The retry delay after a refusal. Each attempt creates an operation and events. */
  private static final Duration AGAIN = Duration.ofSeconds(30);

  private final Inventory inventory;
  private final ClusterWatches watches;
  private final Situation situation;
  private final Preflight preflight;
  private final Patroni patroni;
  private final Leadership leadership;
  private final RecordedOrders orders;
  private final Authority authority;
  private final AppointmentStore store;
  private final EventEmitter emitter;
  private final Ids ids;
  private final Time time;

  /** Whether this instance has started the operation, even if the control database lost that. */
  private final Predicate<UUID> begun;

  /** The operation of each submitted switchover, in case the control database loses it. */
  private final Map<UUID, UUID> kept = new HashMap<>();

  /** When each requester was first seen without permission, in nanoseconds. */
  private final Map<UUID, Long> barred = new HashMap<>();

  /** The last refusal of each reopened switchover. */
  private final Map<UUID, Refusal> refusals = new HashMap<>();

  private record Refusal(String why, long atNanos) {}

  /** Selects the next batch of clusters to check for a failback. */
  private final Turns homecomings = new Turns(20);

  private long lookedForHomecomings;

  public StoredAppointments(
      Inventory inventory,
      ClusterWatches watches,
      Situation situation,
      Preflight preflight,
      Patroni patroni,
      Leadership leadership,
      RecordedOrders orders,
      Authority authority,
      AppointmentStore store,
      EventEmitter emitter,
      Ids ids,
      Time time,
      Predicate<UUID> begun) {
    this.inventory = inventory;
    this.watches = watches;
    this.situation = situation;
    this.preflight = preflight;
    this.patroni = patroni;
    this.leadership = leadership;
    this.orders = orders;
    this.authority = authority;
    this.store = store;
    this.emitter = emitter;
    this.ids = ids;
    this.time = time;
    this.begun = begun;
    this.lookedForHomecomings = time.nanoTime();
  }

  @Override
  public UUID make(
      Request request, Actor by, Set<String> responsible, @Nullable String idempotencyKey) {
    String digest = request.toString();
    if (idempotencyKey != null) {
      UUID before =
          asking(() -> Optional.ofNullable(store.recorded(by, idempotencyKey, digest)))
              .orElse(null);
      if (before != null) {
        return before;
      }
    }
    // A switchover to another cluster cannot be scheduled. Do not reveal that the cluster
    // exists.
    Cluster of = inventory.cluster(request.cluster()).orElse(null);
    if (of != null && request.target() != null && of.node(request.target()).isEmpty()) {
      throw new InvalidInputException(List.of(OrderService.unknownTarget(of)));
    }
    Decision decision = orders.wouldDecide(request.order(), by);
    check(request);
    if (decision.outcome() != Outcome.SWITCH_OVER) {
      throw new InventoryConflictException(
          "",
          "The switchover was not scheduled, because it would be refused now: "
              + decision.reason()
              + ".");
    }
    Cluster cluster = inventory.cluster(request.cluster()).orElseThrow();
    UUID id = ids.next();
    String reason = Reasons.required(request.reason());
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
    AppointmentStore.Entry entry =
        new AppointmentStore.Entry(
            id,
            cluster,
            Optional.ofNullable(request.target()).flatMap(cluster::node).map(Node::id).orElse(null),
            reason,
            by,
            responsible,
            request.at(),
            request.at().plus(request.window()),
            idempotencyKey,
            digest);
    UUID recorded = asking(() -> store.record(entry, told));
    if (recorded.equals(id)) {
      emitter.tell(told);
    }
    return recorded;
  }

  private void check(Request request) {
    List<Violation> wrong = new ArrayList<>();
    Instant now = time.now();
    if (request.at().isBefore(now) || request.at().isAfter(now.plus(FURTHEST))) {
      wrong.add(
          new Violation(
              "at", "must be in the future, by at most %d days".formatted(FURTHEST.toDays())));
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
  public void callOff(UUID id, Actor by, @Nullable String given) {
    String reason = Reasons.required(given);
    Appointment appointment =
        appointment(id)
            .orElseThrow(
                () -> new NotInInventoryException("There is no scheduled switchover " + id + "."));
    String outcome = "canceled by " + by.name() + ": " + reason;
    if (!asking(() -> callOff(appointment, by, reason, outcome))
        && appointment(id).filter(it -> it.state() == Appointment.State.KEPT).isPresent()) {
      throw new InventoryConflictException(
          "", "The switchover has already been submitted and cannot be canceled.");
    }
  }

  /** Cancels the switchover, and returns whether it was pending. */
  private boolean callOff(Appointment appointment, Actor by, String reason, String outcome)
      throws SQLException {
    DomainEvent told = calledOff(appointment, by, reason);
    boolean calledOff = store.callOff(appointment.id(), outcome, told);
    if (calledOff) {
      emitter.tell(told);
    }
    return calledOff;
  }

  private DomainEvent calledOff(Appointment appointment, Actor by, String reason) {
    return emitter.event(
        appointment.cluster(),
        "cluster.switchover_called_off",
        by,
        reason,
        Map.of(
            "appointment", appointment.id().toString(),
            "begins_at", appointment.beginsAt().toString()));
  }

  private void tellUndone(Appointment appointment) throws SQLException {
    Operation operation =
        Optional.ofNullable(appointment.operation()).flatMap(orders::operation).orElseThrow();
    // Patroni says in its own words how far it came.
    String why =
        (operation.term() == null ? "" : "it started and was rolled back: ") + operation.outcome();
    DomainEvent told = calledOff(appointment, RULE, why);
    if (store.undone(appointment.id(), why, told)) {
      emitter.tell(told);
    }
  }

  @Override
  public Optional<Appointment> appointment(UUID id) {
    return asking(() -> store.read(AppointmentStore.ONE, id)).stream().map(this::told).findFirst();
  }

  @Override
  public List<Appointment> all() {
    return asking(() -> store.read(AppointmentStore.ALL)).stream().map(this::told).toList();
  }

  /**
   * Submits due switchovers and cancels impossible ones, on the leader instance. Called every
   * second.
   */
  public void tend() throws SQLException {
    if (!leadership.leading()) {
      barred.clear();
      refusals.clear();
      return;
    }
    long now = time.nanoTime();
    store.reopen().forEach((id, why) -> refusals.put(id, new Refusal(why, now)));
    for (Stored undone : store.read(AppointmentStore.UNDONE)) {
      tellUndone(undone.appointment());
    }
    List<Stored> open = store.read(AppointmentStore.OPEN);
    List<UUID> ids = open.stream().map(each -> each.appointment().id()).toList();
    barred.keySet().retainAll(ids);
    refusals.keySet().retainAll(ids);
    for (Stored each : open) {
      tend(each, now);
    }
    if (now - lookedForHomecomings >= HOMECOMINGS.toNanos()) {
      lookedForHomecomings = now;
      for (ClusterObserved seen :
          homecomings.next(watches.all(), one -> one.observations().cluster().id())) {
        Homecoming home =
            Homecoming.of(seen.observations(), situation.closed(), time.now(), time.nanoTime())
                .orElse(null);
        // Scheduling connects to all servers, so skip it if the target is down.
        if (home != null && answers(seen, home.target())) {
          bring(home);
        }
      }
    }
  }

  private static boolean answers(ClusterObserved seen, Node node) {
    return seen.observations().node(node.id()).flatMap(NodeObservations::current).isPresent();
  }

  private void bring(Homecoming home) throws SQLException {
    try {
      make(home.request(), HOME, Set.of(), home.key());
    } catch (InventoryConflictException | InvalidInputException | NotInInventoryException not) {
      // Another is scheduled, this one was canceled, or a switchover is blocked.
      LOG.log(Level.DEBUG, not.getMessage());
    } catch (ControlDatabaseException away) {
      throw new SQLException(away.getMessage(), away);
    }
  }

  private void tend(Stored each, long now) throws SQLException {
    Appointment appointment = each.appointment();
    UUID order = kept.get(appointment.id());
    if (order != null && begun.test(order)) {
      store.keepAgain(appointment.id());
      return;
    }
    String bar = barred(appointment);
    if (bar == null) {
      barred.remove(appointment.id());
    }
    long since = bar == null ? now : barred.computeIfAbsent(appointment.id(), _ -> now);
    Due due =
        Due.of(each.window(), obstacleOrRefusal(each, now), bar, Duration.ofNanos(now - since));
    if (due.callOff() != null) {
      callOff(appointment, RULE, due.callOff(), due.callOff());
    }
    if (due.order()) {
      order(each);
    }
  }

  /** A recent refusal delays the retry, and is the reported reason when the window ends. */
  private @Nullable String obstacleOrRefusal(Stored each, long now) {
    String obstacle = obstacle(each);
    Refusal refusal = refusals.get(each.appointment().id());
    return obstacle == null
            && refusal != null
            && (each.window() == Due.Window.OVER || now - refusal.atNanos() < AGAIN.toNanos())
        ? refusal.why()
        : obstacle;
  }

  /** Returns why the requester may no longer switch over, or null. */
  private @Nullable String barred(Appointment appointment) {
    Actor by = appointment.orderedBy();
    if (by.equals(HOME)) {
      return inventory
              .cluster(appointment.cluster())
              .filter(cluster -> Homecoming.wants(cluster, appointment.target()))
              .isPresent()
          ? null
          : "the policy no longer fails %s back to %s"
              .formatted(appointment.cluster(), appointment.target());
    }
    return authority.maySwitchOver(by, appointment.cluster())
        ? null
        : "%s scheduled it, but no longer has permission to switch over %s"
            .formatted(by.name(), appointment.cluster());
  }

  /**
   * Why the cluster could not be switched over now; null when it could. Patroni is asked about its
   * clusters when their time has come: that goes over the network.
   */
  private @Nullable String obstacle(Stored each) {
    if (patroni.decides(each.cluster())) {
      return null;
    }
    return watches
        .cluster(each.cluster())
        .map(seen ->
            SwitchoverRules.decide(
                situation.snapshot(seen).ifLeading(),
                each.target(),
                preflight.lately(each.cluster())))
        .map(decision -> decision.outcome() == Outcome.SWITCH_OVER ? "" : decision.reason())
        .filter(why -> !why.isEmpty())
        .orElse(null);
  }

  /** Adds the current obstacle. */
  private Appointment told(Stored each) {
    Appointment appointment = each.appointment();
    if (appointment.state() != Appointment.State.TO_COME) {
      return appointment;
    }
    String bar = barred(appointment);
    return appointment.blocked(bar == null ? obstacle(each) : bar);
  }

  private void order(Stored each) throws SQLException {
    Appointment appointment = each.appointment();
    Request request =
        new Request(
            appointment.cluster(),
            appointment.target(),
            appointment.beginsAt(),
            Duration.between(appointment.beginsAt(), appointment.endsAt()),
            appointment.reason());
    try {
      UUID order =
          orders.place(
              request.order(),
              appointment.orderedBy(),
              each.responsible(),
              each.key(),
              connection -> AppointmentStore.keep(connection, appointment.id()));
      kept.put(appointment.id(), order);
    } catch (InventoryConflictException | InvalidInputException | NotInInventoryException later) {
      // Another operation is running. Retry within the window.
      LOG.log(Level.DEBUG, later.getMessage());
    } catch (ControlDatabaseException away) {
      throw new SQLException(away.getMessage(), away);
    }
  }
}
