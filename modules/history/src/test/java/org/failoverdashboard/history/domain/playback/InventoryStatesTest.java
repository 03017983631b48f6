package org.failoverdashboard.history.domain.playback;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class InventoryStatesTest {
  private static final String STREAM = "region:eu-central-1";

  private static InventoryStates statesWith(String state) {
    InventoryStates states = new InventoryStates();
    states.put(STREAM, state);
    return states;
  }

  /** Events store a latitude in Java's number format, and the tables in PostgreSQL's. */
  @Test
  void equalNumbersInDifferentFormatsCompareEqual() {
    assertThat(statesWith("{\"latitude\": 50.0}").compare(statesWith("{\"latitude\": 50}")).first())
        .isNull();
  }

  @Test
  void differentNumberIsReportedAsDifference() {
    assertThat(statesWith("{\"latitude\": 50.1}").compare(statesWith("{\"latitude\": 50}")).first())
        .isNotNull();
  }
}
