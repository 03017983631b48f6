package org.failoverdashboard.client.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2027-01-04 09:30+01",
        "2027-01-04 09:30:00.000000+01",
        "2027-01-04T14:00:00+05:30",
        "2027-01-04 03:30:00 -0500",
        " 2027-01-04 08:30:00.000 UTC",
        "2027-01-04T08:30Z"
      })
  void acceptsTimesAsPostgresPrintsThem(String text) {
    assertThat(TimeArguments.parseTime("--to", text)).isEqualTo("2027-01-04T08:30:00Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2027-01-04 09:30", "2027-01-04", "2027-01-04 09:30 CST", "1h"})
  void refusesATimeWithoutAnOffset(String text) {
    assertThatThrownBy(() -> TimeArguments.parseTime("--to", text))
        .hasMessageContaining("with an offset");
  }
}
