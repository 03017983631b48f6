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
  void estimateIsLargestOfFewSamplesUntilItExpires() {
    assertThat(roundTripToUsNodeAt(0)).isEmpty();

    recordSample(0, Duration.ofMillis(80));
    recordSample(1_000, Duration.ofMillis(70));
    recordSample(2_000, null);
    assertThat(roundTripToUsNodeAt(29_000)).contains(Duration.ofMillis(80));
    assertThat(roundTripToUsNodeAt(31_000)).contains(Duration.ofMillis(70));
    assertThat(roundTripToUsNodeAt(32_000)).isEmpty();
  }

  @Test
  void ignoresOutlierAboveNinetiethPercentile() {
    recordSample(0, Duration.ofMillis(900));
    for (int i = 1; i < 10; i++) {
      recordSample(i * 500, Duration.ofMillis(i));
    }

    assertThat(roundTripToUsNodeAt(5_000)).contains(Duration.ofMillis(9));
  }

  @Test
  void latestSlowSampleRaisesEstimateImmediately() {
    for (int i = 0; i < 50; i++) {
      recordSample(i * 250, Duration.ofMillis(1));
    }
    recordSample(12_500, Duration.ofMillis(300));

    assertThat(roundTripToUsNodeAt(12_600)).contains(Duration.ofMillis(300));
  }

  @Test
  void countsEachResponseOnce() {
    recordSample(0, Duration.ofMillis(900));
    for (int i = 1; i < 10; i++) {
      roundTripEstimator.addSamples(observationScenario.observations());
    }
    for (int i = 1; i < 10; i++) {
      recordSample(i * 500, Duration.ofMillis(i));
    }

    assertThat(roundTripToUsNodeAt(5_000)).contains(Duration.ofMillis(9));
  }

  @Test
  void usesNewSampleAfterLongGap() {
    for (int i = 0; i < 200; i++) {
      recordSample(i, Duration.ofMillis(5));
    }
    recordSample(60_000, Duration.ofMillis(7));

    assertThat(roundTripToUsNodeAt(60_000)).contains(Duration.ofMillis(7));
  }

  @Test
  void ignoresStandbyThatIsCatchingUp() {
    Sender sender = ServerStates.sender("us", "async", Duration.ofSeconds(3));
    observationScenario.at(0).responds("eu", primary("0/1000", catchingUp(sender)));
    roundTripEstimator.addSamples(observationScenario.observations());

    assertThat(roundTripToUsNodeAt(0)).isEmpty();
  }

  @Test
  void keepsSamplesPerPrimary() {
    recordSample(0, Duration.ofMillis(80));

    assertThat(
            roundTripEstimator.estimateRoundTrip(
                observationScenario.observations("ap").node(),
                observationScenario.observations("us").node(),
                observationScenario.nowNanos()))
        .isEmpty();
  }

  /** The unresponsive timeout is half a second. */
  @Test
  void receiverTimeoutGrowsWithRoundTripAndDefaultsToOneSecond() {
    assertThat(receiverTimeoutOfUsNode()).isEqualTo(Duration.ofMillis(1_000));

    recordSample(0, Duration.ofMillis(20));
    assertThat(receiverTimeoutOfUsNode()).isEqualTo(Duration.ofMillis(250 + 3 * 20));

    recordSample(1_000, Duration.ofMillis(700));
    assertThat(receiverTimeoutOfUsNode()).isEqualTo(Duration.ofMillis(250 + 3 * 700));

    recordSample(2_000, Duration.ofMillis(4_000));
    assertThat(receiverTimeoutOfUsNode()).isEqualTo(Duration.ofMillis(5_000));
  }

  private Duration receiverTimeoutOfUsNode() {
    return roundTripEstimator.receiverTimeout(
        observationScenario.observations(),
        observationScenario.observations("us").node(),
        observationScenario.nowNanos());
  }

  private Optional<Duration> roundTripToUsNodeAt(long ms) {
    return roundTripEstimator.estimateRoundTrip(
        observationScenario.observations("eu").node(),
        observationScenario.observations("us").node(),
        ObservationScenario.toNanos(ms));
  }

  private void recordSample(long ms, @Nullable Duration writeLag) {
    observationScenario
        .at(ms)
        .responds("eu", primary("0/1000", ServerStates.sender("us", "async", writeLag)));
    roundTripEstimator.addSamples(observationScenario.observations());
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
