package org.failoverdashboard.failover.internal;

import java.lang.System.Logger;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.readiness.Equipment;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.Means;
import org.failoverdashboard.core.supervise.NodeKnowledge;
import org.failoverdashboard.core.supervise.fleet.FleetBrake;
import org.failoverdashboard.core.supervise.fleet.Handover;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.Rejoiner;
import org.failoverdashboard.failover.api.Appointments;
import org.failoverdashboard.failover.api.Approvals;
import org.failoverdashboard.failover.api.Authority;
import org.failoverdashboard.failover.api.Explanations;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.OrderService;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.StormBrakeService;
import org.failoverdashboard.failover.api.TakeOvers;
import org.failoverdashboard.failover.internal.PeriodicJobRunner.Job;
import org.failoverdashboard.failover.internal.ledger.JdbcLedger;
import org.failoverdashboard.failover.internal.ledger.LeasedStatements;
import org.failoverdashboard.failover.internal.moves.MoveSchedule;
import org.failoverdashboard.failover.internal.moves.MoveStore;
import org.failoverdashboard.failover.internal.moves.RegionMoves;
import org.failoverdashboard.failover.internal.observers.Candidacy;
import org.failoverdashboard.failover.internal.observers.Lease;
import org.failoverdashboard.failover.internal.observers.Votes;
import org.failoverdashboard.failover.internal.orders.AppointmentStore;
import org.failoverdashboard.failover.internal.orders.ApprovalStore;
import org.failoverdashboard.failover.internal.orders.Drills;
import org.failoverdashboard.failover.internal.orders.OperationReader;
import org.failoverdashboard.failover.internal.orders.OperationStore;
import org.failoverdashboard.failover.internal.orders.OrderCheck;
import org.failoverdashboard.failover.internal.orders.OrderPreview;
import org.failoverdashboard.failover.internal.orders.RecordedApprovals;
import org.failoverdashboard.failover.internal.orders.RecordedOrders;
import org.failoverdashboard.failover.internal.orders.StoredAppointments;
import org.failoverdashboard.failover.internal.readiness.Holds;
import org.failoverdashboard.failover.internal.readiness.ReadinessWatch;
import org.failoverdashboard.failover.internal.readiness.RecordedTakeOvers;
import org.failoverdashboard.failover.internal.readiness.Titles;
import org.failoverdashboard.failover.internal.servers.FenceKeeper;
import org.failoverdashboard.failover.internal.servers.JdbcServers;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.failover.internal.servers.PatroniRest;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.failover.internal.servers.Senders;
import org.failoverdashboard.failover.internal.servers.SlotKeeper;
import org.failoverdashboard.failover.internal.servers.SlotRows;
import org.failoverdashboard.failover.internal.servers.Slots;
import org.failoverdashboard.failover.internal.servers.VirtualTogether;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseOrdered;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.events.EventStore;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.failoverdashboard.regions.api.time.Allowance;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Wires the failover module together, with or without a container. The caller runs each {@link
 * Duty} at its interval and passes in the observations.
 */
public final class FailoverAssembly {
  /** The periodic tasks. Each first runs at startup. */
  public enum Duty {
    LEAD(Duration.ofMillis(1_500)),
    RECORDS(Duration.ofSeconds(1)),
    RECONSIDER(Duration.ofMillis(250)),
    /** Each cluster has its turn every five seconds. */
    REHEARSE(Duration.ofMillis(500)),
    REHEARSE_RECORDS(Duration.ofSeconds(5)),
    /** Checks fenced former primaries. */
    FENCES(Duration.ofSeconds(1)),
    SLOTS(Duration.ofSeconds(30)),
    /** Each cluster has its turn every half minute. */
    READINESS(ReadinessWatch.TURN);

    private final Duration every;

    Duty(Duration every) {
      this.every = every;
    }

    public Duration every() {
      return every;
    }
  }

  /**
   * The module's dependencies.
   *
   * @param database the control database
   * @param events stores events in the same transaction as their change
   * @param control tracks the control database's availability
   * @param controlRegion its region code, if configured
   * @param authority checks permissions for scheduled switchovers
   * @param rejoinCommand the command template, if configured
   * @param rejoinLimit the command's timeout
   * @param listeners receive events; must not block
   */
  public record Surroundings(
      DataSource database,
      EventStore events,
      ControlDatabase control,
      Optional<String> controlRegion,
      ClusterWatches watches,
      NodeConnections connections,
      Inventory inventory,
      Sealer sealer,
      Authority authority,
      Optional<String> rejoinCommand,
      Duration rejoinLimit,
      Consumer<DomainEvent> listeners,
      ThreadFactory threads,
      Ids ids,
      Time time) {}

