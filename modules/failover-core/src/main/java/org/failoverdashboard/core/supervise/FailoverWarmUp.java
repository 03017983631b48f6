package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverAdvisor;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLog;
import org.failoverdashboard.core.plan.FailoverResult;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.plan.SwitchoverOptions;
import org.failoverdashboard.core.plan.UpstreamQueries;
import org.failoverdashboard.core.supervise.fleet.FailoverQueue;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Warms up the failover and switchover code against stub servers, so that a real failover does not
 * wait for class loading. It has no side effects.
 */
final class FailoverWarmUp {
  private static final UUID NO_ID = new UUID(0, 0);

  private FailoverWarmUp() {}

  /** Runs everything before the claim: diagnosis, rules, queue and incident. */
  static void runDetection(DecisionSnapshot snapshot, MonitoringService monitoring, Time time) {
    ClusterObservations observations = snapshot.observations();
    for (NodeObservations node : snapshot.observations().nodes()) {
      ProbeResult result =
          node.current()
              .filter(ServerState::inRecovery)
              .<ProbeResult>map(ProbeResult.Answered::new)
              .orElseGet(() -> new ProbeResult.Failed(FailureKind.REFUSED, ""));
      observations =
          observations.after(
              new Observation(node.node().id(), "", time.now(), snapshot.nowNanos(), result));
    }
    Diagnosis diagnosis = monitoring.diagnosisOf(observations);
    RuleTable.decide(
        new DecisionSnapshot(
            observations,
            diagnosis,
            snapshot.votes(),
            snapshot.circumstances(),
            snapshot.nowNanos()));
    Decision decision = RuleTable.decide(snapshot.ifPrimaryDied());
    new FailoverQueue()
        .tryAdmit(
            observations.cluster(),
            List.of(new ClusterObserved(observations, diagnosis)),
            snapshot.nowNanos());
    OpenIncident incident = createIncident(time);
    incident.suspected(diagnosis);
    incident.confirmed(snapshot, decision);
  }

  private static OpenIncident createIncident(Time time) {
    EventEmitter noOpEmitter = new EventEmitter(_ -> {}, () -> NO_ID, time);
    return new OpenIncident(
        NO_ID, "", "", "", OptionalLong.of(time.nanoTime()), Actor.rule("rehearsal"), noOpEmitter);
  }

  /** Ends as a failover would end whose every step succeeds. */
  static FailoverResult run(
      PreFailoverTopology preFailoverTopology, ParallelExecutor parallelExecutor, Time time)
      throws InterruptedException {
    NodeOperations nodeOperations = new NoOpNodeOperations(preFailoverTopology);
    return createFailover(
            createClaim(preFailoverTopology, null), nodeOperations, parallelExecutor, time)
        .begin(
            UpstreamQueries.start(preFailoverTopology, Set.of(), nodeOperations, parallelExecutor));
  }

  /** Rehearses a switchover to that standby. */
  static FailoverResult run(
      PreFailoverTopology preFailoverTopology,
      Node target,
      ParallelExecutor parallelExecutor,
      Time time)
      throws InterruptedException {
    FailoverClaim claim = createClaim(preFailoverTopology, target.id());
    NodeOperations nodeOperations = new NoOpNodeOperations(preFailoverTopology);
    Failover failover = createFailover(claim, nodeOperations, parallelExecutor, time);
    List<Node> standbys = preFailoverTopology.standbys();
    SwitchoverPlan plan =
        new SwitchoverPlan(
            target,
            standbys.stream().filter(it -> !it.equals(target) && !it.maintenance()).toList(),
            List.of(),
            standbys,
            standbys,
            SwitchoverPlan.Quorum.NONE,
            SwitchoverPlan.Quorum.NONE);
    return new Switchover(
            claim, target, nodeOperations, createIncident(time).report("", 0), failover, time)
        .begin(new SwitchoverOptions(plan));
  }

  private static FailoverClaim createClaim(
      PreFailoverTopology preFailoverTopology, @Nullable NodeId target) {
    return new FailoverClaim(NO_ID, NO_ID, 0, preFailoverTopology, 0, target);
  }

  private static Failover createFailover(
      FailoverClaim claim,
      NodeOperations nodeOperations,
      ParallelExecutor parallelExecutor,
      Time time) {
    return new Failover(
        claim,
        nodeOperations,
        FailoverLog.NONE,
        parallelExecutor,
        createIncident(time).report("", 0),
        FailoverAdvisor.NONE,
        time,
        StepTimeouts.DEFAULT);
  }

  private record NoOpNodeOperations(PreFailoverTopology topology) implements NodeOperations {
    @Override
    public Upstream upstream(Node standby) {
      return new Upstream("host=pretended", topology.database());
    }

    @Override
    public StandbyPosition detach(Node standby, Duration timeout) {
      return new StandbyPosition(standby, topology.position(), topology.timeline(), false);
    }

    @Override
    public StandbyPosition awaitPromotable(StandbyPosition detachedPosition, Duration timeout) {
      return detachedPosition;
    }

    @Override
    public Promoted promote(Node standby, Duration timeout) {
      return new Promoted(topology.timeline() + 1, topology.position());
    }

    @Override
    public WriteDurability verifyWrite(Node primary, boolean standbys, Duration timeout) {
      return WriteDurability.ACKNOWLEDGED;
    }

    @Override
    public void repoint(Node standby, String upstream, Node primary, int after, Duration timeout) {}

    @Override
    public int fence(Node node) {
      return 0;
    }

    @Override
    public boolean fenceInRecovery(Node standby) {
      return true;
    }

    @Override
    public void unfence(Node node) {}

    @Override
    public Lsn quiesce(Node primary, long term, Duration timeout) {
      return topology.position();
    }

    @Override
    public int endSenders(Node primary, Collection<String> receiverNames) {
      return 0;
    }

    @Override
    public Lsn catchUp(Node standby, Lsn position, Duration timeout) {
      return position;
    }

    @Override
    public WalStatus walStatus(Node node) {
      return new WalStatus(topology.position());
    }

    @Override
    public boolean attach(Node standby, String upstream, Node source) {
      return true;
    }

    @Override
    public boolean awaitStream(
        Node standby, Node source, Lsn position, boolean endConflicts, Duration timeout) {
      return true;
    }

    @Override
    public void release(Node primary, long term) {}

    @Override
    public void setSynchronousStandbys(Node primary, String before, String names) {}

    @Override
    public void reattach(Node standby, String upstream) {}
  }
}
