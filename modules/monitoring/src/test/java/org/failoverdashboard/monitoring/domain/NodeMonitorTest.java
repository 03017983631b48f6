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
  private static final Duration LOOK = Duration.ofMillis(20);

  private final Deque<FailureKind> connects = new ArrayDeque<>();
  private final Deque<FailureKind> ends = new ArrayDeque<>();
  private final List<String> seen = new ArrayList<>();
  private final ManualTime time = new ManualTime();
  private final long begun = time.nanoTime();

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
  void reportsLostConnectionAndReconnectsImmediately(FailureKind end, FailureKind told) {
    ends.add(end);

    watch();

    assertThat(seen).startsWith("answered at 0", told + " at 20", "answered at 20");
  }

  @Test
  void timeoutIsDatedAtProbeStart() {
    ends.add(FailureKind.TIMED_OUT);

    watch();

    assertThat(seen).startsWith("answered at 0", "TIMED_OUT at 0");
  }

  @Test
  void retriesOnceWhenNewConnectionIsReset() {
    connects.add(FailureKind.RESET);
    watch();
    assertThat(seen).startsWith("answered at 0");

    seen.clear();
    connects.addAll(List.of(FailureKind.RESET, FailureKind.RESET));
    watch();
    assertThat(seen.getFirst()).startsWith("RESET");
  }

  @Test
  void backsOffAfterRefusedConnections() {
    for (int i = 0; i < 8; i++) {
      connects.add(FailureKind.REFUSED);
    }

    watch();

    assertThat(seen)
        .startsWith("REFUSED at 0", "REFUSED at 10", "REFUSED at 30", "REFUSED at 70")
        .contains("REFUSED at 310", "REFUSED at 560", "REFUSED at 810");
  }

  @Test
  void startingServerGetsLimitedFastRetries() {
    connects.addAll(Collections.nCopies(5, FailureKind.REFUSED));
    connects.addAll(Collections.nCopies(101, FailureKind.STARTING_UP));

    watch();

    assertThat(seen)
        .containsSequence("STARTING_UP at 310", "STARTING_UP at 360", "STARTING_UP at 410")
        .containsSequence("STARTING_UP at 5310", "answered at 5560");
  }

  /** Runs the monitor until the scripted failures are used up. */
  private void watch() {
    ExitEvidence evidence = new ExitEvidence();
    evidence.sessionEnded(NodeException.Exit.CRASH, time.nanoTime());
    NodeMonitor monitor =
        new NodeMonitor(
            this::open, Policy.FASTEST, evidence, (result, at) -> seen.add(told(result, at)), time);
    assertThatThrownBy(monitor::run).isInstanceOf(InterruptedException.class);
  }

  private String told(ProbeResult result, long at) {
    String what =
        switch (result) {
          case ProbeResult.Answered answered -> "answered";
          case ProbeResult.Failed failed -> failed.kind().name();
        };
    return what + " at " + Duration.ofNanos(at - begun).toMillis();
  }

  private NodeMonitor.Session open() throws NodeException {
    if (!connects.isEmpty()) {
      throw new NodeException(connects.remove(), "no");
    }
    return new NodeMonitor.Session() {
      @Override
      public ServerState probe(Duration timeout) {
        time.pass(LOOK);
        return ServerStates.primary("0/1000");
      }

      @Override
      public void awaitDisconnect(Duration timeout) throws NodeException, InterruptedException {
        if (ends.isEmpty()) {
          throw new InterruptedException();
        }
        throw new NodeException(ends.remove(), "ended");
      }

      @Override
      public void close() {}
    };
  }
}
