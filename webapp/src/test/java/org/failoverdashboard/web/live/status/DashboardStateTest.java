package org.failoverdashboard.web.live.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Kind;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.failoverdashboard.web.Clusters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DashboardStateTest {
  @Test
  void historyLimitKeepsOpenIncidentDespiteNewerIncidents() {
    Incident newest = incident(5, Instant.EPOCH);
    Incident second = incident(4, Instant.EPOCH);
    Incident blocked = incident(2, null);
    DashboardState state =
        dashboardState(
            newest, second, incident(3, Instant.EPOCH), blocked, incident(1, Instant.EPOCH));

    assertThat(state.limitHistory(2, 0).incidents()).containsExactly(newest, second, blocked);
  }

  private static Incident incident(int id, @Nullable Instant endedAt) {
    State state = endedAt == null ? State.BLOCKED : State.RESOLVED;
    return new Incident(
        new UUID(id, 0),
        "orders",
        Kind.FAILOVER,
        state,
        Instant.EPOCH,
        endedAt,
        null,
        null,
        null,
        null,
        List.of());
  }

  private static DashboardState dashboardState(Incident... incidents) {
    return with(Clusters.emptyState(), DashboardState::incidents, List.of(incidents));
  }
}
