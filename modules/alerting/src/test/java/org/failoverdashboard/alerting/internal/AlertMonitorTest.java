package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.domain.Fleets;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.failover.api.ApprovalService;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.CircuitBreakerState;
import org.failoverdashboard.failover.api.DependentService;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.junit.jupiter.api.Test;

class AlertMonitorTest {
  /**
   * These values are needed to detect a primary that is slower than usual. If a failed hourly read
   * discarded the baseline, an open alert would be resolved.
   */
  @Test
  void collectsCurrentAndBaselineLatencyOfEachPrimary() {
    ClusterView orders = Fleets.view("orders");
    LatencyBaseline latencyBaseline =
        new LatencyBaseline(Duration.ofMillis(20), Duration.ofMillis(30));
    Duration commitTime = Duration.ofMillis(400);
    Queue<Map<?, ?>> days =
        new ArrayDeque<>(List.of(Map.of(orders.nodes().getFirst().id(), latencyBaseline)));
    ManualTime time = new ManualTime();
    AlertMonitor monitor = new AlertMonitor();
    monitor.live = stub(LiveClusterViews.class, () -> List.of(orders));
    monitor.monitoring = stub(MonitoringService.class, Optional::empty);
    monitor.readiness = stub(ReadinessService.class, Optional::empty);
    monitor.predictions = stub(PredictionService.class, Optional::empty);
    monitor.incidentService = stub(IncidentService.class, List::of);
    monitor.chartService =
        stub(
            ChartService.class,
            () ->
                Optional.<Object>ofNullable(days.poll())
                    .orElseThrow(() -> new HistoryUnavailableException(new SQLException())));
    monitor.instanceRegistry = List::of;
    monitor.circuitBreaker =
        stub(CircuitBreakerService.class, () -> new CircuitBreakerState("one", true, null));
    monitor.approvalService = stub(ApprovalService.class, List::of);
    monitor.switchoverScheduler = stub(SwitchoverScheduler.class, List::of);
    monitor.regionMoves = stub(RegionMoveService.class, Set::of);
    monitor.redisHealth = () -> true;
    monitor.polls = new LoadBalancerPolls(_ -> ClusterDependents.NONE, time);
    monitor.eventBacklog = () -> new EventBacklog.Status(true, 0, 0, 0, 0);
    monitor.channelService = stub(ChannelService.class, List::of);
    monitor.steps = new ScheduledSteps();
    monitor.links = stub(LinkHealth.class, () -> Optional.of(commitTime));
    monitor.degradations = List::of;
    monitor.peerViews = List::of;
    monitor.group = Optional::empty;
    monitor.dependents = stub(DependentService.class, () -> ClusterDependents.NONE);
    monitor.time = time;

    for (int hour = 0; hour < 2; hour++) {
      assertThat(monitor.collectFacts(List.of()).clusters())
          .containsExactly(Fleets.withLatency(orders, latencyBaseline, commitTime));
      time.pass(Duration.ofHours(1));
    }
  }

  /** Gives the same answer to whatever it is asked. */
  private static <T> T stub(Class<T> type, Supplier<Object> result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> result.get()));
  }
}
