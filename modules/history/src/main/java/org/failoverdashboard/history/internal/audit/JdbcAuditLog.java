package org.failoverdashboard.history.internal.audit;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.audit.AuditCursor;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.audit.AuditQuery;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.internal.events.EventReader;
import org.jspecify.annotations.Nullable;

/** Searches the audit log in the control database. */
public final class JdbcAuditLog implements AuditLog {
  private static final int ROWS_AT_A_TIME = 1_000;

  private final DataSource control;

  public JdbcAuditLog(DataSource control) {
    this.control = control;
  }

  @Override
  public List<RecordedEvent> page(AuditQuery query, @Nullable AuditCursor before, int limit) {
    try (Connection connection = control.getConnection()) {
      if (!AuditSql.isSelective(query)) {
        return read(connection, AuditSql.plain(query, before, limit));
      }
      return selected(connection, query, before, limit);
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  private static List<RecordedEvent> selected(
      Connection connection, AuditQuery query, @Nullable AuditCursor before, int limit)
      throws SQLException {
    List<RecordedEvent> recent =
        read(connection, AuditSql.recent(query, before, limit, AuditSql.FEW));
    int enough = AuditSql.enough(recent.size(), limit);
    if (recent.size() < limit && enough <= AuditSql.MANY) {
      recent = read(connection, AuditSql.recent(query, before, limit, enough));
    }
    if (recent.size() == limit) {
      return recent;
    }
    List<String> rare = rare(connection, query, before);
    return read(connection, AuditSql.indexed(query, before, rare, limit));
  }

  /** All words, where none of them is rare. */
  private static List<String> rare(
      Connection connection, AuditQuery query, @Nullable AuditCursor before) throws SQLException {
    List<String> words = query.words();
    if (words.size() < 2) {
      return words;
    }
    try (PreparedStatement statement = AuditSql.counts(query, before).prepare(connection);
        ResultSet row = statement.executeQuery()) {
      row.next();
      List<String> rare = new ArrayList<>();
      for (int i = 0; i < words.size(); i++) {
        if (row.getInt(i + 1) <= AuditSql.RARE) {
          rare.add(words.get(i));
        }
      }
      return rare.isEmpty() ? words : rare;
    }
  }

  @Override
  public <X extends Exception> void forEach(
      AuditQuery query, AuditEventConsumer<X> auditEventConsumer) throws X {
    SqlStatementBuilder sql =
        AuditSql.isSelective(query)
            ? AuditSql.indexed(query, null, query.words(), null)
            : AuditSql.plain(query, null, Integer.MAX_VALUE);
    try {
      // The driver fetches rows in batches only inside a transaction.
      Transactions.<X>run(control, connection -> hand(connection, sql, auditEventConsumer));
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  private static <X extends Exception> void hand(
      Connection connection, SqlStatementBuilder sql, AuditEventConsumer<X> auditEventConsumer)
      throws SQLException, X {
    try (PreparedStatement statement = sql.prepare(connection)) {
      statement.setFetchSize(ROWS_AT_A_TIME);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          auditEventConsumer.accept(EventReader.event(rows).recorded());
        }
      }
    }
  }

  private static List<RecordedEvent> read(Connection connection, SqlStatementBuilder sql)
      throws SQLException {
    List<RecordedEvent> found = new ArrayList<>();
    try (PreparedStatement statement = sql.prepare(connection);
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        found.add(EventReader.event(rows).recorded());
      }
    }
    return found;
  }
}
