package org.failoverdashboard.core.supervise;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the published primary with the servers: it adopts a new primary, fences a stray one,
 * and restores writes.
 */
public final class PrimaryReconciler {
  /** The timeout for probing a node after a change. */
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(400);

  /** How long a busy server may take to apply new settings. */
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /**
   * A {@code synchronous_standby_names} value that does not identify which standby holds a commit.
   */
  private static final String ANY_STANDBY = "ANY 1 (*)";

  /**
   * A switchover promotes its target within 45 s at worst ({@link StepTimeouts}). After this time,
   * no instance that can still reach the control database is in the middle of one.
   */
  private static final Duration ABANDON_TIMEOUT = Duration.ofMinutes(1);

  /** A gap between two decisions that restarts the wait. It is far above the normal interval. */
  private static final Duration MAX_OBSERVATION_GAP = Duration.ofSeconds(10);

  /**
   * A period in which the primary was quiesced and the control database unavailable.
   *
   * @param term the term of the switchover
   * @param untilNanos when this was last observed
   */
  private record QuiescedPeriod(long term, long sinceNanos, long untilNanos) {
    QuiescedPeriod extendTo(long nanos) {
      return new QuiescedPeriod(term, sinceNanos, nanos);
    }
  }

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final SupervisedCluster supervisedCluster;
  private final RetryTimer retry;

  /** The operation whose previous setting was recorded. A retry would see the changed setting. */
  private @Nullable UUID recordedCommitAloneId;

  private String namesBeforeCommitAlone = "";

  private @Nullable QuiescedPeriod quiescedPeriod;

