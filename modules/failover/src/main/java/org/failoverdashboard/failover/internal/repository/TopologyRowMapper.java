package org.failoverdashboard.failover.internal.repository;

import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Maps the pre-failover topology to and from the columns of the {@code failover} table. */
public final class TopologyRowMapper {
  /** In the order of {@link #toParameters}. */
  public static final String COLUMNS =
      """
      old_primary, old_position, old_timeline, synchronous_standby_names, synchronous_commit,
      receivers, receiver_names, exempt, may_live,
      order_actor_kind, order_actor, order_reason, order_target, order_lifts, old_database
      """;

  /** As many parameters. */
  public static final String PARAMETERS =
      "?, ?, ?, ?, ?, ?::text[], ?::text[], ?::text[], ?, ?, ?, ?, ?, ?::text[], ?";

  private TopologyRowMapper() {}

  /** For the {@link #PARAMETERS}. */
  public static @Nullable Object[] toParameters(PreFailoverTopology preFailoverTopology) {
    ManualFailoverRequest failoverRequest = preFailoverTopology.request();
    NodeId target = failoverRequest == null ? null : failoverRequest.target();
    return new @Nullable Object[] {
      preFailoverTopology.oldPrimary().value(),
      preFailoverTopology.position().toString(),
      preFailoverTopology.timeline(),
      preFailoverTopology.waited().standbyNames(),
      preFailoverTopology.waited().level(),
      preFailoverTopology.waited().receivers().toArray(String[]::new),
      preFailoverTopology.waited().names().entrySet().stream()
          .map(name -> name.getKey().value() + " " + name.getValue())
          .toArray(String[]::new),
      preFailoverTopology.waited().exempt().toArray(String[]::new),
      preFailoverTopology.mayLive(),
      failoverRequest == null ? null : failoverRequest.actor().kind(),
      failoverRequest == null ? null : failoverRequest.actor().name(),
      failoverRequest == null ? null : failoverRequest.reason(),
      target == null ? null : target.value(),
      failoverRequest == null ? null : failoverRequest.overrides().toArray(String[]::new),
      preFailoverTopology.database()
    };
  }

  /** Of a row with all {@link #COLUMNS}, and the cluster as the inventory has it now. */
  static PreFailoverTopology read(ResultSet row, Cluster cluster) throws SQLException {
    return new PreFailoverTopology(
        cluster,
        new NodeId(row.getObject("old_primary", UUID.class)),
        row.getString("old_database"),
        Lsn.parse(row.getString("old_position")),
        row.getInt("old_timeline"),
        new SynchronousCommitConfig(
            row.getString("synchronous_standby_names"),
            row.getString("synchronous_commit"),
            toStringList(row.getArray("receivers")),
            toStringList(row.getArray("receiver_names")).stream()
                .map(name -> name.split(" ", 2))
                .collect(
                    Collectors.toMap(
                        name -> new NodeId(UUID.fromString(name[0])), name -> name[1])),
            toStringList(row.getArray("exempt"))),
        row.getBoolean("may_live"),
        readManualRequest(row));
  }

  private static @Nullable ManualFailoverRequest readManualRequest(ResultSet row)
      throws SQLException {
    String actorKind = row.getString("order_actor_kind");
    if (actorKind == null) {
      return null;
    }
    UUID targetId = row.getObject("order_target", UUID.class);
    return new ManualFailoverRequest(
        new Actor(actorKind, row.getString("order_actor")),
        row.getString("order_reason"),
        targetId == null ? null : new NodeId(targetId),
        Set.copyOf(toStringList(row.getArray("order_lifts"))));
  }

  private static List<String> toStringList(@Nullable Array column) throws SQLException {
    return column == null ? List.of() : List.of((String[]) column.getArray());
  }
}
