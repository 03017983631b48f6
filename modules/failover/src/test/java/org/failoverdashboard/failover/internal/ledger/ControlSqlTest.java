package org.failoverdashboard.failover.internal.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControlSqlTest {
  /** Of a control database that is away, waits for a lock, or is read-only, and of a mistake. */
  @ParameterizedTest
  @CsvSource({
    ",      The control database does not answer now.",
    "08006, The control database does not answer now.",
    "25006, The control database does not answer now.",
    "55P03, The control database does not answer now.",
    "23505, The control database refused it: ERROR: duplicate key",
  })
  void distinguishesOutagesFromRejectedStatements(@Nullable String state, String said) {
    SQLException failure = new SQLException("ERROR: duplicate key\n  Detail: (7)", state);

    assertThat(ControlSql.unavailable(failure)).hasMessage(said).hasCause(failure);
  }
}
