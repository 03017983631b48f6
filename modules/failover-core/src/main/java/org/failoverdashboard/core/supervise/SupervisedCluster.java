package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverEnd;
import org.failoverdashboard.core.plan.FailoverReport;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.plan.SwitchoverReport;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.DecisionPayload;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The state of one supervised cluster, as this observer keeps it.
 *
 * <pre>
 * state             begins when                                      leads to
 * calm              the primary takes writes                         suspected, acting (a switchover)
 * suspected         it cannot be used                                calm, told
 * told              that has lasted, or something may not be done    calm, acting
 * acting            a failover or switchover is claimed or resumed   calm, awaiting standby, hesitating
 * awaiting standby  it is done, and nobody confirms commits yet      calm, suspected
 * hesitating        something could not be done                      acting, calm
 * </pre>
 *
 * <p>Who hesitates still looks, and tells what it sees. One thread calls all but what says
 * otherwise.
 *
 * <p>What only one class reads stays there: {@link Resumption} keeps the failover that waits to be
 * carried on and how long its witnesses were asked, {@link Corrections} since when a switchover has
 * left the primary without writers, {@link ClusterSupervisor} when to look, ask and reattach again.
 */
public final class SupervisedCluster {
  /** A suspicion that has lasted so long is told as an incident; a hiccup is not. */
  private static final Duration TELL_AFTER = Duration.ofMillis(250);

  private final ClusterId cluster;
  private final Means means;
  private final Situation situation;
  private final ClusterCounsel counsel;
  private final Hesitation hesitation;

  /** Suspected or told; null while it is calm. */
  private @Nullable OpenIncident incident;

  /** Told by an observer that led before, to be taken over. */
  private final AtomicReference<@Nullable ToldIncident> inherited = new AtomicReference<>();

  /**
   * Told here, and then put aside for that of a failover which another leader had begun. The
   * records keep one incident of a cluster, so that nobody else may know of it.
   */
  private @Nullable ToldIncident aside;

  /** Ended here last; who read the records before that may still offer it. */
  private @Nullable UUID ended;

  /** The last failover's commits wait for a standby: its incident goes on until one is back. */
  private boolean awaitsStandby;

  /** The failover that it is at, or was at last. */
  private final AtomicReference<@Nullable Acting> actingOn = new AtomicReference<>();

  private @Nullable Undoing undoing;

  SupervisedCluster(ClusterId cluster, Means means, Situation situation) {
    this.cluster = cluster;
    this.means = means;
    this.situation = situation;
    this.counsel = new ClusterCounsel(cluster, means, situation);
    this.hesitation = new Hesitation(means.time());
  }

  Hesitation hesitation() {
    return hesitation;
  }

  // ---- the incident, and when it is told

  /** The incident's id; null when there is none. */
  @Nullable UUID current() {
    return incident == null ? null : incident.id();
  }

  /** Nothing is to be done but to watch; where clients cannot write, that is for an operator. */
  void watching(Snapshot snapshot, Decision decision) {
    switch (snapshot.diagnosis().kind()) {
      case HEALTHY, DEGRADED, FOLLOWING -> recovered(snapshot);
      case COMMITS_STALLED, WRITES_STALLED -> {
        if (!snapshot.circumstances().failoverRunning() && !awaitsStandby) {
          refused(snapshot, decision);
        }
      }
      case PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          PRIMARY_DEAD,
          NO_PRIMARY,
          TWO_PRIMARIES -> {
        // It may have been blocked for less: that would be told until something is done.
        boolean acting = snapshot.circumstances().failoverRunning();
        if (incident != null && incident.isBlocked() && !acting && isLostForLong(snapshot)) {
          refused(snapshot, decision);
        } else {
          tellIfItLasts(snapshot);
        }
      }
      case UNKNOWN -> {}
    }
  }

  /** So long a failover may take to begin. */
  private static boolean isLostForLong(Snapshot snapshot) {
    ClusterObservations seen = snapshot.observations();
    long limit = seen.cluster().policy().silenceLimit().toNanos();
    return seen.primary().stream()
        .flatMapToLong(primary -> primary.unusableSince().stream())
        .anyMatch(since -> snapshot.nowNanos() - since >= limit);
  }

