package org.failoverdashboard.core.supervise.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RejoinResultTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\tIs the server running on that host?",
        "pg_basebackup: removing data directory \"/data\"",
        "pg_basebackup: hint: Try again."
      })
  void failureCauseIsLastErrorInOutput(String continuation) {
    var result =
        new RejoinAction.Result(
            false, "server stopped\npg_basebackup: error: refused\n" + continuation);

    assertThat(result.cause()).isEqualTo("pg_basebackup: error: refused");
  }
}
