package org.failoverdashboard.failover.internal.readiness;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.readiness.Safeguard;
import org.failoverdashboard.core.readiness.SafeguardChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.SafeguardService;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Stores and caches the safeguards that each cluster is expected to have. */
@SingletonBean
public final class SafeguardStore implements SafeguardService {
  private static final String INSERT_SQL =
      "insert into safeguard (kind, cluster_id) select ?, id from cluster where id = ? on conflict do nothing";
  private static final String DELETE_SQL =
      "delete from safeguard where kind = ? and cluster_id = ?";

  /** Bounds the delay of other periodic work when a whole fleet is recorded for the first time. */
  private static final int MAX_WRITES_PER_RUN = 5;

  private final DataSource dataSource;
  private final ReadinessMonitor readiness;
  private final MonitoringService monitoring;
  private final Leadership leadership;
  private final AuditedDatabase audited;
  private final EventEmitter emitter;
  private volatile Map<ClusterId, Set<Safeguard>> cached = Map.of();

  @Inject
  public SafeguardStore(
      DataSource dataSource,
      ReadinessMonitor readiness,
      MonitoringService monitoring,
      Leadership leadership,
      AuditedDatabase audited,
      EventEmitter emitter) {
    this.dataSource = dataSource;
    this.readiness = readiness;
    this.monitoring = monitoring;
    this.leadership = leadership;
    this.audited = audited;
    this.emitter = emitter;
  }

  /** Returns the expected safeguards from memory. */
  public Set<Safeguard> expected(ClusterId cluster) {
    return cached.getOrDefault(cluster, Set.of());
  }

  /** Reads the table. The leader instance also adds new safeguards, and removes waived ones. */
  public void reconcile() throws SQLException {
    refresh();
    int writes = 0;
    for (ClusterObserved observed : monitoring.all()) {
      Cluster cluster = observed.observations().cluster();
      Optional<OwnershipResolver> inspection = readiness.ownership(cluster.id());
      if (inspection.isPresent() && writes < MAX_WRITES_PER_RUN && leadership.leading()) {
        writes += update(cluster, inspection.get());
      }
    }
  }

  private int update(Cluster cluster, OwnershipResolver inspection) throws SQLException {
    int writes = 0;
    for (Safeguard safeguard : Safeguard.values()) {
      boolean stored = expected(cluster.id()).contains(safeguard);
      if (stored
          ? safeguard.isWaived(cluster, inspection)
          : safeguard.isPresent(cluster, inspection)) {
        writes +=
            Sql.update(
                dataSource,
                stored ? DELETE_SQL : INSERT_SQL,
                safeguard.name(),
                cluster.id().value());
      }
    }
    return writes;
  }

  /** Ignores the kinds that only a later version knows. */
  private void refresh() throws SQLException {
    Map<ClusterId, Set<Safeguard>> byCluster = new HashMap<>();
    Sql.each(
        dataSource,
        "select cluster_id, kind from safeguard",
        row -> {
          for (Safeguard safeguard : Safeguard.values()) {
            if (safeguard.name().equals(row.getString(2))) {
              byCluster
                  .computeIfAbsent(
                      new ClusterId(row.getObject(1, UUID.class)),
                      _ -> EnumSet.noneOf(Safeguard.class))
                  .add(safeguard);
            }
          }
        });
    cached = byCluster;
  }

  @Override
  public void acceptNoArchiving(Cluster cluster, Actor actor, @Nullable String reason) {
    DomainEvent event =
        emitter.event(
            cluster.name(),
            "cluster.no_archiving_accepted",
            actor,
            ReasonValidator.required(reason),
            Map.of());
    if (!readiness.cached(cluster.id()).has(SafeguardChecks.ARCHIVING_STOPPED)
        || !audited.change(event, DELETE_SQL, Safeguard.ARCHIVING.name(), cluster.id().value())) {
      throw new InventoryConflictException(
          "",
          "Cluster %s has no finding %s, so there is nothing to accept."
              .formatted(cluster.name(), SafeguardChecks.ARCHIVING_STOPPED.id()));
    }
    try {
      refresh();
    } catch (SQLException failure) {
      throw SqlErrors.translate(failure);
    }
  }
}
