package org.failoverdashboard.failover.internal.servers;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Stores which standbys can be promoted without making a logical consumer skip commits. */
record ConsumerProtectionStore(DataSource database) {
  /** No consumer of this primary's failover slots is ahead of these standbys. */
  record Protection(NodeId primary, Set<NodeId> standbys) {}

  private static final String SAVE_SQL =
      """
      insert into consumer_protection values (?, ?, ?::uuid[])
      on conflict (cluster_id) do update set primary_node = excluded.primary_node, standbys = excluded.standbys
      """;

  /** A switchover whose primary died continues as a failover, and has that loss estimate. */
  private static final String SWITCHED_OVER_SQL =
      """
      select from (select * from failover where cluster_id = ? and new_primary is not null
                   order by term desc limit 1) latest
      where new_primary = ? and target = new_primary and not exists (
        select from failover_step where failover_id = latest.id and node_id = target
          and (assessment #> '{loss,why}' is not null or assessment #> '{loss,exempt}' = '[]'))
      """;

  /** Omits a name that two standbys share, because either could be using the slot. */
  private static final String STANDBY_SLOTS_SQL =
      """
      select slot_name, min(node_id::text) from node_slot join node on node.id = node_id
      where cluster_id = ? and node_id <> ? group by slot_name having count(*) = 1
      """;

  Optional<Protection> read(ClusterId cluster) throws SQLException {
    return Sql.list(
            database,
            "select primary_node, standbys from consumer_protection where cluster_id = ?",
            row ->
                new Protection(
                    new NodeId(row.getObject(1, UUID.class)),
                    Stream.of((UUID[]) row.getArray(2).getArray())
                        .map(NodeId::new)
                        .collect(Collectors.toSet())),
            cluster.value())
        .stream()
        .findFirst();
  }

  void save(ClusterId cluster, Protection protection) throws SQLException {
    String standbys =
        protection.standbys().stream()
            .map(it -> it.value().toString())
            .collect(Collectors.joining(",", "{", "}"));
    Sql.update(database, SAVE_SQL, cluster.value(), protection.primary().value(), standbys);
  }

  void delete(ClusterId cluster) throws SQLException {
    Sql.update(database, "delete from consumer_protection where cluster_id = ?", cluster.value());
  }

  /** Whether a switchover made the node the primary, which gave it all WAL of the former one. */
  boolean switchedOverTo(ClusterId cluster, NodeId node) throws SQLException {
    return !Sql.list(database, SWITCHED_OVER_SQL, _ -> true, cluster.value(), node.value())
        .isEmpty();
  }

  /** Returns the standby that uses each slot. */
  Map<String, NodeId> standbySlots(ClusterId cluster, NodeId primary) throws SQLException {
    Map<String, NodeId> owners = new HashMap<>();
    Sql.each(
        database,
        STANDBY_SLOTS_SQL,
        row -> owners.put(row.getString(1), new NodeId(UUID.fromString(row.getString(2)))),
        cluster.value(),
        primary.value());
    return owners;
  }
}
