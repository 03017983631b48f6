package org.failoverdashboard.failover.internal.hooks;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Runs the fence test command in the background, on every instance, because any may lead. */
final class FenceTester {

  private static final Duration SUCCESS_INTERVAL = Duration.ofMinutes(10);
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);
  private static final int CONCURRENCY = 4;

  private record Outcome(long dueNanos, @Nullable String error) {}

  private record Target(String cluster, Node node) {}

  private final HookSettings settings;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<Target, Outcome> outcomes = new ConcurrentHashMap<>();
  private final Set<Target> runningTargets = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  FenceTester(HookSettings settings, ThreadFactory threads, Time time) {
    this.settings = settings;
    this.threads = threads;
    this.time = time;
  }

  /** Starts the most overdue tests without waiting. An edited node counts as untested. */
  void startDueTests(List<Cluster> clusters) {
    Set<Target> targets = clusters.stream().flatMap(this::testTargets).collect(Collectors.toSet());
    outcomes.keySet().retainAll(targets);
    long now = time.nanoTime();
    targets.stream()
        .filter(target -> !runningTargets.contains(target))
        .map(target ->
            Map.entry(
                target,
                outcomes.computeIfAbsent(target, _ -> new Outcome(now, null)).dueNanos() - now))
        .filter(targetDelay -> targetDelay.getValue() <= 0)
        .sorted(Map.Entry.comparingByValue())
        .limit(Math.max(0, CONCURRENCY - runningTargets.size()))
        .forEach(dueTarget -> startTest(dueTarget.getKey()));
  }

  Stream<String> errors(Cluster cluster) {
    return testTargets(cluster)
        .flatMap(target -> Stream.ofNullable(outcomes.get(target)))
        .flatMap(outcome -> Stream.ofNullable(outcome.error()));
  }

  void stop() {
    stopped = true;
  }

  private Stream<Target> testTargets(Cluster cluster) {
    return cluster.nodes().size() > 1 && settings.has(Hook.FENCE_TEST, cluster.name())
        ? cluster.nodes().stream()
            .filter(node -> !node.maintenance())
            .map(node -> new Target(cluster.name(), node))
        : Stream.empty();
  }

  private void startTest(Target target) {
    runningTargets.add(target);
    Thread thread = threads.newThread(() -> runTest(target));
    thread.setName("fence-test-" + target.node().name());
    thread.start();
  }

  private void runTest(Target target) {
    Map<String, String> hookVariables = new HashMap<>(Hook.values("node", target.node()));
    hookVariables.put("cluster", target.cluster());
    try {
      CommandRunner.Result result =
          CommandRunner.run(
              settings.arguments(Hook.FENCE_TEST, target.cluster(), hookVariables),
              settings.timeout(Hook.FENCE_TEST, target.cluster()),
              () -> !stopped,
              time);
      outcomes.put(
          target,
          result.succeeded()
              ? new Outcome(time.nanoTime() + SUCCESS_INTERVAL.toNanos(), null)
              : new Outcome(
                  time.nanoTime() + RETRY_INTERVAL.toNanos(),
                  "the fence test command for " + target.node().name() + " " + result.summary()));
    } catch (InterruptedException shutdown) {
      Thread.currentThread().interrupt();
    } finally {
      runningTargets.remove(target);
    }
  }
}
