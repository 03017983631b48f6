package org.failoverdashboard.history.internal.audit;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;

/** Builds a SQL statement together with its bind parameters. */
final class SqlStatementBuilder {
  private final StringBuilder sql = new StringBuilder();
  private final List<Object> parameters = new ArrayList<>();

  SqlStatementBuilder add(String text, Object... values) {
    sql.append(text);
    parameters.addAll(List.of(values));
    return this;
  }

  /**
   * @param rows null for all of them
   */
  SqlStatementBuilder limit(@Nullable Integer rows) {
    return rows == null ? this : add(" limit ?", rows);
  }

  /** Planned anew each time: what is best depends on the values. */
  PreparedStatement prepare(Connection connection) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(sql.toString());
    statement.unwrap(PGStatement.class).setPrepareThreshold(0);
    Sql.bind(statement, parameters.toArray());
    return statement;
  }
}
