package org.failoverdashboard.bench.live;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.RunAs;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.ProgramClient;
import org.failoverdashboard.launcher.Arguments;
import org.failoverdashboard.launcher.Console;
import org.failoverdashboard.launcher.Ending;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.StateDirectory;

/**
 * Measures startup time and resource usage with ten three-node clusters, for {@code ./failover
 * bench start}.
 */
public final class StartBench {
  private static final String PART = "start";
  private static final int CLUSTERS = 10;
  private static final String[] REGIONS = {"eu-central-1", "eu-west-1", "us-east-1"};
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(50);

  private static final double READY_SECONDS = 10;
  private static final double RESIDENT_MB = 500;
  private static final double IDLE_PERCENT = 5;

  private final Path command;
  private final Environment environment;
  private final Path directory;
  private final int port = PortAllocator.shared().next();
  private final String password = UUID.randomUUID().toString();
  private final ProgramClient client =
      ProgramClient.of(URI.create("http://127.0.0.1:" + port), password);
  private final List<LabCluster> clusters = new ArrayList<>();

  private StartBench(Path command, Environment environment) {
    this.command = command;
    this.environment = environment;
    this.directory = StateDirectory.of(environment.repository(), "bench-start");
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("release", "settle", "seconds"));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException(
          "Usage: ./failover bench start [--release DIR] [--settle SECONDS] [--seconds N].");
    }
    String release = parsed.option("release", "");
    Path command =
        release.isEmpty()
            ? environment.repository().resolve("failover")
            : Path.of(release, "bin", "failover").toAbsolutePath();
    if (!Files.isExecutable(command)) {
      throw new LauncherException(
          "There is no %s: --release names the directory of an unpacked archive."
              .formatted(command));
    }
    new StartBench(command, environment)
        .measure(
            Duration.ofSeconds(parsed.count("settle", 120)),
            Duration.ofSeconds(parsed.count("seconds", 60)));
  }

  private void measure(Duration settle, Duration length) {
    StateDirectory.takeEmpty(directory, "The benchmark of starts");
    Console console = environment.console();
    Figures figures = new Figures();
    Ending.closes("end-servers", () -> clusters.forEach(LabCluster::close));

    Started first = console.make("Starting for the first time", this::start);
    figures.state(PART, "ready after the first start", first.seconds(), "s");
    console.step("Starting %d clusters".formatted(CLUSTERS), this::watchClusters);
    first.stop();

    Started again = console.make("Starting again", this::start);
    figures.ask(PART, "ready after another start", again.seconds(), "s", READY_SECONDS);
    awaitHealthy();
    Vitals vitals = new Vitals(again.liberty(), environment.time());
    console.step("Warming up", () -> environment.pause(settle));
    Vitals.Moment before = vitals.now();
    console.step("Measuring", () -> environment.pause(length));
    figures.ask(PART, "memory, resident", vitals.residentMb(), "MB", RESIDENT_MB);
    figures.ask(PART, "processor, of one core", vitals.cpuSince(before), "%", IDLE_PERCENT);
    again.stop();

    Path file = environment.repository().resolve("target/bench/start.json");
    ResultFile.write(file, figures.result(CLUSTERS * REGIONS.length));
    console.say("\n" + figures.table() + "\nWritten to " + file);
  }

  /**
   * @param seconds from the command until it said that the program is ready
   */
  private record Started(ChildProcess launcher, double seconds) {
    long liberty() {
      return ProcessHandle.of(launcher.pid()).stream()
          .flatMap(ProcessHandle::descendants)
          .filter(child -> child.info().command().orElse("").endsWith("/java"))
          .findFirst()
          .orElseThrow()
          .pid();
    }

    void stop() {
      launcher.signal(Signal.TERM);
      if (!launcher.awaitExit(LIMIT)) {
        throw new LauncherException("Failover Dashboard did not stop:\n" + launcher.logTail());
      }
    }
  }

  private Started start() {
    long begun = environment.time().nanoTime();
    ChildProcess launcher;
    try {
      launcher =
          ChildProcess.start(
              new RunAs.Myself(),
              List.of(command.toString(), "start", "--data", directory.resolve("data").toString()),
              Map.of(
                  "FAILOVER_ADMIN_PASSWORD", password,
                  "FAILOVER_HTTP_PORT", Integer.toString(port),
                  "FAILOVER_HTTPS_PORT", Integer.toString(PortAllocator.shared().next()),
                  "FAILOVER_AGENT_PORT", Integer.toString(PortAllocator.shared().next())),
              directory,
              directory.resolve("start.log"));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot run " + command, e);
    }
    await("its start", () -> launcher.logTail().contains("is ready") || !launcher.isAlive());
    if (!launcher.isAlive()) {
      throw new LauncherException("Failover Dashboard did not start:\n" + launcher.logTail());
    }
    return new Started(launcher, (environment.time().nanoTime() - begun) / 1e9);
  }

  private void watchClusters() {
    for (int number = 1; number <= CLUSTERS; number++) {
      String name = "c%02d".formatted(number);
      LabSpec spec = LabSpec.synchronous(name, directory.resolve(name), REGIONS).withoutProxies();
      clusters.add(LabCluster.start(spec, environment.time()));
    }
    client.postYaml(
        "/api/v1/inventory/import?dry_run=false",
        DemoTopology.yaml(DemoTopology.inventory(clusters)));
    awaitHealthy();
  }

  private void awaitHealthy() {
    await("every cluster to be healthy", () -> ProgramUnderLoad.healthy(client) == CLUSTERS);
  }

  private void await(String what, BooleanSupplier happened) {
    if (!environment.await(LIMIT, POLL, happened)) {
      throw new LauncherException(
          "Timed out after " + LIMIT.toMinutes() + " minutes waiting for " + what + ".");
    }
  }
}
