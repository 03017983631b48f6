package org.failoverdashboard.bench;

import java.util.List;
import org.failoverdashboard.bench.campaign.CampaignBench;
import org.failoverdashboard.bench.failover.BaselineFailoverBench;
import org.failoverdashboard.bench.failover.ClientsBench;
import org.failoverdashboard.bench.failover.FailoverBench;
import org.failoverdashboard.bench.failover.RegionBench;
import org.failoverdashboard.bench.failover.SummaryBench;
import org.failoverdashboard.bench.history.HistoryBench;
import org.failoverdashboard.bench.lag.LagBench;
import org.failoverdashboard.bench.live.AccessBench;
import org.failoverdashboard.bench.live.AlertsBench;
import org.failoverdashboard.bench.live.IdleBench;
import org.failoverdashboard.bench.live.LiveBench;
import org.failoverdashboard.bench.live.StartBench;
import org.failoverdashboard.bench.regions.GroupBench;
import org.failoverdashboard.bench.regions.ManyPrimariesBench;
import org.failoverdashboard.bench.regions.SwitchoverBench;
import org.failoverdashboard.bench.regions.ThreeRegionsBench;
import org.failoverdashboard.bench.soak.SoakBench;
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
      case "failover" -> FailoverBench.run(options, commandContext);
      case "clients" -> ClientsBench.run(options, commandContext);
      case "floor" -> BaselineFailoverBench.run(options, commandContext);
      case "region" -> RegionBench.run(options, commandContext);
      case "three-regions" -> ThreeRegionsBench.run(options, commandContext);
      case "campaign" -> CampaignBench.run(options, commandContext);
      case "group" -> GroupBench.run(options, commandContext);
      case "many-primaries" -> ManyPrimariesBench.run(options, commandContext);
      case "switchover" -> SwitchoverBench.run(options, commandContext);
      case "start" -> StartBench.run(options, commandContext);
      case "idle" -> IdleBench.run(options, commandContext);
      case "live" -> LiveBench.run(options, commandContext);
      case "access" -> AccessBench.run(options, commandContext);
      case "history" -> HistoryBench.run(options, commandContext);
      case "alerts" -> AlertsBench.run(options, commandContext);
      case "lag" -> LagBench.run(options, commandContext);
      case "soak" -> SoakBench.run(options, commandContext);
      default ->
          throw new LauncherException(
              "There is no benchmark '"
                  + benchmarkName
                  + "'; there are: summary, failover, clients, floor, region, start, idle, live, access, history, alerts,"
                  + " lag, soak, three-regions, group, campaign, many-primaries, switchover.");
    }
  }
}
