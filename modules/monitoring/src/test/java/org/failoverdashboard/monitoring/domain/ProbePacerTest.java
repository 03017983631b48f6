package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.Monitors;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProbePacerTest {
  private static final Duration LATE = Duration.ofMillis(100);

  private final ManualTime time = new ManualTime();
  private final Cluster cluster = ObservationScenario.cluster("eu", "us");
  private final ClusterMonitor monitor = Monitors.of(cluster, time);
  private final ProbePacer pacer = new ProbePacer(time.nanoTime());
  private final NodeMonitor.Pace pace = pacer.paceOf(monitor::view);

  @BeforeEach
  void makeHealthy() {
    observe(0, new ProbeResult.Answered(ServerStates.primary("0/1000")));
    observe(1, new ProbeResult.Answered(ServerStates.standbyOf("eu", "0/1000")));
  }

  @Test
  void slowsHealthyClustersUntilTheOverloadEnds() {
    run(40, 2_000, LATE);

    assertThat(pacer.isOverloaded()).isTrue();
    assertThat(pace.interval(Policy.DEFAULT)).isEqualTo(Duration.ofSeconds(1));
    assertThat(pace.interval(Policy.FASTEST)).isEqualTo(Policy.FASTEST.silenceLimit());

    run(40, 2_000, Duration.ofMillis(2));

    assertThat(pacer.isOverloaded()).isFalse();
    assertThat(pace.interval(Policy.DEFAULT)).isEqualTo(Policy.DEFAULT.probeInterval());
  }

  @Test
  void clusterWithAFaultKeepsItsInterval() {
    run(40, 2_000, LATE);

    observe(0, new ProbeResult.Failed(FailureKind.TIMED_OUT, "no response"));

    assertThat(pace.interval(Policy.DEFAULT)).isEqualTo(Policy.DEFAULT.probeInterval());
  }

  @Test
  void smallInstallationOnABusyHostKeepsItsInterval() {
    run(40, 40, LATE);

    assertThat(pacer.isOverloaded()).isFalse();
    assertThat(pace.interval(Policy.DEFAULT)).isEqualTo(Policy.DEFAULT.probeInterval());
  }

  @Test
  void onePauseOfTheProcessIsNoOverload() {
    time.pass(Duration.ofSeconds(5));
    run(1, 1_000, Duration.ofSeconds(5));

    assertThat(pacer.isOverloaded()).isFalse();
    assertThat(pace.interval(Policy.DEFAULT)).isEqualTo(Policy.DEFAULT.probeInterval());
  }

  @Test
  void deferrableTaskStillRunsOccasionally() {
    BooleanSupplier due = pacer.deferrable();
    assertThat(Stream.generate(due::getAsBoolean).limit(4)).containsOnly(true);

    run(40, 2_000, LATE);

    assertThat(Stream.generate(due::getAsBoolean).limit(8)).filteredOn(it -> it).hasSize(4);
  }

  private void run(int intervals, int probesPerInterval, Duration delay) {
    for (int interval = 0; interval < intervals; interval++) {
      for (int probe = 0; probe < probesPerInterval; probe++) {
        pace.recordDelay(delay.toNanos());
      }
      time.pass(ProbePacer.INTERVAL);
      pacer.adjust(time.nanoTime());
    }
  }

  private void observe(int node, ProbeResult result) {
    Monitors.observe(monitor, cluster.nodes().get(node), result, time);
  }
}
