package org.failoverdashboard.history.internal.incidents;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.ClosureEvents;
import org.failoverdashboard.history.domain.incidents.ProtectionRule;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;

/** Records when an ended incident no longer awaits protection. */
@SingletonBean
public final class ProtectionTracker {
  private final RecentHistory recent;
  private final LiveClusterViews live;
  private final ReadinessService readiness;
  private final DataSource controlDatabase;
  private final IdGenerator idGenerator;
  private final Time time;

  @Inject
  public ProtectionTracker(
      RecentHistory recent,
      LiveClusterViews live,
      ReadinessService readiness,
      DataSource controlDatabase,
      IdGenerator idGenerator,
      Time time) {
    this.recent = recent;
    this.live = live;
    this.readiness = readiness;
    this.controlDatabase = controlDatabase;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** Emits an event for each wait that is over. Call it only on the leader instance. */
  public void check(Actor instance, Consumer<DomainEvent> events) throws SQLException {
    for (Incident incident : recent.openIncidents()) {
      if (incident.awaitingProtection() && incident.endedAt() != null) {
        findClosureReason(incident)
            .map(reason -> createEvent(incident, instance, reason))
            .ifPresent(events);
      }
    }
  }

  private Optional<String> findClosureReason(Incident incident) throws SQLException {
    ClusterView cluster = live.cluster(incident.cluster()).orElse(null);
    if (cluster != null) {
      return readiness
          .latest(cluster.id())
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

  /** The SQL function {@code incident_awaits_closure} reads the payload. */
  private DomainEvent createEvent(Incident incident, Actor instance, String reason) {
    return new DomainEvent(
        idGenerator.next(),
        DomainEvent.clusterStream(incident.cluster()),
        ClosureEvents.PROTECTION_WAIT_ENDED,
        time.now(),
        instance,
        incident.id(),
        reason,
        Map.of("loss_unreviewed", incident.lossUnreviewed()));
  }
}
