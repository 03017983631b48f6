package org.failoverdashboard.monitoring.domain.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.domain.links.ModelNetwork.onLinksOf;

import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.domain.links.ModelNetwork.Fault;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class EvacuationAdvisorTest {
  private final ModelNetwork network = ModelNetwork.warmedUp(1, 51_200);

  @Test
  void slowCommitsRecommendAnEvacuationAlsoAfterARestart() {
    network.run(40, onLinksOf("r3", 300));
    assertAdvice("Evacuate r3.", "r1", "r2");
    network.restartInstances();
    network.run(90, onLinksOf("r3", 300));
    assertAdvice("Evacuate r3.", "r1", "r2");
  }

  @Test
  void normalCommitsRecommendNoEvacuation() {
    network.synchronousStandbyNames = "";
    network.run(40, onLinksOf("r3", 300));
    assertAdvice("An evacuation would not make commits faster.");
  }

  @Test
  void commitsThatWouldStillWaitForTheRegionRecommendNoEvacuation() {
    network.synchronousStandbyNames = "ANY 2 (*)";
    network.run(40, Fault.NONE);
    network.run(40, onLinksOf("r3", 300));
    assertAdvice("Too few standbys");
  }

  @Test
  void stoppedStandbyDoesNotCount() {
    network.run(
        40,
        (from, to) ->
            to.region().equals("r2") ? ModelNetwork.REFUSED : onLinksOf("r3", 300).delay(from, to));
    assertAdvice("Too few standbys");
  }

  @Test
  void reducedBandwidthRecommendsAnEvacuation() {
    network.bandwidth = _ -> 38_400;
    network.run(300, Fault.NONE);
    assertAdvice("Evacuate r3.", "r1", "r2");
  }

  @Test
  void increasedLoadRecommendsNoEvacuation() {
    network.bandwidth = _ -> 100_000;
    network.walBytesPerStep = 200_000;
    network.run(60, Fault.NONE);
    assertAdvice("Reduce the write load");
    network.run(60, onLinksOf("r3", 300));
    assertAdvice("Reduce the write load");
    assertThat(network.degradation().cause()).startsWith("Region r3 lacks bandwidth and");
  }

  private void assertAdvice(String action, String... automaticTargets) {
    ClusterObservations first = network.observations().getFirst();
    assertThat(network.degradation().action()).startsWith(action);
    assertThat(first.cluster().nodes())
        .filteredOn(it ->
            network.advisor().recommends(first, FaultLocation.node(first.cluster(), it), "r3"))
        .extracting(Node::region)
        .containsExactly(automaticTargets);
  }
}