  private static final Logger LOG = System.getLogger(FailoverAssembly.class.getName());

  /** The burst size and rate limit for recorded decisions of all clusters. */
  private static final int CONSIDERED = 1_000;

  private static final double CONSIDERED_A_SECOND = 50;

  /**
   * Enough for a switchover to finish or roll back. Liberty waits 20 s (server.xml, {@code
   * stopTimeout}).
   */
  private static final Duration ENDS = Duration.ofSeconds(15);

  private final Surroundings given;
  private final Lease lease;
  private final Candidacy candidacy;
  private final EventEmitter emitter;
  private final Allowance considered;
  private final JdbcLedger ledger;
  private final Votes votes;
  private final FleetBrake brake;
  private final RecordedBrake recordedBrake;
  private final Situation situation;
  private final Senders senders;
  private final Supervisors supervisors;
  private final Rejoiner rejoiner;
  private final SlotKeeper slotKeeper;
  private final Titles titles;
  private final PatroniRest patroni;
  private final ReadinessWatch readiness;
  private volatile Consumer<ReadinessChanged> readinessListener = changed -> {};
  private final FenceKeeper fenceKeeper;
  private final Drills drills;
  private final RecordedApprovals approvals;
  private final RegionMoves moves;
  private final MoveSchedule moveSchedule;
  private final StoredAppointments appointments;
  private final RateLimitedErrorLog errors;
  private final PeriodicJobRunner jobs;

  public FailoverAssembly(Surroundings given) {
    String observer = given.watches().observer();
    this.given = given;
    this.errors = new RateLimitedErrorLog(LOG::log, given.time());
    // The lease belongs to this run, so a restarted instance is a new holder.
    this.lease = new Lease(given.database(), observer + "/" + given.ids().next(), given.time());
    this.candidacy = new Candidacy(lease, given.inventory(), this::isNeeded);
    this.emitter = new EventEmitter(given.listeners(), given.ids(), given.time());
    this.considered = new Allowance(CONSIDERED, CONSIDERED_A_SECOND, given.time().nanoTime());
    this.ledger =
        new JdbcLedger(
            given.database(),
            lease.holder(),
            given.sealer(),
            given.inventory(),
            observer,
            this::recovered,
            given.threads());
    this.votes = new Votes(given.database(), observer);
    this.brake =
        new FleetBrake(
            new StormBrake(StormBrake.Limits.DEFAULT),
            given.inventory()::regions,
            lease,
            emitter,
            Actor.observer(observer),
            given.time());
    this.recordedBrake =
        new RecordedBrake(brake, given.database(), given.events(), lease, observer);
    this.situation =
        new Situation(given.watches(), given.control(), lease, votes, brake, given.time());
    this.titles = new Titles(given.database(), given.events());
    this.patroni = new PatroniRest(given.inventory());
    Holds holds = new Holds(given.connections(), ledger, lease, observer);
    this.readiness =
        new ReadinessWatch(
            given.connections(),
            given.watches(),
            situation::ifPrimaryLost,
            new Equipment(
                given.rejoinCommand().isPresent(),
                given.rejoinCommand().filter(RejoinCommand::isToldNames).isPresent(),
                given.controlRegion().orElse(null)),
            titles::of,
            patroni,
            holds::tend,
            lease,
            emitter,
            changed -> readinessListener.accept(changed),
            given.threads(),
            given.time());
    this.senders = new Senders(given.connections(), given.threads());
    this.supervisors =
        new Supervisors(
            given.inventory(),
            ledger,
            lease,
            new Handover(ledger, lease, situation),
            this::supervisor,
            given.threads());
    this.rejoiner = rejoiner();
    this.drills =
        new Drills(new LeasedStatements(given.database(), lease.holder()), lease, given.ids());
    this.slotKeeper =
        new SlotKeeper(
            new Slots(new NodeSql(given.connections(), node -> false)),
            new SlotRows(given.database()),
            ledger.upstreams(),
            given.watches(),
            lease,
            new VirtualTogether(given.threads()),
            readiness,
            emitter);
    this.fenceKeeper =
        new FenceKeeper(
            new NodeSql(given.connections(), node -> false),
            senders,
            given.watches(),
            lease,
            new VirtualTogether(given.threads()),
            readiness,
            emitter,
            given.time());
    this.approvals =
        new RecordedApprovals(
            orderService(),
            new OperationReader(given.database()),
            new ApprovalStore(given.database(), given.events()),
            emitter,
            supervisors::wakeForOrders);
    MoveStore moveStore = new MoveStore(given.database(), given.events());
    this.moves =
        new RegionMoves(
            given.inventory(),
            given.watches(),
            situation,
            readiness,
            patroni,
            moveStore,
            emitter,
            given.ids());
    this.moveSchedule =
        new MoveSchedule(
            moves,
            moveStore,
            orderService(),
            given.inventory(),
            given.watches(),
            situation,
            readiness,
            lease);
    this.appointments =
        new StoredAppointments(
            given.inventory(),
            given.watches(),
            situation,
            readiness,
            patroni,
            lease,
            orders(),
            given.authority(),
            new AppointmentStore(given.database(), given.events()),
            emitter,
            given.ids(),
            given.time(),
            ledger::hasBegun);
    this.jobs =
        new PeriodicJobRunner(
            List.of(
                new Job("read the circuit breaker state", recordedBrake::read),
                new Job("read the instances", () -> situation.observers(votes.observers())),
                new Job("read the running failovers", supervisors::readRecords),
                new Job("advance evacuations and failbacks", moveSchedule::tend),
                new Job("start scheduled switchovers", appointments::tend),
                new Job("read the pending operations", supervisors::readOrders),
                new Job("rejoin former primaries", rejoiner::tend),
                new Job("switch back after drills", drills::sendBack),
                new Job("expire approval requests", approvals::expire),
                new Job("read the ownership records", titles::read)),
            errors,
            given.control()::silent);
  }

