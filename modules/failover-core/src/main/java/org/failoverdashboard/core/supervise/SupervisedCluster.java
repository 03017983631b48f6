package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverListener;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverResult;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.supervise.SupervisorState.Trigger;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.DecisionPayload;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.incidents.ProgressGrace;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.incidents.RelapseWindow;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Holds one cluster's {@link SupervisorState}, its open incident and its current failover on this
 * instance.
 *
 * <p>Only the supervisor thread calls these methods, unless a method says otherwise.
 */
public final class SupervisedCluster {
  /** A shorter suspicion is not recorded as an incident. */
  private static final Duration MIN_INCIDENT_DURATION = Duration.ofMillis(250);

  /** Twice the default {@code wal_retrieve_retry_interval}. */
  private static final Duration RECONNECT_WINDOW = Duration.ofSeconds(10);

  private final ClusterId cluster;
  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final ClusterFailoverAdvisor advisor;
  private final RetryTimer retry;
  private final RelapseWindow relapses = new RelapseWindow();
  private final ProgressGrace grace = new ProgressGrace();

  /** The last lease token under which this supervisor looked for a stored incident. */
  private long lookupToken;

  /** The open incident, recorded or not yet; null if there is none. */
  private @Nullable OpenIncident incident;

  /** An incident of a previous leader instance, waiting to be taken over. */
  private final AtomicReference<@Nullable RecordedIncident> inheritedIncident =
      new AtomicReference<>();

  /**
   * A local incident that was displaced by the incident of a resumed failover. The control database
   * keeps one open incident per cluster, so other instances may not know this one.
   */
  private @Nullable RecordedIncident displacedIncident;

  /** The last incident closed here. A stale read of the control database may still offer it. */
  private @Nullable UUID endedIncidentId;

  private SupervisorState state = SupervisorState.MONITORING;

  /** While waiting: when the last timed veto expires. */
  private long waitDeadlineNanos;

  private long lastUnusableNanos;

  /** The current or most recent failover. */
  private final AtomicReference<@Nullable Acting> heldClaim = new AtomicReference<>();

  private @Nullable Undoing undoing;

  SupervisedCluster(
      ClusterId cluster, SupervisorContext supervisorContext, SnapshotFactory snapshotFactory) {
    this.cluster = cluster;
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.advisor = new ClusterFailoverAdvisor(cluster, supervisorContext, snapshotFactory);
    this.retry = new RetryTimer(supervisorContext.time());
  }

  RetryTimer retryTimer() {
    return retry;
  }

  private void transition(Trigger trigger) {
    state = state.nextState(trigger);
  }

  // ---- incidents

  /** The incident's id; null when there is none. */
  @Nullable UUID incidentId() {
    return incident == null ? null : incident.id();
  }

  boolean hasIncidentFor(Duration duration) {
    return incident != null && incident.lasts(duration);
  }

  /** Updates the incident after a decision that takes no action. */
  void updateIncident(DecisionSnapshot snapshot, Decision decision) {
    switch (snapshot.diagnosis().kind()) {
      case HEALTHY, DEGRADED, FOLLOWING -> recordRecovery(snapshot);
      case COMMITS_STALLED, WRITES_STALLED -> {
        if (!snapshot.circumstances().failoverRunning() && !expectsStall(snapshot)) {
          recordRefusal(snapshot, decision);
        }
      }
      case PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          PRIMARY_DEAD,
          NO_PRIMARY,
          TWO_PRIMARIES -> {
        // Replace the recorded reason, which may no longer be what blocks the failover.
        boolean failoverRunning = snapshot.circumstances().failoverRunning();
        if (hasReasonToReplace(snapshot) && !failoverRunning && isPastSilenceLimit(snapshot)) {
          recordRefusal(snapshot, decision);
        } else {
          recordIncidentIfPersistent(snapshot);
        }
      }
      case UNKNOWN -> {}
    }
  }

  /**
   * Returns whether the unresponsive timeout has passed. Until then a failover may be about to
   * start.
   */
  private static boolean isPastSilenceLimit(DecisionSnapshot snapshot) {
    ClusterObservations observations = snapshot.observations();
    long silenceLimitNanos = observations.cluster().policy().silenceLimit().toNanos();
    return observations.primary().stream()
        .flatMapToLong(primary -> primary.unusableSince().stream())
        .anyMatch(sinceNanos -> snapshot.nowNanos() - sinceNanos >= silenceLimitNanos);
  }

