package org.failoverdashboard.monitoring.domain.lag;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.Monitors;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast;
import org.failoverdashboard.monitoring.api.views.LagForecast.Trend;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Feeds a cluster monitor with the probes of a modeled primary and standby. Rates are in MB/s. */
class LagAnalyzerTest {
  private static final long MB = 1 << 20;
  private static final String RECEIVER_IDLE_WAIT = "Activity/WalReceiverMain";

  private final ManualTime time = new ManualTime();
  private final Cluster cluster = ObservationScenario.cluster("a", "b", "c");
  private final NodeId standby = cluster.nodes().get(1).id();
  private final ClusterMonitor monitor = Monitors.of(cluster, time);

  private long end = MB;
  private long receiveLsn = MB;
  private long replayLsn = MB;
  private long bytesInTransit = MB;
  private boolean paused;
  private String delay = "0";
  private Instant startedAt = Instant.EPOCH;
  private @Nullable WaitSample waits = new WaitSample("", RECEIVER_IDLE_WAIT, List.of());

  @Test
  void healthyClusterHasAWalRateAndNeedsNoQueries() {
    simulate(70, 20, 99, 99);
    assertThat(view(0).walBytesPerSecond()).isEqualTo(20 * MB);
    simulate(70, 0, 99, 99);
    assertThat(view(0).walBytesPerSecond()).isZero();
    assertThat(analysis()).isNull();
    assertThat(monitor.needsWaitSamples(standby)).isFalse();
  }

  @Test
  void briefLagSpikeIsNotAnalyzed() {
    simulate(2, 60, 0, 0);
    assertThat(analysis()).isNull();
    simulate(2, 0, 200, 200);
    assertThat(analysis()).isNull();
  }

  @Test
  void forecastUsesOnlyTheRatesSinceTheFaultEnded() {
    simulate(60, 4, 99, 1);
    assertThat(analysis().cause()).isEqualTo(LagCause.SLOW_REPLAY);
    assertThat(analysis().forecast().summary())
        .isEqualTo("Not catching up. Replay would add about 3 min to a failover.");
    simulate(15, 4, 99, 6);
    assertThat(analysis().forecast())
        .isEqualTo(
            new LagForecast(Trend.CATCHING_UP, Duration.ofSeconds(75), Duration.ofSeconds(25)));
    simulate(8, 0, 99, 0);
    assertThat(analysis().forecast().trend()).isEqualTo(Trend.NOT_CATCHING_UP);
    simulate(6, 0, 99, 999);
    assertThat(analysis()).isNull();
  }

  @Test
  void noisyConstantBacklogIsNotForecastToCatchUp() {
    simulate(30, 4, 0, 99);
    Random random = new Random(1);
    for (int second = 0; second < 1_000; second++) {
      simulate(1, 4, (double) (end - receiveLsn) / MB - 118 + 4 * random.nextDouble(), 99);
      assertThat(analysis().forecast().trend()).isEqualTo(Trend.NOT_CATCHING_UP);
    }
  }

  @Test
  void lagCauseChangesOnlyIfNewEvidencePersists() {
    simulate(20, 4, 1, 99);
    waits = new WaitSample("", "IO/WalSync", List.of());
    simulate(4, 4, 1, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.NETWORK);
    simulate(1, 4, 1, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.STANDBY_DISK);
  }

  @Test
  void causeIsUnknownWithoutWaitEvents() {
    waits = null;
    simulate(20, 4, 1, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.UNKNOWN);
  }

  @Test
  void lagCauseIsKeptOnlyAcrossShortSamplingGaps() {
    simulate(20, 4, 1, 99);
    waits = null;
    simulate(10, 4, 1, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.NETWORK);
    simulate(15, 4, 1, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.UNKNOWN);
  }

  @Test
  void slowSenderIsNotBlamedOnTheNetwork() {
    bytesInTransit = 0;
    simulate(20, 4, 1, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.UNKNOWN);
    assertThat(analysis().summary()).contains("WAL sender may be slow");
  }

  @Test
  void attributesLatencyWithLittleWalToNetwork() {
    simulate(8, 0.001, 0, 99);
    simulate(40, 0.001, 0.001, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.NETWORK);
    assertThat(analysis().forecast().summary()).isEqualTo("Not catching up.");
  }

  @Test
  void walBurstIsLagCauseOnlyWhileStandbyReplaysQuickly() {
    simulate(60, 2, 20, 99);
    simulate(20, 100, 20, 99);
    simulate(40, 2, 20, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.WAL_BURST);
    assertThat(analysis().summary()).contains("at 100.0 MB/s; its usual rate is 2.0 MB/s");
    simulate(20, 2, 1, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.NETWORK);
  }

