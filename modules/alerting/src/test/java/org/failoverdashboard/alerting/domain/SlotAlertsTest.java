package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.StandbyRetention;
import org.failoverdashboard.core.api.StandbyRetention.Loss;
import org.failoverdashboard.core.api.StandbyRetention.SizeLimit;
import org.failoverdashboard.core.api.StandbyRetention.WalSource;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The standby may fall 10,000 MB behind. */
class SlotAlertsTest {
  private static final long MB = 1 << 20;
  private static final WalSource SOURCE = new WalSource("orders-1", "second", false);
  private static final SizeLimit LIMIT = new SizeLimit("slot_limit_bytes", 10_000 * MB);

  @ParameterizedTest
  @CsvSource({
    "DOWN, 1000, 5, 120, in about 30 min: 8.8 GB left under slot_limit_bytes.",
    "MAINTENANCE, 1000, 5, 120, in about 30 min",
    "DOWN, 1000, 5, 20,",
    "DOWN, 1000, 2, 120,",
    "DOWN, 5000, 0, 120, if it falls further behind",
    "DOWN, 12000, 0, 0, at any moment",
    "LAGGING, 1000, 130, 120, in about 5 min",
    "LAGGING, 1000, 100, 120,",
    "STREAMING, 10, 500, 120,"
  })
  void warnsOnlyIfRetainedWalWillSoonBeRemoved(
      NodeState state, long backlogMb, long writeRateMb, long seconds, @Nullable String expected) {
    StandbyRetention retention =
        new StandbyRetention("orders-2", SOURCE, false, Lsn.ZERO, 100 * MB, LIMIT, null, null);

    List<String> alerts = alerts(facts(retention, state, backlogMb, writeRateMb, seconds));

    assertThat(alerts)
        .hasSize(expected == null ? 0 : 1)
        .allMatch(
            it -> it.startsWith("wal-at-risk: orders-2 can lose the WAL it needs " + expected));
  }

  @Test
  void warnsOfIdleSlotTimeoutEvenWithoutWrites() {
    StandbyRetention retention =
        new StandbyRetention(
            "orders-2",
            SOURCE,
            false,
            Lsn.ZERO,
            null,
            LIMIT,
            Fleets.START_TIME.plusSeconds(300),
            null);

    assertThat(alerts(facts(retention, NodeState.DOWN, 0, 0, 0)))
        .containsExactly(
            "wal-at-risk: orders-2 can lose the WAL it needs in about 5 min: its slot reaches idle_replication_slot_timeout.");
  }

  @Test
  void reportsALostSlotUntilTheStandbyStreams() {
    StandbyRetention retention =
        new StandbyRetention("orders-2", SOURCE, false, null, null, null, null, Loss.SLOT);

    assertThat(alerts(facts(retention, NodeState.DOWN, 0, 0, 0)))
        .containsExactly(
            "wal-lost: orders-2 may need a rebuild: its slot second on orders-1 is missing or invalidated.");
    assertThat(alerts(facts(retention, NodeState.STREAMING, 0, 0, 0))).isEmpty();
  }

  @Test
  void alertStaysOpenWhileWalPositionIsUnknown() {
    StandbyRetention retention =
        new StandbyRetention("orders-2", SOURCE, false, null, null, null, null, null);
    Alert alert = with(Fleets.lagAlert("orders-2 needs WAL"), Alert::kind, "wal-lost");

    assertThat(new AlertRecovery(facts(retention, NodeState.DOWN, 0, 0, 0)).assess(alert).ends())
        .isFalse();
  }

  private static List<String> alerts(AlertFacts facts) {
    return SlotAlerts.RULES.stream()
        .flatMap(rule -> rule.matches(facts).map(it -> rule.id() + ": " + it.summary()))
        .toList();
  }

  private static AlertFacts facts(
      StandbyRetention retention, NodeState state, long backlogMb, long writeRateMb, long seconds) {
    NodeView primary =
        node(1, NodeState.PRIMARY, new Lsn(backlogMb * MB)).withTrends(null, writeRateMb * MB);
    ClusterView view =
        Fleets.cluster("orders", Diagnosis.Kind.DEGRADED, primary, node(2, state, Lsn.ZERO)).view();
    Readiness readiness =
        new Readiness(Fleets.START_TIME, 0, "orders-1", false, List.of())
            .withRetention(List.of(retention));
    return Fleets.facts(
        Fleets.START_TIME.plusSeconds(seconds), Set.of(), Fleets.clusterFacts(view, readiness));
  }

  private static NodeView node(int number, NodeState state, Lsn position) {
    NodeView node = Fleets.withRoundTrip(Fleets.node("orders", number, "a", state, null), null);
    return with(with(node, NodeView::position, position), NodeView::replayed, position);
  }
}
