package org.failoverdashboard.lab;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.PostgresServer;

/**
 * Runs SQL in tests, using a new connection each time. SQL errors are wrapped in {@link
 * IllegalStateException}.
 */
public final class SqlClient {
  private final Source source;

  /** Opens a connection. */
  @FunctionalInterface
  public interface Source {
    Connection connect() throws SQLException;
  }

  private interface Column<T> {
    T read(ResultSet row, int number) throws SQLException;
  }

  public SqlClient(Source source) {
    this.source = source;
  }

  /** As the superuser, behind all proxies. */
  public static SqlClient on(LabNode node) {
    return on(node.server(), "postgres");
  }

  /** As the superuser. */
  public static SqlClient on(PostgresServer server, String database) {
    return new SqlClient(() -> server.connect(database));
  }

  public static SqlClient on(DataSource database) {
    return new SqlClient(database::getConnection);
  }

  /** One after the other in one session. */
  public void execute(String... statements) {
    try (Connection connection = source.connect()) {
      Sql.execute(connection, statements);
    } catch (SQLException failure) {
      throw queryFailure(String.join("; ", statements), failure);
    }
  }

  /** How many rows it changed. */
  public int update(String sql, String... parameters) {
    try (Connection connection = source.connect()) {
      return Sql.update(connection, sql, (Object[]) parameters);
    } catch (SQLException failure) {
      throw queryFailure(sql, failure);
    }
  }

  /** The first column of the first row, which has to be there. */
  public String text(String query) {
    return texts(query).getFirst();
  }

  public long number(String query) {
    return numbers(query).getFirst();
  }

  public boolean holds(String query) {
    List<Boolean> results = firstColumn(query, ResultSet::getBoolean);
    return results.getFirst();
  }

  /** The first column of every row. */
  public List<String> texts(String query) {
    return firstColumn(query, ResultSet::getString);
  }

  public List<Long> numbers(String query) {
    return firstColumn(query, ResultSet::getLong);
  }

  private <T> List<T> firstColumn(String query, Column<T> column) {
    try (Connection connection = source.connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<T> values = new ArrayList<>();
      while (rows.next()) {
        values.add(column.read(rows, 1));
      }
      return values;
    } catch (SQLException failure) {
      throw queryFailure(query, failure);
    }
  }

  private static IllegalStateException queryFailure(String sql, SQLException failure) {
    return new IllegalStateException(sql + ": " + failure.getMessage(), failure);
  }
}