  /** Closes the incident: the primary accepts writes, or the cluster needs no primary. */
  void recordRecovery(DecisionSnapshot snapshot) {
    OpenIncident open = incident;
    incident = null;
    grace.reset();
    // Blocked commits are diagnosed only after the stall limit, and belong to the failover's
    // outage.
    boolean stillWaiting =
        state == SupervisorState.AWAITING_STANDBY
            && snapshot.primary().map(it -> it.writes().waitingSinceNanos()).isPresent();
    if (!stillWaiting) {
      transition(Trigger.RECOVER);
    }
    if (open != null
        && open.recorded()
        && (supervisorContext.leadership().leading() || open.closesLocally())) {
      String reason =
          snapshot.diagnosis().kind() == Diagnosis.Kind.FOLLOWING
              ? snapshot.diagnosis().evidence()
              : "the primary accepts writes again";
      open.recovered(reason);
      endIncident(open);
      relapses.recovered(open, snapshot.cluster().term(), snapshot.nowNanos());
    }
  }

  /**
   * Records that a required action is blocked. While the control database is unavailable there is
   * no leader instance, so each instance opens and closes its own incident. The history merges
   * them.
   */
  void recordRefusal(DecisionSnapshot snapshot, Decision decision) {
    if (!recordIncidentIfPersistent(snapshot)) {
      return;
    }
    OpenIncident open = openIncident(snapshot);
    boolean leading = supervisorContext.leadership().leading();
    if (!leading && snapshot.circumstances().controlDatabaseUp()) {
      return;
    }
    if (!open.isBlocked() && grace.awaitsVotes(decision, snapshot.nowNanos())) {
      return;
    }
    if (!leading) {
      open.markLocal();
    }
    open.suspected(snapshot.diagnosis());
    Decision finalDecision = RuleTable.afterTimedGuards(snapshot, decision);
    Optional<Duration> failoverDelay = RuleTable.failsOverIn(snapshot, finalDecision);
    open.blocked(finalDecision, failoverDelay);
    waitDeadlineNanos = snapshot.nowNanos() + failoverDelay.orElse(Duration.ZERO).toNanos();
    transition(failoverDelay.isPresent() ? Trigger.DELAY : Trigger.BLOCK);
  }

  /** Records that a failover or switchover cannot continue. */
  public void blocked(OpenIncident open, String rule, String reason) {
    open.blocked(rule, reason, Map.of());
    transition(Trigger.BLOCK);
  }

  /** A primary that restarts during the wait needs no operator: the wait exists for that case. */
  private boolean hasReasonToReplace(DecisionSnapshot snapshot) {
    return switch (state) {
      case BLOCKED -> true;
      case WAITING -> snapshot.nowNanos() - waitDeadlineNanos >= 0 || !isRestarting(snapshot);
      case MONITORING, SUSPECTED, ACTING, AWAITING_STANDBY -> false;
    };
  }

  private static boolean isRestarting(DecisionSnapshot snapshot) {
    Diagnosis.Kind kind = snapshot.diagnosis().kind();
    return kind.primaryLost() || kind == Diagnosis.Kind.PRIMARY_REJECTING;
  }

  /** After a failover or a restart, commits wait until a synchronous standby has reconnected. */
  private boolean expectsStall(DecisionSnapshot snapshot) {
    return switch (state) {
      case AWAITING_STANDBY -> true;
      case WAITING ->
          snapshot.diagnosis().kind() == Diagnosis.Kind.COMMITS_STALLED
              && snapshot.nowNanos() - lastUnusableNanos < RECONNECT_WINDOW.toNanos();
      case MONITORING, SUSPECTED, BLOCKED, ACTING ->
          snapshot.diagnosis().kind() == Diagnosis.Kind.COMMITS_STALLED
              && snapshot
                  .primary()
                  .map(it -> it.writes().waitingSinceNanos())
                  .filter(since ->
                      snapshot.nowNanos() - since
                          < snapshot.cluster().policy().writeStallLimit().toNanos())
                  .isPresent();
    };
  }

  private boolean recordIncidentIfPersistent(DecisionSnapshot snapshot) {
    if (grace.awaitsFence(snapshot)) {
      return false;
    }
    OpenIncident open = openIncident(snapshot);
    lastUnusableNanos = snapshot.nowNanos();
    boolean persistent =
        open.lasts(
            supervisorContext.monitors().isNetworkDegraded(cluster)
                ? Degradation.MAX_PAUSE
                : MIN_INCIDENT_DURATION);
    if (persistent && supervisorContext.leadership().leading()) {
      open.suspected(snapshot.diagnosis());
      store(open);
    }
    return persistent;
  }

