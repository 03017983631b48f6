package org.failoverdashboard.monitoring.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.FileSettingsSql;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.domain.KeepaliveRequester;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes {@code wal_receiver_timeout} on standbys over their control connections.
 *
 * @param threadStarter starts a thread of that name
 */
record JdbcReceiverTimeouts(
    NodeConnections connections,
    ImmediateProbe immediateProbe,
    BiConsumer<String, Runnable> threadStarter)
    implements KeepaliveRequester.Standbys {
  /** Probes a node now and records the result. */
  @FunctionalInterface
  interface ImmediateProbe {
    Optional<ServerState> at(ClusterId cluster, Node node, Duration timeout);
  }

  private static final Logger LOG = System.getLogger(JdbcReceiverTimeouts.class.getName());
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  private static final String CONFIGURED_TIMEOUT_SQL =
      """
      select setting, error, {unread} from pg_file_settings
       where name = 'wal_receiver_timeout' and sourcefile like '%postgresql.auto.conf' or {unread}
      """
          .replace("{unread}", FileSettingsSql.PARSE_ERROR_CONDITION);

  @Override
  public @Nullable String timeout(Node standby) throws NodeException, InterruptedException {
    return runOnStandby(standby, JdbcReceiverTimeouts::readTimeout).orElse(null);
  }

  @Override
  public void timeout(Node standby, @Nullable String setting)
      throws NodeException, InterruptedException {
    LOG.log(Level.INFO, "wal_receiver_timeout of {0}: {1}", standby.name(), setting);
    execute(standby, AlterSystem.statement("wal_receiver_timeout", setting));
  }

  @Override
  public void reload(Node standby) throws NodeException, InterruptedException {
    execute(standby, AlterSystem.RELOAD_SQL);
  }

  @Override
  public Optional<ServerState> probe(ClusterId cluster, Node standby) {
    return immediateProbe.at(cluster, standby, QUERY_TIMEOUT);
  }

  @Override
  public void start(String name, KeepaliveRequester.Task task) {
    threadStarter.accept(
        name,
        () -> {
          try {
            task.run();
          } catch (NodeException checkFailure) {
            LOG.log(
                Level.WARNING,
                "{0}: cannot check whether the standby still reaches the primary: {1}",
                name,
                checkFailure.getMessage());
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void execute(Node standby, String sql) throws NodeException, InterruptedException {
    runOnStandby(
        standby,
        connection -> {
          Sql.execute(connection, sql);
          return sql;
        });
  }

  private static Optional<String> readTimeout(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(CONFIGURED_TIMEOUT_SQL)) {
      boolean timeoutConfigured = row.next();
      if (timeoutConfigured && row.getBoolean(3)) {
        throw new SQLException("its configuration cannot be read: " + row.getString(2));
      }
      return Optional.ofNullable(timeoutConfigured ? row.getString(1) : null);
    }
  }

  private <T> T runOnStandby(Node standby, NodeConnections.Work<T> work)
      throws NodeException, InterruptedException {
    try {
      return connections.with(standby, QUERY_TIMEOUT, work);
    } catch (SQLException failure) {
      throw JdbcProbeSessions.translateFailure(failure);
    }
  }
}
