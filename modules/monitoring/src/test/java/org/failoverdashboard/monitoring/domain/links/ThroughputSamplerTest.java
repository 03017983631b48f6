package org.failoverdashboard.monitoring.domain.links;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.domain.links.ModelNetwork.Fault;
import org.junit.jupiter.api.Test;

class ThroughputSamplerTest {
  private final ModelNetwork network = ModelNetwork.warmedUp(1, 51_200);

  @Test
  void regionThatLacksBandwidthIsNamedAlthoughItsProbesAreFast() {
    network.bandwidth = _ -> 38_400;
    assertThat(network.run(35, Fault.NONE)).containsExactly("region r3");
    assertThat(network.degradation().cause())
        .matches(
            "Region r3 lacks bandwidth. Its replication streams deliver 30\\d.* of the 4[01]\\d.* behind.");
    assertThat(network.measurements().links())
        .extracting(it -> it.statistics().state())
        .containsExactly(LinkState.HEALTHY, LinkState.DEGRADED, LinkState.DEGRADED);
  }

  @Test
  void singleInstanceThatStartsDuringTheFaultNamesOnlyTheRegion() {
    ModelNetwork single = new ModelNetwork(1, 1, "i1");
    single.walBytesPerStep = 51_200;
    single.bandwidth = _ -> 20_000;
    assertThat(single.run(90, Fault.NONE)).containsExactly("region r3");
  }

  @Test
  void streamsThatKeepUpNarrowTheLocation() {
    network.bandwidth = it -> it.region().equals("r1") ? 20_000 : 1e9;
    assertThat(network.run(60, Fault.NONE)).containsExactly("link r1 to r3");
    network.bandwidth = it -> it.name().startsWith("c0") ? 20_000 : 1e9;
    network.run(60, Fault.NONE);
    assertThat(network.located()).containsExactly("node c0/c0-r3");
  }

  @Test
  void oneLaggingStandbyIsNoDegradation() {
    network.bandwidth = it -> it.name().equals("c0-r1") ? 20_000 : 1e9;
    assertThat(network.run(90, Fault.NONE)).isEmpty();
  }

  @Test
  void slowDisksAreNoLackOfBandwidth() {
    network.bandwidth = _ -> 20_000;
    network.slowFlush = true;
    assertThat(network.run(60, Fault.NONE)).isEmpty();
    network.slowFlush = false;
    network.lagCause = LagCause.STANDBY_DISK;
    assertThat(network.run(60, Fault.NONE)).isEmpty();
  }

  @Test
  void stoppedReceiversAreNoLackOfBandwidth() {
    network.bandwidth = _ -> 0;
    assertThat(network.run(60, Fault.NONE)).isEmpty();
  }

  @Test
  void fastStreamsLackBandwidthOnlyIfTheLagAnalysisAgrees() {
    network.walBytesPerStep = 20 << 20;
    network.bandwidth = _ -> 10 << 20;
    assertThat(network.run(60, Fault.NONE)).isEmpty();
    network.lagCause = LagCause.WAL_BURST;
    assertThat(network.run(60, Fault.NONE)).isEmpty();
    network.lagCause = LagCause.NETWORK;
    assertThat(network.run(30, Fault.NONE)).containsExactly("region r3");
  }
}
