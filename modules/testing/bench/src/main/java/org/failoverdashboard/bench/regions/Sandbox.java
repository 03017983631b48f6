package org.failoverdashboard.bench.regions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.fixtures.deployment.Commands;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * The namespaces in which a benchmark runs, and whose hosts and network a script manages.
 *
 * @param script a file in {@code src/main/bash}
 */
public record Sandbox(CommandContext context, String script, Path logs, Duration pollInterval) {
  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  /** Runs a command of the script, and returns its output. */
  public String run(List<String> arguments) {
    Path file = context.repository().resolve("modules/testing/bench/src/main/bash/" + script);
    List<String> command =
        new ArrayList<>(List.of("timeout", "--foreground", "600", file.toString()));
    command.addAll(arguments);
    Commands.Result result = Commands.run(new ProcessBuilder(command), "");
    if (result.status() != 0) {
      throw new LauncherException(
          "The command %s failed with status %d:%n%s"
              .formatted(arguments, result.status(), result.text()));
    }
    return result.text();
  }

  /** Waits for the condition. A failed request is retried, because services come and go. */
  public void await(String description, BooleanSupplier condition) {
    AtomicReference<String> lastError = new AtomicReference<>("");
    BooleanSupplier retried =
        () -> {
          try {
            return condition.getAsBoolean();
          } catch (LabException failure) {
            lastError.set("\n" + failure.getMessage());
            return false;
          }
        };
    if (!context.await(TIMEOUT, pollInterval, retried)) {
      throw new LauncherException(
          "Timed out waiting for %s. See the logs in %s.%s"
              .formatted(description, logs, lastError.get()));
    }
  }
}
