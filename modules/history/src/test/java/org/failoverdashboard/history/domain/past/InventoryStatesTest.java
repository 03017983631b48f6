package org.failoverdashboard.history.domain.past;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class InventoryStatesTest {
  private static final String STREAM = "region:eu-central-1";

  private static InventoryStates with(String state) {
    InventoryStates states = new InventoryStates();
    states.put(STREAM, state);
    return states;
  }

  /** An event tells a latitude as Java writes it, the tables as PostgreSQL does. */
  @Test
  void aNumberIsTheSameHoweverItIsWritten() {
    assertThat(with("{\"latitude\": 50.0}").compare(with("{\"latitude\": 50}")).first()).isNull();
  }

  @Test
  void anotherNumberIsADifference() {
    assertThat(with("{\"latitude\": 50.1}").compare(with("{\"latitude\": 50}")).first())
        .isNotNull();
  }
}
