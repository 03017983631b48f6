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
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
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
 * operator, because the command may rewind it.
 *
 * <p>Invariants: a writable node is never touched; it is fenced first. A standby that a failover
 * detached is never touched either, because it would acknowledge the former primary's commits
 * again. Observations are therefore read before the failover state, and discarded if the term has
 * changed. A failover skips a node until its running command has started it as a standby.
 */
public final class RejoinCoordinator {
  /** A command that outlasts a TCP connection timeout is past its previous failure. */
  private static final Duration MAKING_PROGRESS = Duration.ofMinutes(3);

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
  private final MonitoringService monitors;
  private final Leadership leadership;
  private final SnapshotFactory snapshotFactory;
  private final PreflightChecks preflightChecks;
  private final Optional<RejoinAction> rejoinAction;
  private final EventEmitter emitter;
  private final Time time;
  private final RejoinFailures failures;
  private final Map<NodeId, RejoinSchedule> schedules = new ConcurrentHashMap<>();

  /** The start time of each running command, until its node streams. */
  private final Map<NodeId, Long> running = new ConcurrentHashMap<>();

  /**
   * @param rejoinAction empty if no command is configured; an event then gives the manual steps
   */
  public RejoinCoordinator(
      FailoverRepository failoverRepository,
      MonitoringService monitors,
      Leadership leadership,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks,
      Optional<RejoinAction> rejoinAction,
      EventEmitter emitter,
      Time time) {
    this.failoverRepository = failoverRepository;
    this.monitors = monitors;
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
    List<ClusterObservations> seen =
        monitors.all().stream().map(ClusterObserved::observations).toList();
    List<RejoinCandidate> leftovers = failoverRepository.rejoinCandidates();
    seen.forEach(
        cluster -> monitors.setFormerPrimaries(cluster.cluster().id(), left(leftovers, cluster)));
    seen.forEach(it -> monitors.setRejoinFailures(it.cluster().id(), failures.of(it.cluster())));
    if (!leadership.leading()) {
      return;
    }
    seen.forEach(this::settle);
    running.forEach((node, startNanos) -> {
      if (time.nanoTime() - startNanos > MAKING_PROGRESS.toNanos()) {
        failures.clear(node);
      }
    });
    for (RejoinCandidate rejoinCandidate : leftovers) {
      Optional<ClusterObservations> cluster =
          seen.stream().filter(it -> isOf(rejoinCandidate, it.cluster())).findFirst();
      if (cluster.isPresent()) {
        reconcile(rejoinCandidate, cluster.get());
      }
    }
    for (ClusterObservations cluster : seen) {
      for (RepointCandidate lost : RepointCandidate.disconnected(cluster)) {
        reconcile(lost);
      }
    }
  }

  private static Set<NodeId> left(List<RejoinCandidate> leftovers, ClusterObservations by) {
    return leftovers.stream()
        .filter(rejoinCandidate -> isOf(rejoinCandidate, by.cluster()))
        .map(RejoinCandidate::node)
        .collect(toUnmodifiableSet());
  }

  /**
   * Ends the work on nodes that stream or are the primary, even if their command is still running.
   */
  private void settle(ClusterObservations cluster) {
    NodeObservations primary = cluster.primary().orElse(null);
    for (NodeObservations node : cluster.nodes()) {
      if (primary != null && (node == primary || streams(node, primary))) {
        snapshotFactory.rejoinEnded(node.node().id());
        running.remove(node.node().id());
        schedules.remove(node.node().id());
        failures.clear(node.node().id());
      } else {
        Optional.ofNullable(schedules.get(node.node().id())).ifPresent(it -> it.observe(node));
      }
    }
  }

  /** Between its claim and its end a failover's term has the old primary still. */
  private static boolean isOf(RejoinCandidate rejoinCandidate, Cluster cluster) {
    return cluster.id().equals(rejoinCandidate.cluster())
        && cluster.term() == rejoinCandidate.term()
        && rejoinCandidate.primary().equals(cluster.primary());
  }

