package org.failoverdashboard.bench.lag;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.Pgbench;
import org.failoverdashboard.lab.ReplayThrottle;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import picocli.CommandLine.Option;

/**
 * Compares catch-up forecasts with the real time, for {@code ./failover bench lag}. It first checks
 * that a healthy cluster under pgbench gets no lag alert.
 */
public final class LagBench {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration FAULT_DURATION = Duration.ofSeconds(25);
  private static final int TIMEOUT_SECONDS = 180;

  /** The WAL rate is steady only once the table has room for HOT updates. */
  private static final Duration WARM_UP = Duration.ofSeconds(45);

  /** Closer to the end, the polling interval dominates the error. */
  private static final int MIN_REMAINING_SECONDS = 5;

  /** The standard transaction costs replay too little to keep it busy. */
  private static final String PGBENCH_SCRIPT =
      """
      \\set first random(1, 99000)
      update pgbench_accounts set abalance = abalance + 1 where aid between :first and :first + 99;
      """;

  /** The first forecast and the real time, and the errors of all forecasts of the run. */
  record Run(
      String limit,
      String cause,
      double forecastSeconds,
      double realSeconds,
      double medianErrorPercent,
      double worstErrorPercent) {}

  private record Reading(double atSeconds, JsonNode node) {
    JsonNode catchUpMs() {
      return node.at("/lag_analysis/catch_up_ms");
    }

    boolean isLagging() {
      return node.path("lag_ms").asDouble(Double.MAX_VALUE) > POLL_INTERVAL.toMillis();
    }
  }

  private final CommandContext context;
  private final Path benchDirectory;
  private final LabDashboard dashboard;
  private final LabCluster cluster;
  private final LabNode primary;

  private LagBench(CommandContext context) {
    this.context = context;
    benchDirectory = BenchSetup.directory(context, "bench", "A benchmark");
    dashboard =
        LabDashboard.start(
            LabDashboard.Options.onFreePorts(context.repository(), benchDirectory, Map.of()),
            List.of(
                LabSpec.asynchronous(
                        "bench",
                        benchDirectory.resolve("bench"),
                        "eu-central-1",
                        "eu-west-1",
                        "us-east-1")
                    .withPostgresDefaults()),
            UnaryOperator.identity(),
            context.time());
    ShutdownHook.register("end-bench", dashboard::close);
    cluster = dashboard.lab().clusters().getFirst();
    primary = cluster.nodes().getFirst();
  }

  static final class Options {
    @Option(names = "--runs")
    int runs = 3;

    @Option(names = "--seconds")
    int seconds = 90;

