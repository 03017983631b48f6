package org.failoverdashboard.bench.regions;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.live.LauncherProcess;
import org.failoverdashboard.bench.live.LoadTestEnvironment;
import org.failoverdashboard.bench.servers.DirectNodes;
import org.failoverdashboard.bench.servers.FakeClusters;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import picocli.CommandLine.Option;

/**
 * Implements {@code ./failover bench many-primaries}: each round isolates a region with more
 * primaries. With {@code --checkout} it runs two full instances. Otherwise it runs two {@link
 * CoreInstance}s, which need far less CPU.
 */
public final class ManyPrimariesBench {
  private static final Duration ROUND_TRIP = Duration.ofMillis(140);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> SURVIVING_REGIONS = List.of("east", "west");

  /** Longer than the window in which failures count as simultaneous. */
  private static final Duration PAUSE = Duration.ofSeconds(15);

  /**
   * @param seconds from the isolation until each recovered cluster acknowledged a commit, sorted
   * @param published the clusters whose new primary was recorded by the end of the pause
   */
  record Round(
      int primaries, List<Double> seconds, long published, long incidents, long sharedViews) {
    String summary() {
      String times =
          seconds.isEmpty()
              ? ""
              : String.format(
                  Locale.ROOT,
                  " (first %.1f s, median %.1f s, last %.1f s)",
                  seconds.getFirst(),
                  seconds.get(seconds.size() / 2),
                  seconds.getLast());
      return "%d lost: %d writable within %d s%s, %d published, %d incidents, %d views in Redis"
          .formatted(
              primaries,
              seconds.size(),
              TIMEOUT.toSeconds(),
              times,
              published,
              incidents,
              sharedViews);
    }
  }

  private final CommandContext context;
  private final DistantControlPlane controlPlane;
  private final FakeClusters clusters;
  private final List<CoreInstance> instances = new ArrayList<>();

  /** The round in which each cluster loses its primary. */
  private final List<Integer> roundByCluster = new ArrayList<>();

  private ManyPrimariesBench(List<Integer> sizes, CommandContext context) {
    this.context = context;
    for (int round = 0; round < sizes.size(); round++) {
      roundByCluster.addAll(Collections.nCopies(sizes.get(round), round));
    }
    controlPlane = new DistantControlPlane(context);
    clusters = new FakeClusters(roundByCluster.size(), ROUND_TRIP, context.time());
    ShutdownHook.register("end-bench", controlPlane::close);
  }

  static final class Options {
    @Option(names = "--primaries")
    String primaries = "1,30,300";

    @Option(names = "--checkout")
    Optional<String> checkout = Optional.empty();

    @Option(names = "--probe-ms")
    int probeMs = 1_000;

