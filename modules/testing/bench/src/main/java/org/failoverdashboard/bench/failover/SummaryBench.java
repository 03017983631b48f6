package org.failoverdashboard.bench.failover;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.failover.SummaryResult.Row;
import org.failoverdashboard.bench.failover.SummaryResult.Run;
import org.failoverdashboard.bench.live.LauncherProcess;
import org.failoverdashboard.lab.BaselineFailover;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.writers.AcknowledgedCommit;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.NameValuePairs;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import picocli.CommandLine.Option;

/**
 * Implements {@code ./failover bench summary}: every scenario under both timing profiles, on
 * default PostgreSQL settings. The floor and the profiles take turns, so that a change in the
 * machine's speed affects all of them.
 */
public final class SummaryBench {
  private static final String[] REGIONS = {"eu-central-1", "us-east-1", "ap-southeast-2"};

  /** Keeps the rejoin's copy from delaying the first commit of another client. */
  private static final Duration REJOIN_DELAY = Duration.ofMillis(300);

  private final CommandContext context;
  private final LabDashboard dashboard;
  private final LabCluster unmonitored;

  private SummaryBench(CommandContext context, LabDashboard dashboard, LabCluster unmonitored) {
    this.context = context;
    this.dashboard = dashboard;
    this.unmonitored = unmonitored;
  }

  static final class Options {
    @Option(names = "--runs")
    int runs = 11;

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(20);

    @Option(names = "--set")
    String set = "";

    @Option(names = "--checkout")
    Optional<String> checkout = Optional.empty();

