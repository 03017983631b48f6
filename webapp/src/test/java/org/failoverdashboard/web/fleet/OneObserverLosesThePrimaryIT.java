package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Observers lose the primary, which its standbys still hear: nothing may be done. */
@Tag("long")
@Tag("fault")
final class OneObserverLosesThePrimaryIT extends FleetTestBase {
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(6);

  private final LabNode primary = fleet.orders().primary().orElseThrow();
  private final List<String> failovers = fleet.database().failovers(InstanceFleet.ORDERS);
  private final long term = fleet.database().term(InstanceFleet.ORDERS);

  @AfterEach
  @Override
  void leaveWhole() {
    assertThat(fleet.database().failovers(InstanceFleet.ORDERS)).isEqualTo(failovers);
    assertThat(fleet.database().term(InstanceFleet.ORDERS)).isEqualTo(term);
    fleet.heal();
  }

  @Test
  void theLeaderAloneLosesItInSilence() {
    loses(fleet.leader(), LinkFault.SILENT);
  }

  @Test
  void theLeaderAloneIsCutOffFromIt() {
    loses(fleet.leader(), LinkFault.CUT);
  }

  @Test
  void onlyTheObserversLoseIt() {
    fleet.observers().forEach(observer -> observer.fault(primary, LinkFault.SILENT));

    for (FleetInstance observer : fleet.observers()) {
      Eventually.holds(
          observer + " to say that it is unreachable",
          () -> observer.says(InstanceFleet.ORDERS, "PRIMARY_UNREACHABLE"));
    }
    Eventually.keepsHolding(
        "no failover",
        LONG_ENOUGH,
        () -> fleet.database().failovers(InstanceFleet.ORDERS).equals(failovers));
    assertThat(
            fleet.leader().status(InstanceFleet.ORDERS).path("diagnosis").path("evidence").asText())
        .contains("still replicating to");
  }

  private void loses(FleetInstance one, LinkFault fault) {
    one.fault(primary, fault);

    Eventually.holds(
        one + " to say that it is unreachable",
        () -> one.says(InstanceFleet.ORDERS, "PRIMARY_UNREACHABLE"));
    Eventually.keepsHolding(
        "no failover, and the others see nothing",
        LONG_ENOUGH,
        () ->
            fleet.database().failovers(InstanceFleet.ORDERS).equals(failovers)
                && fleet.observersBut(one).stream()
                    .allMatch(other -> other.says(InstanceFleet.ORDERS, "HEALTHY")));
  }
}