  /** The primary takes writes, or there need be none. */
  void recovered(Snapshot snapshot) {
    OpenIncident open = incident;
    incident = null;
    awaitsStandby = false;
    if (open != null && open.told() && (means.leadership().leading() || open.endsHere())) {
      String reason =
          snapshot.diagnosis().kind() == Diagnosis.Kind.FOLLOWING
              ? snapshot.diagnosis().evidence()
              : "the primary takes writes again";
      open.phase(IncidentPhase.RECOVERED, means.observer(), reason, Map.of());
      end(open);
    }
  }

  /**
   * Something should be done and may not or cannot. While the control database is away nobody
   * leads, and each observer tells what it sees, as an incident of its own that it ends itself.
   */
  void refused(Snapshot snapshot, Decision decision) {
    if (!tellIfItLasts(snapshot)) {
      return;
    }
    OpenIncident open = open(snapshot);
    boolean leading = means.leadership().leading();
    if (!leading && snapshot.circumstances().controlDatabaseUp()) {
      keepOwn(open);
      return;
    }
    if (!leading) {
      open.endHere();
    }
    open.suspected(snapshot.diagnosis());
    Decision lasting = RuleTable.lasting(snapshot, decision);
    open.blocked(lasting, RuleTable.failsOverIn(snapshot, lasting));
  }

  private boolean tellIfItLasts(Snapshot snapshot) {
    OpenIncident open = open(snapshot);
    boolean lasts = open.lasts(TELL_AFTER);
    if (lasts && means.leadership().leading()) {
      open.suspected(snapshot.diagnosis());
      keep(open);
    }
    return lasts;
  }

  /** A failover is about to begin. */
  public OpenIncident confirmed(Snapshot snapshot, Decision decision) {
    OpenIncident open = open(snapshot);
    open.suspected(snapshot.diagnosis());
    open.confirmed(decision, snapshot.diagnosis().evidence());
    return open;
  }

  private OpenIncident open(Snapshot snapshot) {
    OpenIncident open = incident;
    if (open == null) {
      NodeObservations primary = snapshot.observations().primary().orElse(null);
      OptionalLong since = primary == null ? OptionalLong.empty() : since(primary);
      open =
          new OpenIncident(
              means.emitter().newId(),
              snapshot.observations().cluster().name(),
              primary == null ? "" : primary.node().name(),
              primary == null ? "" : primary.node().region(),
              OptionalLong.of(since.orElse(snapshot.nowNanos())),
              means.observer(),
              means.emitter());
      incident = open;
    }
    return open;
  }

  /** Since when nobody can write there. */
  private static OptionalLong since(NodeObservations primary) {
    Long waiting = primary.writes().waitingSinceNanos();
    return primary.unusableSince().isEmpty() && waiting != null
        ? OptionalLong.of(waiting)
        : primary.unusableSince();
  }

  /** A failover that has begun is carried on; its incident has been told by whoever began it. */
  OpenIncident carriedOn(Claim claim) {
    return carriedOn(claim.incident(), claim.electorate().oldPrimaryName());
  }

  public OpenIncident carriedOn(UUID id, String primary) {
    OpenIncident open = incident;
    if (open == null || !open.id().equals(id)) {
      open = resumed(id, primary, OptionalLong.empty());
    }
    return open;
  }

  /**
   * @param sinceNanos when it began; empty where another observer told that, or this one before
   */
  private OpenIncident resumed(UUID id, String primary, OptionalLong sinceNanos) {
    if (incident != null) {
      keepOwn(incident);
      if (incident.told() && !incident.id().equals(id)) {
        aside = new ToldIncident(incident.id(), cluster, incident.primary());
      }
    }
    OpenIncident open =
        new OpenIncident(id, name(), primary, "", sinceNanos, means.observer(), means.emitter());
    open.carriedOn();
    incident = open;
    return open;
  }

  /** A switchover begins that somebody ordered. */
  public OpenIncident ordered(PlacedOrder ordered, Decision decision, Claim claim) {
    return ordered(ordered, decision, claim.incident(), claim.electorate().cluster());
  }

