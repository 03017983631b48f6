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
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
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
  public final Map<UUID, RecordedIncident> open = new LinkedHashMap<>();
  final List<InstanceVote> otherVotes = new ArrayList<>();
  public final Set<String> down = new HashSet<>();
  public final List<PendingOperation> ordered = new ArrayList<>();
  public final List<FailoverClaim> running = new ArrayList<>();
  public final List<RejoinCandidate> leftovers = new ArrayList<>();
  public final Map<ClusterId, NodeId> promoting = new HashMap<>();
  public final Map<ClusterId, Duration> sinceLast = new HashMap<>();
  public final Set<ClusterId> suspected = new HashSet<>();
  final Set<Integer> ambiguous = new HashSet<>();
  public final Set<Integer> leftWhole = new HashSet<>();
  final Set<Long> undone = new HashSet<>();

  /** Who was away, and still follows the one that was replaced then. */
  final Set<NodeId> away = new HashSet<>();

  /** Of whom it was asked. */
  final List<NodeId> askedOf = new ArrayList<>();

  /** The term of the cluster in each fence that was intended. */
  final List<Long> fencedIn = new ArrayList<>();

  String lastUpstream = "host=alpha";
  public boolean firstToSay = true;
  @Nullable FailoverClaim claimed;
  public FailoverProgress progress = FailoverProgress.NONE;
  public long leads = 1;
  public Runnable onVote = () -> {};
  public long own = 1;
  public Runnable afterRecord = () -> {};
  public Runnable afterReading = () -> {};

  /** The cluster is another than was decided on. */
  public boolean changed;

  @Override
  public Set<ClusterId> suspected() {
    return suspected;
  }

  private void asked(String what) throws FailoverLogException {
    if (down.contains(what)) {
      throw new FailoverLogException(
          FailoverLogException.Kind.UNAVAILABLE, "the control database is down");
    }
  }

  private void recorded(String what, long token) throws FailoverLogException {
    asked(what);
    if (token != leads || changed) {
      throw new FailoverLogException(
          FailoverLogException.Kind.NOT_LEADING, "another observer leads");
    }
    log.add(what);
    afterRecord.run();
  }

  @Override
  public boolean leading() {
    return own == leads;
  }

  @Override
  public long token() {
    return own;
  }

  @Override
  public FailoverClaim claim(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      long token)
      throws FailoverLogException {
    recorded("claim", token);
    NodeId target = decision.outcome() == DecisionOutcome.SWITCH_OVER ? decision.subject() : null;
    claimed = new FailoverClaim(id, incident, 8, preFailoverTopology, token, target);
    return claimed;
  }

  @Override
  public List<PendingOperation> pendingOperations() {
    return ordered;
  }

  @Override
  public void handToPatroni(PendingOperation ordered, UUID incident, long token)
      throws FailoverLogException {
    recorded("hand to Patroni", token);
  }

  @Override
  public void withdrawPrimary(ClusterId cluster, long token) throws FailoverLogException {
    recorded("withdraw", token);
  }

  /** The step that is recorded is the one that it goes on from. */
  @Override
  public void intend(PendingOperation order, ClusterSwitchover.Begun next, long token)
      throws FailoverLogException {
    recorded("intend " + next.step(), token);
  }

  @Override
  public void recordResult(PendingOperation ordered, Decision decision, long token)
      throws FailoverLogException {
    boolean done =
        decision.outcome() != DecisionOutcome.REFUSE
            && decision.outcome() != DecisionOutcome.NOTHING;
    recorded((done ? "carry out " : "refuse ") + decision.rule(), token);
  }

  @Override
  public void adopt(Cluster cluster, NodeId primary, long token) throws FailoverLogException {
    recorded("adopt", token);
  }

  @Override
  public List<FailoverClaim> running(long token) {
    List<FailoverClaim> read = List.copyOf(running);
    afterReading.run();
    return read;
  }

  @Override
  public Set<ClusterId> failingOver() throws FailoverLogException {
    asked("failing over");
    return running.stream().map(claim -> claim.electorate().cluster().id()).collect(toSet());
  }

  @Override
  public Map<ClusterId, NodeId> promoting() {
    return promoting;
  }

  @Override
  public void intendFence(Cluster cluster, Node stray, long token) throws FailoverLogException {
    recorded("intend to fence " + stray.name(), token);
    fencedIn.add(cluster.term());
  }

  @Override
  public String intendFollow(Cluster cluster, Node standby, long token)
      throws FailoverLogException {
    recorded("intend to point " + standby.name(), token);
    return lastUpstream;
  }

  @Override
  public void confirmFollow(Cluster cluster, Node standby, long token) throws FailoverLogException {
    recorded("confirm " + standby.name(), token);
  }

  @Override
  public String lastUpstream(Node standby) {
    return lastUpstream;
  }

  @Override
  public boolean missedReplacement(ClusterId cluster, NodeId replaced, NodeId standby)
      throws FailoverLogException {
    asked("missed replacement");
    askedOf.add(standby);
    return away.contains(standby);
  }

  @Override
  public Set<Integer> ambiguousTimelines(ClusterId cluster) throws FailoverLogException {
    asked("ambiguous timelines");
    return ambiguous;
  }

  @Override
  public Set<Integer> losslessTimelines(ClusterId cluster) throws FailoverLogException {
    asked("timelines left whole");
    return leftWhole;
  }

  @Override
  public boolean wasRolledBack(ClusterId cluster, long term) throws FailoverLogException {
    asked("undone");
    return undone.contains(term);
  }

  @Override
  public void openIncident(RecordedIncident incident) throws FailoverLogException {
    asked("opened");
    open.put(incident.id(), incident);
  }

  @Override
  public void closeIncident(UUID incident) throws FailoverLogException {
    asked("ended");
    open.remove(incident);
  }

  @Override
  public List<RecordedIncident> openIncidents() {
    return List.copyOf(open.values());
  }

  @Override
  public Map<ClusterId, Duration> timeSinceLastFailover() {
    return sinceLast;
  }

  @Override
  public List<RejoinCandidate> rejoinCandidates() {
    return leftovers;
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
  public boolean markCommitsResumed(UUID failover) {
    log.add("commits resumed");
    return firstToSay;
  }

  @Override
  public boolean markRejoined(RejoinCandidate rejoinCandidate) {
    log.add("rejoined");
    return firstToSay;
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    recorded("intend " + steps.keySet(), claim.token());
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    recorded("intend [CUT]", claim.token());
  }

  @Override
  public FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    asked("progress");
    return progress;
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean nothingLost)
      throws FailoverLogException {
    recorded("publish " + primary.name(), claim.token());
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    recorded("awaits standby", claim.token());
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    recorded("completed", claim.token());
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    recorded("abandoned", claim.token());
  }

  @Override
  public List<InstanceVote> castAndRead(ClusterId cluster, NodeId about, Diagnosis diagnosis) {
    List<InstanceVote> votes = new ArrayList<>(otherVotes);
    votes.add(new InstanceVote("here", diagnosis.kind()));
    log.add("vote " + diagnosis.kind());
    onVote.run();
    return votes;
  }

  @Override
  public void recordQuorum(Cluster cluster, @Nullable SynchronousQuorum quorum, long token)
      throws FailoverLogException {
    recorded("record the quorum", token);
  }
}
