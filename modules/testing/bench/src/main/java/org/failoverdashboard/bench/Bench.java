package org.failoverdashboard.bench;

import java.util.List;
import org.failoverdashboard.bench.campaign.CampaignBench;
import org.failoverdashboard.bench.campaign.LossLimitBench;
import org.failoverdashboard.bench.failover.SummaryBench;
import org.failoverdashboard.bench.history.HistoryBench;
import org.failoverdashboard.bench.live.IdleBench;
import org.failoverdashboard.bench.live.LiveBench;
import org.failoverdashboard.bench.regions.ManyPrimariesBench;
import org.failoverdashboard.bench.regions.ThreeRegionsBench;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.Main;

/** The entry point of {@code ./failover bench NAME}. */
public final class Bench {
  private Bench() {}

  public static void main(String[] arguments) {
    Main.runAndExit(Bench::runBenchmark, arguments);
  }

  private static void runBenchmark(List<String> arguments, CommandContext commandContext) {
    String benchmarkName = arguments.isEmpty() ? "" : arguments.getFirst();
    List<String> options = arguments.stream().skip(1).toList();
    switch (benchmarkName) {
      case "summary" -> SummaryBench.run(options, commandContext);
      case "three-regions" -> ThreeRegionsBench.run(options, commandContext);
      case "campaign" -> CampaignBench.run(options, commandContext);
      case "loss-limit" -> LossLimitBench.run(options, commandContext);
      case "many-primaries" -> ManyPrimariesBench.run(options, commandContext);
      case "idle" -> IdleBench.run(options, commandContext);
      case "live" -> LiveBench.run(options, commandContext);
      case "history" -> HistoryBench.run(options, commandContext);
      default ->
          throw new LauncherException(
              "There is no benchmark '"
                  + benchmarkName
                  + "'. Run ./failover bench --help to list them.");
    }
  }
}
