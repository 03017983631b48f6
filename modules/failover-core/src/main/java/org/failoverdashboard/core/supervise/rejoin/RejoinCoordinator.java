package org.failoverdashboard.core.supervise.rejoin;

import static java.util.stream.Collectors.toUnmodifiableSet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.domain.RepointCandidate;
import org.failoverdashboard.core.domain.StandbyNameResolver;
import org.failoverdashboard.core.plan.FailoverListener;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.rejoin.RejoinQueue.Transfer;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Runs the configured rejoin command for former primaries and diverged standbys, and records when
 * they have rejoined. A node that may hold the only copy of acknowledged rows is left to an
 * operator, unless a recorded failover has accepted their loss. A standby's command must then save
 * them.
 *
 * <p>Invariants: a writable node is never touched; it is fenced first. A standby that a failover
 * detached is never touched either, because it would acknowledge the former primary's commits
 * again. Observations are therefore read before the failover state, and discarded if the term has
 * changed. A failover skips a node until its running command has started it as a standby.
 */
public final class RejoinCoordinator {
  /** A command that outlasts a TCP connection timeout is past its previous failure. */
  private static final Duration PROGRESS_WINDOW = Duration.ofMinutes(3);

  /**
   * A node that must be rebuilt as a standby.
   *
   * @param applicationName the name that it must stream with
   * @param incident the incident for its events, or null
   * @param why an additional reason; may be empty
   * @param onlyCopy whether it may hold rows that no other node has
   * @param mustSave whether the command must save the diverged WAL first
   * @param unfenced whether it may be accepting writes
   */
  private record Stranded(
      Cluster cluster,
      Node node,
      Node primary,
      String applicationName,
      @Nullable UUID incident,
      String why,
      boolean onlyCopy,
      boolean mustSave,
      boolean unfenced) {}

  private final FailoverRepository failoverRepository;
  private final MonitoringService monitoring;
  private final Leadership leadership;
  private final SnapshotFactory snapshotFactory;
  private final PreflightChecks preflightChecks;
  private final Optional<RejoinAction> rejoinAction;
  private final EventEmitter emitter;
  private final Time time;
  private final int maxParallel;
  private final RejoinFailures failures;
  private final Map<NodeId, RejoinSchedule> schedules = new ConcurrentHashMap<>();

  /** The start time of each running command, until its node streams. */
  private final Map<NodeId, Long> attemptStartNanos = new ConcurrentHashMap<>();

  /**
   * @param rejoinAction empty if no command is configured; an event then gives the manual steps
   */
  public RejoinCoordinator(
      FailoverRepository failoverRepository,
      MonitoringService monitoring,
      Leadership leadership,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks,
      Optional<RejoinAction> rejoinAction,
      int maxParallel,
      EventEmitter emitter,
      Time time) {
    this.maxParallel = maxParallel;
    this.failoverRepository = failoverRepository;
    this.monitoring = monitoring;
    this.leadership = leadership;
    this.snapshotFactory = snapshotFactory;
    this.preflightChecks = preflightChecks;
    this.rejoinAction = rejoinAction;
    this.emitter = emitter;
    this.time = time;
    this.failures = new RejoinFailures(failoverRepository);
  }

