package org.failoverdashboard.regions.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;

/** Recognizes servers that accept a connection but cannot be used as a node. */
final class ServerSupport {
  /** PostgreSQL 12 left support in November 2024; its pg_stat_wal_receiver lacks columns. */
  private static final int MIN_MAJOR_VERSION = 13;

  private static final String NOT_SUPPORTED_SQLSTATE = "0A000";
  private static final String UNDEFINED_OBJECT_SQLSTATE = "42704";

  private ServerSupport() {}

  /** Returns why the server is not supported, if it is not. */
  static Optional<Violation> checkSupported(HostPort address, Connection connection)
      throws SQLException {
    var metadata = connection.getMetaData();
    if (metadata.getDatabaseMajorVersion() < MIN_MAJOR_VERSION) {
      return Optional.of(
          new Violation(
              "host",
              "%s: the server is PostgreSQL %s; version %d or newer is needed"
                  .formatted(address, metadata.getDatabaseProductVersion(), MIN_MAJOR_VERSION)));
    }
    // Pgpool-II answers this itself. PostgreSQL has no such parameter.
    if (!failsWith(UNDEFINED_OBJECT_SQLSTATE, connection, "SHOW pool_version")) {
      return Optional.of(
          new Violation(
              "port",
              address
                  + ": this is Pgpool-II, which can send each statement to a different server;"
                  + " use the host and port of PostgreSQL itself"));
    }
    if (failsWith(NOT_SUPPORTED_SQLSTATE, connection, "select pid from pg_stat_wal_receiver")) {
      return Optional.of(
          new Violation(
              "host",
              address
                  + ": the server does not support pg_stat_wal_receiver; Amazon Aurora and"
                  + " other services without streaming replication cannot be monitored"));
    }
    return Optional.empty();
  }

  private static boolean failsWith(String sqlState, Connection connection, String sql)
      throws SQLException {
    try {
      Sql.execute(connection, sql);
      return false;
    } catch (SQLException failure) {
      if (sqlState.equals(failure.getSQLState())) {
        return true;
      }
      throw failure;
    }
  }
}
