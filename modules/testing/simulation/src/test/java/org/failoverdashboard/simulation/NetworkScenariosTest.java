package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.policy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links are cut, in one direction or both: rows 3, 4, 6 and 7. */
final class NetworkScenariosTest {
  private static final List<String> STANDBYS = List.of("orders-2", "orders-3");

  @Test
  void scenario3KeepsPrimaryUnreachableOnlyFromInstances() {
    try (Stage stage = Stage.create(ANY_1, 3, policy(2, 0))) {
      stage.injectFault(
          1,
          "isolated from the instances:",
          () -> stage.simulationRun.isolate("orders-1", stage.instanceNames()));
      stage.run(20);
      assertThat(stage.diagnosis()).isEqualTo("PRIMARY_UNREACHABLE");
      stage.assertNoFailover();
    }
  }

  @Test
  void scenario4KeepsPrimaryUnreachableFromOneOfThreeInstances() {
    try (Stage stage = Stage.create(ANY_1, 3, policy(2, 0))) {
      String leader = stage.leader().host();
      stage.injectFault(
          1, "cut from " + leader + ":", () -> stage.simulationRun.cut("orders-1", leader, true));
      STANDBYS.forEach(standby -> stage.simulationRun.cut(standby, leader, true));
      stage.run(20);
      stage.assertNoFailover();
    }
  }

  /** Its commits wait, but no other node could complete them either. A failover would not help. */
  @Test
  void scenario6KeepsPrimaryDisconnectedOnlyFromStandbys() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.injectFault(
          1, "cut from standbys:", () -> stage.simulationRun.isolate("orders-1", STANDBYS));
      stage.run(90);
      stage.assertNoFailover();
    }
  }

  /** Whichever it is taken for, the invariants hold throughout and it ends by itself. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void scenario7OneWayPartitionedPrimaryStopsAcceptingWrites(boolean outboundOnly) {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      List<String> otherHosts = stage.simulationRun.othersThan("orders-1");
      stage.simulationRun.stubbornClient("orders-1", "orders-1");
      stage.injectFault(
          1,
          outboundOnly ? "only speaks:" : "only hears:",
          () ->
              otherHosts.forEach(other -> {
                String from = outboundOnly ? other : "orders-1";
                stage.simulationRun.cut(from, outboundOnly ? "orders-1" : other, false);
              }));
      stage.run(10);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      otherHosts.forEach(other -> stage.simulationRun.heal(other, "orders-1"));
      stage.run(30);
      assertThat(stage.server(1).takesWrites()).isFalse();
    }
  }
}
