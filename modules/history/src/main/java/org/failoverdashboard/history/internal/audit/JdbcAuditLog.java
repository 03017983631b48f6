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
  private static final int FETCH_SIZE = 1_000;

  private final DataSource controlDatabase;

  public JdbcAuditLog(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  @Override
  public List<RecordedEvent> page(AuditQuery query, @Nullable AuditCursor before, int limit) {
    try (Connection connection = controlDatabase.getConnection()) {
      if (!AuditSql.isSelective(query)) {
        return read(connection, AuditSql.selectByTime(query, before, limit));
      }
      return searchSelectively(connection, query, before, limit);
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  private static List<RecordedEvent> searchSelectively(
      Connection connection, AuditQuery query, @Nullable AuditCursor before, int limit)
      throws SQLException {
    List<RecordedEvent> recentMatches =
        read(connection, AuditSql.selectRecentMatches(query, before, limit, AuditSql.SAMPLE_SIZE));
    int scanSize = AuditSql.estimateScanSize(recentMatches.size(), limit);
    if (recentMatches.size() < limit && scanSize <= AuditSql.MAX_SCANNED_EVENTS) {
      recentMatches =
          read(connection, AuditSql.selectRecentMatches(query, before, limit, scanSize));
    }
    if (recentMatches.size() == limit) {
      return recentMatches;
    }
    List<String> rareWords = findRareWords(connection, query, before);
    return read(connection, AuditSql.selectByIndex(query, before, rareWords, limit));
  }

  /** All words, where none of them is rare. */
  private static List<String> findRareWords(
      Connection connection, AuditQuery query, @Nullable AuditCursor before) throws SQLException {
    List<String> words = query.words();
    if (words.size() < 2) {
      return words;
    }
    try (PreparedStatement statement =
            AuditSql.selectWordCounts(query, before).prepare(connection);
        ResultSet row = statement.executeQuery()) {
      row.next();
      List<String> rareWords = new ArrayList<>();
      for (int i = 0; i < words.size(); i++) {
        if (row.getInt(i + 1) <= AuditSql.RARE_WORD_THRESHOLD) {
          rareWords.add(words.get(i));
        }
      }
      return rareWords.isEmpty() ? words : rareWords;
    }
  }

  @Override
  public <X extends Exception> void forEach(
      AuditQuery query, AuditEventConsumer<X> auditEventConsumer) throws X {
    SqlStatementBuilder sql =
        AuditSql.isSelective(query)
            ? AuditSql.selectByIndex(query, null, query.words(), null)
            : AuditSql.selectByTime(query, null, Integer.MAX_VALUE);
    try {
      // The driver fetches rows in batches only inside a transaction.
      Transactions.<X>run(
          controlDatabase, connection -> streamEvents(connection, sql, auditEventConsumer));
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  private static <X extends Exception> void streamEvents(
      Connection connection, SqlStatementBuilder sql, AuditEventConsumer<X> auditEventConsumer)
      throws SQLException, X {
    try (PreparedStatement statement = sql.prepare(connection)) {
      statement.setFetchSize(FETCH_SIZE);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          auditEventConsumer.accept(EventReader.event(rows).recorded());
        }
      }
    }
  }

  private static List<RecordedEvent> read(Connection connection, SqlStatementBuilder sql)
      throws SQLException {
    List<RecordedEvent> events = new ArrayList<>();
    try (PreparedStatement statement = sql.prepare(connection);
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        events.add(EventReader.event(rows).recorded());
      }
    }
    return events;
  }
}
