package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.Monitors;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DuplicateNodeDetectorTest {
  private final ManualTime time = new ManualTime();
  private final Cluster cluster = ObservationScenario.cluster("eu", "alias");
  private final ClusterMonitor monitor = Monitors.of(cluster, time);

  @ParameterizedTest
  @CsvSource({"eu, alias", "alias, eu"})
  void primaryUnderASecondAddressIsNoSecondWriter(String first, String second) {
    respond(first);
    respond(second);

    assertThat(SuccessorDetector.otherWritableNodes(monitor.observations())).isEmpty();
    respond("alias");
    assertThat(monitor.current().diagnosis().kind()).isEqualTo(Diagnosis.Kind.DEGRADED);
    assertThat(monitor.observations().others().getFirst().failure().orElseThrow().toString())
        .contains("is the same server as the primary eu");
  }

  private void respond(String node) {
    var result = new ProbeResult.Answered(ServerStates.primary("0/1000"));
    Monitors.observe(monitor, cluster.node(node).orElseThrow(), result, time);
  }
}
