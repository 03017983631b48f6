package org.failoverdashboard.failover.internal.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.FleetBrake;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.failover.api.Appointment;
import org.failoverdashboard.failover.api.Authority;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.domain.Due;
import org.failoverdashboard.failover.internal.LedCluster;
import org.failoverdashboard.failover.internal.Lookout;
import org.failoverdashboard.failover.internal.PassingTime;
import org.failoverdashboard.failover.internal.observers.Votes;
import org.failoverdashboard.lab.fixture.FixedInventory;
import org.failoverdashboard.lab.fixture.Nodes;
import org.failoverdashboard.lab.fixture.ReadyDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.Writes;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.time.SystemTime;
import org.failoverdashboard.regions.api.time.UuidV7;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests scheduled switchovers. */
class AppointmentsIT extends LedCluster {
  private final PassingTime time = new PassingTime();
  private List<ClusterObserved> watched = List.of();

  @BeforeEach
  void nothingIsWatched() {
    watched = List.of();
  }

  private final Set<UUID> begun = new HashSet<>();

  @Test
  void submitsOnceWithinTheWindow() throws SQLException {
    AppointmentStore store = new AppointmentStore(database, history);
    UUID early = appointment(store, 10, 20);
    assertThat(store.read(AppointmentStore.OPEN).getFirst().window()).isEqualTo(Due.Window.AHEAD);
    assertThatThrownBy(() -> keep(early)).isInstanceOf(InventoryConflictException.class);

    control.execute("update appointment set begins_at = clock_timestamp() - interval '1 s'");
    assertThat(store.read(AppointmentStore.OPEN).getFirst().window()).isEqualTo(Due.Window.OPEN);
    UUID order = keep(early);

    assertThat(keep(early)).as("by another leader, who saw it open").isEqualTo(order);
    assertThat(store.read(AppointmentStore.OPEN)).isEmpty();
    assertThat(store.read(AppointmentStore.ONE, early).getFirst().appointment().operation())
        .isEqualTo(order);
    assertThat(store.callOff(early, "too late", told())).isFalse();
    control.execute("update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED'");

    UUID late = appointment(store, -10, 0);
    assertThat(store.read(AppointmentStore.OPEN).getFirst().window()).isEqualTo(Due.Window.OVER);
    assertThatThrownBy(() -> keep(late)).isInstanceOf(InventoryConflictException.class);
    assertThat(orders().page(null, 10)).extracting(Operation::id).containsExactly(order);
  }

  @Test
  void staleReadDoesNotSubmitACanceledSwitchover() throws SQLException {
    AppointmentStore store = new AppointmentStore(database, history);
    UUID id = appointment(store, -1, 20);
    assertThatThrownBy(() -> appointment(store, 30, 40))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("is already scheduled");

    assertThat(store.callOff(id, "no kernel yet", told())).isTrue();

    assertThatThrownBy(() -> keep(id)).isInstanceOf(InventoryConflictException.class);
    assertThat(orders().page(null, 10)).isEmpty();
  }

  @Test
  void retriesARefusalWithinTheWindow() throws SQLException, LedgerException {
    StoredAppointments appointments = appointments((_, _) -> true);
    UUID id = appointment(new AppointmentStore(database, history), -1, 20);
    appointments.tend();
    assertThat(state(appointments, id)).isEqualTo(Appointment.State.KEPT);
    lease.renew();
    ledger().answer(ledger().ordered().getFirst(), decision(Outcome.REFUSE), lease.token());

    appointments.tend();
    assertThat(state(appointments, id)).isEqualTo(Appointment.State.TO_COME);
    assertThat(ledger().ordered()).as("not every second").isEmpty();

    time.passed = time.passed.plusSeconds(30);
    appointments.tend();
    UUID again = ledger().ordered().getFirst().id();
    assertThat(appointments.appointment(id).orElseThrow().operation()).isEqualTo(again);
    complete(claim(again));
    appointments.tend();
    assertThat(state(appointments, id)).as("carried out once").isEqualTo(Appointment.State.KEPT);
  }

