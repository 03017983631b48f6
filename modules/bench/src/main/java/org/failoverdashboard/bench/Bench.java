package org.failoverdashboard.bench;

import java.util.List;
import org.failoverdashboard.bench.failover.FailoverBench;
import org.failoverdashboard.bench.failover.FloorBench;
import org.failoverdashboard.bench.failover.RegionBench;
import org.failoverdashboard.bench.history.HistoryBench;
import org.failoverdashboard.bench.live.AccessBench;
import org.failoverdashboard.bench.live.AlertsBench;
import org.failoverdashboard.bench.live.LiveBench;
import org.failoverdashboard.bench.live.StartBench;
import org.failoverdashboard.bench.soak.SoakBench;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.Main;

/** The entry point of {@code ./failover bench NAME}. */
public final class Bench {
  private Bench() {}

  public static void main(String[] arguments) {
    Main.carryOut(Bench::run, arguments);
  }

  private static void run(List<String> arguments, Environment environment) {
    String name = arguments.isEmpty() ? "" : arguments.getFirst();
    List<String> options = arguments.stream().skip(1).toList();
    switch (name) {
      case "failover" -> FailoverBench.run(options, environment);
      case "floor" -> FloorBench.run(options, environment);
      case "region" -> RegionBench.run(options, environment);
      case "start" -> StartBench.run(options, environment);
      case "live" -> LiveBench.run(options, environment);
      case "access" -> AccessBench.run(options, environment);
      case "history" -> HistoryBench.run(options, environment);
      case "alerts" -> AlertsBench.run(options, environment);
      case "soak" -> SoakBench.run(options, environment);
      default ->
          throw new LauncherException(
              "There is no benchmark '"
                  + name
                  + "'; there are: failover, floor, region, start, live, access, history, alerts,"
                  + " soak.");
    }
  }
}
