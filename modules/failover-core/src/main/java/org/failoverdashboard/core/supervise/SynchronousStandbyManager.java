package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.domain.ManagedQuorumRules;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.jspecify.annotations.Nullable;

/**
 * Maintains {@code synchronous_standby_names} on every node, following {@link ManagedQuorumRules}.
 * A standby gets the list that it needs after a promotion, so a failover writes no setting.
 *
 * <p>Only the supervisor thread calls it. Changes run in the background, one per node. An
 * interrupted change is repeated from its first step, by this or any other instance.
 */
final class SynchronousStandbyManager {
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(400);

  @FunctionalInterface
  private interface Change {
    void run() throws NodeOperationException, InterruptedException;
  }

  /** The background work on one node. The task uses the timer only while it is running. */
  private final class Worker {
    private final RetryTimer retry = new RetryTimer(context.time());
    private volatile boolean taskRunning;
    private ParallelExecutor.@Nullable Pending<Node> task;

    void start(Node node, Change change) {
      taskRunning = true;
      task =
          context
              .together()
              .begin(
                  List.of(node),
                  _ -> {
                    try {
                      retry.backOff();
                      change.run();
                      retry.reset();
                    } catch (NodeOperationException error) {
                      context.errors().failed("update synchronous_standby_names", error);
                    } finally {
                      taskRunning = false;
                    }
                    return node;
                  });
    }
  }

  private final SupervisorContext context;
  private final PreflightChecks preflight;
  private final StandbyAvailability availability =
      new StandbyAvailability(primary -> primary.synchronousCommit().equals("remote_apply"));
  private final StandbyAvailability replayAvailability = new StandbyAvailability(_ -> true);
  private final ReplayWaitDetector replayWaits = new ReplayWaitDetector();
  private final StandbyListHysteresis hysteresis = new StandbyListHysteresis();
  private final Map<NodeId, Worker> workers = new HashMap<>();

  SynchronousStandbyManager(SupervisorContext context, PreflightChecks preflight) {
    this.context = context;
    this.preflight = preflight;
  }

