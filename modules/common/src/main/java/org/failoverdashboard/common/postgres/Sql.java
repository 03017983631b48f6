package org.failoverdashboard.common.postgres;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * JDBC helpers that run statements and map rows. Parameters are positional and may include an
 * {@link Instant}. The overloads that take a data source open their own connection.
 */
public final class Sql {
  private Sql() {}

  /** Maps a row to a value. */
  @FunctionalInterface
  public interface RowMapper<T> {
    T from(ResultSet row) throws SQLException;
  }

  /** Consumes a row. */
  @FunctionalInterface
  public interface RowConsumer {
    void accept(ResultSet row) throws SQLException;
  }

  /** Executes statements without parameters, in order. */
  public static void execute(Connection connection, String... commands) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String command : commands) {
        statement.execute(command);
      }
    }
  }

  public static void execute(DataSource source, String... commands) throws SQLException {
    try (Connection connection = source.getConnection()) {
      execute(connection, commands);
    }
  }

  /** Executes a statement and ignores its result. */
  public static void call(Connection connection, String sql, @Nullable Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      statement.execute();
    }
  }

  /** Executes a statement and returns the number of affected rows. */
  public static int update(Connection connection, String sql, @Nullable Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      return statement.executeUpdate();
    }
  }

  public static int update(DataSource source, String sql, @Nullable Object... parameters)
      throws SQLException {
    try (Connection connection = source.getConnection()) {
      return update(connection, sql, parameters);
    }
  }

  /**
   * Executes a statement for each row without a round trip for each, and returns the row counts.
   */
  public static int[] updateAll(Connection connection, String sql, List<@Nullable Object[]> rows)
      throws SQLException {
    if (rows.isEmpty()) {
      return new int[0];
    }
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (@Nullable Object[] row : rows) {
        bind(statement, row);
        statement.addBatch();
      }
      return statement.executeBatch();
    } catch (SQLException failure) {
      throw withoutRows(failure);
    }
  }

  public static void each(
      Connection connection, String sql, RowConsumer rowConsumer, @Nullable Object... parameters)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, parameters);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          rowConsumer.accept(row);
        }
      }
    }
  }

  public static void each(
      DataSource source, String sql, RowConsumer rowConsumer, @Nullable Object... parameters)
      throws SQLException {
    try (Connection connection = source.getConnection()) {
      each(connection, sql, rowConsumer, parameters);
    }
  }

  public static <T> List<T> list(
      Connection connection, String sql, RowMapper<T> rowMapper, @Nullable Object... parameters)
      throws SQLException {
    List<T> results = new ArrayList<>();
    each(connection, sql, row -> results.add(rowMapper.from(row)), parameters);
    return results;
  }

  public static <T> List<T> list(
      DataSource source, String sql, RowMapper<T> rowMapper, @Nullable Object... parameters)
      throws SQLException {
    try (Connection connection = source.getConnection()) {
      return list(connection, sql, rowMapper, parameters);
    }
  }

  /** The first row; null when there is none. */
  public static <T> @Nullable T first(
      Connection connection, String sql, RowMapper<T> rowMapper, @Nullable Object... parameters)
      throws SQLException {
    List<T> results = list(connection, sql, rowMapper, parameters);
    return results.isEmpty() ? null : results.getFirst();
  }

  /** Returns the first row of a query that must return one. */
  public static <T> T one(
      Connection connection, String sql, RowMapper<T> rowMapper, @Nullable Object... parameters)
      throws SQLException {
    List<T> results = list(connection, sql, rowMapper, parameters);
    if (results.isEmpty()) {
      throw new SQLException("The query returned no rows: " + sql);
    }
    return results.getFirst();
  }

  public static <T> T one(
      DataSource source, String sql, RowMapper<T> rowMapper, @Nullable Object... parameters)
      throws SQLException {
    try (Connection connection = source.getConnection()) {
      return one(connection, sql, rowMapper, parameters);
    }
  }

  public static void bind(PreparedStatement statement, @Nullable Object... parameters)
      throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      Object parameter = parameters[i];
      statement.setObject(
          i + 1,
          parameter instanceof Instant instant ? instant.atOffset(ZoneOffset.UTC) : parameter);
    }
  }

  /** Quotes a string so that {@code standard_conforming_strings} does not affect its value. */
  public static String literal(String value) {
    String quoted = "'" + value.replace("'", "''") + "'";
    return value.contains("\\") ? "E" + quoted.replace("\\", "\\\\") : quoted;
  }

  /** Unwraps a batch failure, whose own message quotes a whole row. */
  public static SQLException withoutRows(SQLException failure) {
    SQLException cause = failure.getNextException();
    return failure instanceof BatchUpdateException && cause != null ? cause : failure;
  }

  /** Returns the first line of the error. Later lines can contain values. */
  public static String errorSummary(SQLException failure) {
    return String.valueOf(withoutRows(failure).getMessage()).lines().findFirst().orElse("");
  }

  public static Instant instant(ResultSet row, String column) throws SQLException {
    return row.getObject(column, OffsetDateTime.class).toInstant();
  }

  public static @Nullable Instant instantOrNull(ResultSet row, String column) throws SQLException {
    OffsetDateTime timestamp = row.getObject(column, OffsetDateTime.class);
    return timestamp == null ? null : timestamp.toInstant();
  }
}
