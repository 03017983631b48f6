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
  private final List<Boolean> closed = new ArrayList<>();

  private final DataSource source =
      ConnectionScope.wrap(fake(DataSource.class, (_, _, _) -> lend()));

  @Test
  void reusesAConnectionOnlyWithinTheScope() throws SQLException {
    inScope(() -> {
      source.getConnection().close();
      source.getConnection().close();
      assertThat(closed).containsExactly(false);
    });
    source.getConnection().close();

    assertThat(closed).containsExactly(true, true);
  }

  @Test
  void givesNestedBorrowersSeparateConnections() {
    inScope(() -> {
      try (Connection _ = source.getConnection()) {
        source.getConnection().close();
      }
    });

    assertThat(closed).containsExactly(true, true);
  }

  @Test
  void returnsAConnectionToThePoolAfterATransaction() {
    inScope(() -> {
      try (Connection connection = source.getConnection()) {
        connection.setAutoCommit(false);
      }
      assertThat(closed).containsExactly(true);
    });
  }

  @Test
  void replacesABrokenConnection() {
    inScope(() -> {
      source.getConnection().close();
      closed.set(0, true);
      try (Connection connection = source.getConnection()) {
        assertThat(connection.isClosed()).isFalse();
      }
    });
  }

  @Test
  void passesOnErrorsAndReleasesTheConnection() {
    assertThatThrownBy(() -> inScope(() -> Sql.execute(source, "select 1")))
        .cause()
        .isInstanceOf(SQLException.class);

    assertThat(closed).containsExactly(true);
  }

  private static void inScope(Executable task) {
    ConnectionScope.run(() -> assertDoesNotThrow(task));
  }

  private Connection lend() {
    int index = closed.size();
    closed.add(false);
    return fake(
        Connection.class,
        (_, method, _) ->
            switch (method.getName()) {
              case "close" -> closed.set(index, true);
              case "isClosed", "setAutoCommit" -> closed.get(index);
              default -> throw new SQLException("rejected");
            });
  }

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
