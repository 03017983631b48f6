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
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Step;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Progress;
import org.failoverdashboard.core.supervise.fleet.Electors;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.core.supervise.rejoin.Leftover;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** A control database in memory, with its lease: one token leads. */
public final class FakeRecords implements Records, Electors, Leadership {
  public final List<String> log = new ArrayList<>();
  public final Map<UUID, ToldIncident> open = new LinkedHashMap<>();
  final List<Vote> otherVotes = new ArrayList<>();
  public final Set<String> down = new HashSet<>();
  public final List<PlacedOrder> ordered = new ArrayList<>();
  public final List<Claim> running = new ArrayList<>();
  public final List<Leftover> leftovers = new ArrayList<>();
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
  @Nullable Claim claimed;
  public Progress progress = Progress.NONE;
  public long leads = 1;
  public long own = 1;
  public Runnable afterRecord = () -> {};
  public Runnable afterReading = () -> {};

  /** The cluster is another than was decided on. */
  public boolean changed;

  @Override
  public Set<ClusterId> suspected() {
    return suspected;
  }

  private void asked(String what) throws LedgerException {
    if (down.contains(what)) {
      throw new LedgerException(LedgerException.Kind.UNAVAILABLE, "the control database is down");
    }
  }

  private void recorded(String what, long token) throws LedgerException {
    asked(what);
    if (token != leads || changed) {
      throw new LedgerException(LedgerException.Kind.NOT_LEADING, "another observer leads");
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
  public Claim claim(UUID id, UUID incident, Electorate electorate, Decision decision, long token)
      throws LedgerException {
    recorded("claim", token);
    NodeId target = decision.outcome() == Outcome.SWITCH_OVER ? decision.subject() : null;
    claimed = new Claim(id, incident, 8, electorate, token, target);
    return claimed;
  }

  @Override
  public List<PlacedOrder> ordered() {
    return ordered;
  }

  @Override
  public void handToPatroni(PlacedOrder ordered, UUID incident, long token) throws LedgerException {
    recorded("hand to Patroni", token);
  }

  @Override
  public void withdraw(ClusterId cluster, long token) throws LedgerException {
    recorded("withdraw", token);
  }

  /** The step that is recorded is the one that it goes on from. */
  @Override
  public void intend(PlacedOrder order, ClusterSwitchover.Begun next, long token)
      throws LedgerException {
    recorded("intend " + next.step(), token);
  }

  @Override
  public void answer(PlacedOrder ordered, Decision decision, long token) throws LedgerException {
    boolean done = decision.outcome() != Outcome.REFUSE && decision.outcome() != Outcome.NOTHING;
    recorded((done ? "carry out " : "refuse ") + decision.rule(), token);
  }

  @Override
  public void adopt(Cluster cluster, NodeId primary, long token) throws LedgerException {
    recorded("adopt", token);
  }

  @Override
  public List<Claim> running(long token) {
    List<Claim> read = List.copyOf(running);
    afterReading.run();
    return read;
  }

  @Override
  public Set<ClusterId> failingOver() throws LedgerException {
    asked("failing over");
    return running.stream().map(claim -> claim.electorate().cluster().id()).collect(toSet());
  }

  @Override
  public Map<ClusterId, NodeId> promoting() {
    return promoting;
  }

  @Override
  public void intendFence(Cluster cluster, Node stray, long token) throws LedgerException {
    recorded("intend to fence " + stray.name(), token);
    fencedIn.add(cluster.term());
  }

  @Override
  public String intendFollow(Cluster cluster, Node standby, long token) throws LedgerException {
    recorded("intend to point " + standby.name(), token);
    return lastUpstream;
  }

  @Override
  public String lastUpstream(Node standby) {
    return lastUpstream;
  }

  @Override
  public boolean missedReplacement(ClusterId cluster, NodeId replaced, NodeId standby)
      throws LedgerException {
    asked("missed replacement");
    askedOf.add(standby);
    return away.contains(standby);
  }

  @Override
  public Set<Integer> ambiguousTimelines(ClusterId cluster) throws LedgerException {
    asked("ambiguous timelines");
    return ambiguous;
  }

  @Override
  public Set<Integer> timelinesLeftWhole(ClusterId cluster) throws LedgerException {
    asked("timelines left whole");
    return leftWhole;
  }

  @Override
  public boolean undone(ClusterId cluster, long term) throws LedgerException {
    asked("undone");
    return undone.contains(term);
  }

  @Override
  public void opened(ToldIncident incident) throws LedgerException {
    asked("opened");
    open.put(incident.id(), incident);
  }

  @Override
  public void ended(UUID incident) throws LedgerException {
    asked("ended");
    open.remove(incident);
  }

  @Override
  public List<ToldIncident> open() {
    return List.copyOf(open.values());
  }

  @Override
  public Map<ClusterId, Duration> sinceLast() {
    return sinceLast;
  }

  @Override
  public List<Leftover> leftovers() {
    return leftovers;
  }

  @Override
  public boolean rejoined(Leftover leftover) {
    log.add("rejoined");
    return firstToSay;
  }

  @Override
  public void intend(Claim claim, Map<Step, List<Node>> steps) throws LedgerException {
    recorded("intend " + steps.keySet(), claim.token());
  }

  @Override
  public void intendCut(Claim claim, Map<Node, String> upstreams) throws LedgerException {
    recorded("intend [CUT]", claim.token());
  }

  @Override
  public Progress progress(Claim claim) throws LedgerException {
    asked("progress");
    return progress;
  }

  @Override
  public void publish(Claim claim, Node primary, boolean nothingLost) throws LedgerException {
    recorded("publish " + primary.name(), claim.token());
  }

  @Override
  public void awaitsStandby(Claim claim) throws LedgerException {
    recorded("awaits standby", claim.token());
  }

  @Override
  public void completed(Claim claim) throws LedgerException {
    recorded("completed", claim.token());
  }

  @Override
  public void abandoned(Claim claim, String reason) throws LedgerException {
    recorded("abandoned", claim.token());
  }

  @Override
  public List<Vote> castAndRead(ClusterId cluster, NodeId about, Diagnosis diagnosis) {
    List<Vote> votes = new ArrayList<>(otherVotes);
    votes.add(new Vote("here", diagnosis.kind()));
    log.add("vote " + diagnosis.kind());
    return votes;
  }
}
