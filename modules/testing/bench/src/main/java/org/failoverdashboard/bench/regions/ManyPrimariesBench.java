package org.failoverdashboard.bench.regions;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.live.LauncherProcess;
import org.failoverdashboard.bench.live.LoadTestEnvironment;
import org.failoverdashboard.bench.servers.FakeClusters;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.fixtures.InlineRedisClient;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import picocli.CommandLine.Option;

/**
 * Implements {@code ./failover bench many-primaries}: each round isolates a region with more
 * primaries. Two instances reach a real control database and Redis through proxies with a delay.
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
  private final Deployment deployment;
  private final PostgresServer database;
  private final RedisServer redis;
  private final FakeClusters clusters;

  /** The round in which each cluster loses its primary. */
  private final List<Integer> roundByCluster = new ArrayList<>();

  private ManyPrimariesBench(List<Integer> sizes, Deployment deployment, CommandContext context) {
    this.context = context;
    this.deployment = deployment;
    for (int round = 0; round < sizes.size(); round++) {
      roundByCluster.addAll(Collections.nCopies(sizes.get(round), round));
    }
    database = deployment.startControlDatabase();
    redis = deployment.startRedis();
    clusters = new FakeClusters(roundByCluster.size(), ROUND_TRIP, context.time());
  }

  static final class Options {
    @Option(names = "--primaries")
    String primaries = "1,30,300";

    @Option(names = "--checkout")
    Optional<String> checkout = Optional.empty();

    @Option(names = "--probe-ms")
    int probeMs = 1_000;

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(60);
  }

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    String primaries = options.primaries;
    if (!primaries.matches("[1-9]\\d{0,2}(,[1-9]\\d{0,2}){0,4}")) {
      throw new LauncherException(
          "--primaries takes up to five numbers from 1 to 999, such as 1,30,300.");
    }
    List<Integer> sizes = Stream.of(primaries.split(",", -1)).map(Integer::valueOf).toList();
    Path checkout = options.checkout.map(LauncherProcess::checkout).orElse(context.repository());
    int probeMillis = options.probeMs;
    Deployment deployment =
        new Deployment(checkout, BenchSetup.directory(context, "bench", "A benchmark"));
    ManyPrimariesBench bench = new ManyPrimariesBench(sizes, deployment, context);
    context.console().step("Starting two instances", () -> bench.start(probeMillis));
    context.console().step("Warming up", () -> context.pause(options.settle));
    List<Round> rounds = IntStream.range(0, sizes.size()).mapToObj(bench::measure).toList();
    ResultFile.write(
        context, "many-primaries", Map.of("probe_interval_ms", probeMillis, "rounds", rounds));
    if (rounds.stream().anyMatch(round -> round.seconds().size() != round.primaries())) {
      throw new LauncherException("Not every cluster got exactly one new primary in time.");
    }
  }

  private void start(int probeMillis) {
    clusters.listen();
    FaultProxy databaseProxy = deployment.startProxy(database.port());
    FaultProxy redisProxy = deployment.startProxy(redis.port());
    List<DashboardServer> instances = new ArrayList<>();
    for (String region : SURVIVING_REGIONS) {
      Map<String, String> settings = new HashMap<>(context.variables());
      settings.putAll(
          Deployment.instanceSettings(region, databaseProxy.address(), redisProxy.address()));
      settings.put("FAILOVER_INSTANCE_REGION", region);
      instances.add(deployment.startInstance(region, settings));
    }
    instances.forEach(DashboardServer::awaitReady);
    List<DashboardClient> clients = instances.stream().map(DashboardClient::of).toList();
    clients.getFirst().postYaml("/api/v1/inventory/import?check=false", inventory(probeMillis));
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
    redisProxy.latency(ROUND_TRIP.dividedBy(2));
    databaseProxy.latency(ROUND_TRIP.dividedBy(2));
    // The open connections remember the shortest round trip.
    databaseProxy.fault(LinkFault.CUT);
    databaseProxy.heal();
  }

  private String inventory(int probeMillis) {
    StringBuilder yaml = new StringBuilder("regions:\n");
    Stream.concat(roundByCluster.stream().map(round -> "lost-" + round), SURVIVING_REGIONS.stream())
        .distinct()
        .forEach(code ->
            yaml.append(
                "- {code: %1$s, name: %1$s, latitude: 0, longitude: 0, failure_domain: %1$s}\n"
                    .formatted(code)));
    yaml.append("clusters:\n");
    for (int cluster = 0; cluster < roundByCluster.size(); cluster++) {
      yaml.append(
          "- name: cluster-%d\n  policy: {observers_required: 2, probe_interval_ms: %d}\n  nodes:\n"
              .formatted(cluster, probeMillis));
      for (int node = 0; node < FakeClusters.NODES.size(); node++) {
        HostPort address = clusters.address(cluster, node);
        yaml.append(
            "  - {name: %s, region: %s, role: %s, host: %s, port: %d, user: postgres, password: bench}\n"
                .formatted(
                    FakeClusters.NODES.get(node),
                    node == 0
                        ? "lost-" + roundByCluster.get(cluster)
                        : SURVIVING_REGIONS.get(node - 1),
                    node == 0 ? "primary" : "standby",
                    address.host(),
                    address.port()));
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
    SqlClient control = SqlClient.on(database, Deployment.DATABASE);
    Round result =
        new Round(
            lost.size(),
            seconds,
            control.number(
                "select count(*) from failover join node on node.id = old_primary where new_primary is not null and region_code = 'lost-%d'"
                    .formatted(round)),
            control.number(
                "select count(distinct incident) from event where type = 'incident.suspected' and at > '%s'"
                    .formatted(start.minusSeconds(1))),
            new InlineRedisClient(redis.port(), Deployment.PASSWORD).countViews());
    context.console().print(result.summary());
    return result;
  }
}
