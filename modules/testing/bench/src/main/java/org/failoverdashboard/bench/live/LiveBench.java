package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.servers.ServerKind;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import picocli.CommandLine.Option;

/** {@code ./failover bench live}: measures the way from a probe to a browser. */
public final class LiveBench {
  /** For the two instances on one machine; each watches every node over connections of its own. */
  private static final int TWO_INSTANCE_NODES = 100;

  private static final int PROBE_INTERVAL_MS = 1_000;

  private final Settings settings;
  private final CommandContext commandContext;
  private final Measurements measurements = new Measurements();
  private int failureCount;

  /**
   * The command-line options.
   *
   * @param sessions of the parts push and paused
   * @param many sessions of the part many
   * @param length of each measurement
   * @param settle the pause after startup, for JIT compilation
   * @param runs consecutive measurements of the part push
   * @param warmUp the time under full load before the first of them
   * @param checkout the build to measure
   */
  record Settings(
      List<Part> parts,
      ServerKind servers,
      int regions,
      int sessions,
      int many,
      Duration length,
      Duration settle,
      int runs,
      Duration warmUp,
      Path checkout) {}

  private LiveBench(Settings settings, CommandContext commandContext) {
    this.settings = settings;
    this.commandContext = commandContext;
  }

  static final class Options {
    @Option(names = "--part")
    String part = Part.allLabels();

    @Option(names = "--servers")
    String servers = ServerKind.STAND_IN.word();

    @Option(names = "--regions")
    int regions = 1_000;

    @Option(names = "--sessions")
    int sessions = 1_000;

    @Option(names = "--many")
    int many = 10_000;

    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(20);

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(30);

    @Option(names = "--runs")
    int runs = 1;

    @Option(names = "--warm-up")
    Duration warmUp = Duration.ofSeconds(150);

    @Option(names = "--checkout")
    Optional<String> checkout = Optional.empty();
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    Settings settings =
        new Settings(
            Part.parseList(options.part),
            ServerKind.of(options.servers),
            options.regions,
            options.sessions,
            options.many,
            options.seconds,
            options.settle,
            options.runs,
            options.warmUp,
            LauncherProcess.checkout(
                options.checkout.orElse(commandContext.repository().toString())));
    new LiveBench(settings, commandContext).runBenchmark();
  }

  private void runBenchmark() {
    Path benchDirectory = BenchSetup.directory(commandContext, "live", "A benchmark");
    List<Part> singleInstanceParts =
        settings.parts().stream().filter(part -> part != Part.TWO).toList();
    if (!singleInstanceParts.isEmpty()) {
      measureParts(benchDirectory.resolve("one"), settings.regions(), singleInstanceParts);
    }
    if (settings.parts().contains(Part.TWO)) {
      measureParts(
          benchDirectory.resolve("two"),
          Math.min(TWO_INSTANCE_NODES, settings.regions()),
          List.of(Part.TWO));
    }
    measurements.report(commandContext, "live", settings.regions());
    if (failureCount > 0) {
      throw new LauncherException(failureCount + " parts could not be measured.");
    }
  }

  private void measureParts(Path benchDirectory, int nodeCount, List<Part> parts) {

    CliConsole console = commandContext.console();
    CommandContext checkoutContext =
        new CommandContext(
            settings.checkout(), commandContext.variables(), commandContext.time(), console);
    try (LoadTestEnvironment environment =
        console.stepWithResult(
            "Starting Failover Dashboard and " + nodeCount + " regions with a node each",
            () ->
                LoadTestEnvironment.start(
                    benchDirectory,
                    settings.servers(),
                    nodeCount,
                    PROBE_INTERVAL_MS,
                    checkoutContext))) {
      ShutdownHook.register("end-live", environment::close);
      console.step(
          "Warming up for " + settings.settle().toSeconds() + " s",
          () -> commandContext.pause(settings.settle()));
      for (Part part : parts) {
        measurePart(part, environment);
      }
    }
  }

  /** What one part has measured is kept, whatever becomes of the next. */
  private void measurePart(Part part, LoadTestEnvironment environment) {
    CliConsole console = commandContext.console();
    try {
      console.step("Measuring " + part.label(), () -> runBenchmark(part, environment));
      console.print(measurements.formatTable(part));
    } catch (RuntimeException e) {
      failureCount++;
      console.print(part.label() + " could not be measured: " + e);
    }
    ResultFile.write(commandContext, "live", measurements.result(settings.regions()));
  }

  private void runBenchmark(Part part, LoadTestEnvironment environment) {
    switch (part) {
      case PROBES -> new ProbeBench(environment, settings, measurements).measure();
      case PUSH -> new PushBench(environment, settings, measurements).measure();
      case PAUSED -> new StalledBrowserBench(environment, settings, measurements).measure();
      case REST -> RestBench.measure(environment, measurements);
      case MANY -> new PushBench(environment, settings, measurements).measureManySessions();
      case OVERLOAD -> new OverloadBench(environment, settings, measurements).measure();
      case TWO -> TwoInstanceBench.measure(environment, settings, measurements);
    }
  }

  /** What {@code --part} names; in the order in which they are measured. */
  enum Part {
    PUSH,
    PAUSED,
    REST,
    PROBES,
    MANY,
    OVERLOAD,
    TWO;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Those named, with commas between, in the order of measuring. */
    static List<Part> parseList(String text) {
      List<String> partNames = List.of(text.split(",", -1));
      for (String partName : partNames) {
        if (Stream.of(values()).noneMatch(part -> part.label().equals(partName))) {
          throw new LauncherException(
              "There is no part '" + partName + "'; there are: " + allLabels() + ".");
        }
      }
      return Stream.of(values()).filter(part -> partNames.contains(part.label())).toList();
    }

    /** All words, with commas between. */
    static String allLabels() {
      return Arrays.stream(values()).map(Part::label).collect(Collectors.joining(","));
    }
  }
}