  /**
   * Checks all nodes that have not rejoined. Every instance updates its display; only the leader
   * instance acts.
   */
  public void reconcile() throws FailoverLogException {
    failures.refresh();
    List<ClusterObservations> clusters =
        monitoring.all().stream().map(ClusterObserved::observations).toList();
    List<RejoinCandidate> candidates = failoverRepository.rejoinCandidates();
    clusters.forEach(cluster ->
        monitoring.setFormerPrimaries(cluster.cluster().id(), candidateNodes(candidates, cluster)));
    clusters.forEach(
        it -> monitoring.setRejoinFailures(it.cluster().id(), failures.failuresOf(it.cluster())));
    if (!leadership.leading()) {
      return;
    }
    clusters.forEach(this::clearRejoinedNodes);
    attemptStartNanos.forEach((node, startNanos) -> {
      if (time.nanoTime() - startNanos > PROGRESS_WINDOW.toNanos()) {
        failures.clear(node);
      }
    });
    RejoinQueue queue = new RejoinQueue(maxParallel, attemptStartNanos, time.nanoTime());
    for (ClusterObservations cluster : clusters) {
      for (RejoinCandidate candidate : candidates) {
        if (belongsTo(candidate, cluster.cluster())) {
          long attempts =
              Optional.ofNullable(schedules.get(candidate.node()))
                  .map(RejoinSchedule::attempts)
                  .orElse(0L);
          queue.add(
              cluster,
              candidate.node(),
              candidate.switchedOver() ? Transfer.MINIMAL : expectedTransfer(cluster),
              attempts,
              () -> reconcile(candidate, cluster, queue));
        }
      }
      List<RepointCandidate> standbys = new ArrayList<>(RepointCandidate.disconnected(cluster));
      RepointCandidate.stoppedPastFork(cluster).stream()
          .filter(it -> savesDivergedWal(it.node()))
          .forEach(standbys::add);
      for (RepointCandidate standby : standbys) {
        queue.add(
            cluster,
            standby.node().id(),
            expectedTransfer(cluster),
            0,
            () -> reconcile(standby, queue));
      }
      for (NodeObservations node : cluster.others()) {
        NodeId id = node.node().id();
        if (isStoppedByFailedRejoin(cluster, node)
            && candidates.stream().noneMatch(it -> it.node().equals(id))) {
          long attempts = scheduleFor(node.node()).attempts();
          queue.add(cluster, id, Transfer.COPY, attempts, () -> retryStandby(cluster, node, queue));
        }
      }
    }
    queue.runInOrder();
  }

  private Transfer expectedTransfer(ClusterObservations cluster) {
    return cluster
            .primary()
            .filter(it -> preflightChecks.cached(cluster.cluster().id()).rewindMayFail(it.node()))
            .isPresent()
        ? Transfer.COPY
        : Transfer.REWIND;
  }

  private static Set<NodeId> candidateNodes(
      List<RejoinCandidate> candidates, ClusterObservations observations) {
    return candidates.stream()
        .filter(rejoinCandidate -> belongsTo(rejoinCandidate, observations.cluster()))
        .filter(rejoinCandidate -> !hasRejoined(rejoinCandidate, observations))
        .map(RejoinCandidate::node)
        .collect(toUnmodifiableSet());
  }

  /** Whether only the record of the rejoin is missing. */
  private static boolean hasRejoined(RejoinCandidate candidate, ClusterObservations observations) {
    NodeObservations node = observations.node(candidate.node()).orElse(null);
    return node != null
        && !candidate.awaited()
        && observations.primary().filter(primary -> isStreaming(node, primary)).isPresent();
  }

  /**
   * Ends the work on nodes that stream or are the primary, even if their command is still running.
   */
  private void clearRejoinedNodes(ClusterObservations cluster) {
    NodeObservations primary = cluster.primary().orElse(null);
    for (NodeObservations node : cluster.nodes()) {
      if (primary != null && (node == primary || isStreaming(node, primary))) {
        snapshotFactory.rejoinEnded(node.node().id());
        attemptStartNanos.remove(node.node().id());
        schedules.remove(node.node().id());
        failures.clear(node.node().id());
      } else {
        RejoinSchedule schedule = schedules.get(node.node().id());
        if (schedule != null) {
          schedule.observe(node);
          if (schedule.isFailureOutdated(node)) {
            failures.clear(node.node().id());
          }
        }
      }
    }
  }

  /** Between its claim and its end a failover's term has the old primary still. */
  private static boolean belongsTo(RejoinCandidate rejoinCandidate, Cluster cluster) {
    return cluster.id().equals(rejoinCandidate.cluster())
        && cluster.term() == rejoinCandidate.term()
        && rejoinCandidate.primary().equals(cluster.primary());
  }

