package org.failoverdashboard.bench.campaign;

import static org.failoverdashboard.bench.campaign.Goal.BOUNDED;
import static org.failoverdashboard.bench.campaign.Goal.NODE;
import static org.failoverdashboard.bench.campaign.Goal.REGION;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.campaign.LoadClients.Load;
import org.failoverdashboard.bench.live.ProcessStats;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** Measures commit latency and throughput under the goals node, bounded and region. */
final class GoalComparison {
  private static final String PART = "commits";
  private static final int CLIENTS = 50;
  private static final Load FULL_RATE = new Load(0, 100);
  private static final List<Goal> GOALS = List.of(NODE, BOUNDED, REGION);

  /** For the logins, and for TCP to adapt to a new rate. */
  private static final Duration RAMP_UP = Duration.ofSeconds(2);

  /**
   * @param cpuPercent of one core, for the instance in the primary's site
   */
  private record Sample(
      Goal goal, Load load, Histogram micros, double perSecond, double cpuPercent) {
    double micros(int percentile) {
      return (double) micros.getValueAtPercentile(percentile);
    }
  }

  private final GatedCluster cluster;
  private final CommandContext context;
  private final Load fixedRate;
  private final Duration length;
  private final ProcessStats instance;
  private final List<Sample> samples = new ArrayList<>();

  GoalComparison(GatedCluster cluster, int commitsPerSecond, Duration length) {
    fixedRate = new Load(commitsPerSecond, FULL_RATE.rowBytes());
    this.cluster = cluster;
    this.length = length;
    context = cluster.context();
    instance =
        new ProcessStats(
            Long.parseLong(cluster.gateMember().run("liberty-pid").strip()), context.time());
  }

  /** Each run starts with another goal, so that a drift of the machine favors none. */
  void run(int runs, Measurements measurements) {
    // In production, the gate does not wait for a processor behind the primary's sessions.
    cluster.gateMember().run("set-nice -15");
    cluster.setGoal(BOUNDED);
    measure("warm-up", BOUNDED);
    for (int run = 0; run < runs; run++) {
      for (int i = 0; i < GOALS.size(); i++) {
        Goal goal = GOALS.get((run + i) % GOALS.size());
        cluster.setGoal(goal);
        samples.addAll(measure("run " + (run + 1), goal));
      }
    }
    cluster.gateMember().run("set-nice 0");
    GOALS.forEach(goal -> record(goal, measurements));
    double bounded = total(BOUNDED, fixedRate).micros(50);
    measurements.recordWithLimit(
        PART,
        "median of bounded minus that of node",
        bounded - total(NODE, fixedRate).micros(50),
        "µs",
        1_000);
    measurements.recordWithMinimum(
        PART,
        "median of region over that of bounded",
        total(REGION, fixedRate).micros(50) / bounded,
        "times",
        20);
    measurements.recordWithMinimum(
        PART,
        "throughput of bounded over that of node",
        100 * total(BOUNDED, FULL_RATE).perSecond() / total(NODE, FULL_RATE).perSecond(),
        "%",
        80);
  }

  private List<Sample> measure(String label, Goal goal) {
    cluster.clearRows();
    Sample fixed = measure(goal, fixedRate);
    Sample full = measure(goal, FULL_RATE);
    context
        .console()
        .print(
            String.format(
                Locale.ROOT,
                "%s, goal %s: median %.2f ms and p99 %.2f ms at %.0f commits/s; at most %.0f commits/s",
                label,
                goal.word(),
                fixed.micros(50) / 1e3,
                fixed.micros(99) / 1e3,
                fixed.perSecond(),
                full.perSecond()));
    return List.of(fixed, full);
  }

  private Sample measure(Goal goal, Load load) {
    LoadClients clients = LoadClients.start(cluster.primary(), CLIENTS, load).awaitCommit();
    context.pause(RAMP_UP);
    ProcessStats.Moment start = instance.snapshot();
    context.pause(length);
    double cpuPercent = instance.cpuSince(start);
    long end = context.time().nanoTime();
    Histogram micros = new Histogram(3);
    clients.stop().stream()
        .filter(it -> it.sentNanos() >= start.atNanos() && it.sentNanos() < end)
        .forEach(it -> micros.recordValue(it.latencyNanos() / 1_000));
    if (clients.errors() > 0 || micros.getTotalCount() == 0) {
      throw new LauncherException(
          "Commits failed or stopped under the goal %s. See %s"
              .formatted(goal.word(), cluster.primary().serverLog()));
    }
    return new Sample(
        goal, load, micros, micros.getTotalCount() * 1e9 / (end - start.atNanos()), cpuPercent);
  }

  private void record(Goal goal, Measurements measurements) {
    Sample fixed = total(goal, fixedRate);
    Sample full = total(goal, FULL_RATE);
    String label = goal.word() + ", fixed rate: ";
    if (goal == REGION) {
      measurements.recordValue(PART, label + "commits", fixed.perSecond(), "/s");
    } else {
      // On a machine that cannot keep the rate, the latency is mostly the wait for a processor.
      measurements.recordWithMinimum(
          PART, label + "commits", fixed.perSecond(), "/s", 0.95 * fixedRate.commitsPerSecond());
    }
    measurements.recordValue(PART, label + "median", fixed.micros(50), "µs");
    measurements.recordValue(PART, label + "p99", fixed.micros(99), "µs");
    measurements.recordValue(PART, label + "CPU of the instance", fixed.cpuPercent(), "%");
    label = goal.word() + ", full rate: ";
    measurements.recordValue(PART, label + "commits", full.perSecond(), "/s");
    measurements.recordValue(PART, label + "CPU of the instance", full.cpuPercent(), "%");
  }

  private Sample total(Goal goal, Load load) {
    List<Sample> runs =
        samples.stream().filter(it -> it.goal() == goal && it.load().equals(load)).toList();
    Histogram micros = new Histogram(3);
    runs.forEach(it -> micros.add(it.micros()));
    return new Sample(
        goal,
        load,
        micros,
        runs.stream().mapToDouble(Sample::perSecond).average().orElseThrow(),
        runs.stream().mapToDouble(Sample::cpuPercent).average().orElseThrow());
  }
}