  /** A failover is about to begin. */
  public OpenIncident confirmed(DecisionSnapshot snapshot, Decision decision) {
    OpenIncident open = openIncident(snapshot);
    open.suspected(snapshot.diagnosis());
    advisor.onConfirmed(snapshot);
    open.confirmed(snapshot, decision);
    return open;
  }

  private OpenIncident openIncident(DecisionSnapshot snapshot) {
    transition(Trigger.SUSPECT);
    OpenIncident open = incident;
    if (open == null) {
      NodeObservations primary = snapshot.primary().orElse(null);
      OptionalLong startNanos = primary == null ? OptionalLong.empty() : outageStartNanos(primary);
      long sinceNanos = startNanos.orElse(snapshot.nowNanos());
      open =
          snapshot
              .primary()
              .filter(_ -> supervisorContext.leadership().leading())
              .flatMap(
                  it -> relapses.continuation(it.node(), snapshot.cluster().term(), sinceNanos))
              .orElseGet(() ->
                  new OpenIncident(
                      supervisorContext.emitter().newId(),
                      snapshot.cluster().name(),
                      primary == null ? "" : primary.node().name(),
                      primary == null ? "" : primary.node().region(),
                      OptionalLong.of(sinceNanos),
                      supervisorContext.instance(),
                      supervisorContext.emitter()));
      incident = open.withLeadership(supervisorContext.leadership()::leading);
    }
    open.observeLeadership();
    open.observe(snapshot);
    return open;
  }

  /** Returns when the primary stopped accepting writes. */
  private static OptionalLong outageStartNanos(NodeObservations primary) {
    Long waitingSinceNanos = primary.writes().waitingSinceNanos();
    return primary.unusableSince().isEmpty() && waitingSinceNanos != null
        ? OptionalLong.of(waitingSinceNanos)
        : primary.unusableSince();
  }

  /** Returns the incident of a resumed failover. Its first events are already recorded. */
  OpenIncident resumeIncident(FailoverClaim claim) {
    return resumeIncident(claim.incident(), claim.topology().oldPrimaryName());
  }

  public OpenIncident resumeIncident(UUID incidentId, String primary) {
    OpenIncident open = incident;
    if (open == null || !open.id().equals(incidentId)) {
      open = restoreIncident(incidentId, primary, OptionalLong.empty());
    }
    return open;
  }

  /**
   * @param sinceNanos when the incident began; empty if its start was recorded earlier
   */
  private OpenIncident restoreIncident(UUID incidentId, String primary, OptionalLong sinceNanos) {
    if (incident != null && incident.recorded() && !incident.id().equals(incidentId)) {
      displacedIncident = new RecordedIncident(incident.id(), cluster, incident.primary());
    }
    OpenIncident open =
        new OpenIncident(
            incidentId,
            clusterName(),
            primary,
            "",
            sinceNanos,
            supervisorContext.instance(),
            supervisorContext.emitter());
    open.markResumed();
    incident = open.withLeadership(supervisorContext.leadership()::leading);
    return open;
  }

  /** Opens the incident of a requested switchover. */
  public OpenIncident openRequestedIncident(
      PendingOperation operation, Decision decision, FailoverClaim claim) {
    return openRequestedIncident(operation, decision, claim.incident(), claim.topology().cluster());
  }

  /**
   * @param claimedCluster the cluster as it was decided on
   */
  public OpenIncident openRequestedIncident(
      PendingOperation operation, Decision decision, UUID incidentId, Cluster claimedCluster) {
    String primary =
        Optional.ofNullable(claimedCluster.primary())
            .flatMap(claimedCluster::node)
            .map(Node::name)
            .orElse("");
    OptionalLong now = OptionalLong.of(supervisorContext.nanoTime());
    OpenIncident open = restoreIncident(incidentId, primary, now);
    Map<String, Object> payload = DecisionPayload.of(decision);
    payload.put("kind", operation.kind().name());
    payload.put("primary", primary);
    payload.put("operation", operation.id().toString());
    payload.put("term", claimedCluster.term() + 1);
    String targetName =
        Optional.ofNullable(decision.subject())
            .flatMap(claimedCluster::node)
            .map(Node::name)
            .orElse("");
    payload.put("target", targetName);
    open.phase(IncidentPhase.REQUESTED, operation.by(), operation.reason(), payload);
    transition(Trigger.START);
    return open;
  }

  private String clusterName() {
    return observed().map(observed -> observed.observations().cluster().name()).orElse("");
  }

