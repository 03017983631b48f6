package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.simulation.SimulatedFault;
import org.failoverdashboard.monitoring.api.simulation.Simulation.Place;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.monitoring.api.simulation.SimulationTarget;
import org.failoverdashboard.monitoring.domain.SimulationValidator.ValidatedSimulation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SimulationValidatorTest {
  /** Cluster orders of n1 and n2, each in a region of its own. */
  private final FixedInventory inventory =
      new FixedInventory(ObservationScenario.cluster("n1", "n2"));

  @Test
  void reportsAllViolationsTogether() {
    assertThatThrownBy(() -> validate(new SimulationForm("flood", "the moon", null, 0L, " ")))
        .asInstanceOf(type(InvalidInputException.class))
        .extracting(error -> error.violations().stream().map(Violation::field).toList())
        .isEqualTo(List.of("fault", "target", "duration_s", "reason"));
  }

  @Test
  void rejectsControlCharactersInReason() {
    assertThatThrownBy(
            () -> validate(new SimulationForm("outage", "node:orders/n1", null, 60L, "a\u0000b")))
        .hasMessageContaining("control characters");
  }

  @Test
  void onlyLagFaultRequiresLagValue() {
    assertThat(validate("lag", "node:orders/n1", 2_000L).lag()).isEqualTo(Duration.ofSeconds(2));
    assertThat(validate("outage", "node:orders/n1", 2_000L).lag()).isZero();
    assertThatThrownBy(() -> validate("lag", "node:orders/n1", null))
        .hasMessageContaining("lag_ms");
    assertThatThrownBy(() -> validate("lag", "node:orders/n1", 60_001L))
        .hasMessageContaining("between 1 and 60000 ms, was 60001");
  }

  @Test
  void regionTargetCoversItsNodes() {
    ValidatedSimulation validatedSimulation = validate("silence", "region:region-n1", null);

    assertThat(validatedSimulation.fault()).isEqualTo(SimulatedFault.SILENCE);
    assertThat(validatedSimulation.places())
        .containsExactly(new Place("orders", "n1", null, false));
  }

  @Test
  void linkTargetCoversTwoNodes() {
    assertThat(validate("partition", "link:orders/n1/n2", null).places())
        .containsExactly(new Place("orders", "n1", "n2", false));
  }

  @ParameterizedTest
  @CsvSource({
    "node:catalog/n1, unknown cluster: catalog",
    "node:orders/n9, orders has no node n9",
    "link:orders/n1/n9, orders has no node n9",
    "link:orders/n1/n1, two nodes",
    "region:nowhere, unknown region: nowhere",
    "node:orders, must be a node"
  })
  void rejectsInvalidTargetWithReason(String target, String expectedMessage) {
    assertThatThrownBy(() -> validate("outage", target, null))
        .hasMessageContaining(expectedMessage);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node:orders/n1", "link:orders/n1/n2", "region:eu-west-1"})
  void parsedTargetFormatsToOriginalText(String text) {
    assertThat(SimulationTarget.of(text).orElseThrow().word()).isEqualTo(text);
  }

  private ValidatedSimulation validate(String fault, String target, @Nullable Long lagMs) {
    return validate(new SimulationForm(fault, target, lagMs, 60L, "exercise"));
  }

  private ValidatedSimulation validate(SimulationForm form) {
    return SimulationValidator.validate(form, inventory);
  }
}
