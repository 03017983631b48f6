package org.failoverdashboard.bench.campaign;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.regions.Sandbox;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import picocli.CommandLine.Option;

/** Implements {@code ./failover bench loss-limit}, on the hosts of the fault campaign. */
public final class LossLimitBench {
  enum Part {
    COMMITS,
    CHANGES,
    ISOLATION
  }

  static final class Options {
    @Option(names = "--part", split = ",")
    Set<Part> parts = EnumSet.allOf(Part.class);

    @Option(names = "--seed")
    int seed = 1;

    @Option(names = "--rounds")
    int rounds = 10;

    @Option(names = "--from-round")
    int fromRound = 1;

    /** How often the part commits measures each goal. */
    @Option(names = "--runs")
    int runs = 3;

    /** Of each of those measurements. */
    @Option(names = "--seconds")
    Duration length = Duration.ofSeconds(10);

    /** The commits a second at which it measures latency. */
    @Option(names = "--rate")
    int rate = 1_000;

    /** One instance leaves more of the processors to the part commits. */
    @Option(names = "--instances")
    int instances = 3;

    @Option(names = "--postgres")
    int postgres = 18;
  }

  private LossLimitBench() {}

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    if (options.postgres != 15 && options.postgres != 18) {
      throw new LauncherException(
          "This benchmark has no PostgreSQL " + options.postgres + ". Use --postgres 15 or 18.");
    }
    if (options.instances != 3
        && (options.instances != 1 || !options.parts.equals(Set.of(Part.COMMITS)))) {
      throw new LauncherException(
          "This benchmark needs a group. Use --instances 3, or --instances 1 with --part commits.");
    }
    Path logs = CampaignBench.logDirectory(context, "loss-limit");
    context.console().print("Setting up the hosts. Logs are in " + logs);
    Sandbox sandbox = new Sandbox(context, "campaign.sh", logs, Duration.ofMillis(500));
    Measurements measurements = new Measurements();
    List<IsolationRounds.Result> rounds = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    try (Installation installation =
        new Installation(sandbox, List.of(1, 2, 3).subList(0, options.instances))) {
      GatedCluster cluster = GatedCluster.install(sandbox, installation, options.postgres);
      if (options.parts.contains(Part.COMMITS)) {
        new GoalComparison(cluster, options.rate, options.length).run(options.runs, measurements);
      }
      if (options.parts.contains(Part.CHANGES)) {
        failures.addAll(new ChangesUnderLoad(cluster, measurements).run());
      }
      if (options.parts.contains(Part.ISOLATION)) {
        new IsolationRounds(cluster, options.seed)
            .play(options.fromRound, options.rounds, rounds::add);
      }
    } finally {
      // A late error must not discard the results of a long run.
      IsolationRounds.summarize(rounds, measurements);
      ResultFile.report(
          context,
          "loss-limit",
          Map.of(
              "postgres",
              options.postgres,
              "instances",
              options.instances,
              "seed",
              options.seed,
              "figures",
              measurements.figures(),
              "rounds",
              rounds),
          "\n" + measurements.formatTable() + IsolationRounds.listSlowRounds(rounds));
    }
    rounds.forEach(
        it -> it.failures().forEach(text -> failures.add("round " + it.round() + ": " + text)));
    if (!failures.isEmpty()) {
      throw new LauncherException(
          "The benchmark failed. See the logs in " + logs + "\n  " + String.join("\n  ", failures));
    }
  }
}
