package org.failoverdashboard.core.supervise.orders;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules.Side;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Switches over from a Patroni main cluster to its standby cluster. Patroni demotes and promotes a
 * cluster when its dynamic configuration says so ({@code process_healthy_cluster} in its {@code
 * patroni/ha.py}).
 *
 * <pre>
 * step      change in Patroni                             until                          or else
 * AIMED     the standby cluster follows the primary       it streams from there          BACK
 * DEMOTED   the main cluster follows the standby cluster  that has all it acknowledged   BACK
 * PROMOTED  the standby cluster is the main one           it is writable                 again
 * BACK      the main cluster is the main one              it is writable                 again
 * </pre>
 *
 * <p>Invariant: a step is recorded before it is sent, and of PROMOTED and BACK only one ever is. So
 * any leader instance can resume it, and the two clusters never both accept writes.
 */
final class ClusterSwitchoverRunner {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration BETWEEN_REQUESTS = Duration.ofSeconds(5);

  /** A receiver that lost its sender tries again after 5 s, by default. */
  private static final Duration AIMING = Duration.ofSeconds(30);

  /** Writes are down meanwhile. The former primary must restart and replay from its checkpoint. */
  private static final Duration CATCHING_UP = Duration.ofMinutes(2);

  private static final Duration SETTLING = Duration.ofMinutes(1);

  /** After this time an operator must intervene. */
  private static final Duration LONGEST = Duration.ofHours(1);

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final SupervisedCluster state;
  private final OperationRunner operationRunner;

