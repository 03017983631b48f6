package org.failoverdashboard.bench.failover;

import static org.failoverdashboard.bench.failover.FailoverBenchResult.formatRow;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.lab.BaselineFailover;
import org.failoverdashboard.lab.BaselineFailover.Moments;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.NameValuePairs;
import org.failoverdashboard.launcher.ShutdownHook;
import picocli.CommandLine.Option;

/**
 * Measures a minimal failover for {@code ./failover bench floor}. It is the baseline for {@code
 * bench failover}, because machines differ tenfold.
 */
public final class BaselineFailoverBench {
  private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  /** Keeps the rejoin's copy from delaying the first commit of another client. */
  private static final Duration REJOIN_DELAY = Duration.ofMillis(300);

  /**
   * As it is written.
   *
   * @param walSegmentMb size of a WAL segment in MiB
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Result(boolean proxies, int walSegmentMb, List<Moments> runs) {}

  private BaselineFailoverBench() {}

  static final class Options {
    @Option(names = "--runs")
    int runs = 20;

    @Option(names = "--wal-segment-mb", converter = BenchOptions.WalSegmentMegabytes.class)
    int walSegmentMb = LabSpec.WAL_SEGMENT_MEGABYTES;

    @Option(names = "--set")
    String set = "";

    @Option(names = "--proxies")
    OnOff proxies = OnOff.OFF;
  }

  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    int runCount = options.runs;
    Path benchDirectory = BenchSetup.directory(commandContext, "bench", "A benchmark");
    LabSpec spec =
        LabSpec.synchronous("bare", benchDirectory.resolve("bare"), FailoverBench.REGIONS)
            .walSegmentsOf(options.walSegmentMb)
            .with(NameValuePairs.parse("--set", options.set));
    LabSpec effectiveSpec = options.proxies == OnOff.ON ? spec : spec.withoutProxies();
    LabCluster cluster = LabCluster.start(effectiveSpec, commandContext.time());
    ShutdownHook.register("end-bench", cluster::close);
    List<Moments> results = new ArrayList<>();
    for (int runNumber = 1; runNumber <= runCount; runNumber++) {
      commandContext.pause(SETTLE_TIME);
      results.add(runOnce(FailoverScenario.KILL, cluster, commandContext));
    }
    Result result =
        new Result(effectiveSpec.proxied(), effectiveSpec.walSegmentMegabytes(), results);
    ResultFile.report(commandContext, "floor", result, formatTable(results));
  }

  /** Replaces the primary after a kill or in a switchover, and rejoins it. */
  static Moments runOnce(
      FailoverScenario scenario, LabCluster cluster, CommandContext commandContext) {
    BaselineFailover baseline = new BaselineFailover(cluster, commandContext.time());
    LabNode formerPrimary = cluster.primary().orElseThrow();
    scenario.prepare(cluster, commandContext.console());
    try {
      Moments moments =
          scenario == FailoverScenario.SWITCHOVER
              ? baseline.switchOver(formerPrimary)
              : baseline.failOver(formerPrimary);
      commandContext.pause(REJOIN_DELAY);
      formerPrimary.server().killHost();
      cluster.rejoin(formerPrimary.name(), cluster.primary().orElseThrow().name());
      return moments;
    } catch (SQLException e) {
      throw new LauncherException("A bare failover failed: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while measuring", e);
    }
  }

  private static String formatTable(List<Moments> results) {
    return results.size()
        + " minimal failovers\n"
        + FailoverBenchResult.TABLE_HEADER
        + formatRow("fault to detected", results, Moments::detected)
        + formatRow("fault to promoted", results, Moments::promoted)
        + formatRow("fault to first commit acknowledged", results, Moments::written);
  }
}
