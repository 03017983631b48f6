package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControlSqlTest {
  /** Of a control database that is away, waits for a lock, or is read-only, and of a mistake. */
  @ParameterizedTest
  @CsvSource({
    ",      The control database is unavailable. Try again later.",
    "08006, The control database is unavailable. Try again later.",
    "25006, The control database is unavailable. Try again later.",
    "55P03, The control database is unavailable. Try again later.",
    "23505, The control database rejected the request: ERROR: duplicate key",
  })
  void distinguishesOutagesFromRejectedStatements(@Nullable String state, String said) {
    SQLException failure = new SQLException("ERROR: duplicate key\n  Detail: (7)", state);

    assertThat(ControlSql.unavailable(failure)).hasMessage(said).hasCause(failure);
  }
}
