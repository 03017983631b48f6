package org.failoverdashboard.failover.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;

/**
 * Finds promotable nodes that a load balancer never asks about, from the polls that reach this
 * instance.
 */
public final class LoadBalancerPolls {
  /** Fewer requests, or slower ones, are taken for manual tests. */
  private static final int MIN_POLLS = 4;

  private static final long MAX_INTERVAL_NANOS = Duration.ofSeconds(65).toNanos();
  private static final long MIN_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** Polls need no authentication, so the memory for each cluster is limited. */
  private static final int MAX_SERIES = 1_000;

  private record Target(String client, NodeId node) {}

  /** The polls of one node by one client. The interval follows the longest recent gap. */
  private record Series(long firstNanos, long lastNanos, long intervalNanos, long count) {
    Series next(long now) {
      long gapNanos = now - lastNanos;
      return gapNanos > MAX_INTERVAL_NANOS || (count >= MIN_POLLS && gapNanos > timeoutNanos())
          ? new Series(now, now, 0, 1)
          : new Series(firstNanos, now, Math.max(gapNanos, intervalNanos / 10 * 9), count + 1);
    }

    long timeoutNanos() {
      return Math.max(MIN_TIMEOUT_NANOS, MIN_POLLS * intervalNanos);
    }

    boolean isRegular(long now) {
      return count >= MIN_POLLS
          && lastNanos - firstNanos >= MIN_TIMEOUT_NANOS
          && now - lastNanos < timeoutNanos();
    }

    /** Whether this series went on for a while after the other one ended. */
    boolean outlasts(Series other) {
      return lastNanos - other.lastNanos
          > (other.count < MIN_POLLS ? MAX_INTERVAL_NANOS : other.timeoutNanos());
    }
  }

  private final Map<ClusterId, Map<Target, Series>> clusters = new ConcurrentHashMap<>();
  private final Time time;

  public LoadBalancerPolls(Time time) {
    this.time = time;
  }

  /** Records that a client has asked whether a node is the primary. */
  public void record(ClusterId cluster, NodeId node, String client) {
    long now = time.nanoTime();
    Map<Target, Series> polls = clusters.computeIfAbsent(cluster, _ -> new ConcurrentHashMap<>());
    Target target = new Target(client, node);
    if (polls.size() < MAX_SERIES || polls.containsKey(target)) {
      polls.merge(target, new Series(now, now, 0, 1), (existing, _) -> existing.next(now));
    }
  }

  public List<ClientProblem> problems(Cluster cluster) {
    Map<Target, Series> polls = clusters.get(cluster.id());
    if (polls == null) {
      return List.of();
    }
    long now = time.nanoTime();
    polls.values().removeIf(series -> now - series.lastNanos() > 2 * MAX_INTERVAL_NANOS);
    Map<String, Map<NodeId, Series>> clients = new TreeMap<>();
    polls.forEach((target, series) ->
        clients.computeIfAbsent(target.client(), _ -> new HashMap<>()).put(target.node(), series));
    List<ClientProblem> problems = new ArrayList<>();
    clients.forEach((client, seriesByNode) -> {
      // With keepalived, for example, each host polls only its own node.
      Collection<Map<NodeId, Series>> clientGroup =
          seriesByNode.size() == 1 ? clients.values() : List.of(seriesByNode);
      cluster.nodes().stream()
          .filter(node -> node.promotion() == Promotion.ALLOWED)
          .filter(node ->
              seriesByNode.values().stream()
                  .anyMatch(series ->
                      series.isRegular(now)
                          && clientGroup.stream()
                              .flatMap(it -> Stream.ofNullable(it.get(node.id())))
                              .allMatch(series::outlasts)))
          .forEach(node ->
              problems.add(
                  new ClientProblem(
                      ClientProblem.Cause.LOAD_BALANCER_INCOMPLETE, node.name(), client)));
    });
    return problems;
  }
}
