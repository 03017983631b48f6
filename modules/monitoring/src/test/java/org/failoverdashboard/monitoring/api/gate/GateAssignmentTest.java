package org.failoverdashboard.monitoring.api.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

final class GateAssignmentTest {
  private static GateAssignment assignment(String... distant) {
    String setting = new GatedList("local", List.of(distant), 1_000).setting();
    return GateAssignment.of(
            ObservationScenario.healthy("main", "local", "far", "farther")
                .responds("main", ServerStates.synchronousPrimary("0/1000", setting))
                .observations())
        .orElseThrow();
  }

  @Test
  void onlyAStandbyThatStreamsFromThePrimaryGrantsALease() {
    GateAssignment assignment = assignment("far");

    assertThat(assignment.whyNoLease(ServerStates.standbyOf("main", "0/1000"))).isEmpty();
    assertThat(assignment.whyNoLease(ServerStates.standbyOf("farther", "0/1000")))
        .contains("does not stream from main");
    assertThat(assignment.whyNoLease(ServerStates.connectingStandby("0/1000")))
        .contains("does not stream WAL");
    assertThat(assignment.whyNoLease(ServerStates.primary("0/1000")))
        .contains("does not stream WAL");
  }

  @Test
  void noStandbyIsAskedIfTheInventoryLacksAListedOne() {
    assertThat(assignment("far").distantStandbys()).map(Node::name).containsExactly("far");
    assertThat(assignment("far", "added").distantStandbys()).isEmpty();
  }
}
