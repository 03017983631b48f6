package org.failoverdashboard.monitoring.domain.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.domain.links.ModelNetwork.NO_RESPONSE;
import static org.failoverdashboard.monitoring.domain.links.ModelNetwork.crosses;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.domain.links.ModelNetwork.Fault;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultLocatorTest {
  private static final Fault SLOW_R3 = (from, to) -> crosses("r3", from, to) ? 300 : 0;

  private final ModelNetwork network = learned(1, 2, "i1", "i2", "i3");

  private static ModelNetwork learned(long seed, int clusters, String... instances) {
    ModelNetwork network = new ModelNetwork(seed, clusters, instances);
    assertThat(network.run(40, Fault.NONE)).isEmpty();
    return network;
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.05, 0.2, 0.35})
  void packetLossNamesOnlyTheRegion(double share) {
    for (int seed = 0; seed < 30; seed++) {
      ModelNetwork lossy = learned(seed, 2, "i1", "i2", "i3");
      assertThat(lossy.run(40, lossy.loss("r3", share)))
          .as("seed %d", seed)
          .containsExactly("region r3");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"i1", "i3"})
  void singleInstanceLocatesTheRegionWithTheStreams(String instance) {
    assertThat(learned(1, 2, instance).run(40, SLOW_R3)).containsExactly("region r3");
  }

  @Test
  void singleInstanceDoesNotBlameARegionThatItSeesThroughOneLink() {
    ModelNetwork single = learned(1, 2, "i3");
    single.run(40, (from, to) -> crosses("r1", from, to) ? 300 : 0);

    assertThat(describe(single, Map.of()).certain()).isFalse();
    assertThat(describe(single, Map.of()).degradation().cause())
        .startsWith("The link between r1 and r3 is degraded")
        .endsWith("The fault may be at region r1.");
  }

  @ParameterizedTest
  @ValueSource(doubles = {300, NO_RESPONSE})
  void slowOrFailedLinkIsNamed(double delay) {
    assertThat(
            network.run(
                40, (from, to) -> crosses("r1", from, to) && crosses("r3", from, to) ? delay : 0))
        .containsExactly("link r1 to r3");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void slowNodeIsNamed(int clusters) {
    assertThat(learned(1, clusters, "i1", "i2", "i3").run(40, at("c0-r3", 300)))
        .containsExactly("node c0/c0-r3");
  }

  @Test
  void nodeThatIsSlowOnlyFromOtherRegionsIsNamed() {
    assertThat(network.run(40, (from, to) -> at("c0-r3", SLOW_R3.delay(from, to)).delay(from, to)))
        .containsExactly("node c0/c0-r3");
  }

  @Test
  void slowInstanceIsNamedAndItsLinksStayHealthy() {
    assertThat(network.run(40, at("i1", 300))).containsExactly("instance i1");
    assertThat(network.measurements().links())
        .hasSize(3)
        .allMatch(it -> it.statistics().state() == LinkState.HEALTHY);
    assertThat(learned(1, 2, "i1").run(40, at("i1", 300)))
        .doesNotContain("region r1", "region r2", "region r3")
        .hasSize(1);
  }

  @Test
  void locationIsUnknownIfEverythingIsSlow() {
    assertThat(network.run(40, (_, _) -> 300)).containsExactly("network");
    assertThat(
            learned(1, 2, "i1", "i2", "i3")
                .run(40, (from, to) -> from.region().equals(to.region()) ? 0 : 300))
        .containsExactly("network");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 12, 22, 60})
  void outageAndItsRecoveryAreNoDegradation(int seconds) {
    for (Fault outage :
        List.<Fault>of(
            at("c0-r3", NO_RESPONSE), (from, to) -> crosses("r3", from, to) ? NO_RESPONSE : 0)) {
      network.run(2, Fault.NONE);
      assertThat(network.run(seconds, outage)).isEmpty();
      assertThat(network.run(60, Fault.NONE)).isEmpty();
    }
  }

  @Test
  void schedulingDelaysOnBusyHostsAreNotReported() {
    assertThat(network.run(600, (_, _) -> 30 * network.random.nextExponential())).isEmpty();
  }

  @Test
  void constantDelayBelowARetransmissionIsReported() {
    assertThat(network.run(40, (from, to) -> crosses("r3", from, to) ? 120 : 0))
        .containsExactly("region r3");
  }

  @Test
  void burstOfLossIsNotReported() {
    network.run(3, Fault.NONE);
    assertThat(network.run(10, network.loss("r3", 0.35))).isEmpty();
    assertThat(network.run(60, Fault.NONE)).isEmpty();
  }

  @Test
  void linkThatIsAlwaysSlowAndJitteryIsHealthy() {
    ModelNetwork distant = new ModelNetwork(1, 2, "i1", "i2", "i3");
    assertThat(
            distant.run(
                600, (from, to) -> crosses("r3", from, to) ? 400 + distant.random.nextInt(300) : 0))
        .isEmpty();
  }

  @Test
  void bulkLoadDoesNotDegradeAStream() {
    ModelNetwork single = learned(1, 2, "i1");
    Fault slowStreams =
        (from, to) -> from.name().startsWith("c") && to.region().equals("r2") ? 2_000 : 0;
    single.walBytesPerStep = 8 << 20;
    assertThat(single.run(60, slowStreams)).isEmpty();

    single.walBytesPerStep = 200;
    single.run(5, Fault.NONE);
    assertThat(single.run(40, slowStreams)).containsExactly("link r2 to r3");
  }

  @Test
  void degradationOutlastsARestartAndEndsAfterRecovery() {
    network.run(600, SLOW_R3);
    network.restartInstances();
    network.run(40, SLOW_R3);
    assertThat(network.located()).containsExactly("region r3");

    Set<FaultLocation> reported = Set.of(FaultLocation.region("r3"));
    network.run(20, Fault.NONE);
    assertThat(FaultLocator.locate(network.measurements(), reported))
        .singleElement()
        .matches(it -> !it.ongoing());
    network.run(10, Fault.NONE);
    assertThat(FaultLocator.locate(network.measurements(), reported)).isEmpty();
  }

  @Test
  void destinationMustBeMeasuredAsHealthy() {
    Cluster cluster = network.clusters.getFirst();
    network.run(40, (from, to) -> SLOW_R3.delay(from, to) + at("c0-r1", 300).delay(from, to));

    assertThat(cluster.nodes())
        .filteredOn(it ->
            network.measurements().isHealthyDestination(FaultLocation.node(cluster, it), "r3"))
        .extracting(Node::region)
        .containsExactly("r2");
    assertThat(
            new NetworkMeasurements(List.of(), List.of())
                .isHealthyDestination(FaultLocation.node(cluster, cluster.nodes().getLast()), "r3"))
        .isFalse();
  }

  @Test
  void descriptionHasTheEffectAndTheAction() {
    network.run(40, SLOW_R3);
    NetworkFault fault =
        describe(
            network,
            Map.of(
                network.clusters.getFirst().id(), new CommitLatency(1_200, new Baseline(90, 95))));

    assertThat(fault.clusters()).containsExactly("c0", "c1");
    assertThat(fault.degradation().summary())
        .startsWith("Region r3 is degraded: 100 % of the probes")
        .endsWith("Commits are slow in 1 cluster: up to 1.2 s, normally 90 ms. Evacuate r3.");
  }

  @Test
  void fastCommitDoesNotResetTheCommitLatency() {
    ObservationScenario scenario = ObservationScenario.healthy("a", "b");
    LinkSampler sampler = new LinkSampler("here", null);
    LinkSampler.Report report = LinkSampler.Report.EMPTY;
    for (int ms : List.of(900, 20, 900, 20, 900, 20)) {
      scenario.withWriteCheck("a", new WriteCheck.Accepted(Duration.ofMillis(ms)));
      report =
          sampler.closeInterval(List.of(scenario.observations()), Map.of(), scenario.nowNanos());
    }
    assertThat(report.commits().values()).extracting(CommitLatency::p75Ms).containsExactly(900.0);
  }

  @Test
  void slowProbesDuringStartupDoNotHideAFault() {
    ModelNetwork starting = new ModelNetwork(1, 1, "i1");
    starting.run(2, (_, _) -> 120);
    starting.run(8, Fault.NONE);
    for (int second = 0; second < 120; second++) {
      starting.run(1, second % 2 == 0 ? ModelNetwork.onLinksOf("r3", 200) : Fault.NONE);
    }
    assertThat(starting.located()).containsExactly("region r3");
  }

  @Test
  void reportedNodeIsCorrectedToItsRegion() {
    ModelNetwork single = learned(1, 1, "i1");
    single.run(40, SLOW_R3);
    Cluster cluster = single.clusters.getFirst();
    assertThat(
            FaultLocator.locate(
                single.measurements(),
                Set.of(FaultLocation.node(cluster, cluster.nodes().getFirst()))))
        .extracting(it -> it.location().label())
        .containsExactly("region r3");
  }

  private static Fault at(String host, double delay) {
    return (from, to) -> from.name().equals(host) || to.name().equals(host) ? delay : 0;
  }

  private static NetworkFault describe(
      ModelNetwork network, Map<ClusterId, CommitLatency> commits) {
    return new FaultDescriber(
            network.observations(), new EvacuationAdvisor(network.measurements(), commits))
        .describe(FaultLocator.locate(network.measurements(), Set.of()).getFirst());
  }
}
