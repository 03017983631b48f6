package org.failoverdashboard.monitoring.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.TimelineReader;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Reads the history files of servers over their control connections. */
record TimelineHistoryFiles(NodeConnections connections) implements TimelineReader.Files {
  private static final Duration ANSWER = Duration.ofSeconds(1);

  /** insufficient_privilege: asking again would not help. */
  private static final String FORBIDDEN = "42501";

  private static final String READ =
      """
      select pg_read_file('pg_wal/' || file.name, 0, 1048576, true),
             (select modification from pg_ls_waldir() wal where wal.name = file.name)
      from (select lpad(upper(to_hex(?)), 8, '0') || '.history') as file(name)
      """;

  @Override
  public @Nullable TimelineHistory read(Node node, int timeline)
      throws NodeException, InterruptedException {
    try {
      return connections
          .with(node, ANSWER, connection -> history(connection, timeline))
          .orElseThrow(() ->
              new NodeException(
                  FailureKind.ERROR, "has no history file for its timeline " + timeline));
    } catch (SQLException failure) {
      if (FORBIDDEN.equals(failure.getSQLState())) {
        return null;
      }
      throw JdbcProbeSessions.failed(failure);
    }
  }

  /**
   * Returns nothing if the file is missing or empty. A running server does not need it, so it may
   * have been deleted.
   */
  private static Optional<TimelineHistory> history(Connection connection, int timeline)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(READ)) {
      statement.setInt(1, timeline);
      try (ResultSet row = statement.executeQuery()) {
        row.next();
        String text = row.getString(1);
        OffsetDateTime written = row.getObject(2, OffsetDateTime.class);
        return Optional.ofNullable(text)
            .map(file -> TimelineHistory.parse(timeline, file))
            .filter(history -> !history.ended().isEmpty())
            .map(history -> history.since(written == null ? null : written.toInstant()));
      }
    }
  }
}
