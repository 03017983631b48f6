package org.failoverdashboard.bench.live;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** A launcher command, such as {@code ./failover start}, that runs as a child of a benchmark. */
public record LauncherProcess(ChildProcess process, CommandContext context) {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Resolves a command-line argument that names another checkout. */
  public static Path checkout(String directory) {
    Path checkout = Path.of(directory).toAbsolutePath().normalize();
    if (!Files.isDirectory(checkout.resolve("webapp/target/wlp"))) {
      throw new LauncherException(
          checkout + " is not a built checkout. Run ./failover demo there once to build it.");
    }
    return checkout;
  }

  /** Starts the command, with free ports for those that the variables do not set. */
  static LauncherProcess start(
      List<String> command, Map<String, String> variables, Path log, CommandContext context) {
    Map<String, String> environment = new HashMap<>(variables);
    for (String port :
        List.of("FAILOVER_HTTP_PORT", "FAILOVER_HTTPS_PORT", "FAILOVER_AGENT_PORT")) {
      environment.computeIfAbsent(port, _ -> Integer.toString(PortAllocator.shared().next()));
    }
    try {
      return new LauncherProcess(
          ChildProcess.start(
              new ProcessUser.CurrentOsUser(), command, environment, log.resolveSibling("."), log),
          context);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot run " + command.getFirst(), e);
    }
  }

  void awaitOutput(String text) {
    if (!context.await(
            TIMEOUT, POLL_INTERVAL, () -> process.logTail().contains(text) || !process.isAlive())
        || !process.isAlive()) {
      throw new LauncherException("Failover Dashboard did not start:\n" + process.logTail());
    }
  }

  /** Returns the resource usage of the Liberty process. */
  ProcessStats instanceStats() {
    long instancePid =
        ProcessHandle.of(process.pid()).stream()
            .flatMap(ProcessHandle::descendants)
            .filter(child -> child.info().command().orElse("").endsWith("/java"))
            .findFirst()
            .orElseThrow()
            .pid();
    return new ProcessStats(instancePid, context.time());
  }

  void stop() {
    process.signal(Signal.TERM);
    if (!process.awaitExit(TIMEOUT)) {
      throw new LauncherException("Failover Dashboard did not stop:\n" + process.logTail());
    }
  }
}
