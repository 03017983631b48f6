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

/**
 * Instances cannot reach the primary, but its standbys still stream from it. No failover may start.
 */
@Tag("instances")
@Tag("fault")
final class OneInstanceLosesThePrimaryIT extends FleetTestBase {
  private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(6);

  private final LabNode primary = fleet.orders().primary().orElseThrow();
  private final List<String> failovers = fleet.database().failoverStates(InstanceFleet.ORDERS);
  private final long term = fleet.database().term(InstanceFleet.ORDERS);

  @AfterEach
  @Override
  void leaveWhole() {
    assertThat(fleet.database().failoverStates(InstanceFleet.ORDERS)).isEqualTo(failovers);
    assertThat(fleet.database().term(InstanceFleet.ORDERS)).isEqualTo(term);
    fleet.heal();
  }

  @Test
  void noFailoverWhenOnlyLeaderLinkToPrimaryIsSilent() {
    isolateFromPrimary(fleet.awaitLeader(), LinkFault.SILENT);
  }

  @Test
  void noFailoverWhenOnlyLeaderLinkToPrimaryIsCut() {
    isolateFromPrimary(fleet.awaitLeader(), LinkFault.CUT);
  }

  @Test
  void noFailoverWhenInstancesLosePrimaryButStandbysStillReplicate() {
    fleet.instances().forEach(instance -> instance.injectFault(primary, LinkFault.SILENT));

    for (FleetInstance instance : fleet.instances()) {
      Eventually.holds(
          instance + " to say that it is unreachable",
          () -> instance.hasDiagnosis(InstanceFleet.ORDERS, "PRIMARY_UNREACHABLE"));
    }
    Eventually.keepsHolding(
        "no failover",
        OBSERVATION_PERIOD,
        () -> fleet.database().failoverStates(InstanceFleet.ORDERS).equals(failovers));
    assertThat(
            fleet
                .awaitLeader()
                .status(InstanceFleet.ORDERS)
                .path("diagnosis")
                .path("evidence")
                .asText())
        .contains("still replicating to");
  }

  private void isolateFromPrimary(FleetInstance instance, LinkFault fault) {
    instance.injectFault(primary, fault);

    Eventually.holds(
        instance + " to say that it is unreachable",
        () -> instance.hasDiagnosis(InstanceFleet.ORDERS, "PRIMARY_UNREACHABLE"));
    Eventually.keepsHolding(
        "no failover, and the others see nothing",
        OBSERVATION_PERIOD,
        () ->
            fleet.database().failoverStates(InstanceFleet.ORDERS).equals(failovers)
                && fleet.instancesExcept(instance).stream()
                    .allMatch(other -> other.hasDiagnosis(InstanceFleet.ORDERS, "HEALTHY")));
  }
}
