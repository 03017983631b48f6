package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SynchronousStatusTest {
  @ParameterizedTest
  @CsvSource({
    "false, async, OFF",
    "false, sync, UNMANAGED",
    "true, async, UNMET",
    "true, quorum, MANAGED"
  })
  void synchronousStatusDependsOnPolicyAndStandbyStates(
      boolean managed, String syncState, SynchronousStatus status) {
    assertThat(SynchronousStatus.of(managed, List.of("async", syncState))).isEqualTo(status);
  }
}
