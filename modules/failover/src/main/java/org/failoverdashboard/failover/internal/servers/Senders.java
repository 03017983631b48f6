package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Keeps old primaries from feeding standbys. A server writes WAL of its own as soon as it starts
 * after a crash (PostgreSQL's xlog.c, {@code PerformRecoveryXLogAction}); a standby that takes it
 * in is past the point at which the new primary began, and cannot follow that one any more.
 *
 * <p>No setting stops a server from sending, but it has places for {@code max_wal_senders}
 * receivers only (PostgreSQL's proc.c, {@code InitProcess}): they are taken by sessions that stream
 * nothing. Nothing is changed on the server, and the places are free again when it or this observer
 * ends. Where the program's user has no REPLICATION, or may open few sessions, it feeds whoever
 * comes.
 */
public final class Senders {
  /**
   * How many places are left to be taken, with those of receivers that are ended. Whoever decodes
   * WAL on a logical slot keeps its place: it may yet get what was written before. Where the number
   * of the program's sessions is limited, half of them are left to its observers.
   */
  private static final String END_RECEIVERS =
      """
      with me as (
        select rolsuper or rolreplication and (rolconnlimit < 0
            or rolconnlimit >= 2 * current_setting('max_wal_senders')::int) as may
        from pg_roles where rolname = current_user),
      senders as materialized (
        select pid, usesysid,
               usename = session_user and application_name = 'failover-dashboard'
                 or exists (select from pg_replication_slots slot
                            where slot.active_pid = pid and slot_type = 'logical') as stays
        from pg_stat_activity where backend_type = 'walsender')
      select case when may then current_setting('max_wal_senders')::int
               - (select count(*) from senders where stays) else 0 end,
             (select count(pg_terminate_backend(pid)) from senders where may and not stays and %s)
      from me
      """
          .formatted(Fence.MAY_BE_ENDED);

  /** By whatever observer they were taken: it may be gone, and its sessions not noticed yet. */
  private static final String END_OWN =
      """
      select count(pg_terminate_backend(pid)) from pg_stat_activity
      where backend_type = 'walsender' and usename = session_user
        and application_name = 'failover-dashboard'
      """;

  /** The places of one server. */
  private static final class Places {
    private final List<Connection> taken = new ArrayList<>();
    private boolean left;

    synchronized void add(Connection place) throws SQLException {
      if (left) {
        place.close();
      } else {
        taken.add(place);
      }
    }

    synchronized void leave() {
      left = true;
      for (Connection place : taken) {
        try {
          place.close();
        } catch (SQLException gone) {
          // The server has ended, and all places with it.
        }
      }
    }
  }

  private final NodeSql sql;
  private final NodeConnections connections;
  private final ThreadFactory threads;
  private final Map<NodeId, Places> places = new ConcurrentHashMap<>();

  public Senders(NodeConnections connections, ThreadFactory threads) {
    this.sql = new NodeSql(connections, node -> false);
    this.connections = connections;
    this.threads = threads;
  }

  /**
   * Begins to end its receivers and to take every place, and returns at once. To be repeated: some
   * receiver may have come back before.
   */
  void take(Node node) {
    Places own = places.computeIfAbsent(node.id(), id -> new Places());
    threads.newThread(() -> takeAll(node, own)).start();
  }

  private void takeAll(Node node, Places own) {
    try {
      int free = sql.on(node, Senders::endReceivers);
      for (int i = 0; i < free; i++) {
        threads.newThread(() -> takeOne(node, own)).start();
      }
    } catch (ServerException notNow) {
      // It is tried again as long as the node stands fenced.
    }
  }

  /** Begins to free the places of a server that is to feed standbys again, and returns at once. */
  void free(Node node) {
    threads.newThread(() -> freeAll(node)).start();
  }

  private void freeAll(Node node) {
    try {
      sql.on(node, Senders::endOwn);
    } catch (ServerException notNow) {
      // The server notices soon that their observer is gone.
    }
  }

  private static boolean endOwn(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(END_OWN);
    }
  }

  private static int endReceivers(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(END_RECEIVERS)) {
      row.next();
      return row.getInt(1);
    }
  }

  private void takeOne(Node node, Places own) {
    try {
      own.add(connections.asReceiver(node));
    } catch (SQLException refused) {
      // Some receiver was quicker, and is ended the next time.
    }
  }

  /** Gives back the places of all other servers. */
  void leaveAllBut(Set<NodeId> nodes) {
    for (NodeId node : places.keySet()) {
      if (!nodes.contains(node)) {
        places.remove(node).leave();
      }
    }
  }
}