  private void reconcile(
      RejoinCandidate rejoinCandidate, ClusterObservations cluster, RejoinQueue queue)
      throws FailoverLogException {
    NodeObservations formerPrimary = cluster.node(rejoinCandidate.node()).orElse(null);
    NodeObservations primary = cluster.primary().orElse(null);
    if (formerPrimary == null || primary == null || hasDifferentSystemId(formerPrimary, primary)) {
      return;
    }
    boolean commitsWait =
        rejoinCandidate.awaited() && !endOutage(rejoinCandidate, cluster, primary);
    boolean unfenced =
        SuccessorDetector.rejectsProbes(formerPrimary)
            && !formerPrimary.node().maintenance()
            && !cluster.sends(primary, formerPrimary);
    if (unfenced) {
      // An instance that started later does not know the node's former role.
      snapshotFactory.notFenced(
          formerPrimary.node().id(), formerPrimary.failure().orElseThrow().kind().description());
    }
    boolean primaryAgain = formerPrimary.node().equals(primary.node());
    if (primaryAgain || isStreaming(formerPrimary, primary)) {
      if (!commitsWait) {
        String outcomeText = primaryAgain ? " is the primary again" : " streams as a standby again";
        recordRejoined(rejoinCandidate, cluster.cluster(), formerPrimary.node(), outcomeText);
      }
      return;
    }
    boolean mayModifyNode = mayModify(cluster, formerPrimary) && primary.acceptsWrites();
    boolean mayHoldUniqueRows = rejoinCandidate.failover() == null;
    // A node with the only copy is reported once, because an operator may keep it as it is.
    boolean alreadyReported =
        Optional.ofNullable(schedules.get(formerPrimary.node().id()))
            .filter(it ->
                mayHoldUniqueRows
                    ? it.wasAttemptedFor(primary)
                    : it.isRecovering(formerPrimary, primary, time.nanoTime()))
            .isPresent();
    if (mayModifyNode
        && !alreadyReported
        // A possible second writer is stopped at once.
        && (unfenced || mayHoldUniqueRows || isAdmitted(cluster.cluster(), formerPrimary, queue))
        && isRejoinDue(formerPrimary, primary)) {
      startRejoin(
          new Stranded(
              cluster.cluster(),
              formerPrimary.node(),
              primary.node(),
              StandbyNameResolver.of(formerPrimary, cluster),
              rejoinCandidate.incident(),
              "",
              mayHoldUniqueRows,
              unfenced || !rejoinCandidate.lossless(),
              unfenced));
    }
  }

  /**
   * Ends the outage of a failover that left commits blocked. Any standby or a changed setting can
   * release them, so this does not wait for the former primary.
   *
   * @return false while commits are still blocked
   */
  private boolean endOutage(
      RejoinCandidate candidate, ClusterObservations cluster, NodeObservations primary)
      throws FailoverLogException {
    if (primary.writes().committingFor(time.nanoTime()).isEmpty()) {
      return false;
    }
    if (failoverRepository.markCommitsResumed(Objects.requireNonNull(candidate.failover()))) {
      String name = cluster.cluster().name();
      UUID incidentId = Objects.requireNonNull(candidate.incident());
      FailoverListener listener =
          new OpenIncident(incidentId, name, "", "", OptionalLong.empty(), instanceActor(), emitter)
              .report(name, candidate.term());
      listener.writable(
          primary.node(), primary.writes().committingFor(time.nanoTime()).orElseThrow());
      List<Node> streamingNodes = new ArrayList<>();
      List<Node> missingNodes = new ArrayList<>();
      for (NodeObservations node : cluster.others()) {
        if (isStreaming(node, primary) || cluster.sends(primary, node)) {
          streamingNodes.add(node.node());
        } else if (!node.node().id().equals(candidate.node())) {
          missingNodes.add(node.node());
        }
      }
      listener.streamingAgain(streamingNodes, missingNodes);
    }
    return true;
  }

