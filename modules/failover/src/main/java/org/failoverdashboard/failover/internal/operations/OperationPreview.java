package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.failoverdashboard.common.SingletonBean;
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
import org.failoverdashboard.core.domain.PromotionForecaster;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.operations.OperationValidator.Checked;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Computes the decision for an operation as a dry run. */
@SingletonBean
public record OperationPreview(
    MonitoringService monitoring,
    SnapshotFactory snapshotFactory,
    PreflightChecks preflightChecks,
    ManagerClient managerClient)
    implements DefaultOperationService.Preview {

  @Inject
  public OperationPreview {}

  @Override
  public Decision decide(Cluster cluster, Request request, Checked checked, Actor actor) {
    ClusterObserved observed = requireObserved(cluster);
    DecisionSnapshot snapshot = snapshotFactory.snapshot(observed).ifLeading();
    NodeId target = checked.target().map(Node::id).orElse(null);
    Cluster successor = checked.successor();
    if (successor != null) {
      return ClusterSwitchoverRules.decide(
          snapshot,
          managerStatus(cluster),
          new Side(requireObserved(successor).observations(), managerStatus(successor)));
    }
    if (request.kind() == Operation.Kind.FAILOVER && managerClient.manages(cluster.id())) {
      return PatroniRules.decide(
          snapshot, DecisionOutcome.FAIL_OVER, target, managerStatus(cluster));
    }
    return switch (request.kind()) {
      case SWITCHOVER, DRILL ->
          decideSwitchover(
              snapshot,
              request.kind(),
              target,
              request.overrides(),
              () -> readiness(observed, request));
      case ADOPT -> AdoptionRules.decide(snapshot, Objects.requireNonNull(target));
      case COMMIT_ALONE ->
          ReadinessRules.permitted(
              CommitAloneRules.decide(snapshot), preflightChecks.cached(cluster.id()));
      case FAILOVER ->
          ReadinessRules.planRequest(
              snapshot.withRequest(
                  new ManualFailoverRequest(
                      actor, checked.reason(), target, Set.copyOf(request.overrides()))),
              readiness(observed, request));
    };
  }

  /** Decides on a switchover or drill from the cached readiness, with these regions closed. */
  public Decision forecast(
      ClusterObserved observed,
      Operation.Kind kind,
      @Nullable NodeId target,
      Set<String> closedRegions,
      List<String> overrides) {
    return decideSwitchover(
        snapshot(observed, closedRegions),
        kind,
        target,
        overrides,
        () -> cachedReadiness(observed));
  }

  /** Predicts the automatic failover of a lost primary, with these regions closed. */
  public Decision forecastFailover(ClusterObserved observed, Set<String> closedRegions) {
    return PromotionForecaster.forecast(
            snapshot(observed, closedRegions), cachedReadiness(observed))
        .decision();
  }

  /**
   * Returns why a workflow's switchover or drill would be refused now. It contacts no server, so
   * Patroni may still refuse.
   */
  public Optional<String> obstacle(
      ClusterObserved observed,
      Operation.Kind kind,
      @Nullable NodeId target,
      List<String> overrides) {
    Decision decision =
        kind == Operation.Kind.DRILL
            ? forecast(observed, kind, target, snapshotFactory.closed(), overrides)
            : SwitchoverRules.decide(
                snapshotFactory.snapshot(observed).ifLeading(),
                target,
                cachedReadiness(observed),
                overrides);
    return decision.outcome() == DecisionOutcome.SWITCH_OVER
        ? Optional.empty()
        : Optional.of(decision.reason());
  }

  private Decision decideSwitchover(
      DecisionSnapshot snapshot,
      Operation.Kind kind,
      @Nullable NodeId target,
      List<String> overrides,
      Supplier<Readiness> readiness) {
    Cluster cluster = snapshot.observations().cluster();
    if (managerClient.manages(cluster.id())) {
      return kind == Operation.Kind.DRILL
          ? PatroniRules.drill(snapshot, managerClient.manager(cluster.id()))
          : PatroniRules.decide(
              snapshot, DecisionOutcome.SWITCH_OVER, target, managerStatus(cluster));
    }
    return kind == Operation.Kind.DRILL
        ? SwitchoverRules.drill(snapshot, target, readiness.get(), overrides)
        : SwitchoverRules.decide(snapshot, target, readiness.get(), overrides);
  }

  private DecisionSnapshot snapshot(ClusterObserved observed, Set<String> closedRegions) {
    return snapshotFactory.snapshot(observed).ifLeading().withClosedRegions(closedRegions);
  }

  private Readiness cachedReadiness(ClusterObserved observed) {
    return preflightChecks.cached(observed.observations().cluster().id());
  }

  private ClusterObserved requireObserved(Cluster cluster) {
    return monitoring
        .cluster(cluster.id())
        .orElseThrow(() ->
            new NotInInventoryException("Cluster " + cluster.name() + " is not monitored yet."));
  }

  private ManagerStatus managerStatus(Cluster cluster) {
    try {
      return managerClient.status(cluster);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return ManagerStatus.unresponsive(
          managerClient.manager(cluster.id()), "this instance is shutting down");
    }
  }

  private Readiness readiness(ClusterObserved observed, Request request) {
    try {
      return switch (request.kind()) {
        case FAILOVER -> preflightChecks.forManualFailover(observed);
        default -> preflightChecks.forSwitchover(observed);
      };
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return cachedReadiness(observed);
    }
  }
}
