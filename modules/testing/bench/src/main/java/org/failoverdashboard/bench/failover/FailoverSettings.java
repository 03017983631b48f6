package org.failoverdashboard.bench.failover;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.policy.TimingProfile;

/**
 * The options of {@code bench failover}.
 *
 * @param proxies whether connections pass through fault proxies, which cost CPU time
 * @param settle the warm-up time after startup
 * @param server PostgreSQL settings that override the lab's
 */
record FailoverSettings(
    int runs,
    boolean sync,
    boolean latency,
    boolean proxies,
    Duration settle,
    List<FailoverScenario> scenarios,
    int walSegmentMegabytes,
    Map<String, String> server,
    TimingProfile profile) {
  private static final Set<String> OPTIONS =
      Set.of(
          "runs",
          "profile",
          "sync",
          "latency",
          "proxies",
          "settle",
          "scenario",
          "set",
          "wal-segment-mb");

  static FailoverSettings parse(List<String> arguments) {
    CliArguments options = CliArguments.parse(arguments, OPTIONS);
    List<FailoverScenario> scenarios =
        Stream.of(options.option("scenario", "kill").split(","))
            .map(FailoverScenario::parse)
            .toList();
    boolean latency = options.isOn("latency", false);
    boolean needsProxies = latency || scenarios.stream().anyMatch(FailoverScenario::needsProxies);
    boolean usesProxies = options.isOn("proxies", needsProxies);
    if (needsProxies && !usesProxies) {
      throw new LauncherException(
          "Latency and partitions are made by proxies: remove --proxies off.");
    }
    TimingProfile profile = TimingProfile.of(options.option("profile", "fastest"));
    if (profile == null) {
      throw new LauncherException("--profile must be balanced or fastest.");
    }
    return new FailoverSettings(
        options.count("runs", 20),
        options.isOn("sync", true),
        latency,
        usesProxies,
        options.seconds("settle", 30),
        scenarios,
        options.walSegment(LabSpec.WAL_SEGMENT_MEGABYTES),
        options.settings("set"),
        profile);
  }

  Duration commitTimeout() {
    return latency ? Duration.ofSeconds(1) : BenchClients.COMMIT_TIMEOUT;
  }

  String resultFileName(FailoverScenario scenario) {
    return "failover-" + scenario.label() + "-" + (sync ? "sync" : "async") + ".json";
  }
}
