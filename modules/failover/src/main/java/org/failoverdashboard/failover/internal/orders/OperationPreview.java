package org.failoverdashboard.failover.internal.orders;

import java.util.Objects;
import java.util.Set;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.AdoptionRules;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules.Side;
import org.failoverdashboard.core.domain.CommitAloneRules;
import org.failoverdashboard.core.domain.PatroniRules;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.orders.OperationValidator.Checked;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Computes the decision for an operation as a dry run. */
public final class OperationPreview implements DefaultOperationService.Preview {
  private final MonitoringService monitors;
  private final SnapshotFactory snapshotFactory;
  private final PreflightChecks preflightChecks;
  private final ManagerClient managerClient;

  public OperationPreview(
      MonitoringService monitors,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks,
      ManagerClient managerClient) {
    this.monitors = monitors;
    this.snapshotFactory = snapshotFactory;
    this.preflightChecks = preflightChecks;
    this.managerClient = managerClient;
  }

  @Override
  public Decision decide(Cluster cluster, Request request, Checked checked, Actor by) {
    ClusterObserved seen = seen(cluster);
    DecisionSnapshot snapshot = snapshotFactory.snapshot(seen).ifLeading();
    NodeId target = checked.target().map(Node::id).orElse(null);
    Cluster successor = checked.successor();
    if (successor != null) {
      return ClusterSwitchoverRules.decide(
          snapshot,
          managerStatus(managerClient, cluster),
          new Side(seen(successor).observations(), managerStatus(managerClient, successor)));
    }
    if (managerClient.manages(cluster.id())) {
      switch (request.kind()) {
        case SWITCHOVER -> {
          return PatroniRules.decide(
              snapshot, DecisionOutcome.SWITCH_OVER, target, managerStatus(managerClient, cluster));
        }
        case FAILOVER -> {
          return PatroniRules.decide(
              snapshot, DecisionOutcome.FAIL_OVER, target, managerStatus(managerClient, cluster));
        }
        case DRILL -> {
          return PatroniRules.drill(snapshot, managerClient.manager(cluster.id()));
        }
        case ADOPT, COMMIT_ALONE -> {}
      }
    }
    return switch (request.kind()) {
      case SWITCHOVER ->
          SwitchoverRules.decide(snapshot, target, readiness(seen, request), request.lifts());
      case DRILL ->
          SwitchoverRules.drill(snapshot, target, readiness(seen, request), request.lifts());
      case ADOPT -> AdoptionRules.decide(snapshot, Objects.requireNonNull(target));
      case COMMIT_ALONE ->
          ReadinessRules.permitted(
              CommitAloneRules.decide(snapshot), preflightChecks.cached(cluster.id()));
      case FAILOVER ->
          ReadinessRules.predict(
              snapshot.withRequest(
                  new ManualFailoverRequest(
                      by, checked.reason(), target, Set.copyOf(request.lifts()))),
              readiness(seen, request));
    };
  }

  private ClusterObserved seen(Cluster cluster) {
    return monitors
        .cluster(cluster.id())
        .orElseThrow(() ->
            new NotInInventoryException("Cluster " + cluster.name() + " is not monitored yet."));
  }

  public static ManagerStatus managerStatus(ManagerClient managerClient, Cluster cluster) {
    try {
      return managerClient.status(cluster);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return ManagerStatus.unresponsive(
          managerClient.manager(cluster.id()), "this instance is shutting down");
    }
  }

  private Readiness readiness(ClusterObserved seen, Request request) {
    try {
      return switch (request.kind()) {
        case FAILOVER -> preflightChecks.forManualFailover(seen);
        default -> preflightChecks.checkNow(seen);
      };
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return preflightChecks.cached(seen.observations().cluster().id());
    }
  }
}