  /** Its address leads to another cluster's server by now. */
  private static boolean hasDifferentSystemId(NodeObservations node, NodeObservations primary) {
    String systemId = primary.lastKnown().map(ServerState::systemIdentifier).orElse("");
    return node.current()
        .filter(state -> !systemId.isEmpty() && !state.systemIdentifier().equals(systemId))
        .isPresent();
  }

  /**
   * Rebuilds a diverged standby. Recording the intent verifies that no failover has detached it
   * since.
   */
  private void reconcile(RepointCandidate standby, RejoinQueue queue) throws FailoverLogException {
    Cluster cluster = standby.cluster().cluster();
    Node node = standby.node();
    Optional<String> reason =
        mayModify(standby.cluster(), standby.standby()) ? rejoinReason(standby) : Optional.empty();
    if (reason.isEmpty()) {
      return;
    }
    boolean mustSave = !standby.isSafeToRebuild(failoverRepository.losslessTimelines(cluster.id()));
    if (mustSave && !(savesDivergedWal(node) && failoverRepository.explainsDivergence(standby))) {
      // The standby repointer reports this case. Start the initial delay now: a returning
      // former primary provides evidence only briefly before it is rebuilt too.
      scheduleFor(node);
      return;
    }
    rejoinStandby(standby.cluster(), standby.standby(), ": " + reason.get(), mustSave, queue);
  }

  private Optional<String> rejoinReason(RepointCandidate standby) throws FailoverLogException {
    if (standby.hasDiverged(Set.of())) {
      Set<Integer> ambiguousTimelines =
          failoverRepository.ambiguousTimelines(standby.cluster().cluster().id());
      return standby
          .obstacle(ambiguousTimelines)
          .filter(_ -> standby.hasDiverged(ambiguousTimelines));
    }
    // A standby that the last attempt has started looks the same until it streams.
    RejoinSchedule schedule = schedules.get(standby.node().id());
    boolean recovering =
        schedule != null
            && schedule.isRecovering(standby.standby(), standby.primary(), time.nanoTime());
    return !recovering && failoverRepository.mayHoldForeignWal(standby)
        ? Optional.of(standby.describeForeignWal())
        : Optional.empty();
  }

  /** No probe shows the divergence of a standby that a failed rewind has left stopped. */
  private boolean isStoppedByFailedRejoin(ClusterObservations cluster, NodeObservations node) {
    RejoinSchedule schedule = schedules.get(node.node().id());
    return node.failure().filter(it -> it.kind().meaning() != FailureKind.Meaning.ALIVE).isPresent()
        && node.lastKnown().map(ServerState::inRecovery).orElse(true)
        && (cluster.rejoinFailure(node.node()).isPresent()
            || (schedule != null && schedule.hasFailed()));
  }

  private void retryStandby(
      ClusterObservations cluster, NodeObservations standby, RejoinQueue queue)
      throws FailoverLogException {
    if (mayModify(cluster, standby)
        && cluster.primary().filter(NodeObservations::acceptsWrites).isPresent()) {
      boolean mustSave = standby.lastKnown().isEmpty() || cluster.fork(standby).isPresent();
      rejoinStandby(cluster, standby, "", mustSave, queue);
    }
  }

  private void rejoinStandby(
      ClusterObservations observations,
      NodeObservations standby,
      String reason,
      boolean mustSave,
      RejoinQueue queue)
      throws FailoverLogException {
    Cluster cluster = observations.cluster();
    NodeObservations primary = observations.primary().orElseThrow();
    if (!isAdmitted(cluster, standby, queue) || !isRejoinDue(standby, primary)) {
      return;
    }
    try {
      failoverRepository.intendFollow(cluster, standby.node(), leadership.token());
      String name = StandbyNameResolver.of(standby, observations);
      startRejoin(
          new Stranded(
              cluster, standby.node(), primary.node(), name, null, reason, false, mustSave, false));
    } catch (FailoverLogException logFailure) {
      if (logFailure.kind() == FailoverLogException.Kind.UNAVAILABLE) {
        throw logFailure;
      }
    }
  }

