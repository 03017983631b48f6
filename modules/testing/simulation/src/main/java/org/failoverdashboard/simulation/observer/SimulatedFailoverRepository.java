package org.failoverdashboard.simulation.observer;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.NOT_LEADING;
import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLog;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.FailoverRepository;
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
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.records.ControlStatements;
import org.failoverdashboard.simulation.records.ControlTables;
import org.failoverdashboard.simulation.records.SimulatedControlDatabase;
import org.failoverdashboard.simulation.records.SimulatedDatabaseException;
import org.jspecify.annotations.Nullable;

/** Implements an instance's failover repository on the simulated control database. */
final class SimulatedFailoverRepository implements FailoverRepository, Voters {
  /** Takes over into memory who is the primary in which term. */
  @FunctionalInterface
  interface Published {
    void now(ClusterId cluster, long term, NodeId primary);
  }

  private final Map<NodeId, RejoinFailure> rejoinFailures = new LinkedHashMap<>();
  private final SimulatedProcess process;
  private final String holder;
  private final SimulatedControlDatabase control;
  private final ControlStatements sql;
  private final Published published;
  private final BiConsumer<ClusterId, SynchronousQuorum> quorumRecorded;
  private final Supplier<Collection<Cluster>> remembered;
  private final DisabledSafeguard disabledSafeguard;

  SimulatedFailoverRepository(
      SimulatedProcess process,
      String holder,
      SimulatedControlDatabase control,
      ControlStatements sql,
      Published published,
      BiConsumer<ClusterId, SynchronousQuorum> quorumRecorded,
      Supplier<Collection<Cluster>> remembered,
      DisabledSafeguard disabledSafeguard) {
    this.process = process;
    this.holder = holder;
    this.control = control;
    this.sql = sql;
    this.published = published;
    this.quorumRecorded = quorumRecorded;
    this.remembered = remembered;
    this.disabledSafeguard = disabledSafeguard;
  }

  @Override
  public FailoverClaim claim(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      long token)
      throws FailoverLogException {
    change(tables -> sql.claim(tables, id, incident, preFailoverTopology, decision, holder, token));
    NodeId target = ControlStatements.target(decision);
    return new FailoverClaim(
        id, incident, preFailoverTopology.cluster().term() + 1, preFailoverTopology, token, target);
  }

  @Override
  public List<PendingOperation> pendingOperations() throws FailoverLogException {
    return read(sql::waiting);
  }

  @Override
  public void handToPatroni(PendingOperation ordered, UUID incident, long token) {
    throw new UnsupportedOperationException("no world has a Patroni");
  }

  @Override
  public void withdrawPrimary(ClusterId cluster, long token) {
    throw new UnsupportedOperationException("no world has a Patroni");
  }

  @Override
  public void intend(PendingOperation ordered, ClusterSwitchover.Begun next, long token) {
    throw new UnsupportedOperationException("no world has a Patroni");
  }

  @Override
  public void recordResult(PendingOperation ordered, Decision decision, long token)
      throws FailoverLogException {
    change(tables -> sql.refuse(tables, ordered, holder, token));
  }

  @Override
  public void adopt(Cluster cluster, NodeId primary, long token) throws FailoverLogException {
    change(tables -> sql.adopt(tables, cluster, primary, holder, token));
    published.now(cluster.id(), cluster.term() + 1, primary);
  }

  @Override
  public List<FailoverClaim> running(long token) throws FailoverLogException {
    return read(tables -> sql.running(tables, token));
  }

  @Override
  public Map<ClusterId, Duration> timeSinceLastFailover() throws FailoverLogException {
    return read(sql::sinceLast);
  }

  @Override
  public List<RejoinCandidate> rejoinCandidates() throws FailoverLogException {
    return read(sql::leftovers);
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
  public boolean markCommitsResumed(UUID failover) throws FailoverLogException {
    return write(tables -> sql.markCommitsResumed(tables, failover));
  }

  @Override
  public boolean markRejoined(RejoinCandidate rejoinCandidate) throws FailoverLogException {
    return write(tables -> sql.rejoined(tables, rejoinCandidate));
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    if (disabledSafeguard != DisabledSafeguard.INTENT_SKIPPED) {
      change(tables -> sql.intend(tables, claim, steps, holder), FailoverLog.WRITE_TIMEOUT);
    }
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    change(tables -> sql.intendCut(tables, claim, upstreams, holder), FailoverLog.WRITE_TIMEOUT);
  }

  @Override
  public FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    return read(tables -> sql.progress(tables, claim));
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean nothingLost)
      throws FailoverLogException {
    change(tables -> sql.publish(tables, claim, primary, nothingLost, holder));
    published.now(claim.electorate().cluster().id(), claim.term(), primary.id());
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    change(tables -> sql.end(tables, claim, "COMPLETED", holder));
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    change(tables -> sql.end(tables, claim, "ABANDONED", holder));
  }