  private boolean isNeeded() {
    return situation.isAlone()
        || given.watches().all().stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .anyMatch(node -> node.current().isPresent());
  }

  /** The control database had lost that term. */
  private void recovered(Cluster known) {
    String primary =
        Optional.ofNullable(known.primary()).flatMap(known::node).map(Node::name).orElse("no node");
    emitter.write(
        known.name(),
        "cluster.primary_adopted",
        Actor.observer(given.watches().observer()),
        null,
        "the control database lost the record that %s was published as the primary in term %d. The record was restored. Check that the control database uses synchronous replication"
            .formatted(primary, known.term()),
        Map.of("rule", "term-lost", "term", known.term(), "node", primary));
  }

  private ClusterSupervisor supervisor(ClusterId cluster, ClusterSupervisor.Bell bell) {
    return new ClusterSupervisor(
        cluster, means(cluster), situation, readiness, decisionRecorder(), bell);
  }

  private DecisionRecorder decisionRecorder() {
    return new DecisionRecorder(
        given.listeners(),
        considered,
        given.threads(),
        given.watches().observer(),
        given.ids(),
        given.time());
  }

  private Means means(ClusterId cluster) {
    return new Means(
        given.watches(),
        ledger,
        lease,
        new JdbcServers(
            given.connections(),
            new NodeKnowledge(given.watches(), cluster),
            senders,
            given.time()),
        new VirtualTogether(given.threads()),
        emitter,
        given.time(),
        Patience.DEFAULT,
        patroni,
        (action, error) -> errors.failed(action, nameOf(cluster), error));
  }

  private String nameOf(ClusterId cluster) {
    return given
        .watches()
        .cluster(cluster)
        .map(seen -> seen.observations().cluster().name())
        .orElseGet(cluster::toString);
  }

  private Rejoiner rejoiner() {
    Optional<RejoinAction> rejoinAction =
        given
            .rejoinCommand()
            .map(words ->
                new RejoinCommand(words, given.rejoinLimit(), given.time()).in(given.threads()));
    return new Rejoiner(
        ledger, given.watches(), lease, situation, readiness, rejoinAction, emitter, given.time());
  }

  /** What would be done if a primary were lost now. */
  public Explanations explanations() {
    return new Explainer(given.watches(), situation, readiness, given.controlRegion());
  }

