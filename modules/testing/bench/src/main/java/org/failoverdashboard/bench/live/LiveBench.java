package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.servers.ServerKind;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StateDirectory;

/** {@code ./failover bench live}: measures the way from a probe to a browser. */
public final class LiveBench {
  private static final String OPTIONS =
      "part servers regions sessions many seconds settle runs warm-up checkout";

  /** For the two instances on one machine; each watches every node over connections of its own. */
  private static final int NODES_OF_TWO = 100;

  private static final int PROBE_INTERVAL_MS = 1_000;

  private final Settings settings;
  private final CommandContext commandContext;
  private final Measurements measurements = new Measurements();
  private int failed;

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

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments parsed = CliArguments.parse(arguments, Set.of(OPTIONS.split(" ", -1)));
    Settings settings =
        new Settings(
            Part.of(parsed.option("part", Part.all())),
            ServerKind.of(parsed.option("servers", ServerKind.STAND_IN.word())),
            parsed.count("regions", 1_000),
            parsed.count("sessions", 1_000),
            parsed.count("many", 10_000),
            Duration.ofSeconds(parsed.count("seconds", 20)),
            Duration.ofSeconds(parsed.count("settle", 30)),
            parsed.count("runs", 1),
            Duration.ofSeconds(parsed.count("warm-up", 150)),
            LauncherProcess.checkout(
                parsed.option("checkout", commandContext.repository().toString())));
    new LiveBench(settings, commandContext).measure();
  }

  private void measure() {
    Path directory = StateDirectory.of(commandContext.repository(), "live");
    StateDirectory.lockAndClear(directory, "A benchmark");
    List<Part> onOne = settings.parts().stream().filter(part -> part != Part.TWO).toList();
    if (!onOne.isEmpty()) {
      on(directory.resolve("one"), settings.regions(), onOne);
    }
    if (settings.parts().contains(Part.TWO)) {
      on(directory.resolve("two"), Math.min(NODES_OF_TWO, settings.regions()), List.of(Part.TWO));
    }
    commandContext.console().print("");
    commandContext.console().print(measurements.table());
    commandContext.console().print("Written to " + write());
    if (failed > 0) {
      throw new LauncherException(failed + " parts could not be measured.");
    }
  }

  private Path write() {
    Path file = commandContext.repository().resolve("target/bench/live.json");
    ResultFile.write(file, measurements.result(settings.regions()));
    return file;
  }

  private void on(Path directory, int nodes, List<Part> parts) {
    LoadTestEnvironment[] set = new LoadTestEnvironment[1];
    CliConsole console = commandContext.console();
    CommandContext measured =
        new CommandContext(
            settings.checkout(), commandContext.variables(), commandContext.time(), console);
    console.step(
        "Starting Failover Dashboard and " + nodes + " regions with a node each",
        () ->
            set[0] =
                LoadTestEnvironment.set(
                    directory, settings.servers(), nodes, PROBE_INTERVAL_MS, measured));
    try (LoadTestEnvironment stage = set[0]) {
      ShutdownHook.register("end-live", stage::close);
      console.step(
          "Warming up for " + settings.settle().toSeconds() + " s",
          () -> commandContext.pause(settings.settle()));
      for (Part part : parts) {
        measured(part, stage);
      }
    }
  }

  /** What one part has measured is kept, whatever becomes of the next. */
  private void measured(Part part, LoadTestEnvironment stage) {
    CliConsole console = commandContext.console();
    try {
      console.step("Measuring " + part.word(), () -> measure(part, stage));
      console.print(measurements.table(part));
    } catch (RuntimeException e) {
      failed++;
      console.print(part.word() + " could not be measured: " + e);
    }
    write();
  }

  private void measure(Part part, LoadTestEnvironment stage) {
    switch (part) {
      case PROBES -> ProbeBench.measure(stage, settings, measurements);
      case PUSH -> PushBench.measure(stage, settings, measurements);
      case PAUSED -> StalledBrowserBench.measure(stage, settings, measurements);
      case REST -> RestBench.measure(stage, measurements);
      case MANY -> PushBench.measureMany(stage, settings, measurements);
      case TWO -> TwoInstanceBench.measure(stage, settings, measurements);
    }
  }

  /** What {@code --part} names; in the order in which they are measured. */
  enum Part {
    PUSH,
    PAUSED,
    REST,
    PROBES,
    MANY,
    TWO;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Those named, with commas between, in the order of measuring. */
    static List<Part> of(String words) {
      List<String> wanted = List.of(words.split(",", -1));
      wanted.stream()
          .filter(word -> Stream.of(values()).noneMatch(part -> part.word().equals(word)))
          .findFirst()
          .ifPresent(unknown -> {
            throw new LauncherException(
                "There is no part '" + unknown + "'; there are: " + all() + ".");
          });
      return Stream.of(values()).filter(part -> wanted.contains(part.word())).toList();
    }

    /** All words, with commas between. */
    static String all() {
      return Arrays.stream(values()).map(Part::word).collect(Collectors.joining(","));
    }
  }
}