  private void recordRejoined(
      RejoinCandidate rejoinCandidate, Cluster cluster, Node node, String description)
      throws FailoverLogException {
    if (failoverRepository.markRejoined(rejoinCandidate)) {
      emitRejoined(rejoinCandidate, cluster, node, node.name() + description);
    }
  }

  private void emitRejoined(
      RejoinCandidate rejoinCandidate, Cluster cluster, Node node, String reason) {
    if (rejoinCandidate.passedOver() || rejoinCandidate.failover() == null) {
      emitEvent(rejoinCandidate.incident(), cluster, node, "node.rejoined", reason);
      return;
    }
    emitEvent(
        rejoinCandidate.incident(),
        cluster,
        node,
        OpenIncident.type(IncidentPhase.REJOINED),
        reason);
  }

  /** A user's retry does not wait for a slot. */
  private boolean isAdmitted(Cluster cluster, NodeObservations observed, RejoinQueue queue) {
    Node node = observed.node();
    if (attemptStartNanos.containsKey(node.id())) {
      return false;
    }
    if (queue.hasSlotFor(node.id())
        || !hasRejoinCommand(node)
        || failures.isRetryRequested(node.id())) {
      return true;
    }
    RejoinSchedule schedule = scheduleFor(node);
    if (RejoinSchedule.isReachable(observed) && schedule.shouldReportWait()) {
      emitEvent(
          null,
          cluster,
          node,
          "node.rejoin_queued",
          "%s waits for its rejoin, because the limit of %d running rejoins is reached (FAILOVER_REJOIN_PARALLEL)"
              .formatted(node.name(), maxParallel));
    }
    return false;
  }

  private boolean isRejoinDue(NodeObservations node, NodeObservations primary) {
    NodeId id = node.node().id();
    RejoinSchedule schedule = scheduleFor(node.node());
    return !attemptStartNanos.containsKey(id)
        && rejoinAction.filter(action -> action.isStopping(id)).isEmpty()
        && schedule.startIfDue(
            node,
            primary,
            hasRejoinCommand(node.node()) && failures.isRetryRequested(id),
            time.nanoTime());
  }

  private boolean hasRejoinCommand(Node node) {
    return rejoinAction.filter(action -> action.isAvailable(node)).isPresent();
  }

  private boolean savesDivergedWal(Node node) {
    return rejoinAction.filter(action -> action.savesDivergedWal(node)).isPresent();
  }

  private RejoinSchedule scheduleFor(Node node) {
    return schedules.computeIfAbsent(node.id(), _ -> new RejoinSchedule(time.nanoTime()));
  }

  private void startRejoin(Stranded stranded) {
    Cluster cluster = stranded.cluster();
    Node node = stranded.node();
    if (!hasRejoinCommand(node) || stranded.onlyCopy()) {
      emitEvent(
          stranded.incident(),
          cluster,
          node,
          "node.rejoin_needed",
          node.name()
              + " must be rebuilt as a standby of "
              + stranded.primary().name()
              + " on host "
              + node.address().host()
              + (stranded.applicationName().equals(node.name())
                  ? ""
                  : " with application_name=" + stranded.applicationName())
              + ", using rejoin.sh (docs/operations/rejoin.md), pg_rewind or a new base backup"
              + (stranded.why().isEmpty() ? ": " : stranded.why() + "; ")
              + (stranded.onlyCopy()
                  ? "it accepted writes as a second primary, so save any rows that exist"
                      + " only there first"
                  : "no rejoin command is configured"));
      return;
    }
    if (!snapshotFactory.tryStartRejoin(cluster.id(), node.id())) {
      return;
    }
    long startNanos = time.nanoTime();
    attemptStartNanos.put(node.id(), startNanos);
    emitEvent(
        stranded.incident(),
        cluster,
        node,
        "node.rejoin_started",
        "running the rejoin command" + stranded.why());
    rejoinAction
        .get()
        .begin(
            new RejoinAction.Request(
                cluster,
                node,
                stranded.primary(),
                stranded.applicationName(),
                stranded.incident(),
                stranded.mustSave(),
                stranded.unfenced()),
            result -> recordResult(stranded, startNanos, result));
  }

