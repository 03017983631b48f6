package org.failoverdashboard.bench.failover;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.failover.RegionResult.Event;
import org.failoverdashboard.bench.failover.RegionResult.Outage;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import picocli.CommandLine.Option;

/**
 * Measures evacuation, failback and loss of a region under write load, for {@code ./failover bench
 * region}.
 */
public final class RegionBench {
  private static final String REGION = "eu-central-1";

  /** Where the standbys stand, by turns: two places that testify when the region is lost. */
  private static final List<String> OTHER_REGIONS = List.of("eu-west-1", "us-east-1");

  /** Many writers share the cores with the servers; an outage is measured to so much. */
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(25);

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration MAX_DURATION = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** The writers write so long before each event. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(3);

  private final int clusters;
  private final CommandContext commandContext;
  private final Path benchDirectory;
  private final LabDashboard dashboard;
  private final Map<LabCluster, LabWriter> writers = new LinkedHashMap<>();

  private RegionBench(int clusters, CommandContext commandContext) {
    this.clusters = clusters;
    this.commandContext = commandContext;
    benchDirectory = BenchSetup.directory(commandContext, "bench", "A benchmark");
    dashboard = BenchSetup.dashboard(commandContext, commandContext.repository(), benchDirectory);
  }

  static final class Options {
    @Option(names = "--clusters")
    int clusters = 12;

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(30);
  }

  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    int clusters = options.clusters;
    Duration settleTime = options.settle;
    new RegionBench(clusters, commandContext).runBenchmark(settleTime);
  }

  private void runBenchmark(Duration settleTime) {
    CliConsole console = commandContext.console();
    console.step(
        "Starting Failover Dashboard and " + clusters + " clusters of two servers", this::startLab);
    dashboard.lab().clusters().forEach(cluster -> writers.put(cluster, startWriter(cluster)));
    console.step("Warming up", () -> commandContext.pause(settleTime));
    List<Event> events = new ArrayList<>();
    try {
      events.add(measureEvent("evacuated", () -> requestMove("evacuate"), false));
      events.add(measureEvent("failed back", () -> requestMove("return"), true));
      events.add(measureEvent(RegionResult.REGION_LOST, this::killRegion, false));
    } finally {
      writers.values().forEach(LabWriter::close);
    }
    RegionResult result = new RegionResult(clusters, events);
    ResultFile.report(commandContext, "region", result, result.formatTable());
    List<String> missedGoals = result.missedGoals();
    if (!missedGoals.isEmpty()) {
      throw new LauncherException(String.join(" ", missedGoals));
    }
  }

  private LabWriter startWriter(LabCluster cluster) {
    return LabWriter.start(cluster, WRITE_INTERVAL, WRITE_TIMEOUT, commandContext.time());
  }

  private void startLab() {
    List<LabSpec> specs = new ArrayList<>();
    for (int clusterNumber = 1; clusterNumber <= clusters; clusterNumber++) {
      String name = "c%02d".formatted(clusterNumber);
      String other = OTHER_REGIONS.get(clusterNumber % OTHER_REGIONS.size());
      specs.add(
          LabSpec.asynchronous(name, benchDirectory.resolve(name), REGION, other).withoutProxies());
    }
    dashboard.startLab(specs);
    // No cool-down, because the events follow each other closely.
    PolicyForm policy = PolicyForm.fastest(DemoTopology.CATALOG_MAX_LOSS_BYTES, 0L, 0L);
    dashboard.startMonitoring(inventory -> DemoTopology.withPolicies(inventory, _ -> policy));
  }

  /**
   * Has it happen, and measures each cluster until it takes writes where it should.
   *
   * @param inHomeRegion whether that is the region; otherwise it is anywhere else
   */
  private Event measureEvent(String description, Runnable action, boolean inHomeRegion) {

    await("every cluster to be healthy again", this::isSettled);
    commandContext.pause(SETTLE_TIME);
    long startNanos = commandContext.time().nanoTime();
    Instant startedAt = commandContext.time().now();
    action.run();
    writers.forEach((cluster, writer) ->
        await(
            cluster.name() + " to accept writes " + (inHomeRegion ? "in " : "outside ") + REGION,
            () -> isWriting(cluster, writer, inHomeRegion)));
    await("the incident of every cluster", () -> phaseTimes(startedAt).size() == clusters);
    Map<String, Map<String, Double>> phasesByCluster = phaseTimes(startedAt);
    List<Outage> outages = new ArrayList<>();
    writers.forEach((cluster, writer) ->
        outages.add(
            measureOutage(
                cluster,
                writer,
                startNanos,
                inHomeRegion,
                phasesByCluster.getOrDefault(cluster.name(), Map.of()))));
    Event event = new Event(description, outages);
    commandContext.console().print(event.formatLine());
    return event;
  }

  /** Of each cluster that takes writes again, by its newest incident since then. */
  private Map<String, Map<String, Double>> phaseTimes(Instant since) {
    Map<String, Map<String, Double>> phasesByCluster = new HashMap<>();
    for (JsonNode incident : dashboard.client().get("/api/v1/incidents?limit=1000").path("items")) {
      Map<String, Double> incidentPhases = FailoverTrial.phaseTimes(incident);
      if (incidentPhases.containsKey("writable")
          && !Instant.parse(incident.path("started_at").asText()).isBefore(since)) {
        phasesByCluster.putIfAbsent(incident.path("cluster").asText(), incidentPhases);
      }
    }
    return phasesByCluster;
  }

  /** Old primaries are copied anew, many at once: that takes its time. */
  private boolean isSettled() {
    boolean movesEnded =
        dashboard
            .client()
            .get("/api/v1/moves")
            .path("items")
            .valueStream()
            .noneMatch(move -> move.path("ended_at").isNull());
    return movesEnded
        && dashboard.lab().clusters().stream()
            .map(cluster -> dashboard.status(cluster).path("diagnosis").path("kind").asText())
            .allMatch("HEALTHY"::equals);
  }

  private static boolean isWriting(LabCluster cluster, LabWriter writer, boolean inHomeRegion) {
    return writer
        .latest()
        .filter(row -> cluster.node(row.node()).region().equals(REGION) == inHomeRegion)
        .isPresent();
  }

  private static Outage measureOutage(
      LabCluster cluster,
      LabWriter writer,
      long before,
      boolean inHomeRegion,
      Map<String, Double> phases) {
    long recoveredNanos =
        writer.acknowledged().stream()
            .filter(row -> row.nanoTime() - before > 0)
            .filter(row -> cluster.node(row.node()).region().equals(REGION) == inHomeRegion)
            .findFirst()
            .orElseThrow()
            .nanoTime();
    LabNode successor = cluster.node(writer.latest().orElseThrow().node());
    try {
      return new Outage(
          cluster.name(),
          longestGapMs(writer, before, true),
          longestGapMs(writer, before, false),
          (recoveredNanos - before) / 1e6,
          writer.lostRows(successor).size(),
          phases);
    } catch (SQLException e) {
      throw new LauncherException("Cannot ask " + successor.name() + " for its rows", e);
    }
  }

  /**
   * The cluster's own outage ends on another node than it began; whatever else its client waited
   * for came from the neighbours on the same machine.
   */
  private static double longestGapMs(LabWriter writer, long before, boolean changedNode) {
    return writer
            .gapsSince(before - SETTLE_TIME.toNanos() / 2)
            .filter(gap -> gap.changedNode() == changedNode)
            .mapToLong(gap -> gap.length().toNanos())
            .max()
            .orElse(0)
        / 1e6;
  }

  private void requestMove(String action) {
    Answer answer =
        dashboard
            .client()
            .send(
                "POST",
                "/api/v1/regions/" + REGION + "/" + action,
                "{\"reason\": \"a benchmark\"}");
    if (answer.status() >= 300) {
      throw new LauncherException("The request returned " + answer.status() + ": " + answer.body());
    }
    JsonNode move = answer.body().path("move");
    if (move.path("clusters").isEmpty()) {
      throw new LauncherException("Nothing is moved: " + answer.body());
    }
  }

  /** All its hosts lose power at once. */
  private void killRegion() {
    List<CompletableFuture<Void>> kills =
        dashboard.lab().clusters().stream()
            .flatMap(cluster -> cluster.nodes().stream())
            .filter(node -> node.region().equals(REGION))
            .map(node -> CompletableFuture.runAsync(node.server()::killHost))
            .toList();
    kills.forEach(CompletableFuture::join);
  }

  private void await(String description, BooleanSupplier condition) {
    if (!commandContext.await(MAX_DURATION, POLL_INTERVAL, condition)) {
      throw new LauncherException(
          "Timed out after "
              + MAX_DURATION.toMinutes()
              + " minutes waiting for "
              + description
              + ".");
    }
  }
}
