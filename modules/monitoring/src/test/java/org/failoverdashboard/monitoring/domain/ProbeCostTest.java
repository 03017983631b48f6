package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.Monitors;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;

/** Counts the work for a probe result that changes nothing. */
class ProbeCostTest {
  /** A probe allocates about 13,600 bytes without escape analysis, which only lowers that. */
  private static final int MAX_BYTES_PER_PROBE = 16_000;

  private static final int ROUNDS = 1_000;

  private final ManualTime time = new ManualTime();
  private final Cluster cluster = ObservationScenario.cluster("eu", "us", "ap");
  private final List<ProbeResult> results =
      List.of(
          new ProbeResult.Answered(ServerStates.primary("0/1000")),
          new ProbeResult.Answered(ServerStates.standbyOf("eu", "0/1000")),
          new ProbeResult.Answered(ServerStates.standbyOf("eu", "0/1000")));
  private final List<DomainEvent> events = new ArrayList<>();
  private final ClusterMonitor monitor =
      new ClusterMonitor(
          cluster,
          new ClusterMonitor.Events(
              _ -> {}, _ -> {}, events::add, new StateChangeEvents("here", UUID::randomUUID, time)),
          time);

  @Test
  void unchangedResultAllocatesLittleAndRecordsNothing() {
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    probeAllNodes();
    events.clear();
    long before = threads.getCurrentThreadAllocatedBytes();

    probeAllNodes();

    long bytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(monitor.view().diagnosis().kind()).isEqualTo(Diagnosis.Kind.HEALTHY);
    assertThat(bytes / ROUNDS / results.size()).isBetween(1L, (long) MAX_BYTES_PER_PROBE);
    assertThat(events).isEmpty();
  }

  private void probeAllNodes() {
    for (int round = 0; round < ROUNDS; round++) {
      time.pass(cluster.policy().probeInterval());
      for (int node = 0; node < results.size(); node++) {
        Monitors.observe(monitor, cluster.nodes().get(node), results.get(node), time);
      }
      monitor.reevaluate();
    }
  }
}