    @Option(names = "--settle")
    Optional<Duration> settle = Optional.empty();
  }

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    String primaries = options.primaries;
    if (!primaries.matches("[1-9]\\d{0,2}(,[1-9]\\d{0,2}){0,4}")) {
      throw new LauncherException(
          "--primaries takes up to five numbers from 1 to 999, such as 1,30,300.");
    }
    List<Integer> sizes = Stream.of(primaries.split(",", -1)).map(Integer::valueOf).toList();
    Optional<Path> checkout = options.checkout.map(LauncherProcess::checkout);
    int probeMillis = options.probeMs;
    Duration settleTime = options.settle.orElse(Duration.ofSeconds(checkout.isPresent() ? 60 : 25));
    ManyPrimariesBench bench = new ManyPrimariesBench(sizes, context);
    List<Round> rounds;
    try {
      context.console().step("Starting two instances", () -> bench.start(checkout, probeMillis));
      context.console().step("Warming up", () -> context.pause(settleTime));
      rounds = IntStream.range(0, sizes.size()).mapToObj(bench::measure).toList();
    } finally {
      bench.instances.forEach(CoreInstance::disconnectRedis);
    }
    ResultFile.write(
        context, "many-primaries", Map.of("probe_interval_ms", probeMillis, "rounds", rounds));
    if (rounds.stream().anyMatch(round -> round.seconds().size() != round.primaries())) {
      throw new LauncherException("Not every cluster got exactly one new primary in time.");
    }
  }

  private void start(Optional<Path> checkout, int probeMillis) {
    Policy policy =
        Policy.DEFAULT
            .with(PolicyField.OBSERVERS_REQUIRED, 2)
            .with(PolicyField.PROBE_INTERVAL_MS, probeMillis);
    List<Cluster> inventory =
        IntStream.range(0, roundByCluster.size())
            .mapToObj(number -> cluster(number, policy))
            .toList();
    controlPlane.startServers();
    if (checkout.isPresent()) {
      startFullInstances(checkout.get(), inventory);
    } else {
      controlPlane.store(inventory);
      for (String region : SURVIVING_REGIONS) {
        instances.add(
            new CoreInstance(
                region,
                controlPlane,
                new DirectNodes(clusters, ROUND_TRIP, context.time()),
                context.time()));
        instances.getLast().start(inventory);
      }
    }
    controlPlane.delay(ROUND_TRIP);
  }

  private Cluster cluster(int number, Policy policy) {
    IdGenerator ids = new UuidV7(context.time(), new Random());
    List<Node> nodes = new ArrayList<>();
    for (String name : FakeClusters.NODES) {
      HostPort address = clusters.address(number, nodes.size());
      String region =
          nodes.isEmpty()
              ? "lost-" + roundByCluster.get(number)
              : SURVIVING_REGIONS.get(nodes.size() - 1);
      nodes.add(
          new Node(
              new NodeId(ids.next()), name, region, address, address, Promotion.ALLOWED, 0, false));
    }
    return new Cluster(
        new ClusterId(ids.next()),
        "cluster-" + number,
        policy,
        nodes,
        1,
        nodes.getFirst().id(),
        false,
        0);
  }

  private void startFullInstances(Path checkout, List<Cluster> inventory) {
    clusters.listen();
    List<DashboardClient> clients = controlPlane.start(checkout, SURVIVING_REGIONS);
    clients.getFirst().postYaml("/api/v1/inventory/import?check=false", toYaml(inventory));
    if (!context.await(
        Duration.ofMinutes(5),
        Duration.ofSeconds(3),
        () ->
            clients.stream()
                .allMatch(
                    client -> LoadTestEnvironment.countHealthy(client) == roundByCluster.size()))) {
      throw new LauncherException(
          "The clusters did not become healthy. Use fewer primaries or a longer --probe-ms.");
    }
  }

  private static String toYaml(List<Cluster> inventory) {
    StringBuilder yaml = new StringBuilder("regions:\n");
    inventory.stream()
        .flatMap(cluster -> cluster.nodes().stream())
        .map(Node::region)
        .distinct()
        .forEach(code ->
            yaml.append(
                "- {code: %1$s, name: %1$s, latitude: 0, longitude: 0, failure_domain: %1$s}\n"
                    .formatted(code)));
    yaml.append("clusters:\n");
    for (Cluster cluster : inventory) {
      yaml.append(
          "- name: %s\n  policy: {observers_required: 2, probe_interval_ms: %d}\n  nodes:\n"
              .formatted(cluster.name(), cluster.policy().probeInterval().toMillis()));
      for (Node node : cluster.nodes()) {
        yaml.append(
            "  - {name: %s, region: %s, role: %s, host: %s, port: %d, user: postgres, password: bench}\n"
                .formatted(
                    node.name(),
                    node.region(),
                    node.id().equals(cluster.primary()) ? "primary" : "standby",
                    node.address().host(),
                    node.address().port()));
      }
    }
    return yaml.toString();
  }

  private Round measure(int round) {
    List<Integer> lost =
        IntStream.range(0, roundByCluster.size())
            .filter(cluster -> roundByCluster.get(cluster) == round)
            .boxed()
            .toList();
    Instant start = context.time().now();
    lost.forEach(clusters::isolatePrimary);
    var _ =
        context.await(
            TIMEOUT,
            Duration.ofMillis(200),
            () -> lost.stream().map(clusters::firstCommits).noneMatch(List::isEmpty));
    List<Double> seconds =
        lost.stream()
            .flatMap(cluster -> clusters.firstCommits(cluster).stream())
            .map(at -> Duration.between(start, at).toMillis() / 1e3)
            .sorted()
            .toList();
    context.pause(PAUSE);
    Round result =
        new Round(
            lost.size(),
            seconds,
            controlPlane.count(
                "select count(*) from failover join node on node.id = old_primary where new_primary is not null and region_code = ?",
                "lost-" + round),
            controlPlane.count(
                "select count(distinct incident) from event where type = 'incident.suspected' and at > ?",
                start.minusSeconds(1)),
            controlPlane.sharedViews());
    context.console().print(result.summary());
    return result;
  }
}