  /** It failed over without its last second, to a standby that was behind. */
  @Test
  void doesNotRepeatAfterTheControlDatabaseLosesTheRecord() throws SQLException, LedgerException {
    StoredAppointments appointments = appointments((_, _) -> true);
    UUID id = appointment(new AppointmentStore(database, history), -1, 20);
    appointments.tend();
    begun.add(ledger().ordered().getFirst().id());
    control.execute(
        "delete from operation", "update appointment set ended_at = null, ended_as = null");
    lease.renew();

    appointments.tend();

    assertThat(state(appointments, id)).isEqualTo(Appointment.State.KEPT);
    assertThat(ledger().ordered()).isEmpty();
  }

  @Test
  void reportsTheLastRefusalWhenTheWindowEnds() throws SQLException, LedgerException {
    StoredAppointments appointments = appointments((_, _) -> true);
    UUID id = appointment(new AppointmentStore(database, history), -1, 20);
    appointments.tend();
    ledger().answer(ledger().ordered().getFirst(), decision(Outcome.REFUSE), lease.token());
    control.execute("update appointment set ends_at = clock_timestamp() + interval '50 s'");

    appointments.tend();

    assertThat(appointments.appointment(id).orElseThrow().outcome())
        .isEqualTo("its window has ended: because");
  }

  @Test
  void cancelsAfterARollback() throws SQLException, LedgerException {
    StoredAppointments appointments = appointments((_, _) -> true);
    UUID id = appointment(new AppointmentStore(database, history), -1, 20);
    appointments.tend();
    lease.renew();
    Claim claim = claim(ledger().ordered().getFirst().id());
    appointments.tend();
    assertThat(state(appointments, id)).as("under way").isEqualTo(Appointment.State.KEPT);
    ledger().abandoned(claim, "heir did not catch up");
    lease.renew();

    appointments.tend();
    appointments.tend();

    String why = "it started and was rolled back: heir did not catch up";
    assertThat(appointments.appointment(id).orElseThrow())
        .returns(Appointment.State.CALLED_OFF, Appointment::state)
        .returns(why, Appointment::outcome);
    assertThat(events)
        .filteredOn(event -> event.type().equals("cluster.switchover_called_off"))
        .extracting(DomainEvent::reason)
        .containsExactly(why);
  }

  @Test
  void retriesAnExpiredOperationUntilTheWindowEnds() throws SQLException {
    StoredAppointments appointments = appointments((_, _) -> true);
    UUID id = appointment(new AppointmentStore(database, history), -1, 20);
    appointments.tend();
    String expire = "update operation set expires_at = clock_timestamp() - interval '11 s'";
    control.execute(expire);
    lease.renew();
    appointments.tend();
    assertThat(state(appointments, id)).isEqualTo(Appointment.State.TO_COME);

    time.passed = time.passed.plusSeconds(30);
    lease.renew();
    appointments.tend();
    assertThat(state(appointments, id)).isEqualTo(Appointment.State.KEPT);
    control.execute(expire, "update appointment set ends_at = clock_timestamp() - interval '1 s'");
    lease.renew();
    appointments.tend();

    assertThat(appointments.appointment(id).orElseThrow().outcome())
        .isEqualTo("its window has ended: no leader instance started it");
  }

  @Test
  void cancelsWhenTheRequesterLosesPermission() throws SQLException {
    StoredAppointments appointments = appointments((_, _) -> false);
    UUID id = appointment(new AppointmentStore(database, history), -1, 20);
    String why = "admin scheduled it, but no longer has permission to switch over orders";

    appointments.tend();
    assertThat(appointments.appointment(id).orElseThrow().obstacle()).isEqualTo(why);

    time.passed = time.passed.plus(Due.PATIENCE);
    appointments.tend();
    assertThat(appointments.appointment(id).orElseThrow().outcome()).isEqualTo(why);
    assertThat(orders().page(null, 10)).isEmpty();
  }