  /** Sets the listener for readiness changes. */
  public void onReadiness(Consumer<ReadinessChanged> listener) {
    readinessListener = listener;
  }

  public ReadinessService readinessService() {
    return readiness;
  }

  Supervisors supervisors() {
    return supervisors;
  }

  public OrderService orderService() {
    return orders();
  }

  private RecordedOrders orders() {
    return new RecordedOrders(
        given.inventory(),
        new OrderCheck(Order.LIFTABLE),
        new OrderPreview(given.watches(), situation, readiness, patroni),
        new OperationStore(given.database(), given.events()),
        new OperationReader(given.database()),
        emitter,
        given.ids(),
        supervisors::wakeForOrders);
  }

  /**
   * Pauses or resumes Patroni too, if it manages the cluster.
   *
   * @throws InventoryConflictException with Patroni's message if that fails
   */
  public void pausing(PauseOrdered ordered) throws InterruptedException {
    Cluster cluster = ordered.cluster();
    if (!patroni.decides(cluster.id())) {
      return;
    }
    Patroni.Answer answer = patroni.pause(cluster, ordered.paused());
    if (!answer.done()) {
      throw new InventoryConflictException(
          "",
          "Patroni was not %s: %s. If Patroni no longer manages %s, clear the cluster's patroni field first."
              .formatted(ordered.paused() ? "paused" : "resumed", answer.words(), cluster.name()));
    }
  }

  public MoveService moveService() {
    return moves;
  }

  public Appointments appointments() {
    return appointments;
  }

  public Approvals approvals() {
    return approvals;
  }

  public TakeOvers takeOvers() {
    return new RecordedTakeOvers(readiness, titles, emitter);
  }

  public StormBrakeService stormBrakeService() {
    return recordedBrake;
  }

  /** Runs one periodic task. */
  public void perform(Duty duty) {
    switch (duty) {
      case LEAD -> run("renew the leader lease", this::renewLease);
      case RECORDS -> {
        if (given.control().migrated()) {
          jobs.runAll();
        }
      }
      case RECONSIDER -> supervisors.wakeAll();
      case REHEARSE -> supervisors.rehearse();
      case REHEARSE_RECORDS -> supervisors.rehearseRecords();
      case FENCES -> fenceKeeper.tend();
      case SLOTS -> run("maintain replication slots", slotKeeper::tend);
      case READINESS -> {
        if (titles.known()) {
          readiness.tend();
        }
      }
    }
  }

  /** Passes an observation to its supervisor without blocking. */
  public void observed(ClusterObserved observed) {
    supervisors.observed(observed);
  }

  /** Clusters came, went, or changed. */
  public void inventoryChanged() {
    supervisors.reconcile();
  }

  /** Waits for running failovers, stops the supervisors and releases the leader lease. */
  public void stop() {
    supervisors.takeNoOrders();
    try {
      awaitEnds();
    } catch (InterruptedException now) {
      Thread.currentThread().interrupt();
    }
    supervisors.stopAll();
    run("release the leader lease", lease::release);
  }

  /**
   * Waits for the supervisors, so that no primary is left quiesced. The timers have stopped, so
   * this renews the lease while a failover or switchover is running.
   */
  private void awaitEnds() throws InterruptedException {
    long begun = given.time().nanoTime();
    long led = begun;
    long now = begun;
    while (!supervisors.haveEnded() && now - begun < ENDS.toNanos()) {
      if (!situation.isActing()) {
        supervisors.end();
      }
      if (situation.isActing() && now - led >= Duty.LEAD.every().toNanos()) {
        led = now;
        perform(Duty.LEAD);
        run("read the running failovers", supervisors::readRecords);
        supervisors.wakeAll();
      }
      given.time().sleep(Duration.ofMillis(20));
      now = given.time().nanoTime();
    }
  }

  /** Any SQL error here counts as an outage, because no failover can start without the lease. */
  private void renewLease() throws SQLException {
    try {
      candidacy.renew();
      given.control().answered();
    } catch (SQLException error) {
      given.control().silent(String.valueOf(error.getMessage()));
      throw error;
    }
  }

  private void run(String action, PeriodicJobRunner.Task task) {
    if (given.control().migrated()) {
      jobs.run(new Job(action, task));
    }
  }
}