  /**
   * Records the result. If the node has streamed meanwhile, a failure counts only when the command
   * may have left it stopped.
   */
  private void recordResult(Stranded stranded, long startNanos, RejoinAction.Result result) {
    Node node = stranded.node();
    Long runningSinceNanos = attemptStartNanos.get(node.id());
    if (runningSinceNanos == null
        ? !result.succeeded() && !responds(stranded.cluster(), node)
        : runningSinceNanos == startNanos) {
      snapshotFactory.rejoinEnded(node.id());
      scheduleFor(node).recordResult(result.succeeded(), time.nanoTime());
      failures.report(node.id(), result);
      attemptStartNanos.remove(node.id(), startNanos);
    } else if (!result.succeeded()) {
      return;
    }
    if (result.outdated()) {
      emitEvent(
          stranded.incident(),
          stranded.cluster(),
          node,
          "node.rejoin_needed",
          node.name()
              + " may hold transactions that the failover lost, and rejoin.sh on "
              + node.address().host()
              + " is too old to save them. Nothing was changed. Install the current rejoin.sh,"
              + " or run the old one manually to discard them");
      return;
    }
    String eventType = result.succeeded() ? "node.rejoin_ended" : "node.rejoin_failed";
    // The output of a successful command is often not meant for users.
    String reason =
        result.succeeded()
            ? "the rejoin command for "
                + node.name()
                + " has finished"
                + result.copyReason().map(it -> ": " + it).orElse("")
            : "the rejoin command for " + node.name() + " failed: " + result.output();
    Map<String, Object> payload = Map.of("node", node.name(), "output", result.output());
    emitEvent(stranded.incident(), stranded.cluster(), eventType, reason, payload);
  }

  private boolean responds(Cluster cluster, Node node) {
    return monitoring
        .cluster(cluster.id())
        .flatMap(it -> it.observations().node(node.id()))
        .flatMap(NodeObservations::current)
        .isPresent();
  }

  private void emitEvent(
      @Nullable UUID incidentId, Cluster cluster, Node node, String type, String reason) {
    emitEvent(incidentId, cluster, type, reason, Map.of("node", node.name()));
  }

  private void emitEvent(
      @Nullable UUID incidentId,
      Cluster cluster,
      String type,
      String reason,
      Map<String, Object> payload) {
    emitter.write(cluster.name(), type, instanceActor(), incidentId, reason, payload);
  }

  private Actor instanceActor() {
    return Actor.instance(monitoring.instanceName());
  }

  /** While the primary may run on old data, any other node may hold rows that it lacks. */
  private boolean mayModify(ClusterObservations observations, NodeObservations formerPrimary) {
    Cluster cluster = observations.cluster();
    return !cluster.paused()
        && preflightChecks.cached(cluster.id()).isOurs()
        && observations.verification() == null
        && !formerPrimary.node().maintenance()
        && !formerPrimary.acceptsWrites();
  }

  private static boolean isStreaming(NodeObservations formerPrimary, NodeObservations primary) {
    if (hasDifferentSystemId(formerPrimary, primary)) {
      return false;
    }
    int primaryTimeline = primary.lastKnown().map(ServerState::timeline).orElse(0);
    return formerPrimary
        .current()
        .filter(ServerState::replicates)
        .map(ServerState::receiver)
        .filter(receiver -> receiver.timeline() == primaryTimeline)
        .isPresent();
  }
}
