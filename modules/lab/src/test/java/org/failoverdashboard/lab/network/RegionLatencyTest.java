package org.failoverdashboard.lab.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabSpec.NodeSpec;
import org.junit.jupiter.api.Test;

class RegionLatencyTest {
  @Test
  void oneWayLatencyIsHalfRoundTripInBothDirections() {
    assertThat(RegionLatency.oneWay("eu-central-1", "us-east-1"))
        .isEqualTo(Duration.ofNanos(46_500_000))
        .isEqualTo(RegionLatency.oneWay("us-east-1", "eu-central-1"));
  }

  @Test
  void latencyIsZeroWithinRegion() {
    assertThat(RegionLatency.oneWay("eu-west-1", "eu-west-1")).isZero();
  }

  @Test
  void latencyIsDefinedForAllDemoRegions() {
    List<String> regions =
        Stream.of(DemoTopology.orders(Path.of("x")), DemoTopology.catalog(Path.of("x")))
            .flatMap(spec -> spec.nodes().stream().map(NodeSpec::region))
            .distinct()
            .toList();
    for (String from : regions) {
      assertThat(regions)
          .allSatisfy(
              to -> assertThat(RegionLatency.oneWay(from, to)).isLessThan(Duration.ofMillis(150)));
    }
  }

  @Test
  void rejectsUnknownRegion() {
    assertThatThrownBy(() -> RegionLatency.oneWay("eu-west-1", "mars-north-1"))
        .hasMessage("No latency is known between eu-west-1 and mars-north-1");
  }
}
