package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;
import static org.failoverdashboard.bench.regions.ReferenceDeployment.otherRegions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.policy.Policy;
import picocli.CommandLine.Option;

/**
 * Implements {@code ./failover bench three-regions}: each region of the reference deployment fails
 * in turn with all three primaries, while clients write. It fails on a lost row, a second writer or
 * a cluster that does not recover. A missed time target is only reported. The {@link
 * SwitchoverScenarios} and the {@link ElectionScenario} use the same hosts and links.
 */
public final class ThreeRegionsBench {
  private static final String USAGE =
      """
      Usage: ./failover bench three-regions [--round-trips 90,140,65], and one of:
        [--scenario crash,down,isolate,restart,stop,control,leader] [--profile balanced|fastest] [--control-plane patroni|group]
        --scenario rewind,clean-stop,archiving [--runs N]
        --scenario elections [--rounds N] [--seed N] [--step begun,reported,elected,promoted,streaming,confirmed,rebuild]\
      """;
  private static final List<String> SCENARIOS =
      List.of("crash", "down", "isolate", "restart", "stop", "control", "leader");

  /** Longer than the policy's warm-up, during which a restarted instance starts no failover. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(7);

  /**
   * @param writableSeconds until every cluster acknowledged a commit outside the region
   * @param readySeconds until both remaining instances were also ready and routed to the new
   *     primaries
   * @param controlSeconds until the control database had a new primary; 0 if it kept its primary
   * @param reconnectSeconds from then until both remaining instances were ready
   * @param floorSeconds the time of a {@link BareOperations#promotion} between the remaining
   *     regions
   */
  record Round(
      String scenario,
      int region,
      String startedAt,
      boolean controlPrimary,
      boolean leader,
      double writableSeconds,
      double readySeconds,
      double controlSeconds,
      double reconnectSeconds,
      double floorSeconds) {
    String summary(Duration unresponsiveTimeout, int controlTargetSeconds) {
      double targetSeconds =
          controlPrimary
              ? controlTargetSeconds
              : unresponsiveTimeout.toMillis() / 1e3 + floorSeconds + (leader ? 2 : 1);
      return String.format(
          Locale.ROOT,
          "%-7s region%d%s%s: writable after %.1f s (floor %.1f s, target %.1f s: %s), instances ready after %.1f s%s",
          scenario,
          region,
          controlPrimary ? " + control primary" : "",
          leader ? " + leader instance" : "",
          writableSeconds,
          floorSeconds,
          targetSeconds,
          writableSeconds <= targetSeconds ? "met" : "MISSED",
          readySeconds,
          controlPrimary
              ? String.format(
                  Locale.ROOT,
                  ", new control primary after %.1f s, reconnected %.1f s later",
                  controlSeconds,
                  reconnectSeconds)
              : "");
    }
  }

  private final CommandContext context;
  private final ReferenceDeployment deployment;
  private final List<ClusterClients> clusters = new ArrayList<>();
  private final List<Round> rounds = new ArrayList<>();

  private final Map<Integer, Double> baselineSeconds = new HashMap<>();
  private final List<Double> crashSeconds = new ArrayList<>();
  private final Duration unresponsiveTimeout;

  /** Whether the regions are far enough apart to be distinguished by latency. */
  private final boolean distant;

  private ThreeRegionsBench(
      Options options, ReferenceDeployment deployment, CommandContext context) {
    this.context = context;
    this.deployment = deployment;
    this.distant = Collections.min(options.delays()) >= 10;
    this.unresponsiveTimeout =
        (options.profile.equals("fastest") ? Policy.FASTEST : Policy.DEFAULT).silenceLimit();
  }

  /** {@code three-regions.sh} also reads {@code --scenario} and {@code --control-plane}. */
  static final class Options {
    @Option(names = "--scenario")
    String scenario = String.join(",", SCENARIOS);

    @Option(names = "--profile")
    String profile = "balanced";

    /** About Frankfurt, Virginia and Oregon. */
    @Option(names = "--round-trips")
    String roundTrips = "90,140,65";

    @Option(names = "--control-plane")
    String controlPlane = "patroni";

    @Option(names = "--runs")
    int runs = 5;

    @Option(names = "--rounds")
    int rounds = 50;

    @Option(names = "--seed")
    int seed = 1;

    @Option(names = "--step", split = ",")
    List<ElectionStep> steps = new ArrayList<>();

    List<String> scenarios() {
      return List.of(scenario.split(",", -1));
    }

