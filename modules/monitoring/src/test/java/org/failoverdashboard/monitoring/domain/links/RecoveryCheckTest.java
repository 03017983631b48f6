package org.failoverdashboard.monitoring.domain.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.domain.links.ModelNetwork.onLinksOf;

import java.util.Set;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.failoverdashboard.monitoring.domain.links.ModelNetwork.Fault;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryCheckTest {
  private static final FaultLocation REGION = FaultLocation.region("r3");

  private final ModelNetwork network = ModelNetwork.warmedUp(1, 51_200);

  @ParameterizedTest
  @ValueSource(doubles = {ModelNetwork.NO_RESPONSE, ModelNetwork.REFUSED})
  void degradedRegionThatDiesNeverCountsAsRecovered(double outage) {
    network.run(40, onLinksOf("r3", 300));
    for (int second = 0; second < 90; second++) {
      network.run(1, (_, to) -> to.region().equals("r3") ? outage : 0);
      assertThat(network.statusOf(REGION)).isEqualTo(RecoveryStatus.NOT_RESPONDING);
    }
    assertThat(FaultLocator.locate(network.measurements(), Set.of(REGION))).isEmpty();
  }

  @Test
  void instanceInAnIsolatedRegionSeesNoRecovery() {
    network.run(40, onLinksOf("r1", 300));
    network.run(20, onLinksOf("r1", ModelNetwork.NO_RESPONSE));
    assertThat(network.statusOf(FaultLocation.region("r1")))
        .isEqualTo(RecoveryStatus.NOT_RESPONDING);
  }

  @Test
  void regionRecoversOnlyWithAllOfItsLinks() {
    network.run(40, onLinksOf("r3", 300));
    network.run(
        40,
        (from, to) ->
            ModelNetwork.crosses("r1", from, to) ? onLinksOf("r3", 300).delay(from, to) : 0);
    assertThat(network.statusOf(REGION)).isEqualTo(RecoveryStatus.STILL_SLOW);
    network.run(15, Fault.NONE);
    assertThat(network.statusOf(REGION)).isEqualTo(RecoveryStatus.RECOVERED);
  }

  @Test
  void starvedInstancesAndRemovedLocationsMeasureNoRecovery() {
    assertThat(network.statusOf(FaultLocation.region("removed")))
        .isEqualTo(RecoveryStatus.NOT_MEASURED);
    assertThat(network.statusOf(FaultLocation.instance("stopped")))
        .isEqualTo(RecoveryStatus.NOT_MEASURED);
    network.pauseMs = _ -> 300;
    network.run(40, onLinksOf("r3", 300));
    assertThat(network.statusOf(REGION)).isEqualTo(RecoveryStatus.NOT_MEASURED);
  }

  @Test
  void streamsThatCatchUpStayMeasured() {
    network.bandwidth = _ -> 20_000;
    network.run(60, Fault.NONE);
    network.bandwidth = _ -> 1e9;
    network.run(10, Fault.NONE);
    assertThat(network.statusOf(REGION)).isEqualTo(RecoveryStatus.RECOVERED);
  }

  @Test
  void bandwidthRecoversOnlyWhenTheStreamsKeepUp() {
    network.bandwidth = _ -> 20_000;
    network.run(40, Fault.NONE);
    network.streaming = false;
    network.run(180, Fault.NONE);
    assertThat(network.located()).isEmpty();
    assertThat(network.statusOf(REGION)).isEqualTo(RecoveryStatus.NOT_MEASURED);

    network.streaming = true;
    network.bandwidth = _ -> 1e9;
    network.run(15, Fault.NONE);
    assertThat(network.statusOf(REGION)).isEqualTo(RecoveryStatus.RECOVERED);
  }
}