  @Test
  void schedulesOneFailbackPerNightEvenIfCanceled() throws SQLException {
    Node home = Nodes.node(heir.id().value(), heir.name(), "home", heir.address());
    Policy policy =
        Policy.FASTEST
            .with(PolicyField.REGION_ORDER, List.of("home"))
            .with(PolicyField.HOME, allDay());
    Cluster away =
        new Cluster(
            new ClusterId(CLUSTER), "orders", policy, List.of(old, home), 0, old.id(), false, 0);
    Observation answer =
        new Observation(
            home.id(), "here", Instant.EPOCH, 0, new ProbeResult.Answered(Lookout.state(true)));
    NodeObservations streams =
        new NodeObservations(
            home, answer, answer, null, null, null, Writes.UNKNOWN, null, null, null, 0L, null);
    watched =
        List.of(
            new ClusterObserved(
                new ClusterObservations(away, List.of(NodeObservations.none(old), streams)),
                new Diagnosis(Diagnosis.Kind.HEALTHY, old.id(), "as the test says")));
    StoredAppointments appointments = appointments((_, _) -> false);
    time.passed = time.passed.plusMinutes(11);

    lookAtAll(appointments);
    assertThat(appointments.all()).as("it could not go now").isEmpty();

    foreseen = Outcome.SWITCH_OVER;
    lookAtAll(appointments);
    Appointment set = appointments.all().getFirst();
    assertThat(set.orderedBy()).isEqualTo(Actor.rule("home"));
    assertThat(set.target()).isEqualTo("heir");

    appointments.callOff(set.id(), ADMIN, "not tonight");
    lookAtAll(appointments);
    assertThat(appointments.all()).extracting(Appointment::id).containsExactly(set.id());
  }

  /** Each cluster has its turn within ten minutes. */
  private void lookAtAll(StoredAppointments appointments) throws SQLException {
    for (int turn = 0; turn < 20; turn++) {
      time.passed = time.passed.plusSeconds(30);
      lease.renew();
      appointments.tend();
    }
  }

  /** But for a minute that is far from now. */
  private static String allDay() {
    int hour = Instant.now().atOffset(ZoneOffset.UTC).getHour();
    return hour < 12 ? "18:01-18:00" : "06:01-06:00";
  }

  private static Appointment.State state(StoredAppointments appointments, UUID id) {
    return appointments.appointment(id).orElseThrow().state();
  }

  private StoredAppointments appointments(Authority authority) {
    SystemTime time = new SystemTime();
    UuidV7 ids = new UuidV7(time, new SecureRandom());
    EventEmitter emitter = new EventEmitter(events::add, ids, time);
    Lookout nobody = () -> watched;
    StormBrake brake = new StormBrake(StormBrake.Limits.DEFAULT);
    return new StoredAppointments(
        new FixedInventory(known()),
        nobody,
        new Situation(
            nobody,
            new ReadyDatabase(),
            lease,
            new Votes(database, "here"),
            new FleetBrake(brake, List::of, lease, emitter, ADMIN, time),
            time),
        Preflight.NONE,
        Patroni.NONE,
        lease,
        orders(),
        authority,
        new AppointmentStore(database, history),
        emitter,
        ids,
        this.time,
        begun::contains);
  }

  /**
   * @param from in minutes from now, as {@code to}
   */
  private UUID appointment(AppointmentStore store, int from, int to) throws SQLException {
    Instant now = new SystemTime().now();
    return store.record(
        new AppointmentStore.Entry(
            new UuidV7(new SystemTime(), new SecureRandom()).next(),
            known(),
            heir.id(),
            "a new kernel",
            ADMIN,
            Set.of("admin"),
            now.plus(Duration.ofMinutes(from)),
            now.plus(Duration.ofMinutes(to)),
            null,
            "digest"),
        told());
  }

  private static DomainEvent told() {
    SystemTime time = new SystemTime();
    return new EventEmitter(event -> {}, new UuidV7(time, new SecureRandom()), time)
        .event("orders", "test.told", ADMIN, "why", Map.of());
  }

  private UUID keep(UUID appointment) {
    return orders()
        .place(
            switchover("heir", "a new kernel"),
            ADMIN,
            Set.of("admin"),
            "appointment " + appointment,
            connection -> AppointmentStore.keep(connection, appointment));
  }
}
