package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class SlotProgressTest {
  private static final Node PRIMARY = OneCluster.node("alpha", 1);

  private SlotProgress progress = SlotProgress.NONE;
  private Set<String> listed = Set.of("beta");
  private boolean active = true;

  @Test
  void listsAStandbyOnceItHasCaughtUp() {
    listed = Set.of();
    sample(0, 100, 10);
    sample(2, 200, 90);
    assertThat(progress.shouldList("beta")).isFalse();

    sample(4, 300, 200);
    assertThat(progress.shouldList("beta")).isTrue();
  }

  @Test
  void removesAStandbyThatIsTenSecondsBehind() {
    for (int second = 0; second <= 10; second += 2) {
      sample(second, 100 + second, 100);
    }
    assertThat(progress.shouldList("beta")).isTrue();

    sample(12, 112, 100);
    assertThat(progress.shouldList("beta")).isFalse();
  }

  @Test
  void removesADisconnectedStandbyOfAnIdlePrimary() {
    active = false;
    for (int second = 0; second < 10; second += 2) {
      sample(second, 100, 100);
    }
    assertThat(progress.shouldList("beta")).isTrue();

    sample(10, 100, 100);
    assertThat(progress.shouldList("beta")).isFalse();
  }

  @Test
  void keepsAStandbyAfterAGapBetweenSamples() {
    sample(0, 100, 90);
    sample(60, 200, 90);

    assertThat(progress.shouldList("beta")).isTrue();
  }

  @Test
  void protectsAStandbyOnceItHasTheWalFromBeforeItWasListed() {
    listed = Set.of();
    sample(0, 100, 100);
    assertThat(progress.protects("beta", true)).isFalse();

    listed = Set.of("beta");
    sample(2, 200, 150);
    assertThat(progress.protects("beta", false)).isFalse();
    assertThat(progress.protects("beta", true)).isTrue();

    sample(4, 300, 200);
    assertThat(progress.protects("beta", false)).isTrue();
  }

  private void sample(int second, long flushed, long confirmed) {
    ReplicationSlot slot = new ReplicationSlot("beta", active, new Lsn(confirmed), 0, false, false);
    Lsn end = new Lsn(flushed);
    progress =
        progress.with(
            Duration.ofSeconds(second).toNanos(),
            new ServerSlotState(PRIMARY, false, "", "", listed, end, end, List.of(slot)));
  }
}