  @Test
  void constantHighLoadIsNotReportedAsWalBurst() {
    simulate(60, 100, 50, 99);
    assertThat(analysis().cause()).isEqualTo(LagCause.NETWORK);
  }

  @Test
  void pausedReplayNeedsNoQueriesAndIsNotReportedAfterResuming() {
    paused = true;
    simulate(20, 4, 99, 0);
    assertThat(analysis().cause()).isEqualTo(LagCause.REPLAY_PAUSED);
    assertThat(analysis().forecast().failoverDelay()).isNull();
    assertThat(monitor.needsWaitSamples(standby)).isFalse();
    paused = false;
    simulate(1, 4, 99, 5);
    assertThat(analysis().cause()).isNotEqualTo(LagCause.REPLAY_PAUSED);
  }

  @Test
  void applyDelayIsCauseOnlyWhenLagMatchesIt() {
    delay = "1min";
    simulate(60, 4, 99, 0);
    assertThat(analysis().cause()).isEqualTo(LagCause.REPLAY_DELAYED);
    simulate(60, 4, 99, 1);
    assertThat(analysis().cause()).isEqualTo(LagCause.SLOW_REPLAY);
  }

  @Test
  void cascadingStandbyLagIsAttributedToItsUpstream() {
    simulate(20, 4, 1, 99);
    assertThat(view(2).lagAnalysis().cause()).isEqualTo(LagCause.NETWORK);
    assertThat(view(2).lagAnalysis().summary()).contains("upstream standby b");
  }

  @Test
  void restartDiscardsLagMeasurements() {
    simulate(20, 4, 1, 99);
    startedAt = time.now();
    simulate(1, 4, 1, 99);
    assertThat(analysis()).isNull();
  }

  @Test
  void failureOfThePrimaryEndsSamplingAtOnce() {
    simulate(20, 4, 1, 99);
    assertThat(monitor.needsWaitSamples(standby)).isTrue();
    observe(0, new ProbeResult.Failed(FailureKind.TIMED_OUT, "timed out"));
    assertThat(monitor.needsWaitSamples(standby)).isFalse();
    assertThat(analysis()).isNull();
  }

  private void simulate(int seconds, double walRate, double receiveRate, double replayRate) {
    for (int second = 0; second < seconds; second++) {
      time.pass(Duration.ofSeconds(1));
      end += (long) (walRate * MB);
      receiveLsn = Math.min(end, receiveLsn + (long) (receiveRate * MB));
      replayLsn = Math.min(receiveLsn, replayLsn + (long) (replayRate * MB));
      if (waits != null && monitor.needsWaitSamples(standby)) {
        Collections.nCopies(20, waits).forEach(it -> monitor.addWaitSample(standby, it));
      }
      observe(
          0,
          new ProbeResult.Answered(
              ServerStates.primary(
                  new Lsn(end).toString(),
                  sender("b", Math.min(end, receiveLsn + bytesInTransit)))));
      observe(1, new ProbeResult.Answered(standbyState()));
      observe(
          2, new ProbeResult.Answered(ServerStates.standbyOf("b", new Lsn(receiveLsn).toString())));
    }
  }

  private ServerState standbyState() {
    return ServerStates.state(
        true,
        new Lsn(receiveLsn),
        it -> {
          it.replayed = new Lsn(replayLsn);
          it.receiver = ServerStates.standbyOf("a", "0/0").receiver();
          it.senders = List.of(sender("c", receiveLsn));
          it.replayPaused = paused;
          it.serverClock = time.now();
          it.startedAt = startedAt;
          it.receiverName = "b";
          it.recovery = ReplayProgress.of(new Lsn(receiveLsn), new Lsn(replayLsn), "", delay);
        });
  }

  private ServerState.Sender sender(String name, long sentLsn) {
    return new ServerState.Sender(
        name,
        "streaming",
        "async",
        new Lsn(sentLsn),
        new Lsn(receiveLsn),
        new Lsn(receiveLsn),
        new Lsn(replayLsn),
        null);
  }

  private void observe(int node, ProbeResult result) {
    Monitors.observe(monitor, cluster.nodes().get(node), result, time);
  }

  private NodeView view(int node) {
    return monitor.view().nodes().get(node);
  }

  private @Nullable LagAnalysis analysis() {
    return view(1).lagAnalysis();
  }
}
