package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.policy.TimingProfile;

/**
 * Implements {@code ./failover bench three-regions}: each region of the reference deployment fails
 * in turn while clients write. It fails on a lost row, a second writer or a cluster that does not
 * recover. A missed time target is only reported.
 */
public final class ThreeRegionsBench {
  private static final List<String> SCENARIOS = List.of("down", "isolate", "restart");

  /** Longer than the policy's warm-up, during which a restarted instance starts no failover. */
  private static final Duration SETTLE = Duration.ofSeconds(7);

  /**
   * @param writableSeconds until every cluster acknowledged a commit outside the region
   * @param readySeconds until both remaining instances were also ready and routed to the new
   *     primaries
   */
  record Round(
      String scenario,
      int region,
      boolean controlPrimary,
      boolean leader,
      double writableSeconds,
      double readySeconds) {
    String summary() {
      int target = controlPrimary ? 45 : 5;
      return String.format(
          Locale.ROOT,
          "%-7s region%d%s%s: writable after %.1f s (target %d s: %s), instances ready after %.1f s",
          scenario,
          region,
          controlPrimary ? " + control primary" : "",
          leader ? " + leader instance" : "",
          writableSeconds,
          target,
          writableSeconds <= target ? "met" : "MISSED",
          readySeconds);
    }
  }

  private final CommandContext context;
  private final ReferenceDeployment deployment;
  private final List<ClusterClients> clusters;
  private final List<Round> rounds = new ArrayList<>();

  private ThreeRegionsBench(CommandContext context) {
    this.context = context;
    this.deployment = new ReferenceDeployment(context);
    this.clusters = REGIONS.stream().map(number -> new ClusterClients(number, context)).toList();
  }

  public static void run(List<String> arguments, CommandContext context) {
    CliArguments options = CliArguments.parse(arguments, Set.of("scenario", "profile"));
    List<String> scenarios =
        List.of(options.option("scenario", String.join(",", SCENARIOS)).split(",", -1));
    String profile = options.option("profile", "balanced");
    if (!options.words().isEmpty()
        || !SCENARIOS.containsAll(scenarios)
        || TimingProfile.of(profile) == null) {
      throw new LauncherException(
          "Usage: ./failover bench three-regions [--scenario down,isolate,restart] [--profile balanced|fastest]");
    }
    ThreeRegionsBench bench = new ThreeRegionsBench(context);
    try {
      bench.measure(scenarios, profile);
    } finally {
      bench.clusters.forEach(ClusterClients::close);
    }
  }

  private void measure(List<String> scenarios, String profile) {
    context.console().print("Starting three regions. Logs are in target/bench/three-regions.");
    deployment.start(profile);
    clusters.forEach(ClusterClients::start);
    awaitRecovery();
    for (String scenario : scenarios) {
      if (scenario.equals("restart")) {
        restartWithoutControlDatabase();
      } else {
        failEachRegion(scenario);
      }
    }
    int rows = clusters.stream().mapToInt(cluster -> cluster.commits().size()).sum();
    context
        .console()
        .print(rows + " rows were acknowledged. None was lost, and no cluster had two writers.");
    ResultFile.write(
        context.repository().resolve("target/bench/three-regions.json"),
        Map.of("profile", profile, "acknowledged_rows", rows, "rounds", rounds));
  }

  /**
   * The first region has the leader instance and the control primary. The control primary survives
   * the other two.
   */
  private void failEachRegion(String scenario) {
    deployment.await(
        "the leader instance and the control primary to share a region",
        () -> {
          deployment.moveControlPrimary(deployment.leader());
          context.pause(SETTLE);
          return deployment.hasControlPrimary(deployment.leader());
        });
    int first = deployment.leader();
    fail(scenario, first);
    deployment.moveControlPrimary(first);
    // The region without the leader goes first, so that both cases are measured.
    int leader = deployment.leader();
    others(first).stream()
        .sorted(Comparator.comparing(region -> region == leader))
        .forEach(region -> fail(scenario, region));
  }

