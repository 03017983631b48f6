package org.failoverdashboard.failover.internal.repository;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;
import static org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements.requireOne;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.failover.internal.orders.DefaultSwitchoverScheduler;
import org.failoverdashboard.failover.internal.servers.ReplicationSlotReconciler;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.jspecify.annotations.Nullable;

/** Stores terms and failovers in the control database through JDBC. */
public final class JdbcFailoverRepository
    implements FailoverRepository, DefaultSwitchoverScheduler.StartedOperations {
  /**
   * Does not wait for a standby. No server is changed before an intent is committed, and that
   * commit replicates the claim too.
   */
  private static final String CLAIM =
      LeaseGuardedStatements.HELD
          + """
          , raised as (
            update cluster set term = term + 1
            where id = ? and term = ? and quorum_revision <= ? and not paused and exists (select from held)
              and not exists (select from operation where operation.id = ?
                              and (ended_at is not null or expires_at <= clock_timestamp()))
            returning term, set_config('synchronous_commit', 'local', true))
          insert into failover (id, incident_id, cluster_id, term, state, rule, reason, target,
          %s)
          select ?, ?, ?, raised.term, 'RUNNING', ?, ?, ?, %s from raised
          """
              .formatted(TopologyRowMapper.COLUMNS, TopologyRowMapper.PARAMETERS);

  /** Records a claim again whose row is gone, unless the cluster has gone on without it. */
  private static final String CLAIM_AGAIN =
      LeaseGuardedStatements.HELD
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

  private static final String PUBLISH =
      LeaseGuardedStatements.HELD
          + """
          , named as (
            update failover set new_primary = ?, nothing_lost = ?
            where id = ? and state = 'RUNNING' and exists (select from held)
            returning cluster_id, term)
          update cluster set primary_node = ? from named
          where cluster.id = named.cluster_id and cluster.term = named.term
          """;

  private static final String ADOPT =
      LeaseGuardedStatements.HELD
          + """
          update cluster set primary_node = ?, term = term + 1
          where id = ? and term = ? and primary_node is not distinct from ? and not paused
            and exists (select from held)
            and not exists (
              select from failover where cluster_id = cluster.id and state = 'RUNNING')
          """;

  private static final String INTEND_FENCE =
      LeaseGuardedStatements.HELD
          + """
          insert into stray_fence (cluster_id, term, node_id, observer, token)
          select cluster.id, cluster.term, ?, ?, held.token from held, cluster
          where cluster.id = ? and cluster.term = ? and not cluster.paused
            and cluster.primary_node <> ?
          on conflict (cluster_id, term, node_id) do update
            set observer = excluded.observer, token = excluded.token,
                intended_at = clock_timestamp(), rejoined_at = null
          """;

  private static final String REMEMBER =
      LeaseGuardedStatements.HELD
          + """
          update cluster set term = ?, primary_node = ?
          where id = ? and term < ? and exists (select from held)
          """;

  private static final String INTEND_FOLLOW =
      LeaseGuardedStatements.HELD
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

  /** Ids are UUIDv7: a node with a later one was added after that failover. */
  private static final String MISSED_REPLACEMENT =
      """
      select 1 from failover missed, (select ?::uuid as id) standby
      where cluster_id = ? and state = 'COMPLETED' and old_primary = ? and missed.id > standby.id
        and not exists (
          select from failover since
          where since.cluster_id = missed.cluster_id and since.term >= missed.term
            and (state = 'COMPLETED' and old_primary = standby.id
                 or exists (select from failover_step
                            where failover_id = since.id and step = 'REPOINT'
                              and node_id = standby.id)))
        and not exists (
          select from lost_standby since
          where since.cluster_id = missed.cluster_id and since.term >= missed.term
            and node_id = standby.id and confirmed)
      """;

  private static final String CLUSTER_UNCHANGED =
      """
      where id = ? and term = ? and primary_node = ? and version = ? and not paused
        and exists (select from held)
        and not exists (select from failover where cluster_id = cluster.id and state = 'RUNNING')
      """;

  /** Also replaces an earlier revision, which the control database has after losing a write. */
  private static final String RECORD_QUORUM =
      LeaseGuardedStatements.HELD
          + """
          update cluster set quorum_revision = ?, quorum_primary = ?, quorum_timeline = ?,
            quorum_standbys = ?::text[], quorum_settled = ?
          """
          + CLUSTER_UNCHANGED
          + "and quorum_revision < ?";

  private static final String KEEP_QUORUM =
      LeaseGuardedStatements.HELD
          + "update cluster set quorum_revision = quorum_revision "
          + CLUSTER_UNCHANGED;

  private static final String AWAITS_STANDBY =
      LeaseGuardedStatements.HELD
          + """
          update failover set awaits_standby = true
          where id = ? and state = 'RUNNING' and exists (select from held)
          """;

  private static final String END =
      LeaseGuardedStatements.HELD
          + """
          update failover set state = ?, ended_at = clock_timestamp(), reason = coalesce(?, reason)
          where id = ? and state = 'RUNNING' and exists (select from held)
          """;

  /** A failover whose publication was lost is resumed instead of completed. */
  private static final String COMPLETE = END + "and new_primary is not null";

  private static final String ENDED = "another instance has ended or taken over the failover";

  private final LeaseGuardedStatements statements;
  private final FailoverRedoLog redo;
  private final FailoverStepStore steps;
  private final StandbyUpstreamStore upstreams;
  private final FailoverQueries rows;
  private final OpenIncidentStore incidents;
  private final String observer;
  private final PendingOperationStore orders;
  private final Inventory inventory;
  private final Consumer<Cluster> recovered;

  /**
   * @param holder this instance's lease holder name
   * @param recovered receives each lost term that was restored
   * @param threads runs statements that have a short timeout
   */
  public JdbcFailoverRepository(
      DataSource database,
      String holder,
      SecretCipher secretCipher,
      Inventory inventory,
      String observer,
      Consumer<Cluster> recovered,
      ThreadFactory threads) {
    this.recovered = recovered;
    this.statements = new LeaseGuardedStatements(database, holder);
    this.redo = new FailoverRedoLog(statements, observer);
    this.steps = new FailoverStepStore(statements, redo, secretCipher, observer, threads);
    this.upstreams = new StandbyUpstreamStore(database, secretCipher);
    this.rows = new FailoverQueries(statements, inventory);
    this.incidents = new OpenIncidentStore(statements);
    this.orders = new PendingOperationStore(statements);
    this.inventory = inventory;
    this.observer = observer;
  }

  @Override
  public FailoverClaim claim(
      UUID id,
      UUID incident,
      PreFailoverTopology preFailoverTopology,
      Decision decision,
      long token)
      throws FailoverLogException {
    if (redo.hasBegun(id)) {
      throw new FailoverLogException(
          UNAVAILABLE, "the failover's record was lost and must be restored first");
    }
    Cluster cluster = preFailoverTopology.cluster();
    NodeId target = decision.outcome() == DecisionOutcome.SWITCH_OVER ? decision.subject() : null;
    List<@Nullable Object> values = new ArrayList<>();
    values.add(id);
    values.add(incident);
    values.add(cluster.id().value());
    values.add(decision.rule());
    values.add(decision.reason());
    values.add(target == null ? null : target.value());
    values.addAll(Arrays.asList(TopologyRowMapper.values(preFailoverTopology)));
    UUID of = cluster.id().value();
    long term = cluster.term() + 1;
    int inserted =
        change(
            cluster, CLAIM, token, after(values, of, cluster.term(), cluster.quorumRevision(), id));
    requireOne(inserted, notOurs(cluster));
    FailoverClaim claim = new FailoverClaim(id, incident, term, preFailoverTopology, token, target);
    redo.began(claim, CLAIM_AGAIN, after(values, term, of, term));
    return claim;
  }

  private static @Nullable Object[] after(List<@Nullable Object> values, Object... first) {
    return Stream.concat(Arrays.stream(first), values.stream()).toArray();
  }

  @Override
  public List<PendingOperation> pendingOperations() throws FailoverLogException {
    return orders.waiting();
  }

  @Override
  public void handToPatroni(PendingOperation ordered, UUID incident, long token)
      throws FailoverLogException {
    orders.handToPatroni(ordered, incident, token);
  }

  @Override
  public void withdrawPrimary(ClusterId cluster, long token) throws FailoverLogException {
    orders.withdraw(cluster, token);
  }

  @Override
  public void intend(PendingOperation ordered, ClusterSwitchover.Begun next, long token)
      throws FailoverLogException {
    orders.intend(ordered, next, token);
  }

  @Override
  public void recordResult(PendingOperation ordered, Decision decision, long token)
      throws FailoverLogException {
    orders.recordResult(ordered, decision, token);
  }

  @Override
  public void adopt(Cluster cluster, NodeId primary, long token) throws FailoverLogException {
    UUID id = cluster.id().value();
    UUID before = cluster.primary() == null ? null : cluster.primary().value();
    requireOne(
        change(cluster, ADOPT, token, primary.value(), id, cluster.term(), before),
        notOurs(cluster));
    inventory.published(cluster.id(), cluster.term() + 1, primary);
  }

  @Override
  public void recordQuorum(Cluster cluster, @Nullable SynchronousQuorum quorum, long token)
      throws FailoverLogException {
    UUID id = cluster.id().value();
    UUID primary = Objects.requireNonNull(cluster.primary()).value();
    if (quorum == null) {
      requireOne(
          change(cluster, KEEP_QUORUM, token, id, cluster.term(), primary, cluster.version()),
          notOurs(cluster));
      return;
    }
    int changed =
        change(
            cluster,
            RECORD_QUORUM,
            token,
            quorum.revision(),
            quorum.primary() == null ? null : quorum.primary().value(),
            quorum.timeline(),
            quorum.standbys().toArray(String[]::new),
            quorum.settled(),
            id,
            cluster.term(),
            primary,
            cluster.version(),
            quorum.revision());
    requireOne(changed, notOurs(cluster));
    inventory.quorumRecorded(cluster.id(), quorum);
  }

  @Override
  public void intendFence(Cluster cluster, Node stray, long token) throws FailoverLogException {
    UUID node = stray.id().value();
    UUID id = cluster.id().value();
    int intended = change(cluster, INTEND_FENCE, token, node, observer, id, cluster.term(), node);
    requireOne(intended, notOurs(cluster));
  }

  /**
   * Runs an update for a term. If no row matches, the control database may have lost that term, so
   * this restores it and retries.
   */
  private int change(Cluster known, String sql, long token, @Nullable Object... parameters)
      throws FailoverLogException {
    int changed = statements.update(sql, token, parameters);
    return changed == 0 && restoreTerm(known, token)
        ? statements.update(sql, token, parameters)
        : changed;
  }

  /**
   * Records again who was published in which term, where the control database has an earlier one.
   *
   * @return whether that was so
   */
  public boolean restoreTerm(Cluster known, long token) throws FailoverLogException {
    NodeId primary = known.primary();
    UUID id = known.id().value();
    UUID published = primary == null ? null : primary.value();
    boolean lost =
        statements.update(REMEMBER, token, known.term(), published, id, known.term()) == 1;
    if (lost) {
      if (primary != null) {
        inventory.published(known.id(), known.term(), primary);
      }
      recovered.accept(known);
    }
    return lost;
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
    int rows =
        change(cluster, INTEND_FOLLOW, token, node, observer, confirmed, id, cluster.term(), node);
    requireOne(rows, notOurs(cluster));
  }

  @Override
  public String lastUpstream(Node standby) throws FailoverLogException {
    try {
      return steps.lastUpstream(standby);
    } catch (FailoverLogException away) {
      return upstreams.remembered(standby.id()).orElseThrow(() -> away);
    }
  }

  /** Returns whether this instance has started a failover for the operation. */
  @Override
  public boolean hasBegun(UUID order) {
    return redo.hasBegun(order);
  }

  /** What each standby streams from. */
  public ReplicationSlotReconciler.NodeSettingStore upstreams() {
    return upstreams;
  }

  @Override
  public boolean missedReplacement(ClusterId cluster, NodeId replaced, NodeId standby)
      throws FailoverLogException {
    return !statements
        .read(
            MISSED_REPLACEMENT,
            row -> row.getInt(1),
            standby.value(),
            cluster.value(),
            replaced.value())
        .isEmpty();
  }

  @Override
  public Set<Integer> ambiguousTimelines(ClusterId cluster) throws FailoverLogException {
    return rows.ambiguousTimelines(cluster);
  }

  @Override
  public Set<Integer> losslessTimelines(ClusterId cluster) throws FailoverLogException {
    return rows.timelinesLeftWhole(cluster);
  }

  @Override
  public boolean wasRolledBack(ClusterId cluster, long term) throws FailoverLogException {
    return rows.undone(cluster, term);
  }

  private static String notOurs(Cluster cluster) {
    return "term "
        + cluster.term()
        + " of "
        + cluster.name()
        + " cannot be changed: the cluster, the request or the leader instance has changed";
  }

  @Override
  public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> intended)
      throws FailoverLogException {
    steps.intend(claim, intended);
  }

  @Override
  public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException {
    steps.intendDetach(claim, upstreams);
  }

  @Override
  public FailoverProgress progress(FailoverClaim claim) throws FailoverLogException {
    redo.restore(claim).forEach(this::recordedAgain);
    return steps.progress(claim);
  }

  @Override
  public void publish(FailoverClaim claim, Node primary, boolean nothingLost)
      throws FailoverLogException {
    UUID node = primary.id().value();
    record(
        claim,
        "a later term has started, or this instance is no longer the leader",
        PUBLISH,
        node,
        nothingLost,
        claim.id(),
        node);
    redo.published(claim, primary.id());
    inventory.published(claim.electorate().cluster().id(), claim.term(), primary.id());
  }

  @Override
  public void awaitsStandby(FailoverClaim claim) throws FailoverLogException {
    record(claim, ENDED, AWAITS_STANDBY, claim.id());
  }

  @Override
  public void completed(FailoverClaim claim) throws FailoverLogException {
    String otherwise = ENDED + ", or the record of its new primary is lost";
    record(claim, otherwise, COMPLETE, "COMPLETED", null, claim.id());
    redo.ended(claim);
  }

  @Override
  public void abandoned(FailoverClaim claim, String reason) throws FailoverLogException {
    record(claim, ENDED, END, "ABANDONED", reason, claim.id());
    redo.ended(claim);
  }

  private void record(FailoverClaim claim, String otherwise, String sql, @Nullable Object... values)
      throws FailoverLogException {
    requireOne(statements.update(sql, claim.token(), values), otherwise);
    redo.append(claim, sql, values);
  }

  @Override
  public List<FailoverClaim> running(long token) throws FailoverLogException {
    redo.restore(token).forEach(this::recordedAgain);
    return rows.running(token);
  }

  /** Within a term the inventory may have gone back to the old primary with the database. */
  private void recordedAgain(FailoverRedoLog.Redone again) {
    ClusterId cluster = again.claim().electorate().cluster().id();
    long term = again.claim().term();
    if (again.published() != null) {
      inventory.published(cluster, term, again.published());
    }
    inventory.cluster(cluster).filter(known -> known.term() >= term).ifPresent(recovered);
  }

  @Override
  public Set<ClusterId> failingOver() throws FailoverLogException {
    return rows.failingOver();
  }

  @Override
  public Map<ClusterId, NodeId> promoting() throws FailoverLogException {
    return rows.promoting();
  }

  @Override
  public void openIncident(RecordedIncident incident) throws FailoverLogException {
    incidents.opened(incident);
  }

  @Override
  public void closeIncident(UUID incident) throws FailoverLogException {
    incidents.ended(incident);
  }

  @Override
  public List<RecordedIncident> openIncidents() throws FailoverLogException {
    return incidents.open();
  }

  @Override
  public Map<ClusterId, Duration> timeSinceLastFailover() throws FailoverLogException {
    return rows.sinceLast();
  }

  @Override
  public List<RejoinCandidate> rejoinCandidates() throws FailoverLogException {
    return rows.rejoinCandidates();
  }

  @Override
  public boolean markCommitsResumed(UUID failover) throws FailoverLogException {
    return rows.markCommitsResumed(failover);
  }

  @Override
  public boolean markRejoined(RejoinCandidate rejoinCandidate) throws FailoverLogException {
    return rows.rejoined(rejoinCandidate);
  }

  @Override
  public List<RejoinFailure> rejoinFailures() throws FailoverLogException {
    return rows.rejoinFailures();
  }

  @Override
  public void recordRejoinFailure(NodeId node, @Nullable String cause) throws FailoverLogException {
    rows.recordRejoinFailure(node, cause);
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
    UUID noId = new UUID(0, 0);
    String[] none = {};
    statements.update(
        CLAIM, token, noId, -1L, 0L, noId, noId, noId, noId, "", "", null, noId, "", 0, "", "",
        none, none, none, false, null, null, null, null, none, "");
    steps.dryRun(token, noId);
    statements.update(PUBLISH, token, noId, false, noId, noId);
    statements.update(COMPLETE, token, "COMPLETED", null, noId);
    statements.update(END, token, "ABANDONED", null, noId);
  }
}
