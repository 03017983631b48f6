package org.failoverdashboard.bench.failover;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.failover.FailoverBenchResult.Run;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.network.RegionLatency;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;

/**
 * Measures failovers for {@code ./failover bench failover}. Each run injects a primary failure
 * under write load and waits for the failover and the rejoin.
 */
public final class FailoverBench {
  static final String[] REGIONS = {"eu-central-1", "us-east-1", "ap-southeast-2"};

  private final FailoverSettings settings;
  private final CommandContext commandContext;

  private FailoverBench(FailoverSettings settings, CommandContext commandContext) {
    this.settings = settings;
    this.commandContext = commandContext;
  }

  public static void run(List<String> arguments, CommandContext commandContext) {
    new FailoverBench(FailoverSettings.parse(arguments), commandContext).runBenchmark();
  }

  private void runBenchmark() {
    Path benchDirectory = BenchSetup.directory(commandContext, "bench", "A benchmark");
    LabDashboard dashboard =
        BenchSetup.dashboard(commandContext, commandContext.repository(), benchDirectory);
    CliConsole console = commandContext.console();
    console.step(
        "Starting Failover Dashboard and three servers", () -> startLab(dashboard, benchDirectory));
    runBenchmark(dashboard);
  }

  private void startLab(LabDashboard dashboard, Path benchDirectory) {
    Path clusterDirectory = benchDirectory.resolve("bench");
    LabSpec spec =
        settings.sync()
            ? LabSpec.synchronous("bench", clusterDirectory, REGIONS)
            : LabSpec.asynchronous("bench", clusterDirectory, REGIONS);
    LabSpec effectiveSpec = settings.proxies() ? spec : spec.withoutProxies();
    dashboard.startLab(
        List.of(
            effectiveSpec.with(settings.server()).walSegmentsOf(settings.walSegmentMegabytes())));
    if (settings.latency()) {
      RegionLatency.apply(firstCluster(dashboard), DemoTopology.INSTANCE_REGION);
    }
    dashboard.startMonitoring(this::withoutCoolDown);
  }

  private void runBenchmark(LabDashboard dashboard) {
    LabCluster cluster = firstCluster(dashboard);
    try (BenchClients clients =
        BenchClients.start(cluster, settings.commitTimeout(), commandContext.time())) {
      // The JIT compiler uses both cores for a while after startup.
      String stepDescription = "Warming up for " + settings.settle().toSeconds() + " s";
      commandContext.console().step(stepDescription, () -> commandContext.pause(settings.settle()));
      for (FailoverScenario scenario : settings.scenarios()) {
        FailoverTrial trial =
            new FailoverTrial(scenario, dashboard, cluster, clients, commandContext);
        reportResult(scenario, runTrials(trial, cluster, scenario));
      }
    }
  }

  private FailoverBenchResult runTrials(
      FailoverTrial trial, LabCluster cluster, FailoverScenario scenario) {
    List<Run> runs = new ArrayList<>();
    for (int runNumber = 1; runNumber <= settings.runs(); runNumber++) {
      Run run = trial.run();
      runs.add(run);
      commandContext.console().print(scenario.label() + " " + run.formatLine(runNumber));
    }
    return new FailoverBenchResult(
        scenario.label(),
        formatOnOff(settings.sync()),
        formatOnOff(settings.latency()),
        formatOnOff(settings.proxies()),
        settings.walSegmentMegabytes(),
        serverVersion(cluster),
        runs);
  }

  private void reportResult(FailoverScenario scenario, FailoverBenchResult result) {
    if (scenario == FailoverScenario.KILL) {
      ResultFile.write(commandContext, "failover", result);
    }
    Path resultFile =
        commandContext.repository().resolve("target/bench/" + settings.resultFileName(scenario));
    ResultFile.write(resultFile, result);
    CliConsole console = commandContext.console();
    console.print("");
    console.print(
        "%d failovers (%s) on PostgreSQL %s, synchronous replication %s, latency between regions %s, proxies %s, WAL segments of %d MiB"
            .formatted(
                settings.runs(),
                result.scenario(),
                result.pg(),
                result.sync(),
                result.latency(),
                result.proxies(),
                result.walSegmentMb()));
    console.print(result.formatTable());
    console.print("Written to " + resultFile);
  }

  /** The runs are only seconds apart. */
  private InventoryForm withoutCoolDown(InventoryForm inventory) {
    Long maxLossBytes = settings.sync() ? null : Long.valueOf(DemoTopology.CATALOG_MAX_LOSS_BYTES);
    // With asynchronous replication, an unresponsive primary is not failed over by default.
    String onUnresponsive = settings.sync() ? null : "fail_over";
    PolicyForm policy =
        PolicyForm.fastest(maxLossBytes, 0L, 0L)
            .with(PolicyField.ON_SILENCE_WITHOUT_QUORUM, onUnresponsive)
            .with(PolicyField.PROFILE, settings.profile().word());
    return DemoTopology.withPolicies(inventory, _ -> policy);
  }

  private static LabCluster firstCluster(LabDashboard dashboard) {
    return dashboard.lab().clusters().getFirst();
  }

  private static String formatOnOff(boolean enabled) {
    return enabled ? "on" : "off";
  }

  static String serverVersion(LabCluster cluster) {
    try (Connection connection = cluster.primary().orElseThrow().server().connect("postgres")) {
      return Sql.one(connection, "SHOW server_version", row -> row.getString(1));
    } catch (SQLException e) {
      throw new LauncherException("Cannot ask the primary for its version: " + e.getMessage(), e);
    }
  }
}
