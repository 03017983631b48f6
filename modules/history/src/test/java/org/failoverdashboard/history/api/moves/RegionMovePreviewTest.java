package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.groups.Tuple.tuple;

import java.util.List;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.moves.RegionMovePreview.Item;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegionMovePreviewTest {
  private static final ClusterMovePreview MOVES =
      clusterPreview("moves", "us", 1, null, new DataLoss.None());
  private static final ClusterMovePreview UNMOVED_CLUSTER =
      clusterPreview("stays", null, 0, null, null);

  @Test
  void reportsClusterDataLossAndRegionLoad() {
    ClusterMovePreview unwaitedLossPreview =
        clusterPreview("waits", "us", 1, null, new DataLoss.Unwaited(0, List.of("ROLE batch")));
    ClusterMovePreview atRiskPreview =
        clusterPreview("risky", "ap", 0, "it waits", new DataLoss.AtRisk(2_048, "it is silent"));

    RegionMovePreview preview =
        RegionMovePreview.of(
            List.of(MOVES, unwaitedLossPreview, atRiskPreview, UNMOVED_CLUSTER), List.of());

    assertThat(preview.arriving()).containsOnly(entry("us", 2L), entry("ap", 1L));
    assertThat(preview.withoutStandby()).containsExactly("risky");
    assertThat(preview.writesWait()).containsExactly("risky");
    assertThat(preview.clusters())
        .extracting(Item::cluster, Item::bytesAtRisk, Item::lossExcluded)
        .containsExactly(
            tuple("moves", 0L, true),
            tuple("waits", 0L, false),
            tuple("risky", 2_048L, false),
            tuple("stays", null, null));
  }

  @Test
  void statesTheLimitOfABoundedLoss() {
    ClusterMovePreview gated = clusterPreview("gated", "us", 1, null, new DataLoss.Bounded(1, 900));

    assertThat(RegionMovePreview.of(List.of(gated, MOVES), List.of()).clusters())
        .extracting(Item::lossLimitBytes)
        .containsExactly(900L, null);
  }

  /** A drill by a fault takes as long as a failover. */
  @Test
  void estimatesDurationFromSwitchoversNotFailovers() {
    Incident failover = RegionFailureDetectorTest.failoverIncident("moves", "eu", 0, 900);

    assertThat(estimateFrom(failover)).isNull();
    assertThat(estimateFrom(RegionFailureDetectorTest.asDrill(failover))).isNull();
    assertThat(estimateFrom(RegionFailureDetectorTest.requestedDrill("moves", 90))).isEqualTo(90);
  }

  private static @Nullable Long estimateFrom(Incident before) {
    return RegionMovePreview.of(List.of(MOVES), List.of(before))
        .clusters()
        .getFirst()
        .estimate()
        .durationMs();
  }

  private static ClusterMovePreview clusterPreview(
      String cluster,
      @Nullable String region,
      int standbysLeft,
      @Nullable String writesWaitReason,
      @Nullable DataLoss loss) {
    String target = region == null ? null : cluster + "-b";
    String reason = region == null ? "the cluster is paused" : null;
    return new ClusterMovePreview(
        cluster,
        cluster + "-a",
        target,
        region,
        reason,
        standbysLeft,
        writesWaitReason,
        false,
        loss,
        null);
  }
}
