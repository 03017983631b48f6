package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutineCommandsTest extends ClientFixture {

  @ParameterizedTest
  @CsvSource({
    "setup db1 --rotate-passwords --durability region, combined with --durability",
    "setup db1 --rotate-passwords --check, combined with --check",
    "restart billing --reboot --in-place, cannot be combined",
    "restore-cluster billing --on db2, with --to TIME",
    "restore-cluster billing --accept --cancel, one of --accept"
  })
  void refusesConflictingOptionsBeforeAnyRequest(String line, String cause) {
    run(2, line);

    assertThat(err).contains(cause);
    assertThat(requests).isEmpty();
  }
}
