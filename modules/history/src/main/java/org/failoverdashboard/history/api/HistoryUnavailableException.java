package org.failoverdashboard.history.api;

import java.sql.SQLException;
import org.failoverdashboard.common.postgres.SqlErrors;

/**
 * Thrown when history cannot be read because the control database is unavailable or too many
 * queries are running. The caller can retry.
 */
public class HistoryUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public HistoryUnavailableException(String message) {
    super(message);
  }

  public HistoryUnavailableException(Throwable cause) {
    super("History cannot be read: the control database is unavailable. Try again later.", cause);
  }

  /** Runs the query, and throws an SQL error as this exception. */
  public static <T> T translate(SqlErrors.Query<T> query) {
    try {
      return query.run();
    } catch (SQLException failure) {
      throw new HistoryUnavailableException(failure);
    }
  }
}
