package org.failoverdashboard.history.internal.incidents;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.DependentReturn;
import org.failoverdashboard.failover.api.DependentService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.DependentReport;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/** Adds a {@link DependentReport} to the latest promotion of each cluster whenever it changes. */
@SingletonBean
public final class DependentReporter {

  /** An earlier leader instance has reported the changes that are older. */
  private static final Duration MAX_CHANGE_AGE = Duration.ofMinutes(2);

  private final RecentHistory recent;
  private final Inventory inventory;
  private final DependentService dependents;
  private final IdGenerator idGenerator;
  private final Time time;
  private final Map<ClusterId, List<DependentReturn>> reported = new HashMap<>();

  @Inject
  public DependentReporter(
      RecentHistory recent,
      Inventory inventory,
      DependentService dependents,
      IdGenerator idGenerator,
      Time time) {
    this.recent = recent;
    this.inventory = inventory;
    this.dependents = dependents;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** Call it only on the leader instance. */
  public void report(Actor instance, Consumer<DomainEvent> events) {
    reported.values().removeIf(returns -> !hasRecentChange(returns));
    for (Cluster cluster : inventory.clusters()) {
      ClusterDependents state = dependents.of(cluster.id());
      if (state.term() == cluster.term()
          && hasRecentChange(state.returns())
          && !state.returns().equals(reported.get(cluster.id()))) {
        latestPromotion(cluster)
            .filter(it -> DependentReport.belongsTo(it, state.termSince()))
            .ifPresent(incident -> {
              DependentReport report = new DependentReport(state.returns());
              events.accept(
                  new DomainEvent(
                      idGenerator.next(),
                      incident.stream(),
                      DependentReport.EVENT_TYPE,
                      time.now(),
                      instance,
                      incident.id(),
                      report.summary(),
                      report.payload()));
              reported.put(cluster.id(), state.returns());
            });
      }
    }
  }

  private boolean hasRecentChange(List<DependentReturn> returns) {
    Instant limit = time.now().minus(MAX_CHANGE_AGE);
    return returns.stream().anyMatch(it -> it.at().isAfter(limit));
  }

  private Optional<Incident> latestPromotion(Cluster cluster) {
    Optional<String> primary =
        Optional.ofNullable(cluster.primary()).flatMap(cluster::node).map(Node::name);
    return recent.newestIncidents().stream()
        .filter(it ->
            it.cluster().equals(cluster.name()) && it.newPrimary() != null && it.merged() == null)
        .findFirst()
        .filter(it -> primary.equals(Optional.ofNullable(it.newPrimary())));
  }
}
