package org.failoverdashboard.bench.regions;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.regions.ThreeRegionsBench.Options;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * An instance in region 1 moves a synchronous primary from region 2 to region 3. It fails on a lost
 * row, a second writer or a switchover that does not complete.
 */
record SwitchoverScenarios(
    ReferenceDeployment deployment, ClusterClients clients, CommandContext context) {
  /** In this order, because archiving stays on, and a rewind copies the WAL of all earlier runs. */
  static final List<String> SCENARIOS = List.of("rewind", "clean-stop", "archiving");

  private static final String SWITCHOVER_PATH = "/api/v1/clusters/cluster2/switchover";

  /** Lets TCP forget the congestion window that filled the segment. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(5);

  /**
   * All times are in seconds.
   *
   * @param gap the client's longest wait from the request on, including the preparation
   * @param reported the outage in the operation's result
   * @param total from the request to the end of the operation
   */
  record Run(double gap, double predicted, double reported, double total) {}

  static void run(Options options, ReferenceDeployment deployment, CommandContext context) {
    ReferenceDeployment.REGIONS.forEach(region -> deployment.run("use-cubic", region));
    BareOperations bare = new BareOperations(deployment, context);
    List<Double> floors =
        Stream.generate(() -> bare.switchover(options.delays())).limit(options.runs).toList();
    deployment.startSingleInstance(2);
    try (ClusterClients clients = new ClusterClients(2, deployment, context.time())) {
      new SwitchoverScenarios(deployment, clients, context)
          .measure(SCENARIOS.stream().filter(options.scenarios()::contains).toList(), floors);
    }
  }

  private void measure(List<String> scenarios, List<Double> floors) {
    Map<String, List<Run>> results = new LinkedHashMap<>();
    StringBuilder table =
        new StringBuilder(
            "| scenario | median gap, s | worst, s | floor, s | predicted, s | reported, s | whole operation, s |\n|---|---|---|---|---|---|---|\n");
    for (String scenario : scenarios) {
      if (scenario.equals("archiving")) {
        enableArchiving();
      }
      List<Run> runs =
          IntStream.rangeClosed(1, floors.size())
              .mapToObj(number -> measure(scenario, number))
              .toList();
      results.put(scenario, runs);
      table.append(
          String.format(
              Locale.ROOT,
              "| %s | %.2f | %.2f | %.2f | %.2f | %.2f | %.1f |%n",
              scenario,
              median(runs, Run::gap),
              runs.stream().mapToDouble(Run::gap).max().orElseThrow(),
              median(floors, it -> it),
              median(runs, Run::predicted),
              median(runs, Run::reported),
              median(runs, Run::total)));
    }
    ResultFile.report(
        context, "switchover", Map.of("floor_seconds", floors, "runs", results), table.toString());
  }

  /** The setting takes effect when a node restarts for its rejoin. */
  private void enableArchiving() {
    returnToRegionTwo();
    ReferenceDeployment.REGIONS.forEach(region -> deployment.run("enable-archiving", region));
    switchOver(3);
  }

  private Run measure(String scenario, int number) {
    returnToRegionTwo();
    clients.fillHalfOfSegment();
    context.pause(SETTLE_TIME);
    deployment.run(scenario.equals("rewind") ? "forbid-stop" : "allow-stop", 2);
    Run run = switchOver(3);
    deployment.run("allow-stop", 2);
    deployment.saveEvents(scenario + "-" + number);
    context
        .console()
        .print(String.format(Locale.ROOT, "%s %d: %.2f s", scenario, number, run.gap()));
    return run;
  }

  private void returnToRegionTwo() {
    deployment.await("both standbys to stream", clients::hasTwoStandbys);
    if (clients.primaryRegion() != 2) {
      switchOver(2);
    }
  }

  /** Returns when the former primary has rejoined. */
  private Run switchOver(int region) {
    DashboardClient instance = deployment.firstInstance();
    String request = "{\"target\": \"region" + region + "\", \"reason\": \"benchmark\"";
    deployment.await(
        "a possible switchover",
        () ->
            instance
                .send("POST", SWITCHOVER_PATH, request + ", \"dry_run\": true}")
                .body()
                .path("outcome")
                .asText()
                .equals("SWITCH_OVER"));
    long start = context.time().nanoTime();
    String path =
        "/api/v1/operations/"
            + instance
                .send("POST", SWITCHOVER_PATH, request + "}")
                .body()
                .at("/operation/id")
                .asText();
    deployment.await("the end of the switchover", () -> instance.get(path).hasNonNull("ended_at"));
    double total = (context.time().nanoTime() - start) / 1e9;
    if (!instance.get(path).path("state").asText().equals("COMPLETED")) {
      throw new LauncherException(
          "The switchover did not complete: " + instance.get(path).path("outcome").asText());
    }
    deployment.await(
        "the former primary to rejoin",
        () -> clients.primaryRegion() == region && clients.hasTwoStandbys());
    clients.verify();
    JsonNode operation = instance.get(path);
    return new Run(
        ClusterClients.longestGapSeconds(clients.commits(), start),
        operation.path("expected_outage_ms").asLong() / 1e3,
        operation.path("outage_ms").asLong() / 1e3,
        total);
  }

  private static <T> double median(List<T> values, ToDoubleFunction<T> figure) {
    double[] sorted = values.stream().mapToDouble(figure).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
