package org.failoverdashboard.core.supervise;

import static org.failoverdashboard.core.plan.LedgerException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.core.domain.LostStandby;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Recovery;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.postgres.ConnectionString;
import org.failoverdashboard.regions.api.time.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Points standbys that lost the published primary to it, beside whatever else is considered, and
 * says what to do where that is not safe.
 *
 * <p>Invariants: one thread calls this. Whoever begins to change who leads ends it first, so that
 * nothing is pointed anywhere while standbys are cut.
 */
final class Followers {
  /**
   * A standby that has just started connects within that. One that is left to an old primary for
   * longer may be fed by it, should that one return.
   */
  private static final Duration CALM = Duration.ofMillis(300);

  private static final Backoff RETRY = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /** So long it may take to replay what it has, and to connect. */
  private static final Duration STREAMS = Duration.ofSeconds(10);

  private record Attempts(long count, long nextNanos) {}

  private final Means means;
  private final Situation situation;
  private final Map<NodeId, Attempts> attempts = new HashMap<>();

  /** What was said last of each: it is not said again and again. */
  private final Map<NodeId, String> told = new ConcurrentHashMap<>();

  private final Set<NodeId> pointing = ConcurrentHashMap.newKeySet();

  /**
   * Cascades that stay as they are, and whoever followed the primary itself, so that it may become
   * one; with the term for which that was found.
   */
  private final Map<NodeId, Long> meant = new ConcurrentHashMap<>();

  /** Cascades that are to be turned, until they are: that it was begun is recorded before. */
  private final Set<NodeId> missed = ConcurrentHashMap.newKeySet();

  /**
   * Those that were found turned to the primary, or to a standby that streams, and have had their
   * time to connect since.
   */
  private final Set<NodeId> connecting = ConcurrentHashMap.newKeySet();

  private Together.@Nullable Pending<Node> work;

  Followers(Means means, Situation situation) {
    this.means = means;
    this.situation = situation;
  }

  /**
   * Begins what is due, and returns at once.
   *
   * @return whether any standby is lost, so that this is to be called again
   */
  boolean tend(ClusterObservations seen, long token) {
    List<LostStandby> lost =
        Stream.concat(
                LostStandby.in(seen).stream(),
                LostStandby.cascades(seen).stream().filter(cascade -> !isMeant(cascade)))
            .toList();
    Set<NodeId> ids = Set.copyOf(lost.stream().map(each -> each.node().id()).toList());
    attempts.keySet().retainAll(ids);
    told.keySet().retainAll(ids);
    connecting.retainAll(ids);
    missed.retainAll(ids);
    if (!means.leadership().leading()) {
      return false;
    }
    Map<Node, Together.Task<Node>> due = new HashMap<>();
    for (LostStandby each : lost) {
      if (isFree(each) && due(each.node().id())) {
        due.put(each.node(), _ -> point(each, token));
      }
    }
    if (seen.others().stream().anyMatch(node -> !isMeant(node.node(), seen.cluster()))) {
      for (LostStandby direct : LostStandby.direct(seen)) {
        if (isFree(direct) && !isMeant(direct)) {
          due.put(direct.node(), _ -> remember(direct, token));
        }
      }
    }
    if (!due.isEmpty()) {
      due.keySet().forEach(node -> pointing.add(node.id()));
      work =
          means
              .together()
              .begin(due.keySet(), node -> Objects.requireNonNull(due.get(node)).with(node));
    }
    return !lost.isEmpty();
  }