  ClusterSwitchoverRunner(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      SupervisedCluster state,
      OperationRunner operationRunner) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.state = state;
    this.operationRunner = operationRunner;
  }

  /** Starts the switchover, or resumes it at the recorded step. */
  void execute(PendingOperation ordered, ClusterSwitchover across, ClusterObserved seen)
      throws InterruptedException {
    ClusterObserved standby = supervisorContext.watches().cluster(across.to()).orElse(null);
    if (standby == null || !allProbed(seen) || !allProbed(standby)) {
      return; // The operation is retried until it expires.
    }
    long token = supervisorContext.leadership().token();
    Begun begun = across.begun();
    try {
      if (begun == null) {
        begin(ordered, across, snapshotFactory.snapshot(seen), standby.observations(), token);
      } else {
        NodeObservations led = seen.observations().node(begun.leader()).orElse(null);
        if (led == null) {
          String why =
              "the former leader is no longer in the inventory; check which node is the primary";
          supervisorContext
              .records()
              .recordResult(
                  ordered, ClusterSwitchoverRules.result(DecisionOutcome.NOTHING, why), token);
          return;
        }
        // Roll back a stale request, unless it has reached PROMOTED, which is irreversible.
        Begun now = across.late() && begun.step() != Step.PROMOTED ? begun.at(Step.BACK) : begun;
        supervisorContext.records().intend(ordered, now, token);
        OpenIncident open = state.resumeIncident(begun.incident(), led.node().name());
        new StepExecution(ordered.at(now), across.to(), now, open, token).follow();
      }
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record a cluster switchover step", error);
      // The leader instance resumes at the recorded step.
    }
  }

  private static boolean allProbed(ClusterObserved at) {
    return at.observations().nodes().stream().allMatch(node -> node.latest() != null);
  }

  private void begin(
      PendingOperation ordered,
      ClusterSwitchover across,
      DecisionSnapshot snapshot,
      ClusterObservations standby,
      long token)
      throws FailoverLogException, InterruptedException {
    Cluster main = snapshot.observations().cluster();
    PatroniCluster says = supervisorContext.patroni().status(main);
    PatroniCluster other = supervisorContext.patroni().status(standby.cluster());
    Decision decision = ClusterSwitchoverRules.decide(snapshot, says, new Side(standby, other));
    PatroniStandbyConfig before =
        PatroniStandbyConfig.of(supervisorContext.patroni().config(standby.cluster())).orElse(null);
    Node leader = says.leader(main).orElse(null);
    if (decision.outcome() == DecisionOutcome.REFUSE) {
      operationRunner.refuse(ordered, decision, token);
    } else if (before != null && leader != null) {
      Begun begun = new Begun(Step.AIMED, supervisorContext.emitter().newId(), leader.id(), before);
      supervisorContext.records().intend(ordered, begun, token);
      OpenIncident open = state.openRequestedIncident(ordered, decision, begun.incident(), main);
      // Lets a later leader instance close the incident.
      state.store(open);
      new StepExecution(ordered.at(begun), across.to(), begun, open, token).follow();
    }
  }

  @FunctionalInterface
  private interface Reached {
    boolean now() throws InterruptedException;
  }

  /** Executes the steps from the recorded one to the end. */
  private final class StepExecution {
    private final ClusterId main;
    private final ClusterId standby;
    private final OpenIncident open;
    private final SwitchoverListener report;
    private final long token;

    /** With the step that is recorded. */
    private PendingOperation ordered;

    /** With the step that is taken. */
    private Begun at;

    private String givenUp = "the switchover was abandoned";

    StepExecution(
        PendingOperation ordered, ClusterId standby, Begun at, OpenIncident open, long token) {
      this.main = ordered.cluster();
      this.standby = standby;
      this.open = open;
      this.report = open.report(seen(main).cluster().name(), seen(main).cluster().term());
      this.token = token;
      this.ordered = ordered;
      this.at = at;
    }

    void follow() throws FailoverLogException, InterruptedException {
      if (at.step() == Step.AIMED) {
        HostPort primary = seen(main).node(at.leader()).orElseThrow().node().replicationAddress();
        boolean streams =
            until(
                AIMING,
                standby,
                PatroniStandbyConfig.following(primary).redirection(),
                () ->
                    ClusterSwitchoverRules.follower(seen(standby), primary).isPresent()
                        && stillLeads());
        next(streams, Step.DEMOTED, "did not stream directly from the primary", AIMING);
      }
      if (at.step() == Step.DEMOTED) {
        Map<String, @Nullable Object> demotion = at.before().reversed(leaderFirst()).demotion();
        boolean received = until(CATCHING_UP, main, demotion, this::received);
        next(received, Step.PROMOTED, "did not receive all acknowledged commits", CATCHING_UP);
      }
      if (at.step() == Step.PROMOTED) {
        promote();
      } else {
        rollBack();
      }
    }

    private void next(boolean reached, Step next, String otherwise, Duration limit)
        throws InterruptedException {
      at = at.at(reached ? next : Step.BACK);
      givenUp =
          !reached && ClusterSwitchoverRules.hasOtherPrimary(mainSide(), at.leader())
              ? "Patroni changed the primary of "
                  + seen(main).cluster().name()
                  + " during the switchover"
              : "%s %s within %d s"
                  .formatted(seen(standby).cluster().name(), otherwise, limit.toSeconds());
    }

    private ClusterObservations seen(ClusterId cluster) {
      return supervisorContext.watches().cluster(cluster).orElseThrow().observations();
    }

    /** A node that was promoted meanwhile may have acknowledged more commits. */
    private boolean stillLeads() throws InterruptedException {
      Cluster cluster = seen(main).cluster();
      return supervisorContext
          .patroni()
          .status(cluster)
          .leader(cluster)
          .filter(node -> node.id().equals(at.leader()))
          .isPresent();
    }

    private Side mainSide() throws InterruptedException {
      PatroniCluster status = supervisorContext.patroni().status(seen(main).cluster());
      return new Side(seen(main), status);
    }

    private List<Node> leaderFirst() throws InterruptedException {
      Cluster cluster = seen(standby).cluster();
      Node leader = supervisorContext.patroni().status(cluster).leader(cluster).orElse(null);
      return cluster.nodes().stream()
          .sorted(Comparator.comparing(node -> !node.equals(leader)))
          .toList();
    }

    private boolean received() throws InterruptedException {
      NodeObservations old = seen(main).node(at.leader()).orElseThrow();
      if (!old.acceptsWrites()) {
        open.outageBegan(old.unusableSince());
        open.phase(
            IncidentPhase.QUIESCED,
            supervisorContext.observer(),
            old.node().name() + " no longer accepts writes",
            Map.of("node", old.node().name()));
      }
      return ClusterSwitchoverRules.hasAllWal(seen(main), at.leader(), promotionTarget())
          && ClusterSwitchoverRules.wasLastWriter(mainSide(), at.leader());
    }

    /**
     * Returns only the node that Patroni would promote; none if Patroni is paused or unavailable.
     */
    private ClusterObservations promotionTarget() throws InterruptedException {
      ClusterObservations seen = seen(standby);
      PatroniCluster says = supervisorContext.patroni().status(seen.cluster());
      return new ClusterObservations(
          seen.cluster(),
          says.leader(seen.cluster()).filter(_ -> !says.paused()).stream()
              .flatMap(node -> seen.node(node.id()).stream())
              .toList());
    }

    private void promote() throws FailoverLogException, InterruptedException {
      Node writer = makeWritable(standby, at.before().promotion(), main);
      if (writer == null) {
        return;
      }
      supervisorContext.records().withdrawPrimary(main, token);
      open.phase(
          IncidentPhase.WRITABLE,
          supervisorContext.observer(),
          writer.name() + " accepts writes",
          open.withOutage("rto_ms", Map.of("node", writer.name())));
      Cluster old = seen(main).cluster();
      String slot = at.before().slot();
      boolean released =
          slot == null
              || until(
                  SETTLING,
                  main,
                  Map.of(),
                  () -> !supervisorContext.patroni().config(old).isEmpty());
      Map<String, @Nullable Object> release =
          at.before().release(supervisorContext.patroni().config(old)).orElse(null);
      if (release != null) {
        released = until(SETTLING, main, release, () -> true);
      }
      Node follower = old.node(at.leader()).orElseThrow();
      boolean streams = until(SETTLING, main, Map.of(), () -> follows(writer));
      report.streamingAgain(
          streams ? List.of(follower) : List.of(), streams ? List.of() : List.of(follower));
      state.completed();
      end(
          DecisionOutcome.SWITCH_OVER,
          "%s is the main cluster, and %s accepts writes%s%s"
              .formatted(
                  seen(standby).cluster().name(),
                  writer.name(),
                  streams ? "" : "; " + follower.name() + " is not streaming from it yet",
                  released
                      ? ""
                      : "; remove %s from the slots of %s, because it retains WAL"
                          .formatted(slot, old.name())));
    }

    private boolean follows(Node writer) {
      int timeline =
          seen(standby)
              .node(writer.id())
              .flatMap(NodeObservations::current)
              .map(ServerState::timeline)
              .orElse(0);
      return writer.id().equals(seen(standby).cluster().primary())
          && seen(main).cluster().primary() == null
          && seen(main)
              .node(at.leader())
              .flatMap(NodeObservations::current)
              .map(ServerState::receiver)
              .filter(receiver -> receiver.streaming() && receiver.timeline() == timeline)
              .isPresent();
    }

    private void rollBack() throws FailoverLogException, InterruptedException {
      Node writer = makeWritable(main, PatroniStandbyConfig.mainCluster(), standby);
      if (writer != null) {
        boolean redirected = until(SETTLING, standby, at.before().redirection(), () -> true);
        open.outageBegan(OptionalLong.empty());
        report.released(writer, givenUp);
        state.completed();
        end(
            DecisionOutcome.NOTHING,
            "%s; %s accepts writes as before%s"
                .formatted(
                    givenUp,
                    writer.name(),
                    redirected
                        ? ""
                        : ", and %s still streams directly from that server; check its standby_cluster setting"
                            .formatted(seen(standby).cluster().name())));
      }
    }

    /**
     * Returns whether the other cluster was made writable during an interruption, or the primary to
     * demote was replaced. Its successor may still be in recovery, and would then look like a
     * standby leader.
     */
    private boolean isOverruled() throws InterruptedException {
      return writer(at.step() == Step.PROMOTED ? main : standby) != null
          || (at.step() == Step.DEMOTED
              && ClusterSwitchoverRules.hasOtherPrimary(mainSide(), at.leader()));
    }

    private @Nullable Node writer(ClusterId cluster) {
      return ClusterSwitchoverRules.writer(seen(cluster)).orElse(null);
    }

    /**
     * Makes a cluster writable, unless the other one already is.
     *
     * @return the writable node; null after recording a failure
     */
    private @Nullable Node makeWritable(
        ClusterId cluster, Map<String, @Nullable Object> config, ClusterId other)
        throws FailoverLogException, InterruptedException {
      if (writer(other) == null) {
        until(LONGEST, cluster, config, () -> writer(cluster) != null || writer(other) != null);
      }
      Node stray = writer(other);
      Node writer = writer(cluster);
      if (stray == null && writer != null) {
        return writer;
      }
      String why =
          stray == null
              ? seen(cluster).cluster().name() + " does not accept writes"
              : stray.name() + " unexpectedly accepts writes";
      state.blocked(open, ClusterSwitchoverRules.RULE, why);
      state.store(open);
      end(
          DecisionOutcome.NOTHING,
          why + "; check which node is the primary, and Patroni's standby_cluster setting");
      return null;
    }

    /**
     * Sends the change until Patroni accepts it, then waits for the condition.
     *
     * @param config empty to wait only
     */
    private boolean until(
        Duration limit, ClusterId cluster, Map<String, @Nullable Object> config, Reached reached)
        throws FailoverLogException, InterruptedException {
      long begun = supervisorContext.time().nanoTime();
      long next = begun;
      boolean told = config.isEmpty();
      for (long now = begun;
          now - begun < limit.toNanos();
          now = supervisorContext.time().nanoTime()) {
        if (!supervisorContext.leadership().leading()
            || supervisorContext.leadership().token() != token) {
          throw new FailoverLogException(
              FailoverLogException.Kind.NOT_LEADING, "this instance is no longer the leader");
        }
        if (!told && isOverruled()) {
          return false;
        }
        if (!told && now - next >= 0) {
          told = send(cluster, config);
          next = now + BETWEEN_REQUESTS.toNanos();
        }
        if (told && reached.now()) {
          return true;
        }
        supervisorContext.time().sleep(POLL_INTERVAL);
      }
      return false;
    }

    /** Records the intent and sends the change, unless the intent has become stale. */
    private boolean send(ClusterId cluster, Map<String, @Nullable Object> config)
        throws FailoverLogException, InterruptedException {
      Cluster of = seen(cluster).cluster();
      Node leader = supervisorContext.patroni().status(of).leader(of).orElse(null);
      long before = supervisorContext.time().nanoTime();
      supervisorContext.records().intend(ordered, at, token);
      ordered = ordered.at(at);
      return supervisorContext.time().nanoTime() - before
              < supervisorContext.patience().intent().toNanos()
          && supervisorContext.patroni().patchConfig(of, leader, config).done();
    }

    private void end(DecisionOutcome outcome, String words) throws FailoverLogException {
      supervisorContext
          .records()
          .recordResult(ordered, ClusterSwitchoverRules.result(outcome, words), token);
    }
  }
}
