package org.failoverdashboard.core.supervise;

import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.Voters;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.jspecify.annotations.Nullable;

/** A control database in memory, with its lease: one token leads. */
public final class FakeFailoverRepository implements FailoverRepository, Voters, Leadership {
  public final Map<NodeId, RejoinFailure> rejoinFailures = new LinkedHashMap<>();
  public final List<String> log = new ArrayList<>();
  public final Map<UUID, RecordedIncident> openIncidents = new LinkedHashMap<>();
  final List<InstanceVote> otherVotes = new ArrayList<>();
  public final Set<String> failingCalls = new HashSet<>();
  public final List<PendingOperation> pendingOperations = new ArrayList<>();
  public final List<FailoverClaim> runningClaims = new ArrayList<>();
  public final List<RejoinCandidate> rejoinCandidates = new ArrayList<>();
  public final Map<ClusterId, NodeId> promotingNodes = new HashMap<>();
  public final Map<ClusterId, Duration> sinceLastFailover = new HashMap<>();
  public final Set<ClusterId> suspectedClusters = new HashSet<>();
  public final Set<Integer> ambiguousTimelines = new HashSet<>();
  public final Set<Integer> losslessTimelines = new HashSet<>();
  public final Map<Integer, Set<NodeId>> replacedPrimaries = new HashMap<>();
  final Set<Long> rolledBackTerms = new HashSet<>();

  /** The nodes that were unavailable during a failover and still follow the former primary. */
  public final Set<NodeId> missedReplacementNodes = new HashSet<>();

  /** Of whom it was asked. */
  final List<NodeId> queriedNodes = new ArrayList<>();

  /** The term of the cluster in each fence that was intended. */
  final List<Long> fenceTerms = new ArrayList<>();

  String lastUpstream = "host=alpha";
  public boolean firstToRecord = true;
  @Nullable FailoverClaim lastClaim;
  public FailoverProgress progress = FailoverProgress.NONE;
  public long leaderToken = 1;
  public Runnable onVote = () -> {};
  public long ownToken = 1;
  public Runnable afterRecord = () -> {};
  public Runnable afterRead = () -> {};

  /** The cluster is another than was decided on. */
  public boolean clusterChanged;

  @Override
  public Set<ClusterId> suspected() {
    return suspectedClusters;
  }

  private void requireAvailable(String call) throws FailoverLogException {
    if (failingCalls.contains(call)) {
      throw new FailoverLogException(
          FailoverLogException.Kind.UNAVAILABLE, "the control database is down");
    }
  }

  private void recordCall(String call, long token) throws FailoverLogException {
    requireAvailable(call);
    if (token != leaderToken || clusterChanged) {
      throw new FailoverLogException(
          FailoverLogException.Kind.NOT_LEADING, "another observer leads");
    }
    log.add(call);
    afterRecord.run();
  }

  @Override
  public boolean leading() {
    return ownToken == leaderToken;
  }

  @Override
  public long token() {
    return ownToken;
  }

  @Override
  public FailoverClaim claim(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      long token)
      throws FailoverLogException {
    recordCall("claim", token);
    NodeId target = decision.outcome() == DecisionOutcome.SWITCH_OVER ? decision.subject() : null;
    lastClaim = new FailoverClaim(id, incident, 8, preFailoverTopology, token, target);
    return lastClaim;
  }

  @Override
  public List<PendingOperation> pendingOperations() {
    return pendingOperations;
  }

  @Override
  public void handToPatroni(PendingOperation operation, UUID incident, long token)
      throws FailoverLogException {
    recordCall("hand to Patroni", token);
  }

  @Override
  public void withdrawPrimary(ClusterId cluster, long token) throws FailoverLogException {
    recordCall("withdraw", token);
  }

  /** The step that is recorded is the one that it goes on from. */
  @Override
  public void intend(PendingOperation operation, ClusterSwitchover.Begun next, long token)
      throws FailoverLogException {
    recordCall("intend " + next.step(), token);
  }

  @Override
  public void recordResult(PendingOperation operation, Decision decision, long token)
      throws FailoverLogException {
    boolean executed =
        decision.outcome() != DecisionOutcome.REFUSE
            && decision.outcome() != DecisionOutcome.NOTHING;
    recordCall((executed ? "carry out " : "refuse ") + decision.rule(), token);
  }

  @Override
  public void adopt(Cluster cluster, NodeId primary, long token) throws FailoverLogException {
    recordCall("adopt", token);
  }

