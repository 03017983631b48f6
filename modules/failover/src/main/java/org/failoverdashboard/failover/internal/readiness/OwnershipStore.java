package org.failoverdashboard.failover.internal.readiness;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Stores and caches the installation id and its cluster ownership records. */
@SingletonBean
public final class OwnershipStore {
  private static final Logger LOG = System.getLogger(OwnershipStore.class.getName());

  /**
   * The wait after a takeover. The previous owner may use a marker up to a minute old, and may be
   * in the middle of an operation.
   */
  static final Duration MAX_AGE = ReadinessMonitor.MAX_RESULT_AGE.plusSeconds(30);

  private static final String SELECT_SQL =
      """
      select installation.id, known.id, coalesce(taken, 0),
             coalesce(ordered_at between clock_timestamp() - ? * interval '1 second'
               and clock_timestamp(), false), acted,
             acting, predecessors
      from installation left join (
        select cluster.id, taken, ordered_at,
               exists (select from failover where failover.cluster_id = cluster.id)
                 or exists (select from operation where operation.cluster_id = cluster.id
                            and ended_as = 'COMPLETED') as acted,
               exists (select from failover where failover.cluster_id = cluster.id
                       and state = 'RUNNING') as acting
        from cluster left join take_over on take_over.cluster_id = cluster.id) known
        on acted or taken is not null
      """;

  private static final String TAKEOVER_SQL =
      """
      insert into take_over (cluster_id, taken, ordered_kind, ordered_by, reason)
      values (?, ?, ?, ?, ?)
      on conflict (cluster_id) do update
        set taken = excluded.taken, ordered_kind = excluded.ordered_kind,
            ordered_by = excluded.ordered_by, reason = excluded.reason,
            ordered_at = clock_timestamp()
      """;

  /** Until the control database responds, every marker counts as another installation's. */
  private static final UUID UNKNOWN_INSTALLATION = new UUID(0, 0);

  private record Known(
      UUID installation, Set<UUID> predecessors, Map<ClusterId, OwnershipRecord> clusters) {}

  private final DataSource dataSource;
  private final EventStore events;
  private volatile Known known = new Known(UNKNOWN_INSTALLATION, Set.of(), Map.of());

  @Inject
  public OwnershipStore(DataSource dataSource, EventStore events) {
    this.dataSource = dataSource;
    this.events = events;
  }

  /** Done every second or so. */
  public void read() throws SQLException {
    try (Connection connection = dataSource.getConnection();
        PreparedStatement statement = connection.prepareStatement(SELECT_SQL)) {
      statement.setLong(1, MAX_AGE.toSeconds());
      try (ResultSet row = statement.executeQuery()) {
        UUID installationId = UNKNOWN_INSTALLATION;
        Set<UUID> predecessors = Set.of();
        Map<ClusterId, OwnershipRecord> recordsByCluster = new HashMap<>();
        while (row.next()) {
          installationId = row.getObject(1, UUID.class);
          predecessors = Set.copyOf(List.of((UUID[]) row.getArray(7).getArray()));
          UUID cluster = row.getObject(2, UUID.class);
          if (cluster != null) {
            recordsByCluster.put(
                new ClusterId(cluster),
                new OwnershipRecord(
                    installationId,
                    row.getInt(3),
                    row.getBoolean(4),
                    row.getBoolean(5),
                    row.getBoolean(6),
                    predecessors));
          }
        }
        known = new Known(installationId, predecessors, Map.copyOf(recordsByCluster));
      }
    }
  }

  /** Loads the installation id if needed; returns false while it is unavailable. */
  public boolean known() {
    if (!known.installation().equals(UNKNOWN_INSTALLATION)) {
      return true;
    }
    try {
      read();
    } catch (SQLException failure) {
      LOG.log(Level.DEBUG, "Could not read the installation id", failure);
    }
    return !known.installation().equals(UNKNOWN_INSTALLATION);
  }

  /** Answered from memory, but for the first time. */
  public OwnershipRecord of(ClusterId cluster) {
    known();
    Known now = known;
    return now.clusters()
        .getOrDefault(cluster, OwnershipRecord.of(now.installation(), now.predecessors()));
  }

  /** Stores a takeover together with its event. */
  public void recordTakeover(ClusterId cluster, int takeoverCount, DomainEvent event)
      throws SQLException {
    Transactions.run(
        dataSource,
        connection -> {
          Sql.update(
              connection,
              TAKEOVER_SQL,
              cluster.value(),
              takeoverCount,
              event.actor().kind(),
              event.actor().name(),
              event.reason());
          events.append(connection, List.of(event));
        });
    read();
  }
}
