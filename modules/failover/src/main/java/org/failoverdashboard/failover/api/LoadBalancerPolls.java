package org.failoverdashboard.failover.api;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.dependents.PollSurvey;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.jspecify.annotations.Nullable;

/** Compares the nodes that load balancers ask about with the inventory. */
public final class LoadBalancerPolls {
  /** Fewer requests, or slower ones, are taken for manual tests. */
  private static final int MIN_POLLS = 4;

  private static final long MAX_INTERVAL_NANOS = Duration.ofSeconds(65).toNanos();
  private static final long MIN_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** Polls need no authentication, so the memory for each cluster is limited. */
  private static final int MAX_SERIES = 1_000;

  private static final int MAX_UNKNOWN_NODES = 5;

  /** A reload or a short stall must not make a load balancer count as lost. */
  private static final long MIN_LOSS_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  /** Repeated requests about one node may come from a script that waits for it. */
  private static final Duration SINGLE_NODE_PROBATION = Duration.ofMinutes(10);

  /** A question of whether a node is the primary. The cluster or the node may have been deleted. */
  public record Poll(String cluster, String node, String client) {}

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

  private final Map<String, Map<Poll, Series>> clusters = new ConcurrentHashMap<>();
  private final Set<Poll> unshared = ConcurrentHashMap.newKeySet();
  private volatile boolean complete = true;
  private volatile @Nullable Long completeSinceNanos;
  private final Time time;

  public LoadBalancerPolls(Time time) {
    this.time = time;
  }

  /** Records a poll that reached this instance. */
  public void record(Poll poll) {
    if (merge(poll)) {
      unshared.add(poll);
    }
  }

  /** Records a poll that reached any instance. Returns false if the cluster's limit is reached. */
  public boolean merge(Poll poll) {
    long now = time.nanoTime();
    Map<Poll, Series> polls =
        clusters.computeIfAbsent(poll.cluster(), _ -> new ConcurrentHashMap<>());
    boolean accepted = polls.size() < MAX_SERIES || polls.containsKey(poll);
    if (accepted) {
      polls.merge(poll, new Series(now, now, 0, 1), (existing, _) -> existing.next(now));
    }
    return accepted;
  }

  /** Returns the polls that have reached this instance since the last call. */
  public List<Poll> drainUnshared() {
    List<Poll> polls = List.copyOf(unshared);
    polls.forEach(unshared::remove);
    return polls;
  }

  /** Sets whether the polls of all instances arrive. Only then is a node reported as missing. */
  public void setComplete(boolean complete) {
    this.complete = complete;
    completeSinceNanos =
        complete ? Objects.requireNonNullElse(completeSinceNanos, time.nanoTime()) : null;
  }

  /** Returns the clients that poll the cluster regularly. */
  public PollSurvey survey(Cluster cluster) {
    long now = time.nanoTime();
    Map<String, List<Series>> clients = new TreeMap<>();
    seriesOf(cluster.name())
        .forEach((poll, series) -> {
          if (now - series.lastNanos() < series.timeoutNanos()) {
            clients.computeIfAbsent(poll.client(), _ -> new ArrayList<>()).add(series);
          }
        });
    Long sinceNanos = completeSinceNanos;
    return new PollSurvey(
        time.now(),
        clients.entrySet().stream()
            .filter(it -> it.getValue().stream().anyMatch(series -> series.isRegular(now)))
            .map(it -> sighting(cluster, it.getKey(), it.getValue()))
            .toList(),
        sinceNanos == null ? Duration.ZERO : Duration.ofNanos(now - sinceNanos));
  }

  /** Returns the addresses of those clients. */
  public List<String> addresses(Cluster cluster) {
    return survey(cluster).sightings().stream().map(it -> it.dependent().address()).toList();
  }

  private TrackedDependent.Sighting sighting(Cluster cluster, String client, List<Series> polls) {
    Series latest = Collections.max(polls, Comparator.comparingLong(Series::lastNanos));
    Instant at = time.now().minusNanos(time.nanoTime() - latest.lastNanos());
    // After an interruption, a series needs its own timeout to become regular again.
    return new TrackedDependent.Sighting(
        Dependent.loadBalancer(client),
        "",
        cluster.term(),
        at,
        at,
        polls.size() > 1 ? Duration.ZERO : SINGLE_NODE_PROBATION,
        Duration.ofNanos(MIN_LOSS_TIMEOUT_NANOS + latest.timeoutNanos()));
  }

  /** Returns a client for each polled cluster that is not among these, by cluster name. */
  public Map<String, String> polledClustersExcept(Set<String> names) {
    Map<String, String> polled = new TreeMap<>();
    clusters.keySet().stream()
        .filter(name -> !names.contains(name))
        .flatMap(this::regularPolls)
        .forEach(poll -> polled.putIfAbsent(poll.cluster(), poll.client()));
    return polled;
  }

  private Stream<Poll> regularPolls(String cluster) {
    return seriesOf(cluster).entrySet().stream()
        .filter(it -> it.getValue().isRegular(time.nanoTime()))
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparing(Poll::client).thenComparing(Poll::node));
  }

  private Map<Poll, Series> seriesOf(String cluster) {
    Map<Poll, Series> polls = clusters.get(cluster);
    if (polls == null) {
      return Map.of();
    }
    polls
        .values()
        .removeIf(series -> time.nanoTime() - series.lastNanos() > 2 * MAX_INTERVAL_NANOS);
    return polls;
  }

  public List<ClientProblem> problems(Cluster cluster) {
    Stream<ClientProblem> unknownNodes =
        regularPolls(cluster.name())
            .filter(poll -> cluster.node(poll.node()).isEmpty())
            .limit(MAX_UNKNOWN_NODES)
            .map(poll ->
                new ClientProblem(
                    ClientProblem.Cause.LOAD_BALANCER_OUTDATED, poll.node(), poll.client()));
    return Stream.concat(complete ? missingNodes(cluster).stream() : Stream.empty(), unknownNodes)
        .toList();
  }

  private List<ClientProblem> missingNodes(Cluster cluster) {
    long now = time.nanoTime();
    Map<String, Map<String, Series>> clients = new TreeMap<>();
    seriesOf(cluster.name())
        .forEach((poll, series) ->
            clients.computeIfAbsent(poll.client(), _ -> new HashMap<>()).put(poll.node(), series));
    List<ClientProblem> problems = new ArrayList<>();
    clients.forEach((client, seriesByNode) -> {
      // With keepalived, for example, each host polls only its own node.
      Collection<Map<String, Series>> clientGroup =
          seriesByNode.size() == 1 ? clients.values() : List.of(seriesByNode);
      cluster.nodes().stream()
          .filter(
              node -> node.promotion() == Promotion.ALLOWED || node.id().equals(cluster.primary()))
          .filter(node ->
              seriesByNode.values().stream()
                  .anyMatch(series ->
                      series.isRegular(now)
                          && clientGroup.stream()
                              .flatMap(it -> Stream.ofNullable(it.get(node.name())))
                              .allMatch(series::outlasts)))
          .forEach(node ->
              problems.add(
                  new ClientProblem(
                      node.id().equals(cluster.primary())
                          ? ClientProblem.Cause.PRIMARY_UNROUTED
                          : ClientProblem.Cause.LOAD_BALANCER_INCOMPLETE,
                      node.name(),
                      client)));
    });
    return problems;
  }
}