  /**
   * @param of the cluster as it was decided on
   */
  public OpenIncident ordered(PlacedOrder ordered, Decision decision, UUID id, Cluster of) {
    String primary = Optional.ofNullable(of.primary()).flatMap(of::node).map(Node::name).orElse("");
    OptionalLong now = OptionalLong.of(means.time().nanoTime());
    OpenIncident open = resumed(id, primary, now);
    Map<String, Object> payload = DecisionPayload.of(decision);
    payload.put("kind", ordered.kind().name());
    payload.put("primary", primary);
    payload.put("operation", ordered.id().toString());
    payload.put("term", of.term() + 1);
    String target =
        Optional.ofNullable(decision.subject()).flatMap(of::node).map(Node::name).orElse("");
    payload.put("target", target);
    open.phase(IncidentPhase.ORDERED, ordered.by(), ordered.reason(), payload);
    incident = open;
    return open;
  }

  private String name() {
    return observed().map(seen -> seen.observations().cluster().name()).orElse("");
  }

  public Optional<ClusterObserved> observed() {
    return means.watches().cluster(cluster);
  }

  /** Something was ordered and may not be done. */
  public void refused(PlacedOrder ordered, Decision decision) {
    means
        .emitter()
        .write(
            name(),
            "operation.refused",
            Actor.rule(decision.rule()),
            null,
            decision.reason(),
            Map.of(
                "operation", ordered.id().toString(),
                "kind", ordered.kind().name(),
                "rule", decision.rule()));
  }

  /** The failover has told everything there is to tell. */
  public void completed() {
    OpenIncident open = incident;
    incident = null;
    if (open != null) {
      awaitsStandby = open.awaitsStandby();
      end(open);
    }
  }

  /** Leaves a record of it, so that whoever leads by then ends it. */
  public void keep(OpenIncident open) {
    if (open.kept()) {
      return;
    }
    try {
      means.records().opened(new ToldIncident(open.id(), cluster, open.primary()));
      open.keep(true);
    } catch (LedgerException notNow) {
      // It is kept when it is told again.
      open.endHere();
    }
  }

  /** Should this observer be gone, or at something else, before it can end what only it knows. */
  private void keepOwn(OpenIncident open) {
    if (open.endsHere()) {
      keep(open);
    }
  }

  private void end(OpenIncident open) {
    ended = open.id();
    if (aside != null && aside.id().equals(ended)) {
      aside = null;
    }
    if (open.kept()) {
      forget(new ToldIncident(open.id(), cluster, open.primary()));
    }
  }

  private void forget(ToldIncident over) {
    try {
      means.records().ended(over.id());
    } catch (LedgerException later) {
      inherited.set(over);
    }
  }

  /** An incident is recorded that has not ended. Called from any thread. */
  void offer(ToldIncident recorded) {
    inherited.set(recorded);
  }

  /**
   * Takes over what an earlier leader told, or what was put aside, unless there is something of our
   * own to tell of. The records are read while a failover runs, too, and have its incident until
   * its end.
   */
  void inherit() {
    ToldIncident recorded = inherited.getAndSet(null);
    if (recorded == null && incident == null) {
      recorded = aside;
      aside = null;
    }
    if (recorded != null && recorded.id().equals(ended)) {
      forget(recorded);
      return;
    }
    boolean free = incident == null || !incident.told();
    if (recorded != null && free && means.leadership().leading()) {
      OpenIncident open = resumed(recorded.id(), recorded.primary(), OptionalLong.empty());
      open.keep(true);
    }
  }

  // ---- the failover or switchover that it is at

  private record Acting(UUID failover, Stage stage) {}

  private enum Stage {
    UNDER_WAY,
    ENDED,
    /** The records were found to have it as running since, by a reading that may be older. */
    FOUND_RUNNING
  }

  /** Asked from any thread. */
  boolean isAt(Claim claim) {
    Acting own = actingOn.get();
    return own != null && own.failover().equals(claim.id());
  }

  /**
   * Told by whoever reads the records, after each reading. The second one after its end began later
   * than that: the control database has lost the end, and would take no other claim.
   */
  void recordedAsRunning(Claim claim) {
    UUID id = claim.id();
    actingOn.updateAndGet(own ->
        own == null || !own.failover().equals(id)
            ? own
            : switch (own.stage()) {
              case UNDER_WAY -> own;
              case ENDED -> new Acting(id, Stage.FOUND_RUNNING);
              case FOUND_RUNNING -> null;
            });
  }

  /** From here on nobody else of this observer begins with that failover. */
  public void at(Claim claim) {
    actingOn.set(new Acting(claim.id(), Stage.UNDER_WAY));
    situation.failoverBegan(cluster);
  }

  /** Whoever asks next may carry it on again. */
  void leave() {
    actingOn.set(null);
  }