    List<Integer> delays() {
      return Stream.of(roundTrips.split(",", -1)).map(Integer::valueOf).toList();
    }
  }

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    boolean elections = options.scenario.equals("elections");
    boolean switchovers = SwitchoverScenarios.SCENARIOS.containsAll(options.scenarios());
    if (!(elections || switchovers || SCENARIOS.containsAll(options.scenarios()))
        || !options.roundTrips.matches("\\d{1,3}(,\\d{1,3}){2}")
        || !options.controlPlane.matches("group|patroni")
        || !options.profile.matches("balanced|fastest")
        || options.runs > 99) {
      throw new LauncherException(USAGE);
    }
    context.console().print("Starting three regions. Logs are in target/bench/three-regions.");
    ReferenceDeployment deployment = new ReferenceDeployment(context);
    if (elections) {
      new ElectionScenario(options, deployment, context).run();
      return;
    }
    if (Collections.max(options.delays()) > 0) {
      deployment.delayPackets(options.delays());
    }
    if (switchovers) {
      SwitchoverScenarios.run(options, deployment, context);
    } else {
      new ThreeRegionsBench(options, deployment, context)
          .runScenarios(options.scenarios(), options.profile);
    }
  }

  private void runScenarios(List<String> scenarios, String profile) {
    BareOperations bare = new BareOperations(deployment, context);
    REGIONS.forEach(region -> baselineSeconds.put(region, bare.promotion(region)));
    deployment.start(profile);
    REGIONS.forEach(number -> clusters.add(new ClusterClients(number, deployment, context.time())));
    awaitRecovery();
    for (String scenario : scenarios) {
      switch (scenario) {
        case "crash" -> clusters.forEach(this::crashPrimary);
        case "restart" -> restartWithoutControlDatabase();
        case "stop" -> stopControlPrimary();
        case "control" -> isolateRemainingControlPrimaries();
        case "leader" -> isolateLeader();
        default -> failEachRegion(scenario);
      }
    }
    int rows = clusters.stream().mapToInt(cluster -> cluster.commits().size()).sum();
    context
        .console()
        .print(rows + " rows were acknowledged. None was lost, and no cluster had two writers.");
    ResultFile.write(
        context,
        "three-regions",
        Map.of(
            "profile",
            profile,
            "acknowledged_rows",
            rows,
            "rounds",
            rounds,
            "crash_seconds",
            crashSeconds));
  }

  /**
   * The first region has the leader instance and the control primary. The control primary survives
   * the other two.
   */
  private void failEachRegion(String scenario) {
    deployment.await(
        "the leader instance and the control primary to share a region",
        () -> {
          deployment.moveControlPrimary(deployment.leaderRegion());
          context.pause(SETTLE_TIME);
          return deployment.hasControlPrimary(deployment.leaderRegion());
        });
    int firstRegion = deployment.leaderRegion();
    failRegion(scenario, firstRegion);
    deployment.moveControlPrimary(firstRegion);
    // The region without the leader goes first, so that both cases are measured.
    int leaderRegion = deployment.leaderRegion();
    otherRegions(firstRegion).stream()
        .sorted(Comparator.comparing(region -> region == leaderRegion))
        .forEach(region -> failRegion(scenario, region));
  }

  /**
   * The position of the lost host in the host list matters, so each region loses the control
   * primary once.
   */
  private void isolateRemainingControlPrimaries() {
    for (int region : REGIONS) {
      if (rounds.stream().noneMatch(round -> round.controlPrimary() && round.region() == region)) {
        deployment.moveControlPrimary(region);
        failRegion("control", region);
      }
    }
  }

  /**
   * The instance beside the control primary usually wins the lease, so it is suspended until
   * another one leads.
   */
  private void isolateLeader() {
    while (deployment.hasControlPrimary(deployment.leaderRegion())) {
      deployment.run("suspend-instance", deployment.leaderRegion());
      context.pause(SETTLE_TIME);
    }
    failRegion("leader", deployment.leaderRegion());
  }

  /** Kills the primary of cluster N in region N. Its host stays reachable. */
  private void crashPrimary(ClusterClients cluster) {
    int region = cluster.clusterNumber();
    deployment.movePrimary(cluster, region);
    awaitRecovery();
    cluster.fillHalfOfSegment();
    context.pause(SETTLE_TIME);
    long startNanos = context.time().nanoTime();
    deployment.run("crash-node", region);
    cluster.awaitCommitOutside(region, startNanos);
    crashSeconds.add(ClusterClients.longestGapSeconds(cluster.commits(), startNanos));
    context
        .console()
        .print(
            String.format(
                Locale.ROOT,
                "crash   region%d: writable after %.1f s (floor %.1f s)",
                region,
                crashSeconds.getLast(),
                baselineSeconds.get(region)));
    deployment.run("start-node", region);
    awaitRecovery();
  }

  /** Signals all services at once, as the shutdown of a host or pod does. */
  private void stopControlPrimary() {
    int region = REGIONS.stream().filter(deployment::hasControlPrimary).findFirst().orElseThrow();
    long startNanos = context.time().nanoTime();
    deployment.run("stop-control-plane", region);
    deployment.await("a new control primary", () -> deployment.hasControlPrimaryOutside(region));
    context
        .console()
        .print(
            String.format(
                Locale.ROOT,
                "stop    region%d: new control primary after %.1f s (target 5 s)",
                region,
                secondsSince(startNanos)));
    context.pause(SETTLE_TIME);
    deployment.controlPlane().restart(region);
    awaitRecovery();
  }

  private void failRegion(String scenario, int region) {
    clusters.forEach(cluster -> deployment.movePrimary(cluster, region));
    awaitRecovery();
    clusters.forEach(ClusterClients::fillHalfOfSegment);
    context.pause(SETTLE_TIME);
    boolean hasControlPrimary = deployment.hasControlPrimary(region);
    if (hasControlPrimary && distant) {
      deployment.await(
          "readiness to detect the control primary's region",
          () -> deployment.warnsOfSharedRegion(clusters.getFirst().clusterNumber()));
    }
    boolean hasLeader = deployment.leaderRegion() == region;
    boolean regionDown = scenario.equals("down");
    String startedAt = context.time().now().toString();

    long startNanos = context.time().nanoTime();
    // A region that loses power sends no TCP resets, so it is isolated first.
    deployment.run("isolate", region);
    long isolatedNanos = context.time().nanoTime();
    if (regionDown) {
      deployment.run("kill", region);
    }
    double controlSeconds = 0;
    double reconnectSeconds = 0;
    if (hasControlPrimary) {
      deployment.await("a new control primary", () -> deployment.hasControlPrimaryOutside(region));
      controlSeconds = secondsSince(startNanos);
      deployment.await(
          "the instances to reconnect",
          () -> otherRegions(region).stream().allMatch(deployment::isReady));
      reconnectSeconds = secondsSince(startNanos) - controlSeconds;
    }
    long writableNanos =
        clusters.stream()
            .mapToLong(cluster -> cluster.awaitCommitOutside(region, isolatedNanos) - startNanos)
            .max()
            .orElseThrow();
    deployment.await(
        "the remaining instances",
        () ->
            otherRegions(region).stream()
                .allMatch(other -> deployment.isReady(other) && routesToPrimaries(other)));
    Round round =
        new Round(
            scenario,
            region,
            startedAt,
            hasControlPrimary,
            hasLeader,
            writableNanos / 1e9,
            secondsSince(startNanos),
            controlSeconds,
            reconnectSeconds,
            Objects.requireNonNull(baselineSeconds.get(region)));
    rounds.add(round);
    context
        .console()
        .print(round.summary(unresponsiveTimeout, deployment.controlPlane().targetSeconds()));

    deployment.run("reconnect", region);
    if (regionDown) {
      List.of("start-control-plane", "start-nodes", "start-instance")
          .forEach(command -> deployment.run(command, region));
    }
    awaitRecovery();
    deployment.saveEvents(scenario + "-region" + region);
  }

  /** A switchover while the instance is down makes its local inventory copy stale. */
  private void restartWithoutControlDatabase() {
    int region =
        otherRegions(deployment.leaderRegion()).stream()
            .filter(other -> !deployment.hasControlPrimary(other))
            .findFirst()
            .orElseThrow();
    ClusterClients movedCluster = clusters.getFirst();
    int formerRegion = movedCluster.primaryRegion();
    context.pause(SETTLE_TIME);
    deployment.run("kill-instance", region);
    deployment.movePrimary(
        movedCluster,
        otherRegions(region).stream()
            .filter(other -> other != formerRegion)
            .findFirst()
            .orElseThrow());
    deployment.run("block-control-database", region);
    deployment.run("start-instance", region);
    deployment.await(
        "routing from the local inventory copy",
        () -> {
          if (deployment
              .routedRegions(region, movedCluster.clusterNumber())
              .contains(formerRegion)) {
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
    clusters.forEach(ClusterClients::verify);
  }

  private boolean routesToPrimaries(int instance) {
    return clusters.stream()
        .allMatch(cluster ->
            deployment
                .routedRegions(instance, cluster.clusterNumber())
                .equals(List.of(cluster.primaryRegion())));
  }

  private double secondsSince(long startNanos) {
    return (context.time().nanoTime() - startNanos) / 1e9;
  }
}
