package org.failoverdashboard.failover.internal.orders;

import java.util.Objects;
import java.util.Set;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.Adoption;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules.Side;
import org.failoverdashboard.core.domain.LoneCommits;
import org.failoverdashboard.core.domain.PatroniRules;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.failover.api.OrderService.Request;
import org.failoverdashboard.failover.internal.orders.OrderCheck.Checked;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Computes the decision for an operation as a dry run. */
public final class OrderPreview implements RecordedOrders.Preview {
  private final ClusterWatches watches;
  private final Situation situation;
  private final Preflight preflight;
  private final Patroni patroni;

  public OrderPreview(
      ClusterWatches watches, Situation situation, Preflight preflight, Patroni patroni) {
    this.watches = watches;
    this.situation = situation;
    this.preflight = preflight;
    this.patroni = patroni;
  }

  @Override
  public Decision decide(Cluster cluster, Request request, Checked checked, Actor by) {
    ClusterObserved seen = seen(cluster);
    Snapshot snapshot = situation.snapshot(seen).ifLeading();
    NodeId target = checked.target().map(Node::id).orElse(null);
    Cluster successor = checked.successor();
    if (successor != null) {
      return ClusterSwitchoverRules.decide(
          snapshot,
          look(patroni, cluster),
          new Side(seen(successor).observations(), look(patroni, successor)));
    }
    if (patroni.decides(cluster.id())) {
      switch (request.kind()) {
        case SWITCHOVER -> {
          return PatroniRules.decide(snapshot, Outcome.SWITCH_OVER, target, look(patroni, cluster));
        }
        case FAILOVER -> {
          return PatroniRules.decide(snapshot, Outcome.FAIL_OVER, target, look(patroni, cluster));
        }
        case DRILL -> {
          return PatroniRules.drill(snapshot);
        }
        case ADOPT, COMMIT_ALONE -> {}
      }
    }
    return switch (request.kind()) {
      case SWITCHOVER -> SwitchoverRules.decide(snapshot, target, asked(seen));
      case DRILL -> SwitchoverRules.drill(snapshot, target, asked(seen));
      case ADOPT -> Adoption.decide(snapshot, Objects.requireNonNull(target));
      case COMMIT_ALONE ->
          ReadinessRules.permitted(LoneCommits.decide(snapshot), preflight.lately(cluster.id()));
      case FAILOVER ->
          ReadinessRules.promise(
              snapshot.ordered(
                  new Order(by, checked.reason(), target, Set.copyOf(request.lifts()))),
              preflight.lately(cluster.id()));
    };
  }

  private ClusterObserved seen(Cluster cluster) {
    return watches
        .cluster(cluster.id())
        .orElseThrow(() ->
            new NotInInventoryException("Cluster " + cluster.name() + " is not monitored yet."));
  }

  public static PatroniCluster look(Patroni patroni, Cluster cluster) {
    try {
      return patroni.look(cluster);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return PatroniCluster.silent("this instance is shutting down");
    }
  }

  private Readiness asked(ClusterObserved seen) {
    try {
      return preflight.now(seen);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return preflight.lately(seen.observations().cluster().id());
    }
  }
}
