package org.failoverdashboard.failover.internal.readiness;

import static org.failoverdashboard.failover.internal.servers.NodeSql.execute;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.readiness.Hold;
import org.failoverdashboard.core.readiness.WhoActs;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.failover.internal.ledger.JdbcLedger;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Leaves on each primary which installation acts on its cluster, and in which term it was
 * published.
 *
 * <p>A hold is the {@code application_name} that the program's role gives itself in the database
 * {@code template0}. That needs no right (PostgreSQL manual, ALTER ROLE), concerns no session,
 * since nobody may sign in to that database (22.3 "Template Databases"), can be read by every role,
 * and goes to the standbys, into copies and through a rewind as every catalog does.
 */
public final class Holds {
  private static final Logger LOG = System.getLogger(Holds.class.getName());
  private static final Duration ANSWER = Duration.ofSeconds(2);

  /** Each hold there is. */
  static final String ALL =
      """
      select substr(setting, 1 + length('application_name=')) as hold
      from pg_db_role_setting, unnest(setconfig) setting
      where setting like 'application_name=%s%%'\
      """
          .formatted(Hold.MARK);

  /** One at a time may change it, whatever role it signs in with. */
  private static final String ALONE =
      "select pg_advisory_xact_lock(hashtext('failover-dashboard'))";

  private static final String UNCHANGED =
      """
      select not %s and not pg_is_in_recovery()
        and coalesce((select string_agg(hold, '\n' order by hold collate "C") from (%s) holds), '') = '%s'
      """;

  private final NodeConnections connections;
  private final JdbcLedger ledger;
  private final Leadership leadership;
  private final String observer;

  public Holds(
      NodeConnections connections, JdbcLedger ledger, Leadership leadership, String observer) {
    this.connections = connections;
    this.ledger = ledger;
    this.leadership = leadership;
    this.observer = observer;
  }

  /**
   * Brings what stands on the servers and the records together. Safe to repeat.
   *
   * @param acts what the servers said a moment ago
   * @return false when something was written there: they have to be asked again
   */
  public boolean tend(ClusterObserved seen, WhoActs acts) {
    Cluster cluster = seen.observations().cluster();
    if (!leadership.leading()) {
      return true;
    }
    // Also of a paused cluster, as all are after a restore: its clients are led there.
    remember(
        acts.publishedLater(cluster)
            .map(server -> cluster.in(acts.termOn(server, cluster), server.node().id()))
            .orElse(cluster));
    if (cluster.paused()) {
      return true;
    }
    Optional<Hold> missing = acts.toLeave(cluster, observer);
    Optional<Node> primary =
        seen.observations()
            .primary()
            .filter(NodeObservations::takesWrites)
            .map(NodeObservations::node)
            .filter(node -> !node.maintenance());
    return missing.isEmpty()
        || primary.isEmpty()
        || !wrote(primary.get(), acts.holdsOn(primary.get()), missing.get());
  }

  /** The control database may have lost a term that this observer, or a server, still knows. */
  private void remember(Cluster known) {
    try {
      ledger.remember(known, leadership.token());
    } catch (LedgerException notNow) {
      LOG.log(Level.DEBUG, "term {0} of {1}: {2}", known.term(), known.name(), notNow.reason());
    }
  }

  /** Whether there is another hold now, by this one or by whoever was faster. */
  private boolean wrote(Node primary, String before, Hold hold) {
    try {
      connections.afresh(primary, ANSWER, connection -> write(connection, before, hold.text()));
      return true;
    } catch (SQLException notNow) {
      LOG.log(Level.INFO, "hold on {0}: {1}", primary.name(), notNow.getMessage());
      return false;
    }
  }

  /**
   * As a client's session, which a switchover ends, or waits for: no WAL may come after what that
   * takes for the end.
   *
   * @return false when somebody else wrote there meanwhile, or it takes no writes any more
   */
  static boolean write(Connection connection, String before, String hold) throws SQLException {
    execute(connection, "set application_name = 'failover-dashboard: hold'");
    connection.setAutoCommit(false);
    execute(connection, "set transaction read write");
    execute(connection, "set local synchronous_commit = local");
    execute(connection, ALONE);
    String unchanged =
        NodeSql.text(
            connection, UNCHANGED.formatted(ServerSettings.FENCED, ALL, before.replace("'", "''")));
    if (!unchanged.equals("t")) {
      connection.rollback();
      return false;
    }
    execute(
        connection,
        "alter role current_user in database template0 set application_name = '%s'"
            .formatted(hold.replace("'", "''")));
    connection.commit();
    return true;
  }
}
