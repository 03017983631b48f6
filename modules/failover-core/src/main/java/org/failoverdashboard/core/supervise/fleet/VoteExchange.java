package org.failoverdashboard.core.supervise.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Exchanges votes on a primary's health with the other instances. It does so when the policy
 * requires several votes, or when the primary may be unreachable for only some instances.
 */
final class VoteExchange {
  /** The interval for exchanges that no failover waits for. */
  private static final Duration EXCHANGE_INTERVAL = Duration.ofMillis(500);

  private record Exchanged(List<InstanceVote> votes, Kind own, NodeId about, long atNanos) {}

  private final Voters voters;
  private final String instanceName;
  private final ControlDatabase database;
  private final Time time;
  private final Map<ClusterId, Exchanged> lastExchanges = new ConcurrentHashMap<>();
  private volatile Set<ClusterId> suspectedByOthers = Set.of();

  VoteExchange(Voters voters, String instanceName, ControlDatabase database, Time time) {
    this.voters = voters;
    this.instanceName = instanceName;
    this.database = database;
    this.time = time;
  }

  /** Reads which primaries other instances suspect. */
  void refreshSuspicions() throws FailoverLogException {
    suspectedByOthers = voters.suspected();
  }

  /** Returns whether another instance suspects this cluster's primary. */
  boolean isVoteAwaited(ClusterId cluster) {
    return suspectedByOthers.contains(cluster);
  }

  /**
   * @param breakerTripped whether a failover needs a second vote, whatever the policy
   */
  List<InstanceVote> votesFor(ClusterObserved observed, boolean breakerTripped) {
    ClusterId cluster = observed.observations().cluster().id();
    NodeId primaryId = observed.observations().cluster().primary();
    Kind kind = observed.diagnosis().kind();
    if (primaryId == null) {
      return localVotes(kind);
    }
    boolean needsSeveralVotes =
        breakerTripped || observed.observations().cluster().policy().observersRequired() > 1;
    if (needsSeveralVotes && isFailure(kind)) {
      return awaitsVotes(observed)
          ? exchangeVotes(cluster, primaryId, observed)
          : exchangeVotesIfStale(cluster, primaryId, observed);
    }
    boolean voteNeeded = kind == Kind.PRIMARY_UNREACHABLE || suspectedByOthers.contains(cluster);
    return voteNeeded ? exchangeVotesIfStale(cluster, primaryId, observed) : localVotes(kind);
  }

  /** Whether this instance has confirmed the failure, and too few others have. */
  private boolean awaitsVotes(ClusterObserved observed) {
    Cluster cluster = observed.observations().cluster();
    Kind kind = observed.diagnosis().kind();
    Exchanged last = lastExchanges.get(cluster.id());
    return (kind == Kind.PRIMARY_DEAD || kind == Kind.WRITES_STALLED)
        && (last == null
            || last.votes().stream().filter(vote -> vote.diagnosis() == kind).count()
                < cluster.policy().observersRequired());
  }

  private List<InstanceVote> exchangeVotesIfStale(
      ClusterId cluster, NodeId primaryId, ClusterObserved observed) {
    Exchanged lastExchange = lastExchanges.get(cluster);
    return lastExchange != null && isStillValid(lastExchange, primaryId, observed)
        ? lastExchange.votes()
        : exchangeVotes(cluster, primaryId, observed);
  }

  private boolean isStillValid(Exchanged lastExchange, NodeId primaryId, ClusterObserved observed) {
    return lastExchange.own() == observed.diagnosis().kind()
        && lastExchange.about().equals(primaryId)
        && time.nanoTime() - lastExchange.atNanos() < EXCHANGE_INTERVAL.toNanos();
  }

  private List<InstanceVote> exchangeVotes(
      ClusterId cluster, NodeId primaryId, ClusterObserved observed) {
    Kind kind = observed.diagnosis().kind();
    List<InstanceVote> votes;
    try {
      votes = voters.castAndRead(cluster, primaryId, observed.diagnosis());
    } catch (FailoverLogException logFailure) {
      database.reportUnavailable(logFailure.reason());
      votes = localVotes(kind);
    }
    lastExchanges.put(cluster, new Exchanged(votes, kind, primaryId, time.nanoTime()));
    return votes;
  }

  /** Returns only this instance's vote. */
  List<InstanceVote> localVotes(Kind kind) {
    return List.of(new InstanceVote(instanceName, kind));
  }

  private static boolean isFailure(Kind kind) {
    return kind == Kind.WRITES_STALLED || kind.primaryLost();
  }
}