  /** Starts the changes that are due, and returns whether the primary's is incomplete. */
  boolean reconcile(ClusterObserved observed, DecisionSnapshot snapshot, long token)
      throws InterruptedException {
    ClusterObservations observations = observed.observations();
    Cluster cluster = observations.cluster();
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null
        || !primary.acceptsWrites()
        || primary.node().maintenance()
        || !mayChangeStandbyNames(snapshot)) {
      cancel();
      return false;
    }
    ServerState state = primary.current().orElseThrow();
    String current = state.synchronousStandbyNames();
    boolean managesStandbys = cluster.policy().managesSynchronousStandbys();
    if (!ManagedStandbyNames.isManaged(current) && !(managesStandbys && current.isBlank())) {
      resetAvailability();
      if (ManagedQuorumRules.recorded(cluster, state).isPresent()
          && !FencingStandbyNames.isFencingValue(current)) {
        start(
            observed,
            primary.node(),
            () -> recordQuorum(context, cluster, ManagedQuorumRules.released(cluster), token));
      }
      return false;
    }
    if (managesStandbys) {
      observations.others().forEach(standby -> prepareStandby(observed, standby, state, token));
    }
    long probedNanos = Objects.requireNonNull(primary.latest()).atNanos();
    StandbyListHysteresis.Standbys standbys =
        hysteresis.update(
            observations, state, availableStandbys(observations, state, probedNanos), probedNanos);
    String target =
        ManagedQuorumRules.withoutStoppingCommits(
            state,
            ManagedQuorumRules.target(
                cluster, primary.node(), current, standbys.available(), standbys.lagging()));
    if (target.equals(current) && ManagedQuorumRules.isSettled(cluster, state)) {
      if (replayWaits.needsSample(context.time().nanoTime())) {
        start(observed, primary.node(), () -> sampleWaitingCommits(primary.node(), state));
      }
      return false;
    }
    SynchronousQuorum.Applied applied =
        ManagedQuorumRules.appliedChange(cluster, state).orElse(null);
    if (applied != null
        && ManagedStandbyNames.of(applied.standbys()).equals(target)
        && target.equals(current)) {
      ManagedQuorumRules.afterChange(cluster, state, applied.position())
          .ifPresent(quorum ->
              start(observed, primary.node(), () -> recordQuorum(context, cluster, quorum, token)));
    } else {
      start(
          observed,
          primary.node(),
          () -> applySetting(cluster, primary.node(), state, target, token));
    }
    return true;
  }

  /** Cancels all changes and waits for them to stop. */
  void cancel() throws InterruptedException {
    for (Worker worker : workers.values()) {
      if (worker.taskRunning && worker.task != null) {
        worker.task.cancel();
      }
    }
    workers.clear();
    resetAvailability();
  }

  private void resetAvailability() {
    availability.reset();
    replayAvailability.reset();
    replayWaits.reset();
  }

  private Set<String> availableStandbys(
      ClusterObservations observations, ServerState primary, long probedNanos) {
    Set<String> confirmingStandbys = availability.update(observations, primary, probedNanos);
    Set<String> replayingStandbys = replayAvailability.update(observations, primary, probedNanos);
    if (!observations.cluster().policy().continuesWithoutStandby()) {
      replayWaits.reset();
      return confirmingStandbys;
    }
    return replayWaits.availableStandbys(
        confirmingStandbys,
        replayingStandbys,
        SynchronousSetting.of(primary.synchronousStandbyNames()));
  }

  private void sampleWaitingCommits(Node primary, ServerState state) throws NodeOperationException {
    Lsn flushLsn =
        state.synchronousSenders().stream()
            .map(ServerState.Sender::flushed)
            .sorted(Comparator.reverseOrder())
            .skip(Math.max(0, SynchronousSetting.of(state.synchronousStandbyNames()).needed() - 1))
            .findFirst()
            .orElse(Lsn.ZERO);
    replayWaits.recordSample(
        context.servers().waitingCommits(primary), flushLsn, context.time().nanoTime());
  }

  private boolean mayChangeStandbyNames(DecisionSnapshot snapshot) {
    Cluster cluster = snapshot.cluster();
    boolean solePrimary =
        switch (snapshot.diagnosis().kind()) {
          case HEALTHY, DEGRADED, COMMITS_STALLED, PRIMARY_REJECTING -> true;
          default -> false;
        };
    return solePrimary
        && context.leadership().leading()
        && !cluster.paused()
        && !snapshot.circumstances().failoverRunning()
        && preflight.cached(cluster.id()).isOurs();
  }

  private void prepareStandby(
      ClusterObserved observed, NodeObservations standby, ServerState primary, long token) {
    Cluster cluster = observed.observations().cluster();
    Node node = standby.node();
    String target = ManagedStandbyNames.of(cluster.eligibleStandbys(node));
    standby
        .current()
        .filter(state -> state.inRecovery() && !node.maintenance())
        .filter(state -> state.systemIdentifier().equals(primary.systemIdentifier()))
        .filter(state -> !state.synchronousStandbyNames().equals(target))
        .filter(state -> ManagedStandbyNames.isReplaceable(state.synchronousStandbyNames()))
        .ifPresent(state ->
            start(
                observed,
                node,
                () -> {
                  context
                      .servers()
                      .setManagedStandbys(
                          node, state, target, () -> recordQuorum(context, cluster, null, token));
                  context.monitors().probeNow(cluster.id(), List.of(node), PROBE_TIMEOUT);
                }));
  }

  private void applySetting(
      Cluster cluster, Node primary, ServerState state, String target, long token)
      throws NodeOperationException, InterruptedException {
    Optional<Lsn> appliedLsn = changePrimary(context, cluster, state, target, token);
    String previousNames = state.synchronousStandbyNames();
    if (!target.equals(previousNames)) {
      context
          .emitter()
          .write(
              cluster.name(),
              "cluster.synchronous_standbys_changed",
              context.instance(),
              null,
              describeSetting(primary, target),
              Map.of(
                  "node",
                  primary.name(),
                  "synchronous_standby_names",
                  target,
                  "instead_of",
                  previousNames));
    }
    if (appliedLsn.isPresent()) {
      SynchronousQuorum quorum =
          ManagedQuorumRules.applied(cluster, state, target, appliedLsn.get());
      recordQuorum(context, cluster, quorum, token);
    }
    context.monitors().probeNow(cluster.id(), List.of(primary), PROBE_TIMEOUT);
    if (appliedLsn.isEmpty() && !target.isBlank()) {
      throw new NodeOperationException(
          false, primary.name() + " has not applied its synchronous_standby_names yet");
    }
  }

  /** Records a quorum that covers both settings, and then changes the published primary. */
  static Optional<Lsn> changePrimary(
      SupervisorContext context, Cluster cluster, ServerState state, String target, long token)
      throws NodeOperationException, InterruptedException {
    Node primary = cluster.node(Objects.requireNonNull(cluster.primary())).orElseThrow();
    SynchronousQuorum quorum = ManagedQuorumRules.beforeChange(cluster, state, target);
    return context
        .servers()
        .setManagedStandbys(
            primary, state, target, () -> recordQuorum(context, cluster, quorum, token));
  }

  private static String describeSetting(Node primary, String setting) {
    if (setting.isBlank()) {
      return primary.name() + " acknowledges commits alone, because no standby is available";
    }
    GatedList gated = GatedList.parse(setting).orElse(null);
    if (gated != null) {
      return "commits on %s %sstay within %s of %s"
          .formatted(
              primary.name(),
              gated.local() == null ? "" : "wait for " + gated.local() + ", and ",
              UnitFormat.bytes(gated.limitBytes()),
              String.join(" or ", gated.distant()));
    }
    List<String> names = SynchronousSetting.of(setting).names();
    return "commits on %s wait for %s".formatted(primary.name(), String.join(" or ", names));
  }

  private static void recordQuorum(
      SupervisorContext context, Cluster cluster, @Nullable SynchronousQuorum quorum, long token)
      throws NodeOperationException {
    try {
      context.records().recordQuorum(cluster, quorum, token);
    } catch (FailoverLogException error) {
      throw new NodeOperationException(false, error.reason(), error);
    }
  }

  private void start(ClusterObserved observed, Node node, Change change) {
    Worker worker = workers.computeIfAbsent(node.id(), _ -> new Worker());
    if (!worker.taskRunning && !worker.retry.isBackingOff()) {
      worker.start(
          node,
          () -> {
            if (preflight.recent(observed).isOurs()) {
              change.run();
            }
          });
    }
  }
}
