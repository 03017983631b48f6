package org.failoverdashboard.client.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.common.time.SystemTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends SIGTERM to a JVM that applies the steps of a move. */
class PlanStepTest {
  @ParameterizedTest
  @ValueSource(strings = {"interruptible", "uninterruptible"})
  void signalStopsTheMoveBeforeProtectionIsReported(String stepKind) throws IOException {
    Process process =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp",
                System.getProperty("java.class.path"),
                Move.class.getName(),
                stepKind)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = process.inputReader(UTF_8)) {
      assertThat(output.lines().anyMatch("==> First"::equals)).isTrue();

      // Process.destroy would also close the output.
      process.toHandle().destroy();

      assertThat(output.lines()).containsExactly("The first step has ended.", "Protection");
    } finally {
      process.destroyForcibly();
    }
  }

  /** The report takes longer than the first step, which leaves time for a second step to start. */
  static final class Move {
    private Move() {}

    static void main(String[] arguments) {
      ClientSession session =
          new ClientSession(null, Terminal.ofProcess(), new SystemTime(), false);
      Runnable first =
          () -> {
            try {
              if (arguments[0].equals("interruptible")) {
                session.sleep(Duration.ofMinutes(1));
              } else {
                runFor(Duration.ofSeconds(1));
              }
            } finally {
              session.printMessage("The first step has ended.");
            }
          };
      PlanStep.applyAll(
          session,
          List.of(
              new PlanStep("First", List.of(), first), new PlanStep("Second", List.of(), () -> {})),
          () -> {
            runFor(Duration.ofMillis(1500));
            return "Protection";
          });
      session.printMessage("Done.");
    }

    private static void runFor(Duration duration) {
      long start = System.nanoTime();
      while (System.nanoTime() - start < duration.toNanos()) {
        LockSupport.parkNanos(duration.toNanos() / 100);
      }
    }
  }
}