  @Override
  public List<FailoverClaim> running(long token) {
    List<FailoverClaim> claims = List.copyOf(runningClaims);
    afterRead.run();
    return claims;
  }

  @Override
  public Set<ClusterId> failingOver() throws FailoverLogException {
    requireAvailable("failing over");
    return runningClaims.stream().map(claim -> claim.topology().cluster().id()).collect(toSet());
  }

  @Override
  public Map<ClusterId, NodeId> promoting() {
    return promotingNodes;
  }

  @Override
  public void intendFence(Cluster cluster, Node formerPrimary, long token)
      throws FailoverLogException {
    recordCall("intend to fence " + formerPrimary.name(), token);
    fenceTerms.add(cluster.term());
  }

  @Override
  public String intendFollow(Cluster cluster, Node standby, long token)
      throws FailoverLogException {
    recordCall("intend to point " + standby.name(), token);
    return lastUpstream;
  }

  @Override
  public void confirmFollow(Cluster cluster, Node standby, long token) throws FailoverLogException {
    recordCall("confirm " + standby.name(), token);
    missedReplacementNodes.remove(standby.id());
  }

  @Override
  public String lastUpstream(Node standby) {
    return lastUpstream;
  }

  @Override
  public boolean missedReplacement(ClusterId cluster, NodeId replacedNode, NodeId standby)
      throws FailoverLogException {
    requireAvailable("missed replacement");
    queriedNodes.add(standby);
    return missedReplacementNodes.contains(standby);
  }

  @Override
  public Set<NodeId> primariesReplacedOn(ClusterId cluster, int timeline)
      throws FailoverLogException {
    requireAvailable("replaced primaries");
    return replacedPrimaries.getOrDefault(timeline, Set.of());
  }

  @Override
  public Set<Integer> ambiguousTimelines(ClusterId cluster) throws FailoverLogException {
    requireAvailable("ambiguous timelines");
    return ambiguousTimelines;
  }

  @Override
  public Set<Integer> losslessTimelines(ClusterId cluster) throws FailoverLogException {
    requireAvailable("timelines left whole");
    return losslessTimelines;
  }

  @Override
  public boolean wasRolledBack(ClusterId cluster, long term) throws FailoverLogException {
    requireAvailable("undone");
    return rolledBackTerms.contains(term);
  }

  @Override
  public void openIncident(RecordedIncident incident) throws FailoverLogException {
    requireAvailable("opened");
    openIncidents.put(incident.id(), incident);
  }

  @Override
  public void closeIncident(UUID incident) throws FailoverLogException {
    requireAvailable("ended");
    openIncidents.remove(incident);
  }

  @Override
  public List<RecordedIncident> openIncidents() {
    return List.copyOf(openIncidents.values());
  }

  @Override
  public Map<ClusterId, Duration> timeSinceLastFailover() {
    return sinceLastFailover;
  }

  @Override
  public List<RejoinCandidate> rejoinCandidates() {
    return rejoinCandidates;
  }

  @Override
  public List<RejoinFailure> rejoinFailures() {
    return List.copyOf(rejoinFailures.values());
  }

  @Override
  public void recordRejoinFailure(NodeId node, @Nullable String cause) {
    rejoinFailures.compute(
        node, (_, _) -> cause == null ? null : new RejoinFailure(node, cause, false));
  }

  @Override
  public boolean markCommitsResumed(UUID failoverId) {
    log.add("commits resumed");
    return firstToRecord;
  }

  @Override
  public boolean markRejoined(RejoinCandidate rejoinCandidate) {
    log.add("rejoined");
    return firstToRecord;
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    recordCall("intend " + steps.keySet(), claim.token());
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    recordCall("intend [DETACH]", claim.token());
  }

  @Override
  public FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    requireAvailable("progress");
    return progress;
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean lossless)
      throws FailoverLogException {
    recordCall("publish " + primary.name(), claim.token());
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    recordCall("awaits standby", claim.token());
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    recordCall("completed", claim.token());
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    recordCall("abandoned", claim.token());
  }

  @Override
  public List<InstanceVote> castAndRead(ClusterId cluster, NodeId primaryId, Diagnosis diagnosis) {
    List<InstanceVote> votes = new ArrayList<>(otherVotes);
    votes.add(new InstanceVote("here", diagnosis.kind()));
    log.add("vote " + diagnosis.kind());
    onVote.run();
    return votes;
  }

  @Override
  public void recordQuorum(Cluster cluster, @Nullable SynchronousQuorum quorum, long token)
      throws FailoverLogException {
    recordCall("record the quorum", token);
  }
}
