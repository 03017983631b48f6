package org.failoverdashboard.failover.internal.clients;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.DependentService;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Stores and caches the dependents of each cluster. */
@SingletonBean
public final class DependentStore implements DependentService {

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  /** Returns the state only if the version differs from the cached one. */
  private static final String READ_SQL =
      """
      select cluster_id, version, case when version is distinct from cached then state::text end
      from cluster_dependents left join unnest(?::uuid[], ?::bigint[]) known (cluster_id, cached) using (cluster_id)
      """;

  private static final String WRITE_SQL =
      """
      insert into cluster_dependents as stored (cluster_id, version, state)
      select id, ?, ?::jsonb from cluster where id = ?
      on conflict (cluster_id) do update set version = excluded.version, state = excluded.state
        where stored.version = excluded.version - 1
      """;

  /** A cluster's row. On the leader instance, its sightings can be newer than the stored ones. */
  record Versioned(long version, ClusterDependents state) {
    static final Versioned NONE = new Versioned(0, ClusterDependents.NONE);
  }

  private final DataSource dataSource;
  private final AuditedDatabase audited;
  private final EventEmitter emitter;
  private final Map<ClusterId, Versioned> cached = new ConcurrentHashMap<>();
  private volatile boolean loaded;

  @Inject
  public DependentStore(DataSource dataSource, AuditedDatabase audited, EventEmitter emitter) {
    this.dataSource = dataSource;
    this.audited = audited;
    this.emitter = emitter;
  }

  @Override
  public ClusterDependents of(ClusterId cluster) {
    return get(cluster).state();
  }

  Versioned get(ClusterId cluster) {
    return cached.getOrDefault(cluster, Versioned.NONE);
  }

  public boolean isLoaded() {
    return loaded;
  }

  /** Reads the changed rows. A write that overtakes the query keeps its place in the cache. */
  public void refresh() throws SQLException {
    Map<ClusterId, Versioned> before = new HashMap<>(cached);
    Sql.each(
        dataSource,
        READ_SQL,
        row -> {
          ClusterId cluster = new ClusterId(row.getObject(1, UUID.class));
          long knownVersion =
              Objects.requireNonNullElse(before.remove(cluster), Versioned.NONE).version();
          if (row.getString(3) != null) {
            cache(cluster, knownVersion, parse(row.getLong(2), row.getString(3)));
          }
        },
        before.keySet().stream().map(id -> id.value().toString()).toArray(String[]::new),
        before.values().stream().mapToLong(Versioned::version).toArray());
    before.forEach(cached::remove);
    loaded = true;
  }

  /** Replaces the cached row, unless its version has changed. */
  void cache(ClusterId cluster, long expectedVersion, Versioned next) {
    cached.merge(
        cluster, next, (current, _) -> current.version() == expectedVersion ? next : current);
  }

  /** Writes the rows in one batch. Skips a row that does not follow the stored version. */
  void write(Map<ClusterId, Versioned> rows) throws SQLException {
    List<@Nullable Object[]> batch = new ArrayList<>();
    for (Map.Entry<ClusterId, Versioned> row : rows.entrySet()) {
      batch.add(parameters(row.getKey(), row.getValue()));
    }
    try (Connection connection = dataSource.getConnection()) {
      Sql.updateAll(connection, WRITE_SQL, batch);
    }
    refresh();
  }

  @Override
  public Optional<Dependent> dismiss(
      Cluster cluster, String id, Actor actor, @Nullable String reason) {
    String validReason = ReasonValidator.required(reason);
    try {
      refresh();
      Dependent dependent =
          of(cluster.id()).entries().stream()
              .map(TrackedDependent::dependent)
              .filter(it -> it.id().equals(id))
              .findFirst()
              .orElse(null);
      if (dependent != null) {
        DomainEvent event =
            emitter.event(
                cluster.name(),
                "cluster.dependent_dismissed",
                actor,
                validReason,
                Map.of("id", id, "description", dependent.describe()));
        audited.commit(connection -> remove(connection, cluster.id(), id), _ -> List.of(event));
        refresh();
      }
      return Optional.ofNullable(dependent);
    } catch (SQLException failure) {
      throw SqlErrors.translate(failure);
    }
  }

  private static int remove(Connection connection, ClusterId cluster, String id)
      throws SQLException {
    Versioned stored =
        Sql.one(
            connection,
            "select version, state::text from cluster_dependents where cluster_id = ? for update",
            row -> parse(row.getLong(1), row.getString(2)),
            cluster.value());
    return Sql.update(
        connection,
        WRITE_SQL,
        parameters(cluster, new Versioned(stored.version() + 1, stored.state().without(id))));
  }

  private static @Nullable Object[] parameters(ClusterId cluster, Versioned row) {
    return new Object[] {row.version(), JSON.valueToTree(row.state()).toString(), cluster.value()};
  }

  private static Versioned parse(long version, String state) throws SQLException {
    try {
      return new Versioned(version, JSON.readValue(state, ClusterDependents.class));
    } catch (JsonProcessingException failure) {
      throw new SQLException(
          "A row of cluster_dependents is not readable: " + failure.getOriginalMessage(), failure);
    }
  }
}
