package org.failoverdashboard.history.internal.incidents;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.ClientPaths.AddressStatus;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.ClientOutage;
import org.failoverdashboard.history.domain.incidents.ClosureEvents;
import org.failoverdashboard.history.domain.incidents.ProtectionRule;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;

/**
 * Records when an ended incident no longer awaits protection, and when its clients had a route
 * again.
 */
@SingletonBean
public final class ProtectionTracker {
  private final RecentHistory recent;
  private final LiveClusterViews live;
  private final ReadinessService readiness;
  private final ClientPaths paths;
  private final DataSource controlDatabase;
  private final IdGenerator idGenerator;
  private final Time time;

  @Inject
  public ProtectionTracker(
      RecentHistory recent,
      LiveClusterViews live,
      ReadinessService readiness,
      ClientPaths paths,
      DataSource controlDatabase,
      IdGenerator idGenerator,
      Time time) {
    this.recent = recent;
    this.live = live;
    this.readiness = readiness;
    this.paths = paths;
    this.controlDatabase = controlDatabase;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** Emits an event for each wait that is over. Call it only on the leader instance. */
  public void check(Actor instance, Consumer<DomainEvent> events) throws SQLException {
    Map<String, AddressStatus> addresses = new HashMap<>();
    live.clusters()
        .forEach(view ->
            paths.address(view.id()).ifPresent(status -> addresses.put(view.name(), status)));
    if (!addresses.isEmpty()) {
      recent
          .newestIncidents()
          .forEach(incident ->
              Optional.ofNullable(addresses.get(incident.cluster()))
                  .flatMap(status -> reconnection(incident, status, instance))
                  .ifPresent(events));
    }
    for (Incident incident : recent.openIncidents()) {
      if (incident.awaitingProtection() && incident.endedAt() != null) {
        findClosureReason(incident)
            .map(reason -> createEvent(incident, instance, reason))
            .ifPresent(events);
      }
    }
  }

  private Optional<DomainEvent> reconnection(
      Incident incident, AddressStatus status, Actor instance) {
    return Optional.ofNullable(status.lastInterruption())
        .flatMap(interruption -> ClientOutage.measure(incident, interruption))
        .map(outage ->
            new DomainEvent(
                idGenerator.next(),
                DomainEvent.clusterStream(incident.cluster()),
                ClientOutage.EVENT_TYPE,
                time.now(),
                instance,
                incident.id(),
                "applications could write through %s again after %s"
                    .formatted(status.address(), UnitFormat.time(outage)),
                Map.of(ClientOutage.DURATION_FIELD, outage.toMillis())));
  }

  /** A route that cannot be tested does not keep the incident open. */
  private boolean awaitsRoute(ClusterView cluster) {
    return cluster.diagnosis().kind() != Diagnosis.Kind.FOLLOWING
        && paths
            .address(cluster.id())
            .filter(it ->
                it.routedTo() == null
                    && it.problems().stream()
                        .noneMatch(
                            problem -> problem.cause() == ClientProblem.Cause.ADDRESS_UNVERIFIED))
            .isPresent();
  }

  private Optional<String> findClosureReason(Incident incident) throws SQLException {
    ClusterView cluster = live.cluster(incident.cluster()).orElse(null);
    if (cluster != null) {
      return readiness
          .latest(cluster.id())
          .filter(_ -> !awaitsRoute(cluster))
          .flatMap(latestReadiness -> ProtectionRule.endOfWait(incident, cluster, latestReadiness));
    }
    // Just after startup, an existing cluster has no view either.
    boolean clusterExists =
        Sql.one(
            controlDatabase,
            "select exists (select from cluster where name = ?)",
            row -> row.getBoolean(1),
            incident.cluster());
    return clusterExists ? Optional.empty() : Optional.of("the cluster was deleted");
  }

  /**
   * The SQL function {@code incident_awaits_closure} reads the payload. A loss that is still
   * unverified needs a review from this event on.
   */
  private DomainEvent createEvent(Incident incident, Actor instance, String reason) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream(incident.cluster()),
        ClosureEvents.PROTECTION_WAIT_ENDED,
        time.now(),
        instance,
        incident.id(),
        reason,
        Map.of("loss_unreviewed", incident.lossUnreviewed() || incident.lossUnverified()));
  }
}
