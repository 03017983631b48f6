package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeMonitorTest {
  private static final Duration PROBE_DURATION = Duration.ofMillis(20);

  private final Deque<FailureKind> connectFailures = new ArrayDeque<>();
  private final Deque<FailureKind> disconnects = new ArrayDeque<>();
  private final List<String> results = new ArrayList<>();
  private final ManualTime time = new ManualTime();
  private final long startNanos = time.nanoTime();

  @ParameterizedTest
  @CsvSource({
    "RESET, CONNECTION_LOST",
    "SHUTTING_DOWN, CONNECTION_LOST",
    "AUTHENTICATION, CONNECTION_LOST",
    "NOT_POSTGRESQL, CONNECTION_LOST",
    "UNTRUSTED, CONNECTION_LOST",
    "ERROR, ERROR",
    "TOO_MANY_CONNECTIONS, TOO_MANY_CONNECTIONS"
  })
  void reportsLostConnectionAndReconnectsImmediately(FailureKind end, FailureKind expectedKind) {
    disconnects.add(end);

    runMonitor();

    assertThat(results).startsWith("answered at 0", expectedKind + " at 20", "answered at 20");
  }

  @Test
  void timedOutProbeIsTimestampedWithItsStartTime() {
    disconnects.add(FailureKind.TIMED_OUT);

    runMonitor();

    assertThat(results).startsWith("answered at 0", "TIMED_OUT at 0");
  }

  @Test
  void retriesOnceWhenNewConnectionIsReset() {
    connectFailures.add(FailureKind.RESET);
    runMonitor();
    assertThat(results).startsWith("answered at 0");

    results.clear();
    connectFailures.addAll(List.of(FailureKind.RESET, FailureKind.RESET));
    runMonitor();
    assertThat(results.getFirst()).startsWith("RESET");
  }

  @Test
  void backsOffAfterRefusedConnections() {
    for (int i = 0; i < 8; i++) {
      connectFailures.add(FailureKind.REFUSED);
    }

    runMonitor();

    assertThat(results)
        .startsWith("REFUSED at 0", "REFUSED at 10", "REFUSED at 30", "REFUSED at 70")
        .contains("REFUSED at 310", "REFUSED at 560", "REFUSED at 810");
  }

  @Test
  void startingServerGetsLimitedFastRetries() {
    connectFailures.addAll(Collections.nCopies(5, FailureKind.REFUSED));
    connectFailures.addAll(Collections.nCopies(101, FailureKind.STARTING_UP));

    runMonitor();

    assertThat(results)
        .containsSequence("STARTING_UP at 310", "STARTING_UP at 360", "STARTING_UP at 410")
        .containsSequence("STARTING_UP at 5310", "answered at 5560");
  }

  /** Runs the monitor until the scripted failures are used up. */
  private void runMonitor() {
    ExitEvidence evidence = new ExitEvidence();
    evidence.recordSessionEnd(NodeException.Exit.CRASH, time.nanoTime());
    NodeMonitor monitor =
        new NodeMonitor(
            this::open,
            Policy.FASTEST,
            evidence,
            (result, atNanos) -> results.add(describe(result, atNanos)),
            time);
    assertThatThrownBy(monitor::run).isInstanceOf(InterruptedException.class);
  }

  private String describe(ProbeResult result, long atNanos) {
    String outcome =
        switch (result) {
          case ProbeResult.Answered answered -> "answered";
          case ProbeResult.Failed failed -> failed.kind().name();
        };
    return outcome + " at " + Duration.ofNanos(atNanos - startNanos).toMillis();
  }

  private NodeMonitor.Session open() throws NodeException {
    if (!connectFailures.isEmpty()) {
      throw new NodeException(connectFailures.remove(), "no");
    }
    return new NodeMonitor.Session() {
      @Override
      public ServerState probe(Duration timeout) {
        time.pass(PROBE_DURATION);
        return ServerStates.primary("0/1000");
      }

      @Override
      public void awaitDisconnect(Duration timeout) throws NodeException, InterruptedException {
        if (disconnects.isEmpty()) {
          throw new InterruptedException();
        }
        throw new NodeException(disconnects.remove(), "ended");
      }

      @Override
      public void close() {}
    };
  }
}