  private void reconcile(RejoinCandidate rejoinCandidate, ClusterObservations cluster)
      throws FailoverLogException {
    NodeObservations old = cluster.node(rejoinCandidate.node()).orElse(null);
    NodeObservations primary = cluster.primary().orElse(null);
    if (old == null || primary == null || isOfAnotherDatabase(old, primary)) {
      return;
    }
    boolean commitsWait =
        rejoinCandidate.awaited() && !endOutage(rejoinCandidate, cluster, primary);
    boolean unfenced =
        SuccessorDetector.rejectsProbes(old)
            && !old.node().maintenance()
            && !cluster.sends(primary, old);
    if (unfenced) {
      // An instance that started later does not know the node's former role.
      snapshotFactory.notFenced(old.node().id(), old.failure().orElseThrow().kind().description());
    }
    boolean leadsAgain = old.node().equals(primary.node());
    if (leadsAgain || streams(old, primary)) {
      if (!commitsWait) {
        String how = leadsAgain ? " is the primary again" : " streams as a standby again";
        rejoined(rejoinCandidate, cluster.cluster(), old.node(), how);
      }
      return;
    }
    boolean mayBeTouched = mayBeTouched(cluster.cluster(), old) && primary.acceptsWrites();
    boolean onlyCopy = rejoinCandidate.failover() == null;
    // A node with the only copy is reported once, because an operator may keep it as it is.
    boolean settled =
        Optional.ofNullable(schedules.get(old.node().id()))
            .filter(it ->
                onlyCopy
                    ? it.wasAttemptedFor(primary)
                    : it.isRecovering(old, primary, time.nanoTime()))
            .isPresent();
    if (mayBeTouched && !settled && due(old, primary)) {
      start(
          new Stranded(
              cluster.cluster(),
              old.node(),
              primary.node(),
              StandbyNameResolver.of(old, cluster),
              rejoinCandidate.incident(),
              "",
              onlyCopy,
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
      UUID incident = Objects.requireNonNull(candidate.incident());
      FailoverListener report =
          new OpenIncident(incident, name, "", "", OptionalLong.empty(), observer(), emitter)
              .report(name, candidate.term());
      report.writable(
          primary.node(), primary.writes().committingFor(time.nanoTime()).orElseThrow());
      List<Node> streaming = new ArrayList<>();
      List<Node> missing = new ArrayList<>();
      for (NodeObservations node : cluster.others()) {
        if (streams(node, primary) || cluster.sends(primary, node)) {
          streaming.add(node.node());
        } else if (!node.node().id().equals(candidate.node())) {
          missing.add(node.node());
        }
      }
      report.streamingAgain(streaming, missing);
    }
    return true;
  }

  /** Its address leads to another cluster's server by now. */
  private static boolean isOfAnotherDatabase(NodeObservations node, NodeObservations primary) {
    String database = primary.lastKnown().map(ServerState::systemIdentifier).orElse("");
    return node.current()
        .filter(state -> !database.isEmpty() && !state.systemIdentifier().equals(database))
        .isPresent();
  }

  /**
   * Rebuilds a diverged standby. Recording the intent verifies that no failover has detached it
   * since.
   */
  private void reconcile(RepointCandidate lost) throws FailoverLogException {
    Cluster cluster = lost.cluster().cluster();
    Node node = lost.node();
    if (!lost.hasDiverged(Set.of()) || !mayBeTouched(cluster, lost.standby())) {
      return;
    }
    Set<Integer> ambiguous = failoverRepository.ambiguousTimelines(cluster.id());
    if (!lost.hasDiverged(ambiguous)) {
      return;
    }
    if (!lost.isSafeToRebuild(failoverRepository.losslessTimelines(cluster.id()))) {
      // The standby repointer reports this case. Start the initial delay now: a returning
      // former primary provides evidence only briefly before it is rebuilt too.
      schedule(node);
      return;
    }
    if (!due(lost.standby(), lost.primary())) {
      return;
    }
    try {
      failoverRepository.intendFollow(cluster, node, leadership.token());
      String why = lost.obstacle(ambiguous).map(": "::concat).orElse("");
      String name = StandbyNameResolver.of(lost.standby(), lost.cluster());
      start(
          new Stranded(cluster, node, lost.primary().node(), name, null, why, false, false, false));
    } catch (FailoverLogException changed) {
      if (changed.kind() == FailoverLogException.Kind.UNAVAILABLE) {
        throw changed;
      }
    }
  }

  private void rejoined(RejoinCandidate rejoinCandidate, Cluster cluster, Node node, String how)
      throws FailoverLogException {
    if (failoverRepository.markRejoined(rejoinCandidate)) {
      emitRejoined(rejoinCandidate, cluster, node, node.name() + how);
    }
  }

  private void emitRejoined(
      RejoinCandidate rejoinCandidate, Cluster cluster, Node node, String reason) {
    if (rejoinCandidate.passedOver() || rejoinCandidate.failover() == null) {
      write(rejoinCandidate.incident(), cluster, node, "node.rejoined", reason);
      return;
    }
    write(
        rejoinCandidate.incident(),
        cluster,
        node,
        OpenIncident.type(IncidentPhase.REJOINED),
        reason);
  }

  private boolean due(NodeObservations node, NodeObservations primary) {
    NodeId id = node.node().id();
    RejoinSchedule schedule = schedule(node.node());
    return !running.containsKey(id)
        && rejoinAction.filter(action -> action.isStopping(id)).isEmpty()
        && schedule.startIfDue(
            node,
            primary,
            hasCommand(node.node()) && failures.isRetryRequested(id),
            time.nanoTime());
  }

  private boolean hasCommand(Node node) {
    return rejoinAction.filter(action -> action.isAvailable(node)).isPresent();
  }

  private RejoinSchedule schedule(Node node) {
    return schedules.computeIfAbsent(node.id(), _ -> new RejoinSchedule(time.nanoTime()));
  }

  private void start(Stranded stranded) {
    Cluster cluster = stranded.cluster();
    Node node = stranded.node();
    if (!hasCommand(node) || stranded.onlyCopy()) {
      write(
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
    long begun = time.nanoTime();
    running.put(node.id(), begun);
    write(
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
            result -> ended(stranded, begun, result));
  }

  /** Records the result. A failure is ignored if the node has already streamed. */
  private void ended(Stranded stranded, long begun, RejoinAction.Result result) {
    Node node = stranded.node();
    if (Long.valueOf(begun).equals(running.get(node.id()))) {
      snapshotFactory.rejoinEnded(node.id());
      schedule(node).ended(result.succeeded(), time.nanoTime());
      failures.report(node.id(), result);
      running.remove(node.id(), begun);
    } else if (!result.succeeded()) {
      return;
    }
    if (result.outdated()) {
      write(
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
    String type = result.succeeded() ? "node.rejoin_ended" : "node.rejoin_failed";
    // The output of a successful command is often not meant for users.
    String reason =
        result.succeeded()
            ? "the rejoin command for " + node.name() + " has finished"
            : "the rejoin command for " + node.name() + " failed: " + result.output();
    Map<String, Object> payload = Map.of("node", node.name(), "output", result.output());
    write(stranded.incident(), stranded.cluster(), type, reason, payload);
  }

  private void write(
      @Nullable UUID incident, Cluster cluster, Node node, String type, String reason) {
    write(incident, cluster, type, reason, Map.of("node", node.name()));
  }

  private void write(
      @Nullable UUID incident,
      Cluster cluster,
      String type,
      String reason,
      Map<String, Object> payload) {
    emitter.write(cluster.name(), type, observer(), incident, reason, payload);
  }

  private Actor observer() {
    return Actor.observer(monitors.instanceName());
  }

  private boolean mayBeTouched(Cluster cluster, NodeObservations old) {
    boolean handsOff = cluster.paused() || preflightChecks.cached(cluster.id()).watchedOnly();
    return !handsOff && !old.node().maintenance() && !old.acceptsWrites();
  }

  private static boolean streams(NodeObservations old, NodeObservations primary) {
    if (isOfAnotherDatabase(old, primary)) {
      return false;
    }
    int timeline = primary.lastKnown().map(ServerState::timeline).orElse(0);
    return old.current()
        .map(ServerState::receiver)
        .filter(receiver -> receiver.streaming() && receiver.timeline() == timeline)
        .isPresent();
  }
}
