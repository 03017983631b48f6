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
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Exchanges votes on a primary's health with the other instances. It does so when the policy
 * requires several votes, or when the primary may be unreachable for only some instances.
 */
final class VoteExchange {
  /** The interval for exchanges that no failover waits for. */
  private static final Duration BETWEEN = Duration.ofMillis(500);

  private record Exchanged(List<InstanceVote> votes, Kind own, NodeId about, long atNanos) {}

  private final Voters voters;
  private final String observer;
  private final ControlDatabase database;
  private final Time time;
  private final Map<ClusterId, Exchanged> last = new ConcurrentHashMap<>();
  private volatile Set<ClusterId> suspectedByOthers = Set.of();

  VoteExchange(Voters voters, String observer, ControlDatabase database, Time time) {
    this.voters = voters;
    this.observer = observer;
    this.database = database;
    this.time = time;
  }

  /** Reads which primaries other instances suspect. */
  void refreshSuspicions() throws FailoverLogException {
    suspectedByOthers = voters.suspected();
  }

  /** Returns whether another instance suspects this cluster's primary. */
  boolean awaited(ClusterId cluster) {
    return suspectedByOthers.contains(cluster);
  }

  List<InstanceVote> of(ClusterObserved seen) {
    ClusterId cluster = seen.observations().cluster().id();
    NodeId about = seen.observations().cluster().primary();
    Kind kind = seen.diagnosis().kind();
    if (about == null) {
      return own(kind);
    }
    boolean several = seen.observations().cluster().policy().observersRequired() > 1;
    if (several && wrong(kind)) {
      return exchange(cluster, about, seen);
    }
    boolean wanted = kind == Kind.PRIMARY_UNREACHABLE || suspectedByOthers.contains(cluster);
    return wanted ? exchangeNowAndThen(cluster, about, seen) : own(kind);
  }

  private List<InstanceVote> exchangeNowAndThen(
      ClusterId cluster, NodeId about, ClusterObserved seen) {
    Exchanged before = last.get(cluster);
    return before != null && stillHolds(before, about, seen)
        ? before.votes()
        : exchange(cluster, about, seen);
  }

  private boolean stillHolds(Exchanged before, NodeId about, ClusterObserved seen) {
    return before.own() == seen.diagnosis().kind()
        && before.about().equals(about)
        && time.nanoTime() - before.atNanos() < BETWEEN.toNanos();
  }

  private List<InstanceVote> exchange(ClusterId cluster, NodeId about, ClusterObserved seen) {
    Kind kind = seen.diagnosis().kind();
    List<InstanceVote> votes;
    try {
      votes = voters.castAndRead(cluster, about, seen.diagnosis());
    } catch (FailoverLogException unheard) {
      database.reportUnavailable(unheard.reason());
      votes = own(kind);
    }
    last.put(cluster, new Exchanged(votes, kind, about, time.nanoTime()));
    return votes;
  }

  /** Returns only this instance's vote. */
  List<InstanceVote> own(Kind kind) {
    return List.of(new InstanceVote(observer, kind));
  }

  private static boolean wrong(Kind kind) {
    return kind == Kind.WRITES_STALLED || kind.primaryLost();
  }
}
