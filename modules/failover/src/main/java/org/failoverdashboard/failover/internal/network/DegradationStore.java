package org.failoverdashboard.failover.internal.network;

import jakarta.inject.Inject;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.FaultScope;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;

/** Stores the current degradations, each in one transaction with the events of its incident. */
@SingletonBean
public record DegradationStore(
    AuditedDatabase database, IdGenerator ids, MonitoringService monitoring, Time time) {
  /** A fault is recorded about this long after it began. */
  private static final Duration DETECTION_TIME = Duration.ofSeconds(30);

  @Inject
  public DegradationStore {}

  List<RecordedDegradation> read() {
    String sql =
        "select *, (extract(epoch from clock_timestamp() - detected_at) * 1000)::bigint as age_ms from degradation order by id";
    return database.list(sql, DegradationStore::readRow).stream()
        .sorted(Comparator.comparing(it -> it.location().scope()))
        .toList();
  }

  void begin(NetworkFault fault) {
    UUID id = ids.next();
    Degradation it = fault.degradation();
    FaultLocation location = fault.location();
    change(
        location,
        () -> event(id, id, location, IncidentPhase.SUSPECTED, it.summary(), payload(fault)),
        "insert into degradation (id, scope, regions, name, cause, effect, action, evacuate, clusters) values (?, ?, ?, ?, ?, ?, ?, ?, ?) on conflict do nothing",
        id,
        location.scope().name(),
        location.regions().toArray(String[]::new),
        location.name(),
        it.cause(),
        it.effect(),
        it.action(),
        it.evacuate(),
        fault.clusters().toArray(String[]::new));
  }

  /** Has every field of other first events, which existing consumers expect. */
  private static Map<String, Object> payload(NetworkFault fault) {
    Degradation it = fault.degradation();
    FaultLocation location = fault.location();
    return Map.ofEntries(
        Map.entry("kind", RecordedDegradation.INCIDENT_KIND),
        Map.entry("primary", ""),
        Map.entry("region", location.regions().getFirst()),
        Map.entry("elapsed_ms", (double) DETECTION_TIME.toMillis()),
        Map.entry("scope", location.scope().name()),
        Map.entry("regions", location.regions()),
        Map.entry("name", location.name()),
        Map.entry("evidence", it.cause()),
        Map.entry("effect", it.effect()),
        Map.entry("action", it.action()),
        Map.entry("evacuate", it.evacuate()),
        Map.entry("clusters", fault.clusters()));
  }

  void update(UUID id, Degradation it, List<String> clusters) {
    database.update(
        "update degradation set cause = ?, effect = ?, action = ?, evacuate = ?, clusters = ? where id = ?",
        it.cause(),
        it.effect(),
        it.action(),
        it.evacuate(),
        clusters.toArray(String[]::new),
        id);
  }

  void end(RecordedDegradation recorded, RecoveryStatus status) {
    FaultLocation location = recorded.location();
    String reason =
        location.label()
            + switch (status) {
              case RECOVERED -> " is measured as healthy again";
              case STILL_SLOW -> " still has slow paths, but the fault is no longer located there";
              case NOT_RESPONDING -> " did not recover: it stopped responding";
              case NOT_MEASURED -> " can no longer be measured, so it may still be degraded";
            };
    change(
        location,
        () ->
            event(
                ids.next(),
                recorded.id(),
                location,
                status == RecoveryStatus.RECOVERED ? IncidentPhase.RECOVERED : IncidentPhase.CLOSED,
                reason,
                Map.of()),
        "delete from degradation where id = ?",
        recorded.id());
  }

  private void change(
      FaultLocation location, Supplier<DomainEvent> event, String sql, Object... parameters) {
    if (location.scope().opensIncident()) {
      database.change(event.get(), sql, parameters);
    } else {
      database.update(sql, parameters);
    }
  }

  private DomainEvent event(
      UUID id,
      UUID incident,
      FaultLocation location,
      IncidentPhase phase,
      String reason,
      Map<String, Object> payload) {
    return new DomainEvent(
        id,
        DomainEvent.regionStream(location.regions().getFirst()),
        OpenIncident.type(phase),
        time.now(),
        Actor.instance(monitoring.instanceName()),
        incident,
        reason,
        payload);
  }

  private static RecordedDegradation readRow(ResultSet row) throws SQLException {
    FaultLocation location =
        new FaultLocation(
            FaultScope.valueOf(row.getString("scope")),
            List.of((String[]) row.getArray("regions").getArray()),
            row.getString("name"));
    return new RecordedDegradation(
        row.getObject("id", UUID.class),
        new Degradation(
            location,
            row.getString("cause"),
            row.getString("effect"),
            row.getString("action"),
            row.getBoolean("evacuate")),
        List.of((String[]) row.getArray("clusters").getArray()),
        Duration.ofMillis(row.getLong("age_ms")));
  }
}
