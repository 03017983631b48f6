package org.failoverdashboard.web.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberRole;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.junit.jupiter.api.Test;

class GroupMetricsTest {
  @Test
  void exportsTheVerdictAndTheMeasurements() {
    var member =
        new GroupMemberStatus(
            "fra",
            "eu",
            "",
            GroupMemberRole.PRIMARY,
            true,
            null,
            "",
            "",
            true,
            List.of(),
            4096L,
            250L);

    assertThat(gauges(true, member))
        .containsEntry("failover_group_protected", 1.0)
        .containsEntry("failover_group_member_free_bytes", 4096.0)
        .containsEntry("failover_group_member_commit_seconds", 0.25);
  }

  @Test
  void unknownStatusIsNotProtectedAndHasNoMeasurements() {
    assertThat(gauges(false))
        .containsEntry("failover_group_protected", 0.0)
        .containsEntry("failover_group_available", 0.0)
        .containsEntry("failover_group_member_free_bytes", Double.NaN);
  }

  static Set<String> metricNames() {
    return gauges(false).keySet();
  }

  private static Map<String, Double> gauges(boolean healthy, GroupMemberStatus... members) {
    var status =
        new GroupStatus(Instant.EPOCH, healthy, "", List.of(), 1, 15, List.of(members), healthy);
    Map<String, Double> values = new HashMap<>();
    Metrics.Gauges<GroupMonitor> gauges =
        (name, _, value, _) -> values.put(name, value.applyAsDouble(() -> Optional.of(status)));
    GroupMetrics.registerGroup(gauges);
    GroupMetrics.registerMember(gauges, "fra");
    return values;
  }
}
