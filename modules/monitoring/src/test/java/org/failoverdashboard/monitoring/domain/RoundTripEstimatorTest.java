package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.primary;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RoundTripEstimatorTest {
  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");
  private final RoundTripEstimator roundTripEstimator = new RoundTripEstimator();

  @Test
  void usesLargestOfFewSamplesUntilItExpires() {
    assertThat(toUsAt(0)).isEmpty();

    learn(0, Duration.ofMillis(80));
    learn(1_000, Duration.ofMillis(70));
    learn(2_000, null);
    assertThat(toUsAt(29_000)).contains(Duration.ofMillis(80));
    assertThat(toUsAt(31_000)).contains(Duration.ofMillis(70));
    assertThat(toUsAt(32_000)).isEmpty();
  }

  @Test
  void ignoresOutlierAboveNinetiethPercentile() {
    learn(0, Duration.ofMillis(900));
    for (int i = 1; i < 10; i++) {
      learn(i * 500, Duration.ofMillis(i));
    }

    assertThat(toUsAt(5_000)).contains(Duration.ofMillis(9));
  }

  @Test
  void latestSlowSampleCountsImmediately() {
    for (int i = 0; i < 50; i++) {
      learn(i * 250, Duration.ofMillis(1));
    }
    learn(12_500, Duration.ofMillis(300));

    assertThat(toUsAt(12_600)).contains(Duration.ofMillis(300));
  }

  @Test
  void countsEachResponseOnce() {
    learn(0, Duration.ofMillis(900));
    for (int i = 1; i < 10; i++) {
      roundTripEstimator.addSamples(observationScenario.seen());
    }
    for (int i = 1; i < 10; i++) {
      learn(i * 500, Duration.ofMillis(i));
    }

    assertThat(toUsAt(5_000)).contains(Duration.ofMillis(9));
  }

  @Test
  void usesNewSampleAfterLongGap() {
    for (int i = 0; i < 200; i++) {
      learn(i, Duration.ofMillis(5));
    }
    learn(60_000, Duration.ofMillis(7));

    assertThat(toUsAt(60_000)).contains(Duration.ofMillis(7));
  }

  @Test
  void ignoresStandbyThatIsCatchingUp() {
    Sender streaming = ServerStates.sender("us", "async", Duration.ofSeconds(3));
    observationScenario.at(0).answers("eu", primary("0/1000", catchingUp(streaming)));
    roundTripEstimator.addSamples(observationScenario.seen());

    assertThat(toUsAt(0)).isEmpty();
  }

  @Test
  void keepsSamplesPerPrimary() {
    learn(0, Duration.ofMillis(80));

    assertThat(
            roundTripEstimator.between(
                observationScenario.seen("ap").node(),
                observationScenario.seen("us").node(),
                observationScenario.nowNanos()))
        .isEmpty();
  }

  /** The silence limit is half a second. */
  @Test
  void timeoutGrowsWithRoundTripAndDefaultsToOneSecond() {
    assertThat(probeTimeoutOfUs()).isEqualTo(Duration.ofMillis(1_000));

    learn(0, Duration.ofMillis(20));
    assertThat(probeTimeoutOfUs()).isEqualTo(Duration.ofMillis(250 + 3 * 20));

    learn(1_000, Duration.ofMillis(700));
    assertThat(probeTimeoutOfUs()).isEqualTo(Duration.ofMillis(250 + 3 * 700));

    learn(2_000, Duration.ofMillis(4_000));
    assertThat(probeTimeoutOfUs()).isEqualTo(Duration.ofMillis(5_000));
  }

  private Duration probeTimeoutOfUs() {
    return roundTripEstimator.receiverTimeout(
        observationScenario.seen(),
        observationScenario.seen("us").node(),
        observationScenario.nowNanos());
  }

  private Optional<Duration> toUsAt(long ms) {
    return roundTripEstimator.between(
        observationScenario.seen("eu").node(),
        observationScenario.seen("us").node(),
        ObservationScenario.nanos(ms));
  }

  private void learn(long ms, @Nullable Duration writeLag) {
    observationScenario
        .at(ms)
        .answers("eu", primary("0/1000", ServerStates.sender("us", "async", writeLag)));
    roundTripEstimator.addSamples(observationScenario.seen());
  }

  private static Sender catchingUp(Sender it) {
    return new Sender(
        it.name(),
        "catchup",
        it.syncState(),
        it.sent(),
        it.written(),
        it.flushed(),
        it.replayed(),
        it.writeLag());
  }
}
