package org.failoverdashboard.failover.internal.repository;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;
import static org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements.requireOneRow;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.PromotionAssessment;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.failover.internal.instances.StatementBatcher;
import org.failoverdashboard.failover.internal.operations.DefaultSwitchoverScheduler;
import org.failoverdashboard.failover.internal.servers.ReplicationSlotReconciler;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.jspecify.annotations.Nullable;

/** Stores terms and failovers in the control database through JDBC. */
public final class JdbcFailoverRepository extends FailoverQueries
    implements DefaultSwitchoverScheduler.StartedOperations {
  /**
   * Does not wait for a standby. No server is changed before an intent is committed, and that
   * commit replicates the claim too.
   */
  private static final String CLAIM_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          , raised as (
            update cluster set term = term + 1
            where id = ? and term = ? and quorum_revision <= ? and topology_version <= ?
              and not paused and exists (select from held)
              and not exists (select from operation where operation.id = ?
                              and (ended_at is not null or expires_at <= clock_timestamp()))
            returning term, set_config('synchronous_commit', 'local', true))
          insert into failover (id, incident_id, cluster_id, term, state, rule, reason, target,
          %s)
          select ?, ?, ?, raised.term, 'RUNNING', ?, ?, ?, %s from raised
          """
              .formatted(TopologyRowMapper.COLUMNS, TopologyRowMapper.PARAMETERS);

  /** Records a claim again whose row is gone, unless the cluster has gone on without it. */
  private static final String RESTORE_CLAIM_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          , raised as (
            update cluster set term = ?
            where id = ? and term <= ? and exists (select from held)
            returning term)
          insert into failover (id, incident_id, cluster_id, term, state, rule, reason, target,
          %s)
          select ?, ?, ?, raised.term, 'RUNNING', ?, ?, ?, %s from raised
          on conflict do nothing
          """
              .formatted(TopologyRowMapper.COLUMNS, TopologyRowMapper.PARAMETERS);

  private static final String PUBLISH_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          , named as (
            update failover set new_primary = ?, nothing_lost = ?
            where id = ? and state = 'RUNNING' and exists (select from held)
            returning cluster_id, term)
          update cluster set primary_node = ? from named
          where cluster.id = named.cluster_id and cluster.term = named.term
          """;

  private static final String ADOPT_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update cluster set primary_node = ?, term = term + 1
          where id = ? and term = ? and primary_node is not distinct from ? and not paused
            and exists (select from held)
            and not exists (
              select from failover where cluster_id = cluster.id and state = 'RUNNING')
          """;

  private static final String FENCE_INTENT_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          insert into stray_fence (cluster_id, term, node_id, observer, token)
          select cluster.id, cluster.term, ?, ?, held.token from held, cluster
          where cluster.id = ? and cluster.term = ? and not cluster.paused
            and cluster.primary_node <> ?
          on conflict (cluster_id, term, node_id) do update
            set observer = excluded.observer, token = excluded.token,
                intended_at = clock_timestamp(), rejoined_at = null
          """;

  private static final String RESTORE_TERM_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update cluster set term = ?, primary_node = ?
          where id = ? and term < ? and exists (select from held)
          """;

  private static final String FOLLOW_INTENT_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          insert into lost_standby (cluster_id, term, node_id, observer, token, confirmed)
          select cluster.id, cluster.term, ?, ?, held.token, ? from held, cluster
          where cluster.id = ? and cluster.term = ? and not cluster.paused
            and cluster.primary_node <> ?
            and not exists (
              select from failover where cluster_id = cluster.id and state = 'RUNNING')
          on conflict (cluster_id, term, node_id) do update
            set observer = excluded.observer, token = excluded.token,
                intended_at = clock_timestamp(),
                confirmed = lost_standby.confirmed or excluded.confirmed
          """;

  private static final String CLUSTER_UNCHANGED_CLAUSE =
      """
      where id = ? and term = ? and primary_node = ? and version = ? and not paused
        and exists (select from held)
        and not exists (select from failover where cluster_id = cluster.id and state = 'RUNNING')
      """;

  /** Also replaces an earlier revision, which the control database has after losing a write. */
  private static final String RECORD_QUORUM_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update cluster set quorum_revision = ?, quorum_primary = ?, quorum_timeline = ?,
            quorum_standbys = ?::text[], quorum_settled = ?, quorum_applied_revision = ?,
            quorum_applied_standbys = ?::text[], quorum_applied_position = ?
          """
          + CLUSTER_UNCHANGED_CLAUSE
          + "and quorum_revision < ?";

  private static final String KEEP_QUORUM_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + "update cluster set quorum_revision = quorum_revision "
          + CLUSTER_UNCHANGED_CLAUSE;

  private static final String AWAITS_STANDBY_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update failover set awaits_standby = true
          where id = ? and state = 'RUNNING' and exists (select from held)
          """;

  private static final String END_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update failover set state = ?, ended_at = clock_timestamp(), reason = coalesce(?, reason)
          where id = ? and state = 'RUNNING' and exists (select from held)
          """;

  /** A failover whose publication was lost is resumed instead of completed. */
  private static final String COMPLETE_SQL = END_SQL + "and new_primary is not null";

  private static final String ENDED_MESSAGE =
      "another instance has ended or taken over the failover";

  private final FailoverRedoLog redo;
  private final FailoverStepStore steps;
  private final StandbyUpstreamStore upstreams;
  private final OpenIncidentStore incidents;
  private final String instanceName;
  private final PendingOperationStore pendingOperations;
  private final Consumer<Cluster> onRecovered;

  /**
   * @param leaseHolder this instance's lease holder name
   * @param onRecovered receives each lost term that was restored
   */
  public JdbcFailoverRepository(
      DataSource database,
      String leaseHolder,
      SecretCipher secretCipher,
      Inventory inventory,
      String instanceName,
      Consumer<Cluster> onRecovered,
      StatementBatcher batcher) {
    super(new LeaseGuardedStatements(database, batcher, leaseHolder), inventory);
    this.onRecovered = onRecovered;
    this.redo = new FailoverRedoLog(statements, instanceName);
    this.steps = new FailoverStepStore(statements, redo, secretCipher, instanceName);
    this.upstreams = new StandbyUpstreamStore(database, secretCipher);
    this.incidents = new OpenIncidentStore(statements);
    this.pendingOperations = new PendingOperationStore(statements);
    this.instanceName = instanceName;
  }

  @Override
  public FailoverClaim claim(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      long token)
      throws FailoverLogException {
    if (redo.hasStarted(id)) {
      throw new FailoverLogException(
          UNAVAILABLE, "the failover's record was lost and must be restored first");
    }
    Cluster cluster = preFailoverTopology.cluster();
    NodeId target = decision.outcome() == DecisionOutcome.SWITCH_OVER ? decision.subject() : null;
    List<@Nullable Object> parameters = new ArrayList<>();
    parameters.add(id);
    parameters.add(incident);
    parameters.add(cluster.id().value());
    parameters.add(decision.rule());
    parameters.add(decision.reason());
    parameters.add(target == null ? null : target.value());
    parameters.addAll(Arrays.asList(TopologyRowMapper.toParameters(preFailoverTopology)));
    UUID clusterId = cluster.id().value();
    long term = cluster.term() + 1;
    int insertedRows =
        updateInTerm(
            cluster,
            CLAIM_SQL,
            token,
            prepend(
                parameters,
                clusterId,
                cluster.term(),
                cluster.quorumRevision(),
                cluster.version(),
                id));
    if (insertedRows == 0) {
      // Another instance may have changed the nodes, and the next attempt needs them.
      inventory.refresh();
    }
    requireOneRow(insertedRows, termConflictMessage(cluster));
    FailoverClaim claim = new FailoverClaim(id, incident, term, preFailoverTopology, token, target);
    redo.recordStart(claim, RESTORE_CLAIM_SQL, prepend(parameters, term, clusterId, term));
    return claim;
  }

  private static @Nullable Object[] prepend(List<@Nullable Object> parameters, Object... first) {
    return Stream.concat(Arrays.stream(first), parameters.stream()).toArray();
  }

  @Override
  public List<PendingOperation> pendingOperations() throws FailoverLogException {
    return pendingOperations.waiting();
  }

  @Override
  public void handToPatroni(PendingOperation operation, UUID incident, long token)
      throws FailoverLogException {
    pendingOperations.handToPatroni(operation, incident, token);
  }

  @Override
  public void withdrawPrimary(ClusterId cluster, long token) throws FailoverLogException {
    pendingOperations.withdrawPrimary(cluster, token);
  }

  @Override
  public void intend(PendingOperation operation, ClusterSwitchover.Begun next, long token)
      throws FailoverLogException {
    pendingOperations.recordIntent(operation, next, token);
  }

  @Override
  public void recordResult(PendingOperation operation, Decision decision, long token)
      throws FailoverLogException {
    pendingOperations.recordResult(operation, decision, token);
  }

  @Override
  public void adopt(Cluster cluster, NodeId primary, long token) throws FailoverLogException {
    UUID id = cluster.id().value();
    UUID before = cluster.primary() == null ? null : cluster.primary().value();
    requireOneRow(
        updateInTerm(cluster, ADOPT_SQL, token, primary.value(), id, cluster.term(), before),
        termConflictMessage(cluster));
    inventory.published(cluster.id(), cluster.term() + 1, primary);
  }

  @Override
  public void recordQuorum(Cluster cluster, @Nullable SynchronousQuorum quorum, long token)
      throws FailoverLogException {
    UUID id = cluster.id().value();
    UUID primary = Objects.requireNonNull(cluster.primary()).value();
    if (quorum == null) {
      requireOneRow(
          updateInTerm(
              cluster, KEEP_QUORUM_SQL, token, id, cluster.term(), primary, cluster.version()),
          termConflictMessage(cluster));
      return;
    }
    SynchronousQuorum.Applied applied =
        Objects.requireNonNullElse(
            quorum.applied(), new SynchronousQuorum.Applied(List.of(), Lsn.ZERO));
    int updatedRows =
        updateInTerm(
            cluster,
            RECORD_QUORUM_SQL,
            token,
            quorum.revision(),
            quorum.primary() == null ? null : quorum.primary().value(),
            quorum.timeline(),
            quorum.standbys().toArray(String[]::new),
            quorum.settled(),
            quorum.revision(),
            applied.standbys().toArray(String[]::new),
            applied.position().bytes(),
            id,
            cluster.term(),
            primary,
            cluster.version(),
            quorum.revision());
    requireOneRow(updatedRows, termConflictMessage(cluster));
    inventory.quorumRecorded(cluster.id(), quorum);
  }

  @Override
  public void intendFence(Cluster cluster, Node strayPrimary, long token)
      throws FailoverLogException {
    UUID node = strayPrimary.id().value();
    UUID id = cluster.id().value();
    int insertedRows =
        updateInTerm(
            cluster, FENCE_INTENT_SQL, token, node, instanceName, id, cluster.term(), node);
    requireOneRow(insertedRows, termConflictMessage(cluster));
  }

  /**
   * Runs an update for a term. If no row matches, the control database may have lost that term, so
   * this restores it and retries.
   */
  private int updateInTerm(Cluster cluster, String sql, long token, @Nullable Object... parameters)
      throws FailoverLogException {
    int updatedRows = statements.update(sql, token, parameters);
    return updatedRows == 0 && restoreTerm(cluster, token)
        ? statements.update(sql, token, parameters)
        : updatedRows;
  }

  /**
   * Records again who was published in which term, where the control database has an earlier one.
   *
   * @return whether that was so
   */
  public boolean restoreTerm(Cluster cluster, long token) throws FailoverLogException {
    NodeId primary = cluster.primary();
    UUID id = cluster.id().value();
    UUID primaryId = primary == null ? null : primary.value();
    boolean termWasLost =
        statements.update(RESTORE_TERM_SQL, token, cluster.term(), primaryId, id, cluster.term())
            == 1;
    if (termWasLost) {
      if (primary != null) {
        inventory.published(cluster.id(), cluster.term(), primary);
      }
      onRecovered.accept(cluster);
    }
    return termWasLost;
  }

  @Override
  public String intendFollow(Cluster cluster, Node standby, long token)
      throws FailoverLogException {
    recordFollow(cluster, standby, false, token);
    return lastUpstream(standby);
  }

  @Override
  public void confirmFollow(Cluster cluster, Node standby, long token) throws FailoverLogException {
    recordFollow(cluster, standby, true, token);
  }

  private void recordFollow(Cluster cluster, Node standby, boolean confirmed, long token)
      throws FailoverLogException {
    UUID node = standby.id().value();
    UUID id = cluster.id().value();
    int insertedRows =
        updateInTerm(
            cluster,
            FOLLOW_INTENT_SQL,
            token,
            node,
            instanceName,
            confirmed,
            id,
            cluster.term(),
            node);
    requireOneRow(insertedRows, termConflictMessage(cluster));
  }

  @Override
  public String lastUpstream(Node standby) throws FailoverLogException {
    try {
      return steps.lastUpstream(standby);
    } catch (FailoverLogException failure) {
      return upstreams.cachedUpstream(standby.id()).orElseThrow(() -> failure);
    }
  }

  /** Returns whether this instance has started a failover for the operation. */
  @Override
  public boolean hasBegun(UUID operationId) {
    return redo.hasStarted(operationId);
  }

  /** What each standby streams from. */
  public ReplicationSlotReconciler.NodeSettingStore upstreams() {
    return upstreams;
  }

  @Override
  public boolean missedReplacement(ClusterId cluster, NodeId replacedNode, NodeId standby)
      throws FailoverLogException {
    return statements.execute(
        LeftoverCascadeQuery.INSTANCE, cluster.value(), replacedNode.value(), standby.value());
  }

  private static String termConflictMessage(Cluster cluster) {
    return "term "
        + cluster.term()
        + " of "
        + cluster.name()
        + " cannot be changed: the cluster, the request or the leader instance has changed";
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> intended)
      throws FailoverLogException {
    steps.recordIntent(claim, intended, null);
  }

  @Override
  public void recordPromotionIntent(
      FailoverClaim claim, Map<FailoverStep, List<Node>> intended, PromotionAssessment assessment)
      throws FailoverLogException {
    steps.recordIntent(claim, intended, assessment);
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    steps.recordDetachIntent(claim, upstreams);
  }

  /** Stores the steps of an emergency failover in the caller's transaction, without a lease. */
  public void importProgress(
      Connection connection, UUID failover, NodeId formerPrimary, FailoverProgress progress)
      throws SQLException {
    steps.importProgress(connection, failover, formerPrimary, progress);
  }

  @Override
  public FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    redo.restoreFailovers(claim).forEach(this::applyRestored);
    return steps.progress(claim);
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean lossless)
      throws FailoverLogException {
    UUID node = primary.id().value();
    updateFailover(
        claim,
        "a later term has started, or this instance is no longer the leader",
        PUBLISH_SQL,
        node,
        lossless,
        claim.id(),
        node);
    redo.recordPublished(claim, primary.id());
    inventory.published(claim.topology().cluster().id(), claim.term(), primary.id());
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    updateFailover(claim, ENDED_MESSAGE, AWAITS_STANDBY_SQL, claim.id());
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    String failureMessage = ENDED_MESSAGE + ", or the record of its new primary is lost";
    updateFailover(claim, failureMessage, COMPLETE_SQL, "COMPLETED", null, claim.id());
    redo.recordEnd(claim);
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    updateFailover(claim, ENDED_MESSAGE, END_SQL, "ABANDONED", reason, claim.id());
    redo.recordEnd(claim);
    if (claim.target() != null) {
      // A failover may have to follow at once, and its claim needs the current term.
      inventory.refresh();
    }
  }

  private void updateFailover(
      FailoverClaim claim, String failureMessage, String sql, @Nullable Object... values)
      throws FailoverLogException {
    requireOneRow(statements.update(sql, claim.token(), values), failureMessage);
    redo.append(claim, sql, values);
  }

  @Override
  public List<FailoverClaim> running(long token) throws FailoverLogException {
    redo.restoreFailovers(token).forEach(this::applyRestored);
    return runningClaims(token);
  }

  /** Within a term the inventory may have gone back to the old primary with the database. */
  private void applyRestored(FailoverRedoLog.Redone restored) {
    ClusterId cluster = restored.claim().topology().cluster().id();
    long term = restored.claim().term();
    if (restored.published() != null) {
      inventory.published(cluster, term, restored.published());
    }
    inventory
        .cluster(cluster)
        .filter(storedCluster -> storedCluster.term() >= term)
        .ifPresent(onRecovered);
  }

  @Override
  public void openIncident(RecordedIncident incident) throws FailoverLogException {
    incidents.recordOpened(incident);
  }

  @Override
  public void closeIncident(UUID incident) throws FailoverLogException {
    incidents.recordEnded(incident);
  }

  @Override
  public List<RecordedIncident> openIncidents() throws FailoverLogException {
    return incidents.openIncidents();
  }

  /** Checks that a secret key is available to encrypt upstreams. Needs no lease. */
  public void checkEncryption() throws FailoverLogException {
    steps.checkEncryption();
  }

  /**
   * Runs a failover's statements without matching any row, to find errors early and warm up the
   * code.
   */
  public void dryRun(long token) throws FailoverLogException {
    UUID placeholderId = new UUID(0, 0);
    String[] emptyArray = {};
    statements.update(
        CLAIM_SQL,
        token,
        placeholderId,
        -1L,
        0L,
        0L,
        placeholderId,
        placeholderId,
        placeholderId,
        placeholderId,
        "",
        "",
        null,
        placeholderId,
        "",
        0,
        "",
        "",
        emptyArray,
        emptyArray,
        emptyArray,
        false,
        null,
        null,
        null,
        null,
        emptyArray,
        "");
    steps.dryRun(token, placeholderId);
    statements.update(PUBLISH_SQL, token, placeholderId, false, placeholderId, placeholderId);
    statements.update(COMPLETE_SQL, token, "COMPLETED", null, placeholderId);
    statements.update(END_SQL, token, "ABANDONED", null, placeholderId);
  }
}
