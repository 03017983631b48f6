package org.failoverdashboard.bench.campaign;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.regions.PacketDelay;
import org.failoverdashboard.bench.regions.Sandbox;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import picocli.CommandLine.Option;

/**
 * Implements {@code ./failover bench campaign}. The clusters of all seeds share one installation.
 */
public final class CampaignBench {
  private static final String USAGE =
      "Usage: ./failover bench campaign [--seed N,...] [--rounds N] [--from-round N] [--instances 3|1] [--layout regions|two-sites] [--no-edits] [--release DIR]. Give up to eight seeds of up to six digits.";

  private final CommandContext context;
  private final List<Shape> shapes;
  private final int instances;
  private final boolean twoSites;
  private final int firstRound;
  private final int rounds;
  private final boolean withEdits;
  private final String command;
  private final Path logs;
  private final List<ClusterRounds.Result> results = new CopyOnWriteArrayList<>();

  private CampaignBench(Options options, CommandContext context) {
    this.context = context;
    String seeds = options.seed;
    instances = options.instances;
    firstRound = options.fromRound;
    rounds = options.rounds;
    withEdits = !options.noEdits;
    twoSites = options.layout.equals("two-sites");
    if (!seeds.matches("\\d{1,6}(,\\d{1,6}){0,7}")
        || (instances != 1 && instances != 3)
        || !(twoSites || options.layout.equals("regions"))) {
      throw new LauncherException(USAGE);
    }
    shapes =
        Stream.of(seeds.split(",", -1))
            .map(Long::valueOf)
            .distinct()
            .map(twoSites ? Shape::ofTwoSites : Shape::of)
            .toList();
    String release = options.release;
    command =
        "./failover bench campaign --instances "
            + instances
            + (twoSites ? " --layout two-sites" : "")
            + (withEdits ? "" : " --no-edits")
            + (release.isEmpty() ? "" : " --release '" + release + "'")
            + (firstRound == 1 ? "" : " --from-round " + firstRound);
    logs = logDirectory(context, "campaign");
  }

  /** Returns a new directory for each run. */
  static Path logDirectory(CommandContext context, String benchmark) {
    String time = context.time().now().toString().replaceAll("[-:]|\\..*", "");
    return context.repository().resolve("target/bench/" + benchmark + "/" + time);
  }

  static final class Options {
    @Option(names = "--seed")
    String seed = "1";

    @Option(names = "--instances")
    int instances = 3;

    @Option(names = "--layout")
    String layout = "regions";

    @Option(names = "--from-round")
    int fromRound = 1;

    @Option(names = "--rounds")
    int rounds = 10;

    @Option(names = "--no-edits")
    boolean noEdits;

    @Option(names = "--release")
    String release = "";
  }

  public static void run(List<String> arguments, CommandContext context) {
    new CampaignBench(BenchOptions.parse(new Options(), arguments), context).run();
  }

  private void run() {
    shapes.forEach(shape -> context.console().print("seed " + shape.seed() + ": " + shape));
    context.console().print("Setting up the hosts. Logs and timelines are in " + logs);
    List<ClusterRounds> clusters = new ArrayList<>();
    Sandbox sandbox = new Sandbox(context, "campaign.sh", logs, Duration.ofSeconds(1));
    try (Installation installation = new Installation(sandbox, instanceRegions())) {
      setUp(sandbox, installation)
          .forEach(servers -> clusters.add(new ClusterRounds(context, installation, servers)));
      Workers.inParallel(clusters, ClusterRounds::start);
      playAll(clusters);
    } finally {
      clusters.forEach(ClusterRounds::close);
    }
    ResultFile.write(context, "campaign", Map.of("instances", instances, "rounds", results));
    long failed = results.stream().filter(result -> !result.violations().isEmpty()).count();
    if (failed > 0) {
      throw new LauncherException(
          failed
              + " of "
              + results.size()
              + " rounds violated a claim. See their timelines above.");
    }
    context.console().print("All claims held in " + results.size() + " rounds.");
  }

  /**
   * With two sites, a group has its majority at home, and a single instance runs in a third site.
   */
  private List<Integer> instanceRegions() {
    if (!twoSites) {
      return List.of(1, 2, 3).subList(0, instances);
    }
    return instances == 1 ? List.of(3) : List.of(Shape.HOME, Shape.HOME, Shape.SECOND_SITE);
  }

  private List<ClusterServers> setUp(Sandbox sandbox, Installation installation) {
    List<ClusterServers> clusters = new CopyOnWriteArrayList<>();
    List<Runnable> tasks = new ArrayList<>(List.of(installation::start));
    shapes.forEach(shape ->
        tasks.add(
            () -> clusters.add(ClusterServers.install(sandbox, shape, shapes.indexOf(shape) + 1))));
    Workers.inParallel(tasks, Runnable::run);
    PacketDelay.start(List.of(twoSites ? 40 : 90, 140, 65));
    sandbox.run(List.of("delay"));
    installation.protect(clusters);
    return clusters;
  }

  /** In a group, the clusters start each round together, so that the members recover in between. */
  private void playAll(List<ClusterRounds> clusters) {
    List<Integer> numbers = IntStream.range(firstRound, firstRound + rounds).boxed().toList();
    if (instances > 1) {
      numbers.forEach(round -> Workers.inParallel(clusters, cluster -> play(cluster, round)));
    } else {
      Workers.inParallel(clusters, cluster -> numbers.forEach(round -> play(cluster, round)));
    }
  }

  private void play(ClusterRounds cluster, int round) {
    long seed = cluster.shape().seed();
    if (results.stream().anyMatch(result -> result.seed() == seed && !result.healed())) {
      return;
    }
    ClusterRounds.Result result = cluster.play(round, withEdits, logs);
    results.add(result);
    StringBuilder report =
        new StringBuilder(
            "%s seed %d round %d (%d s, %d promotions): %s"
                .formatted(
                    result.violations().isEmpty() ? "passed" : "FAILED",
                    seed,
                    round,
                    result.seconds(),
                    result.promotions(),
                    String.join("; ", result.actions())));
    result.edits().forEach(edit -> report.append("\n    ").append(edit));
    if (!result.violations().isEmpty()) {
      result.violations().forEach(violation -> report.append("\n  ").append(violation));
      // The other seeds matter in a group, because they inject faults into its members.
      String seeds =
          shapes.stream()
              .filter(shape -> instances > 1 || shape.seed() == seed)
              .map(shape -> Long.toString(shape.seed()))
              .collect(Collectors.joining(","));
      report.append(
          "%n  Timeline: %s%n  Repeat: %s --seed %s --rounds %d"
              .formatted(result.timeline(), command, seeds, round - firstRound + 1));
    }
    context.console().print(report.toString());
  }
}
