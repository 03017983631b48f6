package org.failoverdashboard.core.supervise;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverAdvisor;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverListener;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.plan.UpstreamQueries;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** The dependencies through which a cluster's supervisor performs all I/O. */
public record SupervisorContext(
    MonitoringService monitors,
    FailoverRepository records,
    Leadership leadership,
    NodeOperations servers,
    ParallelExecutor together,
    EventEmitter emitter,
    Time time,
    StepTimeouts timeouts,
    ManagerClient managers,
    Poolers poolers,
    HookRunner hooks,
    SlotHandover.Factory slots,
    Optional<RejoinAction> rejoin,
    ErrorListener errors) {

  /** Receives errors that the supervisor handles by retrying, so that their cause is not lost. */
  @FunctionalInterface
  public interface ErrorListener {
    /** Ignores all errors. */
    ErrorListener NONE = (_, _) -> {};

    /**
     * Called from any thread, possibly many times a second.
     *
     * @param action a constant verb phrase, such as "store the open incident"
     */
    void failed(String action, Exception error);
  }

  /** Creates a context without Patroni or error reporting, for tests and the simulation. */
  public SupervisorContext(
      MonitoringService monitoring,
      FailoverRepository repository,
      Leadership leadership,
      NodeOperations servers,
      ParallelExecutor executor,
      EventEmitter emitter,
      Time time,
      StepTimeouts timeouts) {
    this(
        monitoring,
        repository,
        leadership,
        servers,
        executor,
        emitter,
        time,
        timeouts,
        ManagerClient.NONE,
        Poolers.NONE,
        HookRunner.NONE,
        SlotHandover.Factory.NONE,
        Optional.empty(),
        ErrorListener.NONE);
  }

  Failover createFailover(
      FailoverClaim claim, FailoverListener report, FailoverAdvisor failoverAdvisor) {
    return new Failover(claim, servers, records, together, report, failoverAdvisor, time, timeouts);
  }

  UpstreamQueries queryUpstreams(PreFailoverTopology topology, ClusterObservations observations) {
    Set<NodeId> unresponsive =
        observations.nodes().stream()
            .filter(it -> it.failure().isPresent())
            .map(it -> it.node().id())
            .collect(Collectors.toSet());
    return UpstreamQueries.start(topology, unresponsive, servers, together);
  }

  Switchover createSwitchover(
      FailoverClaim claim,
      Node target,
      SwitchoverListener report,
      FailoverAdvisor failoverAdvisor) {
    return new Switchover(
        claim, target, servers, report, createFailover(claim, report, failoverAdvisor), time);
  }

  public long nanoTime() {
    return time.nanoTime();
  }

  public Actor instance() {
    return Actor.instance(monitors.instanceName());
  }
}
