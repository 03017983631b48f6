package org.failoverdashboard.failover.internal.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.failoverdashboard.common.threads.LoopProgress;
import org.failoverdashboard.fixtures.Eventually;
import org.junit.jupiter.api.Test;

final class StallDetectorTest {
  private final Thread first = Thread.ofVirtual().unstarted(() -> {});
  private final Thread second = Thread.ofVirtual().unstarted(() -> {});

  @Test
  void detectsThatAllLoopsStopped() {
    assertThat(firstStall(_ -> loops(5, 7))).hasValue(StallDetector.ALL_LOOPS_IDLE_LIMIT);
  }

  @Test
  void usesLongerStallLimitWhileOtherLoopsRun() {
    assertThat(firstStall(checkNumber -> loops(5, checkNumber)))
        .hasValue(StallDetector.SINGLE_LOOP_IDLE_LIMIT);
  }

  @Test
  void slowLoopsAndEmptyInventoryAreNotStalls() {
    assertThat(firstStall(checkNumber -> loops(checkNumber / 15, checkNumber / 100))).isEmpty();
    assertThat(firstStall(_ -> List.of())).isEmpty();
  }

  @Test
  void loopWaitingForNetworkIsNotStalled() throws Exception {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      socket.setSoTimeout(600_000);
      LoopProgress loop =
          new LoopProgress(Thread.startVirtualThread(new FutureTask<>(socket::accept)), 0);
      Eventually.holds(
          "the loop to wait", () -> loop.thread().getState() == Thread.State.TIMED_WAITING);

      assertThat(firstStall(_ -> List.of(loop))).isEmpty();
    }
  }

  private List<LoopProgress> loops(long firstRounds, long secondRounds) {
    return List.of(new LoopProgress(first, firstRounds), new LoopProgress(second, secondRounds));
  }

  private static OptionalInt firstStall(IntFunction<List<LoopProgress>> loopsAtCheck) {
    StallDetector detector = new StallDetector();
    return IntStream.range(0, 1_000)
        .filter(checkNumber ->
            detector
                .findStalledThread(loopsAtCheck.apply(checkNumber), LoopProgress::isInBoundedWait)
                .isPresent())
        .findFirst();
  }
}
