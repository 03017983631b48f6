package org.failoverdashboard.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RecentUseValidationTest {
  private long nanos;
  private int validations;
  private boolean closed;

  @ParameterizedTest
  @CsvSource({"90, 500, 2", "90, 3000, 10", "1, 500, 10"})
  void skipsValidationOnlyForSlowRecentlyUsedConnections(
      long roundTripMillis, long idleMillis, int expected) throws SQLException {
    Connection driverConnection =
        (Connection)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Connection.class},
                (_, method, _) -> {
                  if (method.getName().equals("isClosed")) {
                    return closed;
                  }
                  validations++;
                  nanos += roundTripMillis * 1_000_000;
                  return !closed;
                });
    Connection connection = RecentUseValidation.wrap(driverConnection, () -> nanos);

    for (int use = 0; use < 10; use++) {
      assertThat(connection.isValid(2)).isTrue();
      nanos += idleMillis * 1_000_000;
    }

    assertThat(validations).isEqualTo(expected);
    closed = true;
    assertThat(connection.isValid(2)).isFalse();
  }
}