  /**
   * Gives standbys that were left cut their upstream back while the primary is lost. Nobody who has
   * one is promoted ({@link Servers#promote}), and on one that leaves recovery it has no effect.
   *
   * @return whether all have it
   */
  boolean reattach(ClusterObservations seen, long token) {
    NodeObservations primary = seen.primary().orElseThrow();
    int attached = 0;
    for (NodeObservations standby : seen.others()) {
      LostStandby left = new LostStandby(seen, standby, primary);
      try {
        String upstream = intend(seen.cluster(), standby.node(), token);
        if (upstream.isEmpty()) {
          throw new ServerException(false, "nobody knows what it streamed from");
        }
        HostPort address = primary.node().replicationAddress();
        means.servers().restore(standby.node(), ConnectionString.leading(upstream, address));
        attached++;
      } catch (ServerException failed) {
        tell(
            left,
            "node.follow_failed",
            "%s has no upstream, and cannot bear witness of %s: %s; set primary_conninfo there"
                .formatted(standby.node().name(), primary.node().name(), failed.reason()));
      } catch (LedgerException error) {
        means.errors().failed("reattach a standby", error);
        return false;
      }
    }
    return attached == seen.others().size();
  }

  private boolean isFree(LostStandby standby) {
    return pointing.isEmpty() && !situation.workedOn().contains(standby.node().id());
  }

  private boolean isMeant(LostStandby standby) {
    return isMeant(standby.node(), standby.cluster().cluster());
  }

  private boolean isMeant(Node standby, Cluster cluster) {
    return Objects.equals(meant.get(standby.id()), cluster.term());
  }

  /** Nothing is done any more, nor will be, when this returns. */
  void leave() throws InterruptedException {
    if (work != null) {
      work.cancel();
      work = null;
    }
    pointing.clear();
  }

  private boolean due(NodeId node) {
    long now = means.time().nanoTime();
    Attempts before = attempts.get(node);
    if (before == null) {
      attempts.put(node, new Attempts(0, now + CALM.toNanos()));
      return false;
    }
    if (now - before.nextNanos() < 0) {
      return false;
    }
    long count = before.count() + 1;
    attempts.put(node, new Attempts(count, now + RETRY.delay(count).toNanos()));
    return true;
  }

  private Node point(LostStandby lost, long token) throws InterruptedException {
    Node node = lost.node();
    Node primary = lost.primary().node();
    Node feeder = lost.feeder().orElse(null);
    try {
      if (feeder != null && !missedReplacement(lost, feeder)) {
        return node;
      }
      Servers.Upstream found = means.servers().upstream(node);
      if (!found.database().equals(lost.database())) {
        return node; // Since it was looked at its address serves another cluster.
      }
      String upstream = found.connection();
      // One that is turned to it tries by itself: at first it may be about to connect, and once it
      // was turned in vain only its log says more.
      boolean turned =
          leadsTo(upstream, primary) && (connecting.add(node.id()) || told.containsKey(node.id()));
      if (!turned && isMisled(lost, upstream)) {
        follow(lost, upstream, token);
      }
    } catch (ServerException failed) {
      tell(
          lost,
          "node.follow_failed",
          "%s does not follow %s: %s; %s"
              .formatted(node.name(), primary.name(), failed.reason(), why(lost)));
    } catch (LedgerException error) {
      means.errors().failed("repoint a standby", error);
      // Another leads, or the database is away: whoever leads then looks at it anew.
    } finally {
      pointing.remove(node.id());
    }
    return node;
  }

  /** A cascade that was left behind may be about to connect when that is seen first. */
  private boolean isMisled(LostStandby lost, String upstream) {
    if (lost.feeder().isPresent() || upstream.isEmpty() || lost.isAstray(Set.of())) {
      return true;
    }
    ConnectionString way = ConnectionString.parse(upstream);
    return lost.isMisled(way, means.time().nanoTime())
        && !(lost.isCascade(way) && connecting.add(lost.node().id()));
  }

  /** It asks for more once it has replayed what it holds, and its log says nothing until then. */
  private static String why(LostStandby lost) {
    return lost.standby()
        .current()
        .map(ServerState::recovery)
        .map(Recovery::heldUpBy)
        .map(holding -> "it replays what it holds first: " + holding)
        .orElseGet(() -> "the log of its server on " + lost.node().address().host() + " says why");
  }