    @Option(names = "--scenario", split = ",", defaultValue = "kill,switchover,hang,partition")
    List<FailoverScenario> scenarios = new ArrayList<>();
  }

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    Map<String, String> settings = NameValuePairs.parse("--set", options.set);
    Path checkout =
        LauncherProcess.checkout(options.checkout.orElse(context.repository().toString()));
    SummaryBench bench =
        context
            .console()
            .stepWithResult(
                "Starting Failover Dashboard and three clusters",
                () -> start(context, checkout, settings));
    context.console().step("Warming up", () -> context.pause(options.settle));
    List<Row> rows = new ArrayList<>();
    for (FailoverScenario scenario : options.scenarios) {
      rows.addAll(bench.measureScenario(scenario, options.runs));
    }
    String version =
        SqlClient.on(bench.unmonitored.primary().orElseThrow()).text("show server_version");
    bench.report(new SummaryResult(version, settings, rows));
  }

  private static SummaryBench start(
      CommandContext context, Path checkout, Map<String, String> settings) {
    Path benchDirectory = BenchSetup.directory(context, "bench", "A benchmark");
    Function<String, LabSpec> spec =
        name ->
            LabSpec.synchronous(name, benchDirectory.resolve(name), REGIONS)
                .withPostgresDefaults()
                .with(settings);
    var options = LabDashboard.Options.onFreePorts(checkout, benchDirectory, context.variables());
    LabDashboard dashboard = LabDashboard.starting(options, context.time());
    ShutdownHook.register("end-bench", dashboard::close);
    dashboard.startLab(List.of(spec.apply("direct").withoutProxies(), spec.apply("proxied")));
    LabCluster unmonitored = LabCluster.start(spec.apply("floor").withoutProxies(), context.time());
    ShutdownHook.register("end-floor", unmonitored::close);
    dashboard.awaitReady();
    SummaryBench bench = new SummaryBench(context, dashboard, unmonitored);
    bench.useProfile(TimingProfile.BALANCED);
    return bench;
  }

  /** A timeout dominates a hang or partition, so these have no floor and need fewer runs. */
  private List<Row> measureScenario(FailoverScenario scenario, int runs) {
    boolean hasBaseline =
        scenario != FailoverScenario.HANG && scenario != FailoverScenario.PARTITION;
    int roundCount = hasBaseline ? runs : Math.ceilDiv(runs, 3);
    List<Double> baselineMs = new ArrayList<>();
    Map<TimingProfile, List<Run>> runsByProfile = new EnumMap<>(TimingProfile.class);
    for (int round = 1; round <= roundCount; round++) {
      if (hasBaseline) {
        baselineMs.add(measureBaseline(scenario));
      }
      for (TimingProfile profile : TimingProfile.values()) {
        Run run = measureOnce(scenario, profile);
        runsByProfile.computeIfAbsent(profile, _ -> new ArrayList<>()).add(run);
        context
            .console()
            .print(
                "%s, %s, run %d of %d: %.0f ms"
                    .formatted(scenario.label(), profile.word(), round, roundCount, run.rtoMs()));
      }
    }
    return runsByProfile.entrySet().stream()
        .map(
            entry -> new Row(scenario.label(), entry.getKey().word(), entry.getValue(), baselineMs))
        .toList();
  }

  private Run measureOnce(FailoverScenario scenario, TimingProfile profile) {
    useProfile(profile);
    List<LabCluster> clusters = dashboard.lab().clusters();
    LabCluster cluster = scenario.needsProxies() ? clusters.getLast() : clusters.getFirst();
    try (BenchClients clients = BenchClients.start(cluster, context.time())) {
      return new FailoverTrial(scenario, dashboard, cluster, clients, context).run();
    }
  }

  /** Returns the outage that the same clients see when the bare procedure replaces the primary. */
  private double measureBaseline(FailoverScenario scenario) {
    try (BenchClients clients = BenchClients.start(unmonitored, context.time())) {
      context.pause(FailoverTrial.SETTLE_TIME);
      replaceUnmonitoredPrimary(scenario);
      List<AcknowledgedCommit> commits = clients.writer().acknowledged();
      for (int i = 1; i < commits.size(); i++) {
        if (!commits.get(i).node().equals(commits.get(i - 1).node())) {
          return (commits.get(i).nanoTime() - commits.get(i - 1).nanoTime()) / 1e6;
        }
      }
      throw new LauncherException(
          "The client did not reach the new primary of the floor cluster. Run the benchmark again on an idle machine.");
    }
  }

  /** Replaces the primary after a kill or in a switchover, and rejoins it. */
  private void replaceUnmonitoredPrimary(FailoverScenario scenario) {
    BaselineFailover baseline = new BaselineFailover(unmonitored, context.time());
    LabNode formerPrimary = unmonitored.primary().orElseThrow();
    scenario.prepare(unmonitored, context.console());
    try {
      if (scenario == FailoverScenario.SWITCHOVER) {
        baseline.switchOver(formerPrimary);
      } else {
        baseline.failOver(formerPrimary);
      }
    } catch (SQLException e) {
      throw new LauncherException("A bare failover failed: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while measuring", e);
    }
    context.pause(REJOIN_DELAY);
    formerPrimary.server().killHost();
    unmonitored.rejoin(formerPrimary.name(), unmonitored.primary().orElseThrow().name());
  }

  private void useProfile(TimingProfile profile) {
    PolicyForm policy = PolicyForm.fastest(null, 0L, 0L).with(PolicyField.PROFILE, profile.word());
    dashboard.importInventory(inventory -> DemoTopology.withPolicies(inventory, _ -> policy));
    dashboard.awaitHealthy();
  }

  private void report(SummaryResult result) {
    Path file = ResultFile.write(context, "summary", result);
    context
        .console()
        .print(
            "%nWrite outage on PostgreSQL %s with default settings%s, three nodes, ANY 1%n%n%s"
                .formatted(
                    result.pg(),
                    result.settings().isEmpty() ? "" : " except " + result.settings(),
                    result.formatTable()));
    if (result.lostRows() > 0 || result.lateCommits() > 0) {
      throw new LauncherException(
          "%d acknowledged rows were lost, and a second writer acknowledged %d. See %s"
              .formatted(result.lostRows(), result.lateCommits(), file));
    }
    context
        .console()
        .print("No acknowledged row was lost, and no cluster had two writers. Written to " + file);
  }
}
