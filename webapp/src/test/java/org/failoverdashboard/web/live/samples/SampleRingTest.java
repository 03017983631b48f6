package org.failoverdashboard.web.live.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.Clusters.ordersCluster;
import static org.failoverdashboard.web.Clusters.primary;
import static org.failoverdashboard.web.Clusters.standby;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.web.live.samples.SampleRing.Samples;
import org.junit.jupiter.api.Test;

class SampleRingTest {
  private static final Instant START = Instant.parse("2026-11-24T03:00:00Z");

  private final SampleRing ring = new SampleRing(3);

  @Test
  void everyNodeHasAValueForEachTimeAndAPrimaryHasNoLag() {
    addSample(0, primary(), standby(2, 16L, Duration.ofMillis(40)));

    Samples samples = ring.samplesSince(Instant.EPOCH);

    assertThat(samples.times()).containsExactly(START);
    assertThat(samples.nodes().get(0).lagBytes()).containsExactly((Long) null);
    assertThat(samples.nodes().get(0).primary()).containsExactly(true);
    assertThat(samples.nodes().get(0).position()).containsExactly(1_000L);
    assertThat(samples.nodes().get(1).lagBytes()).containsExactly(16L);
    assertThat(samples.nodes().get(1).lagMs()).containsExactly(40.0);
    assertThat(samples.nodes().get(1).roundTripMs()).containsExactly(2.0);
  }

  @Test
  void evictsOldestSamplesWhenFull() {
    for (int second = 0; second < 5; second++) {
      addSample(second, primary(), standby(2, (long) second, Duration.ZERO));
    }

    Samples samples = ring.samplesSince(Instant.EPOCH);

    assertThat(samples.times())
        .containsExactly(START.plusSeconds(2), START.plusSeconds(3), START.plusSeconds(4));
    assertThat(samples.nodes().get(1).lagBytes()).containsExactly(2L, 3L, 4L);
  }

  @Test
  void returnsOnlySamplesAfterGivenTime() {
    addSample(0, primary());
    addSample(1, primary());

    assertThat(ring.samplesSince(START).times()).containsExactly(START.plusSeconds(1));
  }

  @Test
  void addedNodeHasGapAndRemovedNodeIsDropped() {
    addSample(0, primary(), standby(2, 1L, null));
    addSample(1, primary(), standby(3, 2L, null));

    Samples samples = ring.samplesSince(Instant.EPOCH);

    assertThat(samples.nodes())
        .extracting(Samples.OfNode::name)
        .containsExactly("orders-1", "orders-3");
    assertThat(samples.nodes().get(1).lagBytes()).containsExactly(null, 2L);
  }

  @Test
  void trendKeepsThePeakOfEachIntervalAndLeavesGaps() {
    addSample(1, primary(), standby(2, 5L, null), standby(3, 70L, null));
    addSample(2, primary(), standby(2, 9L, null), standby(3, 1L, null));
    addSample(6, primary(), standby(2, 0L, null), standby(3, null, null));

    assertThat(ring.peakLag(START.plusSeconds(6), Duration.ofSeconds(2), 3))
        .containsExactly(70L, null, 0L);
  }

  private void addSample(int second, NodeView... nodes) {
    ring.add(ordersCluster(1, nodes), START.plusSeconds(second));
  }
}
