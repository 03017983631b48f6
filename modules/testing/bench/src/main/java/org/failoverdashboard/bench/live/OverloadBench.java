package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.browsers.SimulatedBrowsers;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.launcher.CommandContext;

/** Demands more probes than the instance can make, and crashes real primaries meanwhile. */
final class OverloadBench {
  private static final String SECTION = "overload";
  private static final int NORMAL_INTERVAL_MS = 1_000;
  private static final int OVERLOAD_INTERVAL_MS = 50;
  private static final int CRASHED_CLUSTERS = 3;
  private static final int HEALTHY_CLUSTERS = 2;
  private static final String[] REGIONS = {"eu-central-1", "eu-west-1", "us-east-1"};
  private static final double MAX_OUTAGE_SECONDS = 10;
  private static final int CHECKS_PER_SECOND = 50;
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final LoadTestEnvironment environment;
  private final LiveBench.Options options;
  private final Measurements measurements;
  private final CommandContext context;
  private final DashboardClient client;
  private final MetricsScraper metrics;
  private final List<LabCluster> clusters = new ArrayList<>();

  OverloadBench(
      LoadTestEnvironment environment, LiveBench.Options options, Measurements measurements) {
    this.environment = environment;
    this.options = options;
    this.measurements = measurements;
    this.context = environment.commandContext();
    this.client = DashboardClient.of(environment.firstInstance());
    this.metrics = MetricsScraper.of(environment.firstInstance());
  }

  void measure() {
    try (SimulatedBrowsers browsers = environment.browsers(environment.firstInstance())) {
      addClusters();
      List<LabCluster> healthy = clusters.subList(0, HEALTHY_CLUSTERS);
      browsers.open(options.sessions);
      double failuresBefore = metrics.metricSum("failover_probe_failures_total");
      environment.importInventory(OVERLOAD_INTERVAL_MS);
      context.pause(options.settle);
      measureService();
      measurements.expectZero(
          SECTION,
          "failed probes",
          (long) (metrics.metricSum("failover_probe_failures_total") - failuresBefore));
      clusters.subList(HEALTHY_CLUSTERS, clusters.size()).forEach(this::measureCrash);
      measurements.expectZero(
          SECTION,
          "healthy primaries replaced",
          healthy.stream().filter(it -> !hasOriginalPrimary(it)).count());
      measurements.recordValue(SECTION, "reports its overload", isOverloaded() ? 1 : 0, "");
      environment.importInventory(NORMAL_INTERVAL_MS);
      long endNanos = context.time().nanoTime();
      context.await(TIMEOUT, POLL_INTERVAL, () -> !isOverloaded());
      measurements.recordValue(SECTION, "report ends after", secondsSince(endNanos), "s");
    } finally {
      clusters.forEach(LabCluster::close);
    }
  }

  private void addClusters() {
    for (int i = 0; i < HEALTHY_CLUSTERS + CRASHED_CLUSTERS; i++) {
      String name = "real-" + i;
      Path directory = environment.directory().resolve(name);
      clusters.add(
          LabCluster.start(
              LabSpec.synchronous(name, directory, REGIONS).withoutProxies(), context.time()));
    }
    client.postYaml(
        "/api/v1/inventory/import?dry_run=false",
        DemoTopology.yaml(DemoTopology.inventory(clusters)));
    context.pause(options.settle);
  }

  private void measureService() {
    List<String> paths =
        IntStream.range(0, environment.nodeCount())
            .mapToObj(i -> "/lb/v1/clusters/cluster-%d/nodes/node-%d/primary".formatted(i, i))
            .toList();
    RestLoad checks = new RestLoad(environment.signIn(environment.firstInstance()), context);
    double probesBefore = metrics.metricSum("failover_probe_seconds_count");
    long startNanos = context.time().nanoTime();
    Histogram latency = checks.run(paths, CHECKS_PER_SECOND, options.length);
    double probes = metrics.metricSum("failover_probe_seconds_count") - probesBefore;
    measurements.recordValue(
        SECTION, "probes due", environment.nodeCount() * 1e3 / OVERLOAD_INTERVAL_MS, "/s");
    measurements.recordValue(SECTION, "probes made", probes / secondsSince(startNanos), "/s");
    measurements.recordPercentiles(SECTION, "load balancer check", latency, 99, 1_000);
    measurements.expectZero(SECTION, "failed load balancer checks", checks.failureCount());
  }

  private void measureCrash(LabCluster cluster) {
    LabNode primary = cluster.nodes().getFirst();
    try (LabWriter writer =
        LabWriter.start(cluster, WRITE_INTERVAL, COMMIT_TIMEOUT, context.time())) {
      context.await(TIMEOUT, POLL_INTERVAL, () -> writer.latest().isPresent());
      long crashNanos = context.time().nanoTime();
      primary.server().killHost();
      boolean resumed =
          context.await(
              TIMEOUT,
              POLL_INTERVAL,
              () -> writer.latest().filter(it -> !it.node().equals(primary.name())).isPresent());
      double outageSeconds =
          resumed
              ? writer.longestGap().orElseThrow().length().toMillis() / 1e3
              : secondsSince(crashNanos);
      measurements.recordWithLimit(
          SECTION,
          resumed ? "outage after a crash" : "no failover within",
          outageSeconds,
          "s",
          MAX_OUTAGE_SECONDS);
    }
  }

  private static boolean hasOriginalPrimary(LabCluster cluster) {
    return cluster.nodes().stream()
        .filter(LabNode::isPrimary)
        .toList()
        .equals(List.of(cluster.nodes().getFirst()));
  }

  private boolean isOverloaded() {
    return metrics.metricSum("failover_instance_overloaded") > 0;
  }

  private double secondsSince(long nanos) {
    return (context.time().nanoTime() - nanos) / 1e9;
  }
}