  @Override
  public List<InstanceVote> castAndRead(ClusterId cluster, NodeId about, Diagnosis diagnosis)
      throws FailoverLogException {
    return write(tables -> tables.castAndRead(cluster, about, process.name(), diagnosis.kind()));
  }

  @Override
  public Set<ClusterId> suspected() throws FailoverLogException {
    return read(tables -> tables.suspectedByOthersThan(process.name()));
  }

  @Override
  public Set<ClusterId> failingOver() throws FailoverLogException {
    return read(sql::failingOver);
  }

  @Override
  public Map<ClusterId, NodeId> promoting() throws FailoverLogException {
    return read(sql::promoting);
  }

  @Override
  public void recordQuorum(Cluster cluster, @Nullable SynchronousQuorum quorum, long token)
      throws FailoverLogException {
    change(tables -> sql.recordQuorum(tables, cluster, quorum, holder, token));
    if (quorum != null) {
      quorumRecorded.accept(cluster.id(), quorum);
    }
  }

  @Override
  public void intendFence(Cluster cluster, Node stray, long token) throws FailoverLogException {
    change(tables -> sql.intendFence(tables, cluster, stray, holder, token));
  }

  @Override
  public String intendFollow(Cluster cluster, Node standby, long token)
      throws FailoverLogException {
    change(tables -> sql.intendFollow(tables, cluster, standby, holder, token));
    return lastUpstream(standby);
  }

  @Override
  public void confirmFollow(Cluster cluster, Node standby, long token) throws FailoverLogException {
    change(tables -> sql.confirmFollow(tables, cluster, standby, holder, token));
  }

  @Override
  public String lastUpstream(Node standby) throws FailoverLogException {
    try {
      return read(tables -> ControlStatements.lastUpstream(tables.clusters(), standby));
    } catch (FailoverLogException away) {
      return ControlStatements.lastUpstream(remembered.get(), standby);
    }
  }

  @Override
  public boolean missedReplacement(ClusterId cluster, NodeId replaced, NodeId standby)
      throws FailoverLogException {
    return read(tables -> sql.missedReplacement(tables, cluster, replaced, standby));
  }

  @Override
  public Set<Integer> ambiguousTimelines(ClusterId cluster) throws FailoverLogException {
    return read(tables -> sql.ambiguousTimelines(tables, cluster));
  }

  @Override
  public Set<Integer> losslessTimelines(ClusterId cluster) throws FailoverLogException {
    return read(tables -> sql.timelinesLeftWhole(tables, cluster));
  }

  @Override
  public boolean wasRolledBack(ClusterId cluster, long term) throws FailoverLogException {
    return read(tables -> sql.undone(tables, cluster, term));
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    change(tables -> sql.awaitsStandby(tables, claim, holder));
  }

  @Override
  public void openIncident(RecordedIncident incident) throws FailoverLogException {
    write(tables -> tables.opened(incident));
  }

  @Override
  public void closeIncident(UUID incident) throws FailoverLogException {
    write(tables -> tables.ended(incident));
  }

  @Override
  public List<RecordedIncident> openIncidents() throws FailoverLogException {
    return read(ControlTables::incidents);
  }

  private void change(Function<ControlTables, Boolean> statement) throws FailoverLogException {
    requireDone(write(statement));
  }

  private void change(Function<ControlTables, Boolean> statement, Duration timeout)
      throws FailoverLogException {
    requireDone(asking(() -> control.write(process, statement, timeout)));
  }

  private static void requireDone(boolean changed) throws FailoverLogException {
    if (!changed) {
      throw new FailoverLogException(
          NOT_LEADING, "another observer leads, or the term has moved on");
    }
  }

  private <T> T write(Function<ControlTables, T> statement) throws FailoverLogException {
    return asking(() -> control.write(process, statement));
  }

  private <T> T read(Function<ControlTables, T> question) throws FailoverLogException {
    return asking(() -> control.read(process, question));
  }

  @FunctionalInterface
  private interface Asking<T> {
    T ask() throws SimulatedDatabaseException, InterruptedException;
  }

  private <T> T asking(Asking<T> question) throws FailoverLogException {
    try {
      return question.ask();
    } catch (SimulatedDatabaseException failure) {
      throw new FailoverLogException(UNAVAILABLE, "the control database: " + failure.reason());
    } catch (InterruptedException cancelled) {
      process.interruptAgain();
      throw new FailoverLogException(UNAVAILABLE, "interrupted");
    }
  }
}
