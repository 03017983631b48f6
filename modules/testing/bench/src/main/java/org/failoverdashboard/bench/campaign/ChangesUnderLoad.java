package org.failoverdashboard.bench.campaign;

import static org.failoverdashboard.bench.campaign.Goal.BOUNDED;
import static org.failoverdashboard.bench.campaign.Goal.NODE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.campaign.LoadClients.Load;

/** Measures what clients notice when the goal or the limit changes, or when instances stop. */
final class ChangesUnderLoad {
  private static final String PART = "changes";
  private static final int CLIENTS = 10;
  private static final Load LOAD = new Load(200, 1_000);

  /** Longer than the lease, and than the timeout of the gate's WAL sender. */
  private static final Duration FAULT_DURATION = Duration.ofSeconds(6);

  private final GatedCluster cluster;
  private final Measurements measurements;
  private final List<Host> members;
  private final List<String> failures = new ArrayList<>();

  ChangesUnderLoad(GatedCluster cluster, Measurements measurements) {
    this.cluster = cluster;
    this.measurements = measurements;
    members = cluster.installation().members();
  }

  /** Returns a description of each change that lost a row or failed a commit. */
  List<String> run() {
    cluster.setGoal(NODE);
    measure("goal turned on", () -> cluster.setGoal(BOUNDED));
    measure("limit lowered", () -> cluster.setGoal(BOUNDED, GatedCluster.LIMIT_BYTES / 4));
    measure("limit raised", () -> cluster.setGoal(BOUNDED));
    measure("all instances frozen", () -> interruptAll("STOP", "signal-instance CONT"));
    measure("all instances killed", () -> interruptAll("KILL", "start"));
    measure("instances restarted in turn", () -> members.forEach(this::restart));
    measure("goal turned off", () -> cluster.setGoal(NODE));
    return List.copyOf(failures);
  }

  private void interruptAll(String signal, String recovery) {
    Workers.inParallel(members, member -> member.run("signal-instance", signal));
    cluster.context().pause(FAULT_DURATION);
    Workers.inParallel(members, member -> member.run(recovery));
    cluster.requireReady();
  }

  private void restart(Host member) {
    member.run("stop-instance");
    member.run("start");
    cluster.requireReady();
  }

  private void measure(String change, Runnable action) {
    cluster.clearRows();
    LoadClients clients = LoadClients.start(cluster.primary(), CLIENTS, LOAD).awaitCommit();
    long start = cluster.context().time().nanoTime();
    action.run();
    // The leader may finish a change after the primary shows it.
    cluster.context().pause(Duration.ofSeconds(3));
    long seconds = Duration.ofNanos(cluster.context().time().nanoTime() - start).toSeconds();
    List<Commit> commits = clients.stop();
    Set<Long> stored = cluster.storedIds();
    long lost = commits.stream().filter(it -> !stored.contains(it.id())).count();
    double slowestMillis =
        commits.stream().mapToLong(Commit::latencyNanos).max().orElseThrow() / 1e6;
    measurements.recordWithLimit(PART, change + ": slowest commit", slowestMillis, "ms", 1_000);
    measurements.expectZero(PART, change + ": lost rows", lost);
    String summary =
        "%s (%d s): %d commits, the slowest in %.0f ms; %d failed or never returned; %d rows lost"
            .formatted(change, seconds, commits.size(), slowestMillis, clients.errors(), lost);
    cluster.context().console().print(summary);
    if (lost > 0 || clients.errors() > 0) {
      failures.add(summary);
    }
  }
}