  PrimaryReconciler(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      SupervisedCluster supervisedCluster) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.supervisedCluster = supervisedCluster;
    this.retry = supervisedCluster.retryTimer();
  }

  /** Publishes the node that accepts writes, and returns whether that succeeded. */
  public boolean adopt(DecisionSnapshot snapshot, Decision decision, long token) {
    if (!supervisorContext.leadership().leading()
        || retry.isBackingOff()
        || decision.subject() == null) {
      return false;
    }
    return adopt(snapshot, decision, Actor.rule(decision.rule()), token);
  }

  /**
   * Publishes the node that a user named, fences other writable nodes, and unfences the named node.
   * The operation completes even if fencing fails; the rules report that separately.
   *
   * @param mayFence false for a monitor-only cluster
   */
  void adopt(
      PendingOperation operation,
      DecisionSnapshot snapshot,
      Decision decision,
      boolean mayFence,
      long token)
      throws InterruptedException {
    ClusterObservations observations = snapshot.observations();
    NodeId primary = Objects.requireNonNull(decision.subject());
    if (retry.isBackingOff() || !adopt(snapshot, decision, operation.by(), token)) {
      return;
    }
    Cluster adoptedCluster =
        observations.cluster().withTerm(observations.cluster().term() + 1, primary);
    for (NodeObservations other : observations.nodes()) {
      boolean shouldFence = mayFence && other.acceptsWrites() && !other.node().maintenance();
      if (shouldFence && !other.node().id().equals(primary)) {
        fence(adoptedCluster, other.node(), decision, token);
      }
    }
    try {
      boolean primaryFenced =
          observations
              .node(primary)
              .flatMap(NodeObservations::current)
              .filter(FencingStandbyNames::isFenced)
              .isPresent();
      if (mayFence && primaryFenced && hasNoWritableNode(observations.cluster())) {
        supervisorContext.servers().unfence(adoptedCluster.node(primary).orElseThrow());
      }
      supervisorContext.records().recordResult(operation, decision, token);
    } catch (NodeOperationException | FailoverLogException error) {
      supervisorContext.errors().failed("complete the adoption", error);
      // The operation stays pending, and is safe to repeat.
      retry.backOff();
    }
  }

  /** Returns whether no node accepts writes, so that unfencing creates no second writer. */
  private boolean hasNoWritableNode(Cluster cluster) {
    return supervisorContext.monitors().cluster(cluster.id()).stream()
        .map(observed -> observed.observations().nodes())
        .anyMatch(nodes -> nodes.stream().noneMatch(NodeObservations::acceptsWrites));
  }

  private boolean adopt(DecisionSnapshot snapshot, Decision decision, Actor actor, long token) {
    Cluster cluster = snapshot.cluster();
    Node primary = cluster.node(Objects.requireNonNull(decision.subject())).orElseThrow();
    boolean replacesPrimary = cluster.primary() != null && !primary.id().equals(cluster.primary());
    try {
      supervisorContext.records().adopt(cluster, primary.id(), token);
      supervisorContext
          .emitter()
          .write(
              cluster.name(),
              "cluster.primary_adopted",
              actor,
              supervisedCluster.incidentId(),
              decision.reason(),
              Map.of(
                  "rule",
                  decision.rule(),
                  "term",
                  cluster.term() + 1,
                  "node",
                  primary.name(),
                  "awaits_protection",
                  replacesPrimary));
      return true;
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record the new primary", error);
      retry.backOff();
      return false;
    }
  }

  /**
   * Restores writes on a quiesced primary. It probes first, because a rollback may already have
   * done so, and starts a new term, which invalidates steps of earlier terms.
   */
  void release(DecisionSnapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    if (!supervisorContext.leadership().leading()) {
      releasePrimaryUnrecorded(snapshot);
      return;
    }
    if (retry.isBackingOff()) {
      return;
    }
    ClusterObservations observations = snapshot.observations();
    NodeObservations primary = observations.primary().orElseThrow();
    supervisorContext
        .monitors()
        .probeNow(observations.cluster().id(), List.of(primary.node()), PROBE_TIMEOUT);
    OptionalLong term = quiescingTerm(observations.cluster().id());
    if (term.isEmpty() || !adopt(snapshot, decision, token)) {
      return;
    }
    try {
      supervisorContext.servers().release(primary.node(), term.getAsLong());
      retry.reset();
    } catch (NodeOperationException error) {
      supervisorContext.errors().failed("restore writes on the primary", error);
      retry.backOff();
    }
    supervisorContext
        .monitors()
        .probeNow(observations.cluster().id(), List.of(primary.node()), PROBE_TIMEOUT);
  }

  /** Unfences the published primary, once the control database confirms that no failover runs. */
  void removeGuardFence(DecisionSnapshot snapshot, Decision decision) throws InterruptedException {
    if (!supervisorContext.leadership().leading() || retry.isBackingOff()) {
      return;
    }
    Cluster cluster = snapshot.cluster();
    Node primary = snapshot.primary().orElseThrow().node();
    try {
      if (supervisorContext.records().failingOver().contains(cluster.id())) {
        return;
      }
      supervisorContext.servers().unfence(primary);
      retry.reset();
      supervisorContext
          .emitter()
          .write(
              cluster.name(),
              "cluster.primary_unfenced",
              Actor.rule(decision.rule()),
              supervisedCluster.incidentId(),
              decision.reason(),
              Map.of("node", primary.name(), "rule", decision.rule()));
    } catch (NodeOperationException | FailoverLogException error) {
      supervisorContext.errors().failed("remove the guard's fence", error);
      retry.backOff();
    }
    supervisorContext.monitors().probeNow(cluster.id(), List.of(primary), PROBE_TIMEOUT);
  }

  /**
   * Restores writes after both the control database and the switchover's instance were lost. Every
   * standby must stream first, which proves that none is being promoted ({@link
   * NodeOperations#promote}). Nothing is recorded: the next leader instance detects the rollback
   * and ends the switchover.
   */
  private void releasePrimaryUnrecorded(DecisionSnapshot snapshot) throws InterruptedException {
    ClusterObservations observations = snapshot.observations();
    OptionalLong term = quiescingTerm(observations.cluster().id());
    if (snapshot.circumstances().controlDatabaseUp() || term.isEmpty()) {
      quiescedPeriod = null;
      return;
    }
    QuiescedPeriod now = currentQuiescedPeriod(term.getAsLong());
    quiescedPeriod = now;
    if (now.untilNanos() - now.sinceNanos() < ABANDON_TIMEOUT.toNanos() || retry.isBackingOff()) {
      return;
    }
    retry.backOff();
    Node primary = observations.primary().orElseThrow().node();
    List<Node> detachedStandbys =
        observations.others().stream()
            .filter(standby -> !standby.node().maintenance() && isDetached(standby, observations))
            .map(NodeObservations::node)
            .toList();
    supervisorContext
        .together()
        .begin(detachedStandbys, standby -> attachStandby(standby, primary))
        .await();
    if (detachedStandbys.isEmpty() && everyStandbyStreams(observations.cluster())) {
      try {
        supervisorContext.servers().release(primary, term.getAsLong());
        retry.reset();
      } catch (NodeOperationException error) {
        supervisorContext.errors().failed("restore writes on the primary", error);
        // The next decision retries.
      }
      supervisorContext
          .monitors()
          .probeNow(observations.cluster().id(), List.of(primary), PROBE_TIMEOUT);
    }
    quiescedPeriod = now.extendTo(supervisorContext.nanoTime());
  }

  /** Returns the uninterrupted period for which this switchover has left the primary quiesced. */
  private QuiescedPeriod currentQuiescedPeriod(long term) {
    long now = supervisorContext.nanoTime();
    QuiescedPeriod previousPeriod = quiescedPeriod;
    return previousPeriod != null
            && previousPeriod.term() == term
            && now - previousPeriod.untilNanos() < MAX_OBSERVATION_GAP.toNanos()
        ? previousPeriod.extendTo(now)
        : new QuiescedPeriod(term, now, now);
  }

  /** Also checks the system identifier, because the address may now belong to another cluster. */
  private static boolean isDetached(NodeObservations standby, ClusterObservations observations) {
    Optional<String> systemId =
        observations
            .primary()
            .flatMap(NodeObservations::lastKnown)
            .map(ServerState::systemIdentifier);
    return standby.current().stream()
        .filter(state -> state.inRecovery() && !state.hasUpstream())
        .anyMatch(state -> systemId.equals(Optional.of(state.systemIdentifier())));
  }

  private Node attachStandby(Node standby, Node primary) throws NodeOperationException {
    try {
      String upstream = supervisorContext.records().lastUpstream(standby);
      if (!upstream.isEmpty()) {
        String conninfo = ConnectionString.pointingTo(upstream, primary.replicationAddress());
        supervisorContext.servers().reattach(standby, conninfo);
      }
      return standby;
    } catch (FailoverLogException logFailure) {
      supervisorContext.errors().failed("read a standby's last upstream", logFailure);
      throw new NodeOperationException(false, logFailure.reason(), logFailure);
    }
  }

  private boolean everyStandbyStreams(Cluster cluster) throws InterruptedException {
    long now = supervisorContext.nanoTime();
    supervisorContext.monitors().probeNow(cluster.id(), cluster.nodes(), PROBE_TIMEOUT);
    return supervisorContext.monitors().cluster(cluster.id()).stream()
        .map(observed -> observed.observations().others())
        .anyMatch(standbys ->
            standbys.stream().allMatch(it -> it.respondedSince(now) && it.streamedSince(now)));
  }

  /**
   * Lets the primary acknowledge commits without a standby. It first sets and observes {@link
   * #ANY_STANDBY}, so that a failover at that moment is not considered lossless.
   *
   * <p>The previous setting is recorded first, because a user must restore it later.
   */
  void commitAlone(
      PendingOperation operation, DecisionSnapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    ClusterObservations observations = snapshot.observations();
    Node primary = observations.primary().orElseThrow().node();
    String previousNames =
        observations
            .primary()
            .flatMap(NodeObservations::current)
            .map(ServerState::synchronousStandbyNames)
            .orElse("");
    if (!operation.id().equals(recordedCommitAloneId)) {
      recordedCommitAloneId = operation.id();
      namesBeforeCommitAlone = previousNames;
      recordCommitAlone(
          observations,
          operation,
          "cluster.commit_alone_started",
          "disabling synchronous replication on " + primary.name());
    }
    try {
      if (ManagedStandbyNames.isManaged(previousNames)) {
        ServerState primaryState =
            observations.primary().flatMap(NodeObservations::current).orElseThrow();
        SynchronousStandbyManager.changePrimary(
            supervisorContext, observations.cluster(), primaryState, "", token);
      } else {
        if (!previousNames.equals(ANY_STANDBY)) {
          setStandbyNamesAndWait(observations.cluster(), primary, previousNames, ANY_STANDBY);
        }
        setStandbyNamesAndWait(observations.cluster(), primary, ANY_STANDBY, "");
      }
      recordCommitAlone(observations, operation, "cluster.commits_alone", decision.reason());
      supervisorContext.records().recordResult(operation, decision, token);
    } catch (NodeOperationException | FailoverLogException error) {
      supervisorContext.errors().failed("disable synchronous replication", error);
      // The operation stays pending. Do not back off: the primary may have just failed, and
      // that would delay its failover.
    }
  }

  private void recordCommitAlone(
      ClusterObservations observations, PendingOperation operation, String type, String detail) {
    supervisorContext
        .emitter()
        .write(
            observations.cluster().name(),
            type,
            operation.by(),
            supervisedCluster.incidentId(),
            "%s: %s; the previous synchronous_standby_names was %s"
                .formatted(operation.reason(), detail, namesBeforeCommitAlone),
            Map.of(
                "node",
                observations.primary().orElseThrow().node().name(),
                "instead_of",
                namesBeforeCommitAlone));
  }

  /**
   * Changes {@code synchronous_standby_names} and waits until a probe shows it. It stops if the
   * primary fails, because this thread must run the failover.
   */
  private void setStandbyNamesAndWait(Cluster cluster, Node primary, String before, String names)
      throws NodeOperationException, InterruptedException {
    supervisorContext.servers().setSynchronousStandbys(primary, before, names);
    long startNanos = supervisorContext.nanoTime();
    while (true) {
      String observedNames =
          primaryState(cluster.id()).map(ServerState::synchronousStandbyNames).orElse(null);
      if (names.equals(observedNames)) {
        return;
      }
      if (observedNames == null
          || supervisorContext.nanoTime() - startNanos >= RELOAD_TIMEOUT.toNanos()) {
        throw new NodeOperationException(false, primary.name() + " did not apply its new settings");
      }
      supervisorContext.monitors().probeNow(cluster.id(), List.of(primary), PROBE_TIMEOUT);
      supervisorContext.time().sleep(POLL_INTERVAL);
    }
  }

  /**
   * Returns whether the primary is quiesced for a switchover that this installation rolled back.
   */
  boolean wasRolledBack(ClusterId cluster) {
    OptionalLong term = quiescingTerm(cluster);
    try {
      return term.isPresent()
          && supervisorContext.records().wasRolledBack(cluster, term.getAsLong());
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("read the result of a switchover", error);
      return false;
    }
  }

  /** Returns the term of the switchover that quiesced the primary, if any. */
  private OptionalLong quiescingTerm(ClusterId cluster) {
    return primaryState(cluster).filter(ServerState::readOnly).stream()
        .flatMapToLong(
            state -> FencingStandbyNames.termOf(state.synchronousStandbyNames()).stream())
        .findFirst();
  }

  /** Returns the published primary's current state. */
  private Optional<ServerState> primaryState(ClusterId cluster) {
    return supervisorContext
        .monitors()
        .cluster(cluster)
        .flatMap(observed -> observed.observations().primary())
        .flatMap(NodeObservations::current);
  }

  /** Fences a former primary that has returned. */
  void fence(DecisionSnapshot snapshot, Decision decision, long token) throws InterruptedException {
    Cluster cluster = snapshot.cluster();
    Node formerPrimary = cluster.node(Objects.requireNonNull(decision.subject())).orElseThrow();
    boolean pausedOrInMaintenance = cluster.paused() || formerPrimary.maintenance();
    if (!supervisorContext.leadership().leading()
        || retry.isBackingOff()
        || pausedOrInMaintenance) {
      return;
    }
    fence(cluster, formerPrimary, decision, token);
  }

  private void fence(Cluster cluster, Node formerPrimary, Decision decision, long token)
      throws InterruptedException {
    try {
      recordFenceIntent(cluster, formerPrimary, token);
      NodeOperations.PermanentFenceResult permanentFenceResult =
          supervisorContext.servers().fencePermanently(formerPrimary);
      snapshotFactory.fenced(formerPrimary.id());
      retry.reset();
      supervisorContext
          .emitter()
          .write(
              cluster.name(),
              "cluster.stray_primary_fenced",
              Actor.rule(decision.rule()),
              null,
              decision.reason() + ": fenced, " + permanentFenceResult.describe(),
              Map.of(
                  "node",
                  formerPrimary.name(),
                  "rule",
                  decision.rule(),
                  "sessions",
                  permanentFenceResult.sessions(),
                  "closed",
                  permanentFenceResult.closed(),
                  "open",
                  permanentFenceResult.open()));
    } catch (NodeOperationException fenceFailure) {
      snapshotFactory.notFenced(formerPrimary.id(), fenceFailure.reason());
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record a fencing step", error);
      retry.backOff();
    }
    supervisorContext.monitors().probeNow(cluster.id(), List.of(formerPrimary), PROBE_TIMEOUT);
  }

  /** Records the intent, and throws if it is already too old to act on. */
  private void recordFenceIntent(Cluster cluster, Node formerPrimary, long token)
      throws FailoverLogException {
    long before = supervisorContext.nanoTime();
    supervisorContext.records().intendFence(cluster, formerPrimary, token);
    if (supervisorContext.nanoTime() - before >= supervisorContext.timeouts().intent().toNanos()) {
      throw new FailoverLogException(
          UNAVAILABLE, "the control database responded too slowly to act safely");
    }
  }
}
