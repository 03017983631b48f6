package org.failoverdashboard.bench.failover;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.client.OnOff;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.NameValuePairs;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import picocli.CommandLine.Option;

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
  static final class Options {
    @Option(names = "--scenario")
    String scenario = "kill";

    @Option(names = "--latency")
    OnOff latency = OnOff.OFF;

    @Option(names = "--proxies")
    Optional<OnOff> proxies = Optional.empty();

    @Option(names = "--profile")
    String profile = "fastest";

    @Option(names = "--runs")
    int runs = 20;

    @Option(names = "--sync")
    OnOff sync = OnOff.ON;

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(30);

    @Option(names = "--wal-segment-mb", converter = BenchOptions.WalSegmentMegabytes.class)
    int walSegmentMb = LabSpec.WAL_SEGMENT_MEGABYTES;

    @Option(names = "--set")
    String set = "";
  }

  static FailoverSettings parse(List<String> arguments) {
    Options options = BenchOptions.parse(new Options(), arguments);
    List<FailoverScenario> scenarios =
        Stream.of(options.scenario.split(",")).map(FailoverScenario::parse).toList();
    boolean latency = options.latency == OnOff.ON;
    boolean needsProxies = latency || scenarios.stream().anyMatch(FailoverScenario::needsProxies);
    boolean usesProxies = options.proxies.map(OnOff.ON::equals).orElse(needsProxies);
    if (needsProxies && !usesProxies) {
      throw new LauncherException(
          "Latency and partitions are made by proxies: remove --proxies off.");
    }
    TimingProfile profile = TimingProfile.of(options.profile);
    if (profile == null) {
      throw new LauncherException("--profile must be balanced or fastest.");
    }
    return new FailoverSettings(
        options.runs,
        options.sync == OnOff.ON,
        latency,
        usesProxies,
        options.settle,
        scenarios,
        options.walSegmentMb,
        NameValuePairs.parse("--set", options.set),
        profile);
  }

  Duration commitTimeout() {
    return latency ? Duration.ofSeconds(1) : BenchClients.COMMIT_TIMEOUT;
  }

  String resultFileName(FailoverScenario scenario) {
    return "failover-" + scenario.label() + "-" + (sync ? "sync" : "async") + ".json";
  }
}