  private void endRecorded() {
    actingOn.updateAndGet(own -> own == null ? null : new Acting(own.failover(), Stage.ENDED));
  }

  @FunctionalInterface
  interface Course {
    FailoverEnd of(Failover failover) throws InterruptedException;
  }

  /** The failover of that claim, which tells its steps to that incident; see {@link #ended}. */
  Failover failover(Claim claim, OpenIncident open) {
    FailoverReport report = open.report(claim.electorate().cluster().name(), claim.term());
    return means.failover(spared(claim), report, counsel);
  }

  void carryOut(Claim claim, OpenIncident open, Course course) throws InterruptedException {
    ended(open, course.of(failover(claim, open)));
  }

  @FunctionalInterface
  public interface SwitchoverCourse {
    FailoverEnd of(Switchover switchover) throws InterruptedException;
  }

  public void switchOver(Claim claim, OpenIncident open, SwitchoverCourse course)
      throws InterruptedException {
    Cluster of = claim.electorate().cluster();
    // A target that left the inventory meanwhile is not promoted any more: all is given back.
    Node target =
        of.node(Objects.requireNonNull(claim.target()))
            .or(() -> of.node(claim.electorate().oldPrimary()))
            .orElseThrow();
    SwitchoverReport report = open.report(of.name(), claim.term());
    switch (course.of(means.switchover(spared(claim), target, report, counsel))) {
      case FailoverEnd.Completed _, FailoverEnd.Abandoned _ -> {
        endRecorded();
        // No cool-down follows on what was planned.
        situation.failoverAbandoned(cluster);
        completed();
      }
      case FailoverEnd.Suspended suspended -> {
        leave();
        undoing = suspended.undoing() == null ? undoing : new Undoing(claim, suspended.undoing());
        hesitation.begin();
        open.blocked("suspended", suspended.reason(), Map.of());
      }
    }
  }

  /** A switchover that this observer began to undo, and why. */
  private record Undoing(Claim switchover, String reason) {}

  /** Null when this observer did not begin to undo it. */
  @Nullable String undoing(Claim claim) {
    Undoing own = undoing;
    return own != null && own.switchover().id().equals(claim.id()) ? own.reason() : null;
  }

  /**
   * What a command works on is neither cut nor counted: it may be another server a moment later.
   * Regions may have been closed since the failover was recorded.
   */
  private Claim spared(Claim claim) {
    return claim.sparing(situation.beingReplaced(cluster)).closing(situation.closed());
  }

  /** Its failover has ended, or stands still. */
  void ended(OpenIncident open, FailoverEnd end) {
    switch (end) {
      case FailoverEnd.Completed _ -> {
        endRecorded();
        situation.failoverCompleted(cluster);
        hesitation.end();
        completed();
      }
      case FailoverEnd.Abandoned abandoned -> {
        endRecorded();
        situation.failoverAbandoned(cluster);
        hesitation.beginLongest();
        open.blocked(abandoned.rule(), abandoned.reason(), Map.of());
        keep(open);
      }
      case FailoverEnd.Suspended suspended -> {
        leave();
        hesitation.begin();
        open.blocked("suspended", suspended.reason(), Map.of());
      }
    }
  }

  // ---- the next try

  /** After something could not be done, how long until the next try: ever longer. */
  static final class Hesitation {
    private static final Duration FIRST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofSeconds(5);

    private final Time time;
    private Duration next = FIRST;
    private @Nullable Long notBeforeNanos;

    Hesitation(Time time) {
      this.time = time;
    }

    boolean tooSoon() {
      return notBeforeNanos != null && time.nanoTime() - notBeforeNanos < 0;
    }

    void begin() {
      begin(next);
      Duration doubled = next.multipliedBy(2);
      next = doubled.compareTo(LONGEST) < 0 ? doubled : LONGEST;
    }

    /**
     * What was just done and undone shall not be done again soon. Standbys that got their upstream
     * back connect within this time, should there be anything to connect to ({@code
     * wal_retrieve_retry_interval}, PostgreSQL manual, 19.6.3).
     */
    void beginLongest() {
      next = LONGEST;
      begin(LONGEST);
    }

    private void begin(Duration pause) {
      notBeforeNanos = time.nanoTime() + pause.toNanos();
    }

    void end() {
      next = FIRST;
      notBeforeNanos = null;
    }
  }
}