  public Optional<ClusterObserved> observed() {
    return supervisorContext.monitors().cluster(cluster);
  }

  /** Records that a requested operation was refused. */
  public void refused(PendingOperation operation, Decision decision) {
    supervisorContext
        .emitter()
        .write(
            clusterName(),
            "operation.refused",
            Actor.rule(decision.rule()),
            null,
            decision.reason(),
            Map.of(
                "operation", operation.id().toString(),
                "kind", operation.kind().name(),
                "rule", decision.rule()));
  }

  /** Closes the incident of a finished failover or switchover. */
  public void completed() {
    OpenIncident open = incident;
    incident = null;
    grace.reset();
    transition(
        open != null && open.awaitsStandby() ? Trigger.COMPLETE_WITHOUT_STANDBY : Trigger.COMPLETE);
    if (open != null) {
      endIncident(open);
    }
  }

  /** Stores the incident as open, so that any later leader instance can close it. */
  public void store(OpenIncident open) {
    if (open.stored()) {
      return;
    }
    try {
      supervisorContext
          .records()
          .openIncident(new RecordedIncident(open.id(), cluster, open.primary()));
      open.setStored(true);
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("store the open incident", error);
      // The next update of the incident retries.
      open.markLocal();
    }
  }

  private void endIncident(OpenIncident open) {
    endedIncidentId = open.id();
    if (displacedIncident != null && displacedIncident.id().equals(endedIncidentId)) {
      displacedIncident = null;
    }
    if (open.stored()) {
      closeStoredIncident(new RecordedIncident(open.id(), cluster, open.primary()));
    }
  }

  private void closeStoredIncident(RecordedIncident endedIncident) {
    try {
      supervisorContext.records().closeIncident(endedIncident.id());
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("close the incident", error);
      inheritedIncident.set(endedIncident);
    }
  }

  /** Queues a stored open incident. Any thread may call this. */
  void offerIncident(RecordedIncident recorded) {
    inheritedIncident.set(recorded);
  }

  /**
   * Takes over a queued or displaced incident, unless this instance has recorded another as the
   * leader. The queued incident may be stale, because the control database is also read during a
   * failover.
   */
  void inheritIncident() {
    lookUpIncident();
    RecordedIncident recorded = inheritedIncident.getAndSet(null);
    if (recorded != null
        && incident != null
        && incident.recorded()
        && recorded.id().equals(incident.id())) {
      return;
    }
    if (recorded == null && incident == null) {
      recorded = displacedIncident;
      displacedIncident = null;
    }
    if (recorded != null && recorded.id().equals(endedIncidentId)) {
      closeStoredIncident(recorded);
      return;
    }
    boolean canInherit =
        incident == null
            || !incident.recorded()
            || (incident.closesLocally() && !incident.hasActed());
    if (recorded != null && canInherit && supervisorContext.leadership().leading()) {
      OpenIncident open = restoreIncident(recorded.id(), recorded.primary(), OptionalLong.empty());
      open.setStored(true);
    }
  }

  /** A new leader instance would start the failover before its periodic read finds the incident. */
  private void lookUpIncident() {
    long token = supervisorContext.leadership().token();
    if (incident == null
        || token == lookupToken
        || !supervisorContext.leadership().leading()
        || snapshotFactory.hasReadIncidents(token)) {
      return;
    }
    lookupToken = token;
    try {
      supervisorContext.records().openIncidents().stream()
          .filter(it -> it.cluster().equals(cluster))
          .forEach(this::offerIncident);
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("read the open incidents", error);
    }
  }

  // ---- the current failover or switchover

  private record Acting(UUID failover, Stage stage) {}

  private enum Stage {
    UNDER_WAY,
    ENDED,
    /** One read since the end still listed it as running. That read may be stale. */
    FOUND_RUNNING
  }

  /** Returns whether this supervisor holds the claim. Any thread may call this. */
  boolean holdsClaim(FailoverClaim claim) {
    Acting current = heldClaim.get();
    return current != null && current.failover().equals(claim.id());
  }

  /**
   * Notes that a read of the control database listed the failover as running. The second such read
   * after its end cannot be stale: the control database lost the end, and accepts no new claim
   * until the failover is resumed and ended again.
   */
  void markRecordedAsRunning(FailoverClaim claim) {
    UUID incidentId = claim.id();
    heldClaim.updateAndGet(current ->
        current == null || !current.failover().equals(incidentId)
            ? current
            : switch (current.stage()) {
              case UNDER_WAY -> current;
              case ENDED -> new Acting(incidentId, Stage.FOUND_RUNNING);
              case FOUND_RUNNING -> null;
            });
  }