  /**
   * Whoever is there when the primary changes is turned to the new one. So is, once, whoever was
   * away and went on with the old one, which feeds it as a standby now.
   */
  private boolean missedReplacement(LostStandby cascade, Node feeder) throws LedgerException {
    Cluster cluster = cascade.cluster().cluster();
    NodeId node = cascade.node().id();
    if (missed.contains(node)) {
      return true;
    }
    if (means.records().missedReplacement(cluster.id(), feeder.id(), node)) {
      return missed.add(node);
    }
    meant.put(node, cluster.term());
    return false;
  }

  /**
   * Whoever follows the primary itself missed nothing, though people may have turned it, whom no
   * record knows: should they make it a cascade of an old primary later, it stays one.
   */
  private Node remember(LostStandby direct, long token) {
    Cluster cluster = direct.cluster().cluster();
    Node node = direct.node();
    try {
      for (NodeObservations other : direct.cluster().others()) {
        if (!other.node().equals(node)
            && means.records().missedReplacement(cluster.id(), other.node().id(), node.id())) {
          means.records().intendFollow(cluster, node, token);
          break;
        }
      }
      meant.put(node.id(), cluster.term());
    } catch (LedgerException error) {
      means.errors().failed("record a standby's upstream", error);
      // It is looked at again.
    } finally {
      pointing.remove(node.id());
    }
    return node;
  }

  private static boolean leadsTo(String upstream, Node primary) {
    return !upstream.isEmpty()
        && ConnectionString.parse(upstream).addresses().contains(primary.replicationAddress());
  }

  private void follow(LostStandby lost, String upstream, long token)
      throws LedgerException, ServerException, InterruptedException {
    Cluster cluster = lost.cluster().cluster();
    Node node = lost.node();
    Node primary = lost.primary().node();
    Set<Integer> ambiguous = means.records().ambiguousTimelines(cluster.id());
    boolean spare = lost.isSpare(means.records().timelinesLeftWhole(cluster.id()));
    if (lost.isAstray(ambiguous) && spare) {
      return; // A server has to be made anew on its host: see Rejoiner.
    }
    Optional<String> obstacle = lost.obstacle(ambiguous);
    Optional<Node> feeder = lost.feeder();
    if (obstacle.isPresent() && feeder.isPresent()) {
      return; // It lacks nothing where it is.
    }
    if (obstacle.isPresent()) {
      tell(
          lost,
          "node.rejoin_needed",
          "%s cannot follow %s: %s. It may hold acknowledged rows that %s lacks: copy its data directory or dump them first, then make it a standby anew on its host %s, by pg_rewind or a new copy"
              .formatted(
                  node.name(),
                  primary.name(),
                  obstacle.get(),
                  primary.name(),
                  node.address().host()));
      return;
    }
    String before = intend(cluster, node, token);
    int timeline = lost.primary().current().orElseThrow().timeline();
    means
        .servers()
        .follow(node, upstream.isEmpty() ? before : upstream, primary, timeline - 1, STREAMS);
    tell(
        lost,
        "node.follows_again",
        feeder
            .map(old ->
                "%s was away when %s was replaced, and was pointed from there to %s"
                    .formatted(node.name(), old.name(), primary.name()))
            .orElse(
                "%s had lost the primary, and was pointed to %s: it streams from there"
                    .formatted(node.name(), primary.name())));
  }

  /** Whoever was paused between the record and the effect leaves it to the next attempt. */
  private String intend(Cluster cluster, Node node, long token) throws LedgerException {
    long before = means.time().nanoTime();
    String upstream = means.records().intendFollow(cluster, node, token);
    if (means.time().nanoTime() - before >= means.patience().intent().toNanos()) {
      throw new LedgerException(UNAVAILABLE, "the control database is too slow to act by");
    }
    return upstream;
  }

  private void tell(LostStandby lost, String type, String reason) {
    if (!reason.equals(told.put(lost.node().id(), reason))) {
      means
          .emitter()
          .write(
              lost.cluster().cluster().name(),
              type,
              means.observer(),
              null,
              reason,
              Map.of("node", lost.node().name(), "primary", lost.primary().node().name()));
    }
  }
}
