package org.failoverdashboard.common.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ConnectionScopeTest {
  /** Whether each connection that the pool has lent is closed. */
  private final List<Boolean> closedFlags = new ArrayList<>();

  private final DataSource source =
      ConnectionScope.wrap(fake(DataSource.class, (_, _, _) -> openFakeConnection()));

  @Test
  void reusesAConnectionOnlyWithinTheScope() throws SQLException {
    inScope(() -> {
      source.getConnection().close();
      source.getConnection().close();
      assertThat(closedFlags).containsExactly(false);
    });
    source.getConnection().close();

    assertThat(closedFlags).containsExactly(true, true);
  }

  @Test
  void givesNestedBorrowersSeparateConnections() {
    inScope(() -> {
      try (Connection _ = source.getConnection()) {
        source.getConnection().close();
      }
    });

    assertThat(closedFlags).containsExactly(true, true);
  }

  @Test
  void returnsAConnectionToThePoolAfterATransaction() {
    inScope(() -> {
      try (Connection connection = source.getConnection()) {
        connection.setAutoCommit(false);
      }
      assertThat(closedFlags).containsExactly(true);
    });
  }

  @Test
  void replacesABrokenConnection() {
    inScope(() -> {
      source.getConnection().close();
      closedFlags.set(0, true);
      try (Connection connection = source.getConnection()) {
        assertThat(connection.isClosed()).isFalse();
      }
    });
  }

  @Test
  void propagatesErrorsAndReleasesConnection() {
    assertThatThrownBy(() -> inScope(() -> Sql.execute(source, "select 1")))
        .cause()
        .isInstanceOf(SQLException.class);

    assertThat(closedFlags).containsExactly(true);
  }

  private static void inScope(Executable task) {
    ConnectionScope.run(() -> assertDoesNotThrow(task));
  }

  private Connection openFakeConnection() {
    int index = closedFlags.size();
    closedFlags.add(false);
    return fake(
        Connection.class,
        (_, method, _) ->
            switch (method.getName()) {
              case "close" -> closedFlags.set(index, true);
              case "isClosed", "setAutoCommit" -> closedFlags.get(index);
              default -> throw new SQLException("rejected");
            });
  }

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
