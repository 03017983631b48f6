package org.failoverdashboard.web.start;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Configures the control database after migration: runtime privileges, event retention, and space
 * reserved for failovers on a full disk. It also logs whether privileges or only a trigger protect
 * the event store.
 */
final class ControlDatabaseSetup {
  private static final Logger LOG = System.getLogger(ControlDatabaseSetup.class.getName());
  private static final Sql.RowMapper<String> TEXT = row -> row.getString(1);

  private static final String MAY_CHANGE =
      """
      select pg_has_role(relowner, 'USAGE')
             or has_table_privilege(oid, 'UPDATE, DELETE, TRUNCATE, TRIGGER')
        from pg_class where oid = 'event'::regclass\
      """;

  private final DataSource owner;
  private final DataSource daily;

  /**
   * @param owner connects as the table owner
   * @param daily connects as the runtime role
   */
  ControlDatabaseSetup(DataSource owner, DataSource daily) {
    this.owner = owner;
    this.daily = daily;
  }

  /**
   * @param days for how long events are kept
   */
  void apply(int days) throws SQLException {
    String user = Sql.one(daily, "select current_user", TEXT);
    try (Connection connection = owner.getConnection()) {
      Sql.call(connection, "select grant_daily_work(?::name)", user);
      keep(connection, days);
      makeRoom(connection);
    }
    if (Sql.one(daily, MAY_CHANGE, TEXT).equals("f")) {
      LOG.log(Level.INFO, "The event store is protected by privileges: {0} can only append", user);
    } else {
      LOG.log(
          Level.WARNING,
          "The event store is protected only by a trigger, because {0} owns it. Set"
              + " FAILOVER_DB_OWNER_USER to a separate owner; see docs/operations/incidents-and-audit.md",
          user);
    }
  }

  /** An instance that was not given the owner leaves it as others settled it. */
  private static void keep(Connection connection, int days) throws SQLException {
    if (Sql.one(connection, "select has_table_privilege('event_keeping', 'UPDATE')", TEXT)
        .equals("f")) {
      return;
    }
    Sql.update(connection, "update event_keeping set days = ? where days <> ?", days, days);
  }

  /** For more failovers than there are between two starts; a disk that is full by now has none. */
  private static void makeRoom(Connection connection) {
    try {
      Sql.execute(
          connection,
          "select make_room(200)",
          "vacuum cluster, failover, failover_step, open_incident, stray_fence, vote, lost_standby");
    } catch (SQLException full) {
      LOG.log(
          Level.WARNING,
          "Cannot reserve space in the control database for recording failovers on a full disk",
          full);
    }
  }
}
