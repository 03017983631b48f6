package org.failoverdashboard.monitoring.domain.lag;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplayBacklogTest {
  @Test
  void ignoresABacklogThatIsBriefOrSmallOrReplaysQuickly() {
    assertThat(ReplayBacklog.of(standby(500, null), List.of())).isEmpty();
    assertThat(ReplayBacklog.of(lagging(10, null), List.of())).isEmpty();
    assertThat(ReplayBacklog.of(lagging(500, Duration.ofMillis(1_500)), List.of())).isEmpty();
  }

  @Test
  void reportedBacklogRemainsUntilHalfOfTheLimit() {
    List<ReplayBacklog> reported = ReplayBacklog.of(lagging(80, Duration.ofSeconds(2)), List.of());

    assertThat(ReplayBacklog.of(lagging(60, Duration.ofMillis(1_500)), reported)).hasSize(1);
    assertThat(ReplayBacklog.of(lagging(30, Duration.ofMillis(750)), reported)).isEmpty();
  }

  @Test
  void onlyALargeChangeNeedsANewCheck() {
    List<ReplayBacklog> reported = ReplayBacklog.of(lagging(80, null), List.of());

    assertThat(ReplayBacklog.haveChanged(lagging(100, null), reported)).isFalse();
    assertThat(ReplayBacklog.haveChanged(lagging(160, null), reported)).isTrue();
    assertThat(ReplayBacklog.haveChanged(lagging(80, Duration.ofSeconds(9)), reported)).isTrue();
    assertThat(ReplayBacklog.haveChanged(lagging(0, null), reported)).isTrue();
  }

  private static List<NodeView> lagging(long megabytes, @Nullable Duration delay) {
    return standby(
        megabytes,
        new LagAnalysis(
            LagCause.SLOW_REPLAY,
            "",
            List.of(),
            new LagForecast(LagForecast.Trend.UNKNOWN, null, delay)));
  }

  private static List<NodeView> standby(long megabytes, @Nullable LagAnalysis analysis) {
    return List.of(
        new NodeView(
            new NodeId(new UUID(0, 1)),
            "beta",
            "eu",
            "standby",
            NodeState.LAGGING,
            "",
            1,
            new Lsn(megabytes << 20),
            Lsn.ZERO,
            null,
            null,
            null,
            null,
            null,
            Instant.EPOCH,
            null,
            analysis,
            null));
  }
}
