package org.failoverdashboard.monitoring.domain.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.domain.links.ModelNetwork.onLinksOf;

import java.util.HashSet;
import java.util.Set;
import org.failoverdashboard.monitoring.domain.links.ModelNetwork.Fault;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstancePausesTest {
  private final ModelNetwork network = ModelNetwork.warmedUp(1, 200);
  private int steps;

  @ParameterizedTest
  @ValueSource(ints = {50, 70, 200})
  void fiveMinutesOfStarvationBlameOnlyInstances(int meanMs) {
    Set<String> blamed = new HashSet<>();
    for (int seed = 0; seed < 5; seed++) {
      ModelNetwork starved = ModelNetwork.warmedUp(seed, 200);
      starved.pauseMs = _ -> 60;
      // Each thread waits for the CPU on its own, so the measured pauses do not match the probes.
      blamed.addAll(
          starved.run(
              300,
              (from, _) ->
                  from.name().startsWith("i")
                      ? meanMs * starved.random.nextExponential() - 30
                      : 0));
      starved.pauseMs = _ -> 0;
      blamed.addAll(starved.run(60, Fault.NONE));
    }
    assertThat(blamed).isNotEmpty().allMatch(it -> it.startsWith("instance"));
  }

  @Test
  void shortPausesAreSubtractedAndHideNoFault() {
    network.pauseMs = _ -> steps++ % 10 == 0 ? 400 : 0;
    assertThat(network.run(120, Fault.NONE)).isEmpty();
    assertThat(network.run(40, onLinksOf("r3", 300))).containsExactly("region r3");
  }

  @Test
  void otherInstancesLocateAFaultWhileOneIsStarved() {
    network.pauseMs = it -> it.name().equals("i2") ? 300 : 0;
    assertThat(network.run(40, Fault.NONE)).containsExactly("instance i2");
    assertThat(network.degradation().cause()).startsWith("Instance i2 lacks CPU time");
    assertThat(network.run(40, onLinksOf("r3", 300))).containsExactly("instance i2", "region r3");
  }
}
