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
      foreseen("moves", "us", 1, null, new DataLoss.None());
  private static final ClusterMovePreview STAYS = foreseen("stays", null, 0, null, null);

  @Test
  void eachClusterSaysWhatItMayLoseAndEachRegionWhatItWouldCarry() {
    ClusterMovePreview waits =
        foreseen("waits", "us", 1, null, new DataLoss.Unwaited(0, List.of("ROLE batch")));
    ClusterMovePreview risky =
        foreseen("risky", "ap", 0, "it waits", new DataLoss.AtRisk(2_048, "it is silent"));

    RegionMovePreview preview =
        RegionMovePreview.of(List.of(MOVES, waits, risky, STAYS), List.of());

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

  /** A drill by a fault takes as long as a failover. */
  @Test
  void aMoveTakesAsLongAsSwitchoversTookAndNotAsFailovers() {
    Incident failover = RegionFailureDetectorTest.replaced("moves", "eu", 0, 900);

    assertThat(estimated(failover)).isNull();
    assertThat(estimated(RegionFailureDetectorTest.onPurpose(failover))).isNull();
    assertThat(estimated(RegionFailureDetectorTest.ordered("moves", 90))).isEqualTo(90);
  }

  private static @Nullable Long estimated(Incident before) {
    return RegionMovePreview.of(List.of(MOVES), List.of(before))
        .clusters()
        .getFirst()
        .estimate()
        .durationMs();
  }

  private static ClusterMovePreview foreseen(
      String cluster,
      @Nullable String region,
      int standbysLeft,
      @Nullable String writesWait,
      @Nullable DataLoss loss) {
    String target = region == null ? null : cluster + "-b";
    String why = region == null ? "the cluster is paused" : null;
    return new ClusterMovePreview(
        cluster, cluster + "-a", target, region, why, standbysLeft, writesWait, false, loss);
  }
}
