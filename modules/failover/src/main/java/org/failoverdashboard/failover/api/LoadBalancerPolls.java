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
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.dependents.PollSurvey;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * Compares the nodes that load balancers ask about with the inventory. Anyone can poll, so only
 * polls with the cluster's token count. Other regular polls are merely reported.
 */
public final class LoadBalancerPolls {
  /** Fewer requests, or slower ones, are taken for manual tests. */
  private static final int MIN_POLLS = 4;

  private static final long MAX_INTERVAL_NANOS = Duration.ofSeconds(65).toNanos();
  private static final long MIN_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** Polls need no authentication, so the memory for each cluster is limited. */
  private static final int MAX_SERIES = 1_000;

  private static final int MAX_LISTED = 5;

  /** A reload or a short stall must not make a load balancer count as lost. */
  private static final long MIN_LOSS_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  /** Repeated requests about one node may come from a script that waits for it. */
  private static final Duration SINGLE_NODE_PROBATION = Duration.ofMinutes(10);

  /**
   * A question of whether a node is the primary. The cluster or the node may have been deleted.
   *
   * @param hasToken whether it had the cluster's token
   */
  public record Poll(String cluster, String node, String client, boolean hasToken) {}

  /** A series continues when its load balancer is reloaded with the token. */
  private record SeriesKey(String node, String client) {}

  /** The polls of one node by one client. The interval follows the longest recent gap. */
  private record Series(
      long firstNanos, long lastNanos, long intervalNanos, long count, boolean hasToken) {
    Series next(Series poll) {
      long gapNanos = poll.lastNanos - lastNanos;
      return gapNanos > MAX_INTERVAL_NANOS || (count >= MIN_POLLS && gapNanos > timeoutNanos())
          ? poll
          : new Series(
              firstNanos,
              poll.lastNanos,
              Math.max(gapNanos, intervalNanos / 10 * 9),
              count + 1,
              hasToken || poll.hasToken);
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

  private final Map<String, Map<SeriesKey, Series>> counted = new ConcurrentHashMap<>();
  private final Map<String, Map<SeriesKey, Series>> ignored = new ConcurrentHashMap<>();
  private final Set<Poll> unshared = ConcurrentHashMap.newKeySet();
  private volatile boolean complete = true;
  private volatile @Nullable Long completeSinceNanos;
  private final Function<String, ClusterDependents> dependents;
  private final Time time;

  /**
   * @param dependents by cluster name
   */
  public LoadBalancerPolls(Function<String, ClusterDependents> dependents, Time time) {
    this.dependents = dependents;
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
    Map<SeriesKey, Series> polls =
        (counts(poll.cluster(), poll.client(), poll.hasToken()) ? counted : ignored)
            .computeIfAbsent(poll.cluster(), _ -> new ConcurrentHashMap<>());
    SeriesKey key = new SeriesKey(poll.node(), poll.client());
    boolean accepted = polls.size() < MAX_SERIES || polls.containsKey(key);
    if (accepted) {
      polls.merge(key, new Series(now, now, 0, 1, poll.hasToken()), Series::next);
    }
    return accepted;
  }

  /** A stored load balancer that has never sent a token keeps its protection. */
  private boolean counts(String cluster, String client, boolean hasToken) {
    Dependent loadBalancer = Dependent.loadBalancer(client);
    return hasToken
        || dependents.apply(cluster).entries().stream()
            .anyMatch(it -> it.dependent().equals(loadBalancer) && !it.last().hasToken());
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
        Duration.ofNanos(MIN_LOSS_TIMEOUT_NANOS + latest.timeoutNanos()),
        polls.stream().anyMatch(Series::hasToken));
  }

  /** Returns a client for each polled cluster that is not among these, by cluster name. */
  public Map<String, String> polledClustersExcept(Set<String> names) {
    Map<String, String> polled = new TreeMap<>();
    counted.keySet().stream()
        .filter(name -> !names.contains(name))
        .forEach(name ->
            regularPolls(seriesOf(name)).forEach(poll -> polled.putIfAbsent(name, poll.client())));
    return polled;
  }

  private Stream<SeriesKey> regularPolls(Map<SeriesKey, Series> polls) {
    return polls.entrySet().stream()
        .filter(it -> it.getValue().isRegular(time.nanoTime()))
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparing(SeriesKey::client).thenComparing(SeriesKey::node));
  }

  /** Drops the series of a dismissed client without a token, which would list it again. */
  private Map<SeriesKey, Series> seriesOf(String cluster) {
    Map<SeriesKey, Series> polls = withoutExpired(counted.get(cluster));
    polls
        .entrySet()
        .removeIf(it -> !counts(cluster, it.getKey().client(), it.getValue().hasToken()));
    return polls;
  }

  private Map<SeriesKey, Series> withoutExpired(@Nullable Map<SeriesKey, Series> polls) {
    if (polls == null) {
      return new HashMap<>();
    }
    polls
        .values()
        .removeIf(series -> time.nanoTime() - series.lastNanos() > 2 * MAX_INTERVAL_NANOS);
    return polls;
  }

  public List<ClientProblem> problems(Cluster cluster) {
    Stream<ClientProblem> unknownNodes =
        regularPolls(seriesOf(cluster.name()))
            .filter(poll -> cluster.node(poll.node()).isEmpty())
            .limit(MAX_LISTED)
            .map(poll ->
                new ClientProblem(
                    ClientProblem.Cause.LOAD_BALANCER_OUTDATED, poll.node(), poll.client()));
    Stream<ClientProblem> ignoredClients =
        regularPolls(withoutExpired(ignored.get(cluster.name())))
            .map(SeriesKey::client)
            .distinct()
            .filter(client -> !counts(cluster.name(), client, false))
            .limit(MAX_LISTED)
            .map(
                client -> new ClientProblem(ClientProblem.Cause.LOAD_BALANCER_IGNORED, client, ""));
    List<ClientProblem> missing = complete ? missingNodes(cluster) : List.of();
    return Stream.of(missing.stream(), unknownNodes, ignoredClients).flatMap(it -> it).toList();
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
              node -> node.promotion().mayBecomePrimary() || node.id().equals(cluster.primary()))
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
