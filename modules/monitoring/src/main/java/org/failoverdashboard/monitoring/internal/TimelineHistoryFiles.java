package org.failoverdashboard.monitoring.internal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.TimelineReader;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history files of servers with {@code pg_read_file}, or else through the replication
 * protocol.
 */
record TimelineHistoryFiles(NodeConnections connections) implements TimelineReader.Files {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  /** insufficient_privilege: asking again would not help. */
  private static final String NO_PRIVILEGE_SQLSTATE = "42501";

  private static final String FILE_STATUS_SQL =
      """
      select has_function_privilege('pg_read_file(text, bigint, bigint, boolean)', 'execute'),
             (select modification from pg_ls_waldir() where name = ?)
      """;

  private record FileStatus(boolean readable, @Nullable Instant written) {}

  @Override
  public @Nullable TimelineHistory read(Node node, int timeline)
      throws NodeException, InterruptedException {
    try {
      return readHistory(node, timeline)
          .orElseThrow(() ->
              new NodeException(
                  FailureKind.ERROR, "has no history file for its timeline " + timeline));
    } catch (SQLException failure) {
      if (NO_PRIVILEGE_SQLSTATE.equals(failure.getSQLState())) {
        return null;
      }
      throw JdbcProbeSessions.translateFailure(failure);
    }
  }

  /**
   * Returns nothing if the file is missing or empty. A running server does not need it, so it may
   * have been deleted.
   */
  private Optional<TimelineHistory> readHistory(Node node, int timeline) throws SQLException {
    String fileName = "%08X.history".formatted(timeline);
    FileStatus file =
        connections.with(
            node,
            QUERY_TIMEOUT,
            connection ->
                Sql.one(
                    connection,
                    FILE_STATUS_SQL,
                    row ->
                        new FileStatus(row.getBoolean(1), Sql.instantOrNull(row, "modification")),
                    fileName));
    if (file.written() == null) {
      return Optional.empty();
    }
    String historyText = file.readable() ? readFile(node, fileName) : readAsStandby(node, timeline);
    return Optional.of(TimelineHistory.parse(timeline, historyText).since(file.written()))
        .filter(history -> !history.ended().isEmpty());
  }

  private String readFile(Node node, String name) throws SQLException {
    return connections.with(
        node,
        QUERY_TIMEOUT,
        connection ->
            Sql.one(
                connection,
                "select pg_read_file('pg_wal/' || ?, 0, 1048576, false)",
                row -> row.getString(1),
                name));
  }

  private String readAsStandby(Node node, int timeline) throws SQLException {
    try (Connection connection = connections.openReplicationConnection(node);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("TIMELINE_HISTORY " + timeline)) {
      row.next();
      return row.getString(2);
    }
  }
}