    @Option(names = "--replay-percent")
    int replayPercent = 8;
  }

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    int runCount = options.runs;
    int durationSeconds = options.seconds;
    double replayShare = options.replayPercent / 100.0;
    context.console().print("Starting Failover Dashboard and three servers");
    LagBench bench = new LagBench(context);
    Pgbench.initialize(bench.primary);
    bench.checkHealthy(durationSeconds);
    try {
      ResultFile.write(context, "lag", bench.measureRuns(runCount, replayShare));
    } catch (IOException e) {
      throw new LauncherException("The benchmark failed: " + e.getMessage(), e);
    }
  }

  private void checkHealthy(int seconds) {
    try (Pgbench load = Pgbench.start(primary, "-c4", "-N")) {
      for (int second = 0; second < seconds; second++) {
        context.pause(Duration.ofSeconds(1));
        JsonNode alerts = dashboard.client().get("/api/v1/alerts");
        if (alerts.findValuesAsText("kind").contains("lag")) {
          throw new LauncherException("A healthy cluster got a lag alert: " + alerts);
        }
      }
      load.requireRunning();
    }
    context
        .console()
        .print(
            "No lag alert in %d s and %d pgbench transactions"
                .formatted(
                    seconds, SqlClient.on(primary).number("select count(*) from pgbench_history")));
  }

  private List<Run> measureRuns(int runs, double replayShare) throws IOException {
    Path pgbenchScript = Files.writeString(benchDirectory.resolve("load.sql"), PGBENCH_SCRIPT);
    ProcessUser.detect().chown(pgbenchScript);
    LabNode slowReplayNode = cluster.nodes().get(1);
    LabNode slowNetworkNode = cluster.nodes().get(2);
    List<Run> results = new ArrayList<>();
    try (Pgbench load = Pgbench.start(primary, "-R200", "-f" + pgbenchScript);
        ReplayThrottle throttle = new ReplayThrottle(slowReplayNode, 1)) {
      context.pause(WARM_UP);
      for (int run = 0; run < runs; run++) {
        long startWalPosition = walPosition();
        throttle.setShare(0);
        primary.replicationProxy().fault(slowNetworkNode.name(), LinkFault.throttled(512 << 10));
        context.pause(FAULT_DURATION);
        long walRate = (walPosition() - startWalPosition) / FAULT_DURATION.toSeconds();
        throttle.setShare(replayShare);
        primary
            .replicationProxy()
            .fault(slowNetworkNode.name(), LinkFault.throttled(walRate * 7 / 4));
        Map<LabNode, List<Reading>> readingsByStandby =
            awaitCatchUp(List.of(slowReplayNode, slowNetworkNode));
        load.requireRunning();
        readingsByStandby.forEach((node, series) ->
            results.add(evaluate(node.equals(slowReplayNode) ? "replay" : "network", series)));
      }
    }
    return results;
  }

  private long walPosition() {
    return SqlClient.on(primary).number("select pg_current_wal_lsn() - '0/0'");
  }

  private Map<LabNode, List<Reading>> awaitCatchUp(List<LabNode> standbys) {
    Map<LabNode, List<Reading>> readingsByStandby = new HashMap<>();
    List<LabNode> laggingStandbys = new ArrayList<>(standbys);
    long startNanos = context.time().nanoTime();
    while (!laggingStandbys.isEmpty()) {
      JsonNode nodes = dashboard.status(cluster).path("nodes");
      double elapsedSeconds = (context.time().nanoTime() - startNanos) / 1e9;
      if (elapsedSeconds > TIMEOUT_SECONDS) {
        throw new LauncherException("A standby did not catch up. Raise --replay-percent.");
      }
      for (JsonNode node : nodes) {
        LabNode standby = cluster.node(node.path("name").asText());
        Reading reading = new Reading(elapsedSeconds, node);
        if (laggingStandbys.contains(standby)) {
          readingsByStandby.computeIfAbsent(standby, _ -> new ArrayList<>()).add(reading);
        }
        if (!reading.isLagging()) {
          laggingStandbys.remove(standby);
        }
      }
      context.pause(POLL_INTERVAL);
    }
    return readingsByStandby;
  }

  private Run evaluate(String limit, List<Reading> readings) {
    double end = readings.getLast().atSeconds();
    List<Reading> forecasts =
        readings.stream()
            .filter(
                it -> it.catchUpMs().isNumber() && end - it.atSeconds() >= MIN_REMAINING_SECONDS)
            .toList();
    if (forecasts.isEmpty()) {
      throw new LauncherException(
          "The standby limited by %s caught up in %.0f s without a forecast. Lower --replay-percent."
              .formatted(limit, end));
    }
    double[] errorPercents =
        forecasts.stream()
            .mapToDouble(
                it -> 100 * Math.abs(it.catchUpMs().asDouble() / 1e3 / (end - it.atSeconds()) - 1))
            .sorted()
            .toArray();
    Reading firstForecast = forecasts.getFirst();
    Run run =
        new Run(
            limit,
            firstForecast.node().at("/lag_analysis/cause").asText(),
            firstForecast.catchUpMs().asDouble() / 1e3,
            end - firstForecast.atSeconds(),
            errorPercents[errorPercents.length / 2],
            errorPercents[errorPercents.length - 1]);
    context
        .console()
        .print(
            "%s (%s): first forecast %.1f s, real %.1f s; median error %.0f%%, worst %.0f%%"
                .formatted(
                    limit,
                    run.cause(),
                    run.forecastSeconds(),
                    run.realSeconds(),
                    run.medianErrorPercent(),
                    run.worstErrorPercent()));
    return run;
  }
}
