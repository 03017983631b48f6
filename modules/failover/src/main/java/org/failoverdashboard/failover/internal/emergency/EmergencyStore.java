package org.failoverdashboard.failover.internal.emergency;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
import org.failoverdashboard.failover.internal.repository.TopologyRowMapper;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Records an emergency failover in the control database, so that the leader finishes it, and fences
 * and rejoins the former primary.
 *
 * <p>Only this instance knows the result, so it needs no lease. It starts a new term, which
 * invalidates the leader's pending decisions.
 */
@SingletonBean
record EmergencyStore(
    DataSource database,
    EventStore events,
    EventEmitter emitter,
    Inventory inventory,
    JdbcFailoverRepository repository) {
  private static final String RULE = "emergency-failover";

  /**
   * A leader that has worked longer without this instance may have routed clients to the former
   * primary. That does not undo an approval, because the lost site can return long before its
   * links.
   */
  private static final Duration MAX_LEADER_AGE = Duration.ofSeconds(30);

  private static final String STATE_SQL =
      """
      select term, primary_node, coalesce((select name from node where node.id = primary_node), 'no node'),
             exists (select from failover where cluster_id = cluster.id and term = cluster.term and new_primary is null),
             exists (select from lease where name = ? and expires_at > clock_timestamp()
                        and held_since < clock_timestamp() - ? * interval '1 ms'),
             exists (select from failover where id = ?)
        from cluster where id = ? for no key update
      """;

  private static final String ABANDON_SQL =
      """
      update failover set state = 'ABANDONED', ended_at = clock_timestamp(), reason = 'an emergency failover replaced it'
       where cluster_id = ? and state = 'RUNNING'
      """;

  /** Leaves {@code nothing_lost} false, so that the rejoin saves any WAL that it discards. */
  private static final String INSERT_SQL =
      """
      insert into failover (id, incident_id, cluster_id, term, rule, reason, new_primary, awaits_standby, state, ended_at, %s)
      values (?, ?, ?, ?, ?, ?, ?, ?, 'COMPLETED', clock_timestamp(), %s)
      on conflict do nothing
      """
          .formatted(TopologyRowMapper.COLUMNS, TopologyRowMapper.PARAMETERS);

  private static final String INSERT_RUNNING_SQL =
      """
      insert into failover (id, incident_id, cluster_id, term, rule, reason, state, %s)
      values (?, ?, ?, ?, ?, ?, 'RUNNING', %s)
      """
          .formatted(TopologyRowMapper.COLUMNS, TopologyRowMapper.PARAMETERS);

  /**
   * @param unfinished whether the current term belongs to a failover that has published no node
   */
  private record Stored(
      long term,
      @Nullable UUID primary,
      String primaryName,
      boolean unfinished,
      boolean managedExternally,
      boolean recorded) {
    /** The term is lower than expected if a recovery has lost the latest commits. */
    boolean predates(EmergencyRecord entry, Cluster cluster) {
      return (!managedExternally || (entry.isPublished() && entry.isApproved(cluster)))
          && (term < entry.term() - 1
              || (entry.former().node().value().equals(primary)
                  && (term < entry.term() || unfinished)));
    }
  }

  @Inject
  EmergencyStore {}

  /**
   * Publishes the new primary, unless the cluster has continued without this instance. Either
   * result is recorded with the operator.
   *
   * @param contested whether the former primary has never stopped
   */
  void adopt(EmergencyRecord entry, Cluster cluster, Node primary, Duration age, boolean contested)
      throws SQLException {
    List<DomainEvent> appended = new ArrayList<>();
    Transactions.run(
        database,
        connection -> {
          Stored stored = lockCluster(connection, entry, age);
          if (stored.recorded()) {
            return;
          }
          long term = stored.term();
          String published = stored.primaryName();
          if (!contested && stored.predates(entry, cluster)) {
            term = startTerm(connection, entry, stored, primary.id());
            published = primary.name();
          }
          String reason =
              "%s: %s was promoted in an emergency failover"
                  .formatted(entry.request().reason(), primary.name());
          if (!published.equals(primary.name())) {
            reason +=
                ", but the cluster continued without this instance, so %s remains the recorded primary; check both nodes, and designate the primary"
                    .formatted(published);
          } else if (!contested) {
            insert(
                connection,
                INSERT_SQL,
                entry,
                cluster,
                term,
                primary.id().value(),
                entry.steps().stage() != EmergencyRecord.Stage.COMPLETED);
          }
          appended.add(adoptionEvent(entry, cluster, reason, term, published));
          events.append(connection, appended);
        });
    appended.forEach(emitter::publish);
    readPrimary(cluster);
  }

  /**
   * Records a promotion whose outcome is unknown as a running failover. The leader finishes it, or
   * fences the candidate if the former primary serves again. If the cluster has continued without
   * this instance, only an event is recorded.
   */
  void recordUnfinished(EmergencyRecord entry, Cluster cluster, Node candidate, Duration age)
      throws SQLException {
    List<DomainEvent> appended = new ArrayList<>();
    Transactions.run(
        database,
        connection -> {
          Stored stored = lockCluster(connection, entry, age);
          if (stored.recorded()) {
            return;
          }
          if (stored.predates(entry, cluster)) {
            long term = startTerm(connection, entry, stored, entry.former().node());
            insert(connection, INSERT_RUNNING_SQL, entry, cluster, term);
            repository.importProgress(
                connection, entry.id(), entry.former().node(), entry.progress());
            return;
          }
          String reason =
              "%s: the emergency promotion of %s was unfinished, and the cluster continued without this instance, so %s remains the recorded primary; restart %s if it is a standby that does not stream, because its promotion can still complete"
                  .formatted(
                      entry.request().reason(),
                      candidate.name(),
                      stored.primaryName(),
                      candidate.name());
          appended.add(adoptionEvent(entry, cluster, reason, stored.term(), stored.primaryName()));
          events.append(connection, appended);
        });
    appended.forEach(emitter::publish);
    readPrimary(cluster);
  }

  private static Stored lockCluster(Connection connection, EmergencyRecord entry, Duration age)
      throws SQLException {
    return Sql.one(
        connection,
        STATE_SQL,
        row ->
            new Stored(
                row.getLong(1),
                row.getObject(2, UUID.class),
                row.getString(3),
                row.getBoolean(4),
                row.getBoolean(5),
                row.getBoolean(6)),
        LeaderLease.NAME,
        Math.min(age.toMillis(), MAX_LEADER_AGE.toMillis()),
        entry.id(),
        entry.cluster().value());
  }

  private static long startTerm(
      Connection connection, EmergencyRecord entry, Stored stored, NodeId primary)
      throws SQLException {
    long term = Math.max(stored.term() + 1, entry.term());
    Sql.update(connection, ABANDON_SQL, entry.cluster().value());
    Sql.update(
        connection,
        "update cluster set term = ?, primary_node = ? where id = ?",
        term,
        primary.value(),
        entry.cluster().value());
    return term;
  }

  private DomainEvent adoptionEvent(
      EmergencyRecord entry, Cluster cluster, String reason, long term, String primary) {
    return emitter.event(
        cluster.name(),
        "cluster.primary_adopted",
        entry.request().actor(),
        reason,
        Map.of("rule", RULE, "term", term, "node", primary));
  }

  private void readPrimary(Cluster cluster) throws SQLException {
    // Unlike a refresh of the inventory, this read throws if it fails, so that the journal is kept.
    Sql.each(
        database,
        "select term, primary_node from cluster where id = ? and primary_node is not null",
        row ->
            inventory.published(
                cluster.id(), row.getLong(1), new NodeId(row.getObject(2, UUID.class))),
        cluster.id().value());
  }

  private static void insert(
      Connection connection,
      String sql,
      EmergencyRecord entry,
      Cluster cluster,
      long term,
      Object... outcome)
      throws SQLException {
    List<@Nullable Object> values = new ArrayList<>();
    values.addAll(
        List.of(
            entry.id(),
            entry.incident(),
            cluster.id().value(),
            term,
            RULE,
            entry.request().reason()));
    values.addAll(List.of(outcome));
    values.addAll(Arrays.asList(TopologyRowMapper.toParameters(entry.topology(cluster))));
    Sql.update(connection, sql, values.toArray());
  }
}
