package org.failoverdashboard.history.api.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.groups.Tuple.tuple;

import java.util.List;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.failover.api.MoveService.Foreseen;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.moves.MovePreview.Item;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MovePreviewTest {
  private static final Foreseen MOVES = foreseen("moves", "us", 1, null, new Loss.None());
  private static final Foreseen STAYS = foreseen("stays", null, 0, null, null);

  @Test
  void eachClusterSaysWhatItMayLoseAndEachRegionWhatItWouldCarry() {
    Foreseen waits = foreseen("waits", "us", 1, null, new Loss.Unwaited(0, List.of("ROLE batch")));
    Foreseen risky = foreseen("risky", "ap", 0, "it waits", new Loss.AtRisk(2_048, "it is silent"));

    MovePreview preview = MovePreview.of(List.of(MOVES, waits, risky, STAYS), List.of());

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
    Incident failover = LostRegionsTest.replaced("moves", "eu", 0, 900);

    assertThat(estimated(failover)).isNull();
    assertThat(estimated(LostRegionsTest.onPurpose(failover))).isNull();
    assertThat(estimated(LostRegionsTest.ordered("moves", 90))).isEqualTo(90);
  }

  private static @Nullable Long estimated(Incident before) {
    return MovePreview.of(List.of(MOVES), List.of(before))
        .clusters()
        .getFirst()
        .estimate()
        .durationMs();
  }

  private static Foreseen foreseen(
      String cluster,
      @Nullable String region,
      int standbysLeft,
      @Nullable String writesWait,
      @Nullable Loss loss) {
    String target = region == null ? null : cluster + "-b";
    String why = region == null ? "the cluster is paused" : null;
    return new Foreseen(
        cluster, cluster + "-a", target, region, why, standbysLeft, writesWait, false, loss);
  }
}
