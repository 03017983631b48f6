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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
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
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StateDirectory;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.PolicyForm;

/**
 * Measures evacuation, failback and loss of a region under write load, for {@code ./failover bench
 * region}.
 */
public final class RegionBench {
  private static final String REGION = "eu-central-1";

  /** Where the standbys stand, by turns: two places that testify when the region is lost. */
  private static final List<String> ELSEWHERE = List.of("eu-west-1", "us-east-1");

  /** Many writers share the cores with the servers; an outage is measured to so much. */
  private static final Duration WRITE_EVERY = Duration.ofMillis(25);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(50);

  /** The writers write so long before each event. */
  private static final Duration CALM = Duration.ofSeconds(3);

  private final int clusters;
  private final Duration settle;
  private final CommandContext commandContext;

  private RegionBench(int clusters, Duration settle, CommandContext commandContext) {
    this.clusters = clusters;
    this.settle = settle;
    this.commandContext = commandContext;
  }

  public static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments parsed = CliArguments.parse(arguments, Set.of("clusters", "settle"));
    new RegionBench(
            parsed.count("clusters", 12),
            Duration.ofSeconds(parsed.count("settle", 30)),
            commandContext)
        .measure();
  }

  private void measure() {
    Path directory = StateDirectory.of(commandContext.repository(), "bench");
    StateDirectory.lockAndClear(directory, "A benchmark");
    LabDashboard system =
        LabDashboard.starting(
            LabDashboard.Options.onFreePorts(
                commandContext.repository(), directory, commandContext.variables()),
            commandContext.time());
    ShutdownHook.register("end-bench", system::close);
    CliConsole console = commandContext.console();
    console.step(
        "Starting Failover Dashboard and " + clusters + " clusters of two servers",
        () -> bringUp(system, directory));
    Map<LabCluster, LabWriter> writers = new LinkedHashMap<>();
    system.lab().clusters().forEach(cluster -> writers.put(cluster, writer(cluster)));
    console.step("Warming up", () -> commandContext.pause(settle));
    List<Event> events = new ArrayList<>();
    try {
      events.add(event("evacuated", system, writers, () -> order(system, "evacuate"), false));
      events.add(event("failed back", system, writers, () -> order(system, "return"), true));
      events.add(event(RegionResult.LOST, system, writers, () -> lose(system), false));
    } finally {
      writers.values().forEach(LabWriter::close);
    }
    RegionResult result = new RegionResult(clusters, events);
    Path file = commandContext.repository().resolve("target/bench/region.json");
    ResultFile.write(file, result);
    console.print(result.table());
    console.print("Written to " + file);
    List<String> missed = result.missed();
    if (!missed.isEmpty()) {
      throw new LauncherException(String.join(" ", missed));
    }
  }

  private LabWriter writer(LabCluster cluster) {
    return LabWriter.start(cluster, WRITE_EVERY, TIMEOUT, commandContext.time());
  }

  private void bringUp(LabDashboard system, Path directory) {
    List<LabSpec> specs = new ArrayList<>();
    for (int number = 1; number <= clusters; number++) {
      String name = "c%02d".formatted(number);
      String other = ELSEWHERE.get(number % ELSEWHERE.size());
      specs.add(
          LabSpec.asynchronous(name, directory.resolve(name), REGION, other).withoutProxies());
    }
    system.startLab(specs);
    system.awaitReady();
    system.importInventory(RegionBench::withoutCoolDown);
    system.awaitHealthy();
  }

  /** One event follows the other. */
  private static InventoryForm withoutCoolDown(InventoryForm inventory) {
    PolicyForm policy = PolicyForm.fastest(DemoTopology.CATALOG_MAX_LOSS_BYTES, 0L, 0L);
    return FailoverBench.withPolicy(inventory, policy);
  }

  /**
   * Has it happen, and measures each cluster until it takes writes where it should.
   *
   * @param home whether that is the region; otherwise it is anywhere else
   */
  private Event event(
      String what,
      LabDashboard system,
      Map<LabCluster, LabWriter> writers,
      Runnable happens,
      boolean home) {
    await("every cluster to be healthy again", () -> isCalm(system));
    commandContext.pause(CALM);
    long before = commandContext.time().nanoTime();
    Instant begun = commandContext.time().now();
    happens.run();
    writers.forEach((cluster, writer) ->
        await(
            cluster.name() + " to accept writes " + (home ? "in " : "outside ") + REGION,
            () -> writes(cluster, writer, home)));
    await("the incident of every cluster", () -> phases(system, begun).size() == clusters);
    Map<String, Map<String, Double>> phases = phases(system, begun);
    List<Outage> outages = new ArrayList<>();
    writers.forEach((cluster, writer) ->
        outages.add(
            outage(cluster, writer, before, home, phases.getOrDefault(cluster.name(), Map.of()))));
    Event event = new Event(what, outages);
    commandContext.console().print(event.line());
    return event;
  }

  /** Of each cluster that takes writes again, by its newest incident since then. */
  private static Map<String, Map<String, Double>> phases(LabDashboard system, Instant since) {
    Map<String, Map<String, Double>> phases = new HashMap<>();
    for (JsonNode incident : system.client().get("/api/v1/incidents?limit=1000").path("items")) {
      Map<String, Double> reached = FailoverTrial.phases(incident);
      if (reached.containsKey("writable")
          && !Instant.parse(incident.path("started_at").asText()).isBefore(since)) {
        phases.putIfAbsent(incident.path("cluster").asText(), reached);
      }
    }
    return phases;
  }

  /** Old primaries are copied anew, many at once: that takes its time. */
  private static boolean isCalm(LabDashboard system) {
    boolean ended =
        system
            .client()
            .get("/api/v1/moves")
            .path("items")
            .valueStream()
            .noneMatch(move -> move.path("ended_at").isNull());
    return ended
        && system.lab().clusters().stream()
            .map(cluster -> system.status(cluster).path("diagnosis").path("kind").asText())
            .allMatch("HEALTHY"::equals);
  }

  private static boolean writes(LabCluster cluster, LabWriter writer, boolean home) {
    return writer
        .latest()
        .filter(row -> cluster.node(row.node()).region().equals(REGION) == home)
        .isPresent();
  }

  private static Outage outage(
      LabCluster cluster, LabWriter writer, long before, boolean home, Map<String, Double> phases) {
    long servedAgain =
        writer.acknowledged().stream()
            .filter(row -> row.nanoTime() - before > 0)
            .filter(row -> cluster.node(row.node()).region().equals(REGION) == home)
            .findFirst()
            .orElseThrow()
            .nanoTime();
    LabNode successor = cluster.node(writer.latest().orElseThrow().node());
    try {
      return new Outage(
          cluster.name(),
          longest(writer, before, true),
          longest(writer, before, false),
          (servedAgain - before) / 1e6,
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
  private static double longest(LabWriter writer, long before, boolean changedNode) {
    return writer
            .gapsSince(before - CALM.toNanos() / 2)
            .filter(gap -> gap.changedNode() == changedNode)
            .mapToLong(gap -> gap.length().toNanos())
            .max()
            .orElse(0)
        / 1e6;
  }

  private static void order(LabDashboard system, String what) {
    Answer answer =
        system
            .client()
            .send(
                "POST", "/api/v1/regions/" + REGION + "/" + what, "{\"reason\": \"a benchmark\"}");
    if (answer.status() >= 300) {
      throw new LauncherException("The request returned " + answer.status() + ": " + answer.body());
    }
    JsonNode move = answer.body().path("move");
    if (move.path("clusters").isEmpty()) {
      throw new LauncherException("Nothing is moved: " + answer.body());
    }
  }

  /** All its hosts lose power at once. */
  private static void lose(LabDashboard system) {
    List<CompletableFuture<Void>> kills =
        system.lab().clusters().stream()
            .flatMap(cluster -> cluster.nodes().stream())
            .filter(node -> node.region().equals(REGION))
            .map(node -> CompletableFuture.runAsync(node.server()::killHost))
            .toList();
    kills.forEach(CompletableFuture::join);
  }

  private void await(String what, BooleanSupplier happened) {
    if (!commandContext.await(LIMIT, POLL, happened)) {
      throw new LauncherException(
          "Timed out after " + LIMIT.toMinutes() + " minutes waiting for " + what + ".");
    }
  }
}
