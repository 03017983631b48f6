package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import picocli.CommandLine.Option;

/** {@code ./failover bench live}: measures the way from a probe to a browser. */
public final class LiveBench {
  private static final int PROBE_INTERVAL_MS = 1_000;

  /** What {@code --part} names, in the order of measuring. */
  enum Part {
    PUSH,
    REST,
    PROBES,
    MANY,
    OVERLOAD
  }

  static final class Options {
    @Option(names = "--part", split = ",")
    Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(names = "--regions")
    int regions = 1_000;

    /** Of the parts push and overload. */
    @Option(names = "--sessions")
    int sessions = 1_000;

    /** The sessions of the part many. */
    @Option(names = "--many")
    int many = 10_000;

    /** Of each measurement. */
    @Option(names = "--seconds")
    Duration length = Duration.ofSeconds(20);

    /** The pause after startup, for JIT compilation. */
    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(30);

    /** Consecutive measurements of the part push. */
    @Option(names = "--runs")
    int runs = 1;

    /** The time under full load before the first of them. */
    @Option(names = "--warm-up")
    Duration warmUp = Duration.ofSeconds(150);

    @Option(names = "--checkout")
    Optional<String> checkout = Optional.empty();
  }

  private LiveBench() {}

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    Path checkout =
        LauncherProcess.checkout(options.checkout.orElse(context.repository().toString()));
    Path directory = BenchSetup.directory(context, "live", "A benchmark");
    CliConsole console = context.console();
    CommandContext checkoutContext =
        new CommandContext(checkout, context.variables(), context.time(), console);
    Measurements measurements = new Measurements();
    try (LoadTestEnvironment environment =
        console.stepWithResult(
            "Starting Failover Dashboard and " + options.regions + " regions with a node each",
            () ->
                new LoadTestEnvironment(
                    directory, options.regions, PROBE_INTERVAL_MS, checkoutContext))) {
      console.step("Warming up", () -> context.pause(options.settle));
      for (Part part : EnumSet.copyOf(options.parts)) {
        console.step(
            "Measuring " + part.name().toLowerCase(Locale.ROOT),
            () -> measure(part, environment, options, measurements));
      }
    } finally {
      // A failed part must not discard the figures of the earlier ones.
      measurements.report(context, "live");
    }
  }

  private static void measure(
      Part part, LoadTestEnvironment environment, Options options, Measurements measurements) {
    switch (part) {
      case PUSH -> new PushBench(environment, options, measurements).measure();
      case REST -> RestBench.measure(environment, measurements);
      case PROBES -> new ProbeBench(environment, options, measurements).measure();
      case MANY -> new PushBench(environment, options, measurements).measureManySessions();
      case OVERLOAD -> new OverloadBench(environment, options, measurements).measure();
    }
  }
}
