package org.failoverdashboard.common.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlErrorsTest {
  @ParameterizedTest
  @CsvSource({
    ",      The control database is unavailable. Try again later.",
    "08006, The control database is unavailable. Try again later.",
    "25006, The control database is unavailable. Try again later.",
    "55P03, The control database is unavailable. Try again later.",
    "P0001, The control database rejected the request: ERROR: duplicate key",
    "23505, The control database rejected the request: ERROR: duplicate key",
  })
  void distinguishesOutagesFromRejectedStatements(@Nullable String state, String message) {
    SQLException failure = new SQLException("ERROR: duplicate key\n  Detail: (7)", state);

    assertThat(SqlErrors.translate(failure)).hasMessage(message).hasCause(failure);
  }

  @ParameterizedTest
  @CsvSource({
    ",      true,  false",
    "08006, true,  false",
    "25006, true,  false",
    "57P01, true,  false",
    "57014, false, false",
    "42P01, false, false",
    "22021, false, true",
    "23505, false, true",
    "54000, false, true",
  })
  void classifiesErrorsBySqlState(@Nullable String state, boolean outage, boolean invalidData) {
    SQLException failure = new SQLException("failed", state);

    assertThat(SqlErrors.isOutage(failure)).isEqualTo(outage);
    assertThat(SqlErrors.isInvalidData(failure)).isEqualTo(invalidData);
  }
}
