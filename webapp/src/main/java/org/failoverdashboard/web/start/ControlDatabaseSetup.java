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
 *
 * @param owner connects as the table owner
 * @param appDataSource connects as the runtime role
 */
record ControlDatabaseSetup(DataSource owner, DataSource appDataSource) {
  private static final Logger LOG = System.getLogger(ControlDatabaseSetup.class.getName());
  private static final Sql.RowMapper<String> TEXT_MAPPER = row -> row.getString(1);

  private static final String CAN_MODIFY_SQL =
      """
      select pg_has_role(relowner, 'USAGE')
             or has_table_privilege(oid, 'UPDATE, DELETE, TRUNCATE, TRIGGER')
        from pg_class where oid = 'event'::regclass\
      """;

  /**
   * @param days for how long events are kept
   */
  void apply(int days) throws SQLException {
    String user = Sql.one(appDataSource, "select current_user", TEXT_MAPPER);
    try (Connection connection = owner.getConnection()) {
      Sql.call(connection, "select grant_daily_work(?::name)", user);
      storeRetention(connection, days);
      reserveSpace(connection);
    }
    if (Sql.one(appDataSource, CAN_MODIFY_SQL, TEXT_MAPPER).equals("f")) {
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
  private static void storeRetention(Connection connection, int days) throws SQLException {
    if (Sql.one(connection, "select has_table_privilege('event_keeping', 'UPDATE')", TEXT_MAPPER)
        .equals("f")) {
      return;
    }
    Sql.update(connection, "update event_keeping set days = ? where days <> ?", days, days);
  }

  /** For more failovers than there are between two starts; a disk that is full by now has none. */
  private static void reserveSpace(Connection connection) {
    try {
      Sql.execute(
          connection,
          "select make_room(200)",
          "vacuum cluster, failover, failover_step, open_incident, stray_fence, vote, lost_standby");
    } catch (SQLException failure) {
      LOG.log(
          Level.WARNING,
          "Cannot reserve space in the control database for recording failovers on a full disk",
          failure);
    }
  }
}