  /** Takes the claim, so that it is not queued for resumption. */
  public void takeClaim(FailoverClaim claim) {
    heldClaim.set(new Acting(claim.id(), Stage.UNDER_WAY));
    snapshotFactory.failoverBegan(cluster);
    transition(Trigger.START);
  }

  /** Releases the claim, so that the failover can be resumed. */
  void releaseClaim() {
    heldClaim.set(null);
    if (state == SupervisorState.ACTING) {
      transition(incident != null && incident.isBlocked() ? Trigger.BLOCK : Trigger.SUSPECT);
    }
  }

  private void markEndRecorded() {
    heldClaim.updateAndGet(
        current -> current == null ? null : new Acting(current.failover(), Stage.ENDED));
  }

  @FunctionalInterface
  interface FailoverAction {
    FailoverResult of(Failover failover) throws InterruptedException;
  }

  /** Creates the failover for a claim. Pass its result to {@link #endedIncidentId}. */
  Failover createFailover(FailoverClaim claim, OpenIncident open) {
    FailoverListener listener = open.report(claim.topology().cluster().name(), claim.term());
    return supervisorContext.createFailover(withExclusions(claim), listener, advisor);
  }

  void execute(FailoverClaim claim, OpenIncident open, FailoverAction failoverAction)
      throws InterruptedException {
    handleResult(open, failoverAction.of(createFailover(claim, open)));
  }

  @FunctionalInterface
  public interface SwitchoverAction {
    FailoverResult of(Switchover switchover) throws InterruptedException;
  }

  public void switchOver(FailoverClaim claim, OpenIncident open, SwitchoverAction action)
      throws InterruptedException {
    Cluster claimedCluster = claim.topology().cluster();
    // If the target was removed from the inventory, the switchover is rolled back.
    Node target =
        claimedCluster
            .node(Objects.requireNonNull(claim.target()))
            .or(() -> claimedCluster.node(claim.topology().oldPrimary()))
            .orElseThrow();
    SwitchoverListener listener = open.report(claimedCluster.name(), claim.term());
    switch (action.of(
        supervisorContext.createSwitchover(withExclusions(claim), target, listener, advisor))) {
      case FailoverResult.Completed _, FailoverResult.Abandoned _ -> {
        markEndRecorded();
        // A planned switchover starts no cool-down.
        snapshotFactory.failoverAbandoned(cluster);
        completed();
      }
      case FailoverResult.Suspended suspended -> {
        releaseClaim();
        undoing = suspended.undoing() == null ? undoing : new Undoing(claim, suspended.undoing());
        retry.backOff();
        blocked(open, "suspended", suspended.reason());
      }
    }
  }

  /** A switchover that this instance started to roll back, and why. */
  private record Undoing(FailoverClaim switchover, String reason) {}

  /** Returns the rollback reason, or null if this instance started no rollback. */
  @Nullable String rollbackReason(FailoverClaim claim) {
    Undoing currentRollback = undoing;
    return currentRollback != null && currentRollback.switchover().id().equals(claim.id())
        ? currentRollback.reason()
        : null;
  }

  /**
   * Excludes nodes that a rejoin command may replace at any moment, and regions that were closed
   * after the failover was recorded.
   */
  private FailoverClaim withExclusions(FailoverClaim claim) {
    return claim
        .withMaintenance(snapshotFactory.beingReplaced(cluster))
        .withClosedRegions(snapshotFactory.closed())
        .withDrawbacks(snapshotFactory.drawbacks(cluster));
  }

  /** Handles a completed, abandoned or suspended failover. */
  void handleResult(OpenIncident open, FailoverResult end) {
    switch (end) {
      case FailoverResult.Completed _ -> {
        markEndRecorded();
        snapshotFactory.failoverCompleted(cluster);
        retry.reset();
        completed();
      }
      case FailoverResult.Abandoned abandoned -> {
        markEndRecorded();
        snapshotFactory.failoverAbandoned(cluster);
        if (abandoned.rule().equals(ProposedFailover.RULE)) {
          snapshotFactory.catchUpFailed(cluster);
        }
        retry.backOffToMax();
        blocked(open, abandoned.rule(), abandoned.reason());
        store(open);
      }
      case FailoverResult.Suspended suspended -> {
        releaseClaim();
        retry.backOff();
        blocked(open, "suspended", suspended.reason());
      }
    }
  }
}
