package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.failoverdashboard.alerting.api.Channels;
import org.failoverdashboard.alerting.domain.Fleets;
import org.failoverdashboard.alerting.domain.WatchedCluster;
import org.failoverdashboard.failover.api.Appointments;
import org.failoverdashboard.failover.api.Approvals;
import org.failoverdashboard.failover.api.BrakeState;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.StormBrakeService;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.Charts;
import org.failoverdashboard.history.api.charts.Charts.Usual;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.lab.fixture.ManualTime;
import org.failoverdashboard.lab.fixture.ReadyDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.secrets.SecretTools;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

class AlertWatchTest {
  /**
   * By these alone it is noticed that a primary is slower than on other days. An open alert would
   * be over at the turn of an hour in which nobody can read what is usual.
   */
  @Test
  void ofEachPrimaryItIsKnownHowFastItIsAndUsuallyWas() {
    ClusterView orders = Fleets.view("orders");
    Usual usual = new Usual(Duration.ofMillis(20), Duration.ofMillis(30));
    Duration commit = Duration.ofMillis(400);
    Queue<Map<?, ?>> days =
        new ArrayDeque<>(List.of(Map.of(orders.nodes().getFirst().id(), usual)));
    ManualTime time = new ManualTime();
    AlertWatch watch =
        new AlertWatch(
            asked(LiveState.class, () -> List.of(orders)),
            asked(ClusterWatches.class, () -> Optional.of(commit)),
            asked(ReadinessService.class, Optional::empty),
            asked(Incidents.class, List::of),
            asked(
                Charts.class,
                () ->
                    Optional.<Object>ofNullable(days.poll())
                        .orElseThrow(() -> new HistoryUnavailableException(new SQLException()))),
            List::of,
            asked(StormBrakeService.class, () -> new BrakeState("one", true, null)),
            asked(Approvals.class, List::of),
            asked(Appointments.class, List::of),
            asked(MoveService.class, Set::of),
            () -> true,
            () -> new EventBacklog.Status(true, 0, 0, 0, 0),
            unused(time),
            asked(Channels.class, List::of),
            time);

    for (int hour = 0; hour < 2; hour++) {
      assertThat(watch.seen(List.of()).clusters())
          .containsExactly(new WatchedCluster(orders, null, List.of(), usual, commit));
      time.pass(Duration.ofHours(1));
    }
  }

  /** Gives the same answer to whatever it is asked. */
  private static <T> T asked(Class<T> type, Supplier<Object> answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> answer.get()));
  }

  private static StoredAlerts unused(ManualTime time) {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    return new StoredAlerts(
        new Transactions(new PGSimpleDataSource(), new ReadyDatabase()),
        new ChannelRows(new JsonMapper(), SecretTools.sealer(key, null)),
        List::of,
        (_, _) -> {},
        (_, _) -> {},
        () -> new UUID(0, 0),
        time);
  }
}