  private void fail(String scenario, int region) {
    if (clusters.stream().noneMatch(cluster -> cluster.primary() == region)) {
      deployment.movePrimary(clusters.get(region - 1), region);
      awaitRecovery();
    }
    context.pause(SETTLE);
    boolean controlPrimary = deployment.hasControlPrimary(region);
    boolean leader = deployment.leader() == region;
    boolean down = scenario.equals("down");

    long start = context.time().nanoTime();
    // A region that loses power sends no TCP resets, so it is isolated first.
    deployment.run("isolate", region);
    long isolated = context.time().nanoTime();
    if (down) {
      deployment.run("kill", region);
    }
    deployment.await(
        "every cluster to accept writes",
        () ->
            clusters.stream()
                .allMatch(cluster -> cluster.firstCommitOutside(region, isolated).isPresent()));
    long writable =
        clusters.stream()
            .flatMap(cluster -> cluster.firstCommitOutside(region, isolated).stream())
            .mapToLong(commit -> commit.acknowledgedNanos() - start)
            .max()
            .orElseThrow();
    deployment.await(
        "the remaining instances",
        () ->
            others(region).stream()
                .allMatch(other -> deployment.isReady(other) && routesToPrimaries(other)));
    Round round =
        new Round(
            scenario,
            region,
            controlPrimary,
            leader,
            writable / 1e9,
            (context.time().nanoTime() - start) / 1e9);
    rounds.add(round);
    context.console().print(round.summary());

    deployment.run("reconnect", region);
    if (down) {
      List.of("start-control-plane", "start-nodes", "start-instance")
          .forEach(command -> deployment.run(command, region));
    }
    awaitRecovery();
  }

  /** A switchover while the instance is down makes its local inventory copy stale. */
  private void restartWithoutControlDatabase() {
    int region =
        others(deployment.leader()).stream()
            .filter(other -> !deployment.hasControlPrimary(other))
            .findFirst()
            .orElseThrow();
    ClusterClients moved = clusters.getFirst();
    int former = moved.primary();
    context.pause(SETTLE);
    deployment.run("kill-instance", region);
    deployment.movePrimary(
        moved, others(region).stream().filter(other -> other != former).findFirst().orElseThrow());
    deployment.run("block-control-database", region);
    deployment.run("start-instance", region);
    deployment.await(
        "routing from the local inventory copy",
        () -> {
          if (deployment.routes(region, moved.cluster()).contains(former)) {
            throw new LauncherException(
                "The restarted instance routed writes to a former primary.");
          }
          return deployment.isStarted(region) && routesToPrimaries(region);
        });
    if (deployment.isReady(region)) {
      throw new LauncherException(
          "The restarted instance reached the control database, so the scenario is invalid. Run it again.");
    }
    context
        .console()
        .print(
            "restart region"
                + region
                + " without the control database: routed to the current primaries");
    deployment.run("reconnect", region);
    awaitRecovery();
  }

  private void awaitRecovery() {
    deployment.awaitControlPlane();
    deployment.await(
        "all standbys to stream", () -> clusters.stream().allMatch(ClusterClients::hasTwoStandbys));
    deployment.await(
        "all instances to route to the primaries",
        () -> REGIONS.stream().allMatch(this::routesToPrimaries));
    for (ClusterClients cluster : clusters) {
      int lost = cluster.lostRows();
      long second = ClusterClients.secondWriterCommits(cluster.commits());
      if (lost > 0 || second > 0) {
        throw new LauncherException(
            "cluster%d lost %d acknowledged rows, and a second writer acknowledged %d."
                .formatted(cluster.cluster(), lost, second));
      }
    }
  }

  private boolean routesToPrimaries(int instance) {
    return clusters.stream()
        .allMatch(cluster ->
            deployment.routes(instance, cluster.cluster()).equals(List.of(cluster.primary())));
  }

  private static List<Integer> others(int region) {
    return REGIONS.stream().filter(other -> other != region).toList();
  }
}
