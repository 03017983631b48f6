package org.failoverdashboard.simulation.instance;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.NOT_LEADING;
import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.core.supervise.FailoverRepository;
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
import org.failoverdashboard.simulation.control.ControlStatements;
import org.failoverdashboard.simulation.control.ControlTables;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.control.SimulatedDatabaseException;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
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
  private final String leaseHolder;
  private final SimulatedControlDatabase control;
  private final ControlStatements sql;
  private final Published published;
  private final BiConsumer<ClusterId, SynchronousQuorum> onQuorumRecorded;
  private final Supplier<Collection<Cluster>> cachedClusters;
  private final DisabledSafeguard disabledSafeguard;

  SimulatedFailoverRepository(
      SimulatedProcess process,
      String leaseHolder,
      InstanceEnvironment environment,
      Published published,
      BiConsumer<ClusterId, SynchronousQuorum> onQuorumRecorded,
      Supplier<Collection<Cluster>> cachedClusters) {
    this.process = process;
    this.leaseHolder = leaseHolder;
    this.control = environment.control();
    this.sql = environment.statements();
    this.published = published;
    this.onQuorumRecorded = onQuorumRecorded;
    this.cachedClusters = cachedClusters;
    this.disabledSafeguard = environment.sabotage();
  }

  @Override
  public FailoverClaim claim(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      long token)
      throws FailoverLogException {
    update(tables ->
        sql.claim(tables, id, incident, preFailoverTopology, decision, leaseHolder, token));
    NodeId target = ControlStatements.target(decision);
    return new FailoverClaim(
        id, incident, preFailoverTopology.cluster().term() + 1, preFailoverTopology, token, target);
  }

  @Override
  public List<PendingOperation> pendingOperations() throws FailoverLogException {
    return read(sql::waiting);
  }

  @Override
  public void handToPatroni(PendingOperation operation, UUID incident, long token) {
    throw new UnsupportedOperationException("no world has a Patroni");
  }

  @Override
  public void withdrawPrimary(ClusterId cluster, long token) {
    throw new UnsupportedOperationException("no world has a Patroni");
  }

  @Override
  public void intend(PendingOperation operation, ClusterSwitchover.Begun next, long token) {
    throw new UnsupportedOperationException("no world has a Patroni");
  }

  @Override
  public void recordResult(PendingOperation operation, Decision decision, long token)
      throws FailoverLogException {
    update(tables -> sql.refuse(tables, operation, leaseHolder, token));
  }

  @Override
  public void adopt(Cluster cluster, NodeId primary, long token) throws FailoverLogException {
    update(tables -> sql.adopt(tables, cluster, primary, leaseHolder, token));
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
  public boolean markCommitsResumed(UUID failoverId) throws FailoverLogException {
    return write(tables -> sql.markCommitsResumed(tables, failoverId));
  }

  @Override
  public boolean markRejoined(RejoinCandidate rejoinCandidate) throws FailoverLogException {
    return write(tables -> sql.rejoined(tables, rejoinCandidate));
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException {
    recordPromotionIntent(claim, steps, null);
  }

  @Override
  public void recordPromotionIntent(
      FailoverClaim claim,
      Map<FailoverStep, List<Node>> steps,
      @Nullable PromotionAssessment assessment)
      throws FailoverLogException {
    if (disabledSafeguard != DisabledSafeguard.INTENT_SKIPPED) {
      update(
          tables -> sql.intend(tables, claim, steps, assessment, leaseHolder),
          FailoverLog.WRITE_TIMEOUT);
    }
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    update(
        tables -> sql.intendDetach(tables, claim, upstreams, leaseHolder),
        FailoverLog.WRITE_TIMEOUT);
  }

  @Override
  public FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    return read(tables -> sql.progress(tables, claim));
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean lossless)
      throws FailoverLogException {
    update(tables -> sql.publish(tables, claim, primary, lossless, leaseHolder));
    published.now(claim.topology().cluster().id(), claim.term(), primary.id());
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    update(tables -> sql.end(tables, claim, "COMPLETED", leaseHolder));
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    update(tables -> sql.end(tables, claim, "ABANDONED", leaseHolder));
    if (claim.target() != null) {
      try {
        Cluster current = read(tables -> tables.cluster(claim.topology().cluster().id()));
        published.now(current.id(), current.term(), Objects.requireNonNull(current.primary()));
      } catch (FailoverLogException _) {
        // As in production, the periodic refresh follows.
      }
    }
  }

  @Override
  public List<InstanceVote> castAndRead(ClusterId cluster, NodeId subjectNode, Diagnosis diagnosis)
      throws FailoverLogException {
    return write(
        tables -> tables.castAndRead(cluster, subjectNode, process.name(), diagnosis.kind()));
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
    update(tables -> sql.recordQuorum(tables, cluster, quorum, leaseHolder, token));
    if (quorum != null) {
      onQuorumRecorded.accept(cluster.id(), quorum);
    }
  }

  @Override
  public void intendFence(Cluster cluster, Node strayPrimary, long token)
      throws FailoverLogException {
    update(tables -> sql.intendFence(tables, cluster, strayPrimary, leaseHolder, token));
  }

  @Override
  public String intendFollow(Cluster cluster, Node standby, long token)
      throws FailoverLogException {
    update(tables -> sql.intendFollow(tables, cluster, standby, leaseHolder, token));
    return lastUpstream(standby);
  }

  @Override
  public void confirmFollow(Cluster cluster, Node standby, long token) throws FailoverLogException {
    update(tables -> sql.confirmFollow(tables, cluster, standby, leaseHolder, token));
  }

  @Override
  public String lastUpstream(Node standby) throws FailoverLogException {
    try {
      return read(tables -> ControlStatements.lastUpstream(tables.clusters(), standby));
    } catch (FailoverLogException unavailable) {
      return ControlStatements.lastUpstream(cachedClusters.get(), standby);
    }
  }

  @Override
  public boolean missedReplacement(ClusterId cluster, NodeId replacedPrimary, NodeId standby)
      throws FailoverLogException {
    return read(tables -> sql.missedReplacement(tables, cluster, replacedPrimary, standby));
  }

  @Override
  public Set<NodeId> primariesReplacedOn(ClusterId cluster, int timeline)
      throws FailoverLogException {
    return read(tables -> sql.primariesReplacedOn(tables, cluster, timeline));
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
    update(tables -> sql.awaitsStandby(tables, claim, leaseHolder));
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

  private void update(Function<ControlTables, Boolean> statement) throws FailoverLogException {
    requireUpdated(write(statement));
  }

  private void update(Function<ControlTables, Boolean> statement, Duration timeout)
      throws FailoverLogException {
    requireUpdated(translateErrors(() -> control.write(process, statement, timeout)));
  }

  private static void requireUpdated(boolean changed) throws FailoverLogException {
    if (!changed) {
      throw new FailoverLogException(
          NOT_LEADING, "another instance leads, or the term has moved on");
    }
  }

  private <T> T write(Function<ControlTables, T> statement) throws FailoverLogException {
    return translateErrors(() -> control.write(process, statement));
  }

  private <T> T read(Function<ControlTables, T> query) throws FailoverLogException {
    return translateErrors(() -> control.read(process, query));
  }

  @FunctionalInterface
  private interface Asking<T> {
    T ask() throws SimulatedDatabaseException, InterruptedException;
  }

  private <T> T translateErrors(Asking<T> query) throws FailoverLogException {
    try {
      return query.ask();
    } catch (SimulatedDatabaseException failure) {
      throw new FailoverLogException(UNAVAILABLE, "the control database: " + failure.reason());
    } catch (InterruptedException interrupted) {
      process.interruptAgain();
      throw new FailoverLogException(UNAVAILABLE, "interrupted");
    }
  }
}
