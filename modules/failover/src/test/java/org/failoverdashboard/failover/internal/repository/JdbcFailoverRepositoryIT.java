package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.failover.internal.Batchers;
import org.failoverdashboard.failover.internal.instances.JdbcVoteStore;
import org.failoverdashboard.failover.internal.instances.LeaderElection;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On a real control database: what makes a failover happen once. */
@Tag("core")
final class JdbcFailoverRepositoryIT extends TwoInstancesFixture {
  private static final String DISK_USAGE_SQL =
      """
      select sum(pg_table_size(oid) + pg_indexes_size(oid)) from pg_class
      where relname in ('cluster', 'failover', 'failover_step', 'open_incident', 'stray_fence',
                        'vote', 'lost_standby')
      """;

  @Test
  void quorumChangesAndFailoversExcludeEachOther() throws Exception {
    control.execute(
        "update cluster set version = 0, primary_node = '" + oldPrimary.id().value() + "'");
    SynchronousQuorum.Applied applied = new SynchronousQuorum.Applied(List.of("heir"), new Lsn(8));
    SynchronousQuorum quorum =
        new SynchronousQuorum(1, oldPrimary.id(), 1, List.of("heir"), false, applied);
    assertRefused(() -> repository(second).recordQuorum(cluster(), quorum, first.token()));
    repository(first).recordQuorum(cluster(), quorum, first.token());
    repository(first).recordQuorum(cluster(), null, first.token());

    assertRefused(() -> repository(first).recordQuorum(cluster(), quorum, first.token()));
    assertRefused(() -> claim(first));

    control.execute("update cluster set quorum_revision = 0");
    claim(first);
    assertRefused(
        () -> repository(first).recordQuorum(topology(1).cluster(), quorum, first.token()));
  }

  @Test
  void onlyAnEditOfTheNodesRefusesAClaimFromAnEarlierVersion() throws Exception {
    long later = cluster().version() + 1;
    control.execute("update cluster set version = %1$d, topology_version = %1$d".formatted(later));
    assertRefused(() -> claim(first));

    control.execute("update cluster set topology_version = " + cluster().version());
    assertThat(claim(first).term()).isEqualTo(1);
  }

  @Test
  void oneInstanceLeadsUntilItReleasesTheLease() throws SQLException {
    second.renew();
    assertThat(first.leading()).isTrue();
    assertThat(second.leading()).isFalse();

    long token = first.token();
    first.release();
    second.renew();

    assertThat(second.leading()).isTrue();
    assertThat(second.token()).isGreaterThan(token);
  }

  @Test
  void respectsUnexpiredLongerLeaseFromAnEarlierVersion() throws SQLException {
    control.execute("update lease set expires_at = clock_timestamp() + interval '6 s'");
    LeaderLease current = new LeaderLease(database, "current", new SystemTime());

    current.renew();

    assertThat(current.leading()).isFalse();
  }

  /** Its holder is gone, and the database's clock was set back since. */
  @Test
  void takesOverLeaseWithImplausiblyDistantExpiry() throws SQLException {
    control.execute("update lease set expires_at = expires_at + interval '1 hour'");

    second.renew();

    assertThat(second.leading()).isTrue();
  }

  @Test
  void lockedOutInstanceYieldsLeadership() throws SQLException {
    first.renew();
    new LeaderElection(
            first,
            new Keyed(topology().cluster(), new AtomicBoolean(true)),
            () -> false,
            () -> true)
        .renew();
    second.renew();
    assertThat(second.leading()).isTrue();
  }

  /** As with another secret key than the one that the passwords were stored with. */
  @Test
  void instanceWithoutNodePasswordsYieldsLeadership() throws SQLException {
    AtomicBoolean canDecrypt = new AtomicBoolean();
    AtomicBoolean hasConnections = new AtomicBoolean();
    LeaderElection leaderElection =
        new LeaderElection(
            first, new Keyed(topology().cluster(), canDecrypt), hasConnections::get, () -> false);

    leaderElection.renew();
    second.renew();
    assertThat(first.leading()).isFalse();
    assertThat(second.leading()).isTrue();

    second.release();
    canDecrypt.set(true);
    leaderElection.renew();
    assertThat(first.leading()).isTrue();

    canDecrypt.set(false);
    hasConnections.set(true);
    leaderElection.renew();
    assertThat(first.leading()).as("over the connections that it has").isTrue();
  }

  @Test
  void onlyOneFailoverClaimPerTermSucceeds() throws FailoverLogException {
    FailoverClaim claim = claim(first);

    assertThat(claim.term()).isEqualTo(1);
    assertThatThrownBy(() -> claim(first)).isInstanceOf(FailoverLogException.class);
    assertThat(queryLong("select term from cluster")).isEqualTo(1);
    assertThat(queryLong("select count(*) from failover")).isEqualTo(1);
  }

  /** Nothing is tried on the servers meanwhile. */
  @Test
  void everyInstanceSeesARunningFailover() throws SQLException, FailoverLogException {
    OwnershipStore ownershipStore = new OwnershipStore(database, (_, _) -> {});
    FailoverClaim claim = claim(first);
    ownershipStore.read();
    assertThat(ownershipStore.of(new ClusterId(CLUSTER)).acting()).isTrue();

    repository(first).publish(claim, candidate, true);
    repository(first).completed(claim);
    ownershipStore.read();
    assertThat(ownershipStore.of(new ClusterId(CLUSTER)).acting()).isFalse();
  }

  @Test
  void clusterTakeoverAndItsEventAreStoredAtomically() {
    OwnershipStore ownershipStore =
        new OwnershipStore(
            database,
            (_, _) -> {
              throw new SQLException("no room");
            });
    DomainEvent event =
        new DomainEvent(
            new UUID(0, 9),
            "orders",
            "cluster.taken_over",
            Instant.EPOCH,
            Actor.user("admin"),
            null,
            "",
            Map.of());

    assertThatThrownBy(() -> ownershipStore.recordTakeover(new ClusterId(CLUSTER), 2, event))
        .isInstanceOf(SQLException.class);

    assertThat(queryLong("select count(*) from take_over")).isZero();
  }

  @Test
  void nonLeaderCannotClaimAFailover() throws SQLException {
    second.renew();

    assertRefused(() -> claim(second));
    assertThat(queryLong("select term from cluster")).isZero();
  }

  @Test
  void pausedClusterCannotBeClaimed() throws SQLException {
    control.execute("update cluster set paused = true");

    assertRefused(() -> claim(first));
    assertThat(queryLong("select count(*) from failover")).isZero();
  }

  @Test
  void rejectsWritesAfterLosingTheLease() throws SQLException, FailoverLogException {
    FailoverClaim claim = claim(first);
    control.execute("update lease set expires_at = clock_timestamp() - interval '1 s'");
    second.renew();

    assertRefused(() ->
        repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(candidate))));
    assertRefused(() -> repository(first).publish(claim, candidate, true));
    assertRefused(() -> repository(first).completed(claim));
    assertThat(queryLong("select count(*) from failover_step")).isZero();

    repository(second)
        .recordIntent(
            claimResumedBy(second, claim), Map.of(FailoverStep.PROMOTE, List.of(candidate)));
    assertThat(queryLong("select count(*) from failover_step")).isEqualTo(1);
  }

  @Test
  void nextLeaderReadsTheSameTopology() throws FailoverLogException, SQLException {
    PreFailoverTopology topology = topology();
    PreFailoverTopology manualTopology =
        new PreFailoverTopology(
            topology.cluster(),
            topology.oldPrimary(),
            "7585994203847104532",
            topology.position(),
            topology.timeline(),
            new SynchronousCommitConfig(
                "ANY 1 (heir)",
                "remote_apply",
                List.of("heir", "heir", "b,{\"}"),
                Map.of(oldPrimary.id(), "the old, \"{one}"),
                List.of("ROLE \"a,b\"")),
            true,
            new ManualFailoverRequest(
                Actor.user("ops"), "it burns", candidate.id(), Set.of("cool-down")));

    repository(first)
        .claim(UUID.randomUUID(), UUID.randomUUID(), manualTopology, decision(), first.token());

    assertThat(readTopology(manualTopology.cluster())).isEqualTo(manualTopology);
  }

  private PreFailoverTopology readTopology(Cluster cluster) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("select " + TopologyRowMapper.COLUMNS + " from failover")) {
      row.next();
      return TopologyRowMapper.read(row, cluster);
    }
  }

  @Test
  void nextLeaderReadsTheFailoverProgress() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).recordDetachIntent(claim, Map.of(candidate, "host=old"));
    repository(first).recordDetachIntent(claim, Map.of(candidate, ""));
    assertThat(repository(second).progress(claim))
        .isEqualTo(new FailoverProgress(null, false, Map.of(candidate.id(), "host=old")));

    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(candidate)));

    assertThat(repository(second).progress(claim).promoting()).isEqualTo(candidate.id());
  }

  @Test
  void publishesNewPrimaryAndRejectsWritesAfterFailoverEnds() throws FailoverLogException {
    FailoverClaim claim = claim(first);

    repository(first).publish(claim, candidate, true);
    repository(first).completed(claim);

    assertThat(
            queryLong("select count(*) from cluster where primary_node = '" + candidate.id() + "'"))
        .isEqualTo(1);
    assertRefused(() -> repository(first).publish(claim, oldPrimary, true));
  }

  @Test
  void listsTimelinesEndedByALosslessFailover() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).publish(claim, candidate, false);
    repository(first).publish(claim, candidate, true);
    assertThat(repository(second).losslessTimelines(cluster().id())).as("still running").isEmpty();

    repository(first).completed(claim);

    assertThat(repository(second).losslessTimelines(cluster().id()))
        .containsExactly(claim.topology().timeline());
  }

  @Test
  void listsThePrimariesThatWereReplacedOnATimeline() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    int timeline = claim.topology().timeline();
    repository(first).publish(claim, candidate, false);
    repository(first).completed(claim);

    assertThat(repository(second).primariesReplacedOn(cluster().id(), timeline))
        .containsExactly(claim.topology().oldPrimary());
    assertThat(repository(second).primariesReplacedOn(cluster().id(), timeline + 1)).isEmpty();
  }

  @Test
  void dryRunStoresNothing() throws FailoverLogException {
    repository(first).dryRun(first.token());

    assertThat(queryLong("select count(*) from failover")).isZero();
    assertThat(queryLong("select term from cluster")).isZero();
  }

  /** Scenario 18: it leads again when it wakes, and another was the leader meanwhile. */
  @Test
  void rejectsAnOldClaimAfterRegainingTheLease() throws SQLException, FailoverLogException {
    FailoverClaim claim = claim(first);
    control.execute("update lease set expires_at = clock_timestamp() - interval '1 s'");
    second.renew();
    second.release();
    first.renew();

    assertThat(first.leading()).isTrue();
    assertThat(first.token()).isGreaterThan(claim.token());
    assertRefused(() ->
        repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(candidate))));
    assertRefused(() -> repository(first).publish(claim, candidate, true));
    assertRefused(() -> repository(first).adopt(cluster(), candidate.id(), claim.token()));
    assertThat(queryLong("select count(*) from failover_step")).isZero();
  }

  @Test
  void rejectsASecondConcurrentFailover() throws FailoverLogException, SQLException {
    claim(first);
    control.execute("update cluster set term = 0");

    assertRefused(() -> claim(first));
  }

  @Test
  void rejectsAFenceIntentAfterTheClusterChanged() throws SQLException, FailoverLogException {
    control.execute("update cluster set primary_node = '" + candidate.id() + "'");
    repository(first).intendFence(cluster(), oldPrimary, first.token());
    repository(first).intendFence(cluster(), oldPrimary, first.token());
    assertThat(queryLong("select count(*) from stray_fence")).isEqualTo(1);

    assertRefused(() -> repository(first).intendFence(cluster(), oldPrimary, first.token() + 1));
    control.execute("update cluster set paused = true");
    assertRefused(() -> repository(first).intendFence(cluster(), oldPrimary, first.token()));
    control.execute("update cluster set paused = false, primary_node = '" + oldPrimary.id() + "'");
    assertRefused(() -> repository(first).intendFence(cluster(), oldPrimary, first.token()));
    control.execute("update cluster set primary_node = '" + candidate.id() + "', term = 1");
    assertRefused(() -> repository(first).intendFence(cluster(), oldPrimary, first.token()));
  }

  @Test
  void storesDiagnosisVotesSeparatelyPerNode() throws FailoverLogException {
    Diagnosis deadDiagnosis =
        new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, oldPrimary.id(), "it is dead");
    JdbcVoteStore localStore = new JdbcVoteStore(database, Batchers.on(database), "here");
    JdbcVoteStore remoteStore = new JdbcVoteStore(database, Batchers.on(database), "there");
    remoteStore.castAndRead(new ClusterId(CLUSTER), oldPrimary.id(), deadDiagnosis);

    assertThat(localStore.castAndRead(new ClusterId(CLUSTER), oldPrimary.id(), deadDiagnosis))
        .hasSize(2);
    assertThat(localStore.castAndRead(new ClusterId(CLUSTER), candidate.id(), deadDiagnosis))
        .hasSize(1);
  }

  @Test
  void listsAnIncidentUntilItIsClosed() throws FailoverLogException {
    RecordedIncident incident = new RecordedIncident(new UUID(0, 5), new ClusterId(CLUSTER), "old");
    repository(first).openIncident(incident);
    repository(first).openIncident(incident);
    assertThat(repository(second).openIncidents()).containsExactly(incident);

    repository(second).closeIncident(incident.id());
    assertThat(repository(first).openIncidents()).isEmpty();
  }

  @Test
  void concurrentVotersReceiveTheVotesOnTheirOwnNode() throws Exception {
    JdbcVoteStore here = new JdbcVoteStore(database, Batchers.on(database), "here");
    new JdbcVoteStore(database, Batchers.on(database), "there")
        .castAndRead(new ClusterId(CLUSTER), oldPrimary.id(), diagnosis(Diagnosis.Kind.HEALTHY));
    List<Callable<Integer>> voters =
        IntStream.range(0, 100)
            .<Callable<Integer>>mapToObj(i ->
                () ->
                    here.castAndRead(
                                new ClusterId(CLUSTER),
                                i % 2 == 0 ? candidate.id() : oldPrimary.id(),
                                diagnosis(Diagnosis.Kind.PRIMARY_DEAD))
                            .size()
                        - i % 2)
            .toList();

    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(executor.invokeAll(voters)).extracting(Future::resultNow).containsOnly(1);
    }
  }

  @Test
  void everyInstanceSeesWhichClustersAreFailingOver() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    assertThat(repository(second).failingOver()).containsExactly(new ClusterId(CLUSTER));

    repository(first).publish(claim, candidate, true);
    repository(first).completed(claim);

    assertThat(repository(second).failingOver()).isEmpty();
  }

  @Test
  void everyInstanceSeesThePromotionTarget() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    assertThat(repository(second).promoting()).isEmpty();

    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(candidate)));

    assertThat(repository(second).promoting())
        .containsExactly(Map.entry(new ClusterId(CLUSTER), candidate.id()));
  }

  @Test
  void marksFormerPrimaryWhenCommitsWaitForItsRejoin() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).recordIntent(claim, Map.of(FailoverStep.FENCE, List.of(oldPrimary)));
    assertThat(repository(second).progress(claim).fencing()).isTrue();
    repository(first).publish(claim, candidate, true);
    repository(first).awaitsStandby(claim);
    repository(first).completed(claim);

    assertThat(repository(second).rejoinCandidates())
        .singleElement()
        .satisfies(rejoinCandidate -> assertThat(rejoinCandidate.awaited()).isTrue());

    assertThat(repository(second).markCommitsResumed(claim.id())).isTrue();
    assertThat(repository(first).markCommitsResumed(claim.id())).as("a second time").isFalse();
    assertThat(repository(second).rejoinCandidates()).singleElement().matches(it -> !it.awaited());
  }

  @Test
  void failedPromotedNodeIsRejoinCandidateUntilItRejoins() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(spareStandby)));
    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(candidate)));
    repository(first).publish(claim, candidate, true);
    repository(first).completed(claim);
    JdbcFailoverRepository reader = repository(second);
    assertThat(reader.rejoinCandidates())
        .extracting(RejoinCandidate::node, RejoinCandidate::passedOver)
        .containsExactlyInAnyOrder(tuple(oldPrimary.id(), false), tuple(spareStandby.id(), true));

    for (RejoinCandidate rejoinCandidate : reader.rejoinCandidates()) {
      assertThat(reader.markRejoined(rejoinCandidate)).isTrue();
      assertThat(reader.markRejoined(rejoinCandidate)).as("a second time").isFalse();
    }
    assertThat(reader.rejoinCandidates()).isEmpty();
  }

  /** As after a promotion by hand: heir is adopted, and old comes back. */
  @Test
  void fencedNodeIsRejoinCandidateUntilItRejoins() throws FailoverLogException, SQLException {
    control.execute("update cluster set primary_node = '" + oldPrimary.id() + "'");
    JdbcFailoverRepository repository = repository(first);
    repository.adopt(cluster(), candidate.id(), first.token());
    assertThat(repository.rejoinCandidates()).isEmpty();
    Cluster adoptedCluster = cluster().withTerm(1, candidate.id());
    for (int time = 0; time < 2; time++) {
      repository.intendFence(adoptedCluster, oldPrimary, first.token());

      RejoinCandidate left = repository.rejoinCandidates().getFirst();
      assertThat(left)
          .isEqualTo(
              new RejoinCandidate(
                  null,
                  null,
                  adoptedCluster.id(),
                  1,
                  candidate.id(),
                  oldPrimary.id(),
                  false,
                  false,
                  false,
                  false));
      assertThat(repository.markRejoined(left)).isTrue();
      assertThat(repository.markRejoined(left)).as("a second time").isFalse();
      assertThat(repository.rejoinCandidates()).isEmpty();
    }
  }

  @Test
  void listsReplacedAndFencedNodeOnceAsRejoinCandidate() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    JdbcFailoverRepository repository = repository(first);
    repository.publish(claim, candidate, true);
    repository.completed(claim);
    repository.intendFence(
        cluster().withTerm(claim.term(), candidate.id()), oldPrimary, first.token());

    RejoinCandidate left = repository.rejoinCandidates().getFirst();
    assertThat(repository.rejoinCandidates()).hasSize(1);
    assertThat(left.failover()).isEqualTo(claim.id());
    assertThat(repository.markRejoined(left)).isTrue();
    assertThat(repository.rejoinCandidates()).isEmpty();
  }

  @Test
  void failoversFitInTheReservedDiskSpace() throws FailoverLogException, SQLException {
    control.execute("select make_room(100)");
    control.execute(
        "vacuum cluster, failover, failover_step, open_incident, stray_fence, vote, lost_standby");
    assertThat(queryLong("select count(*) from cluster")).isEqualTo(1);
    long before = queryLong(DISK_USAGE_SQL);

    for (int term = 0; term < 50; term++) {
      first.renew();
      PreFailoverTopology topology = topology(term);
      JdbcFailoverRepository repository = repository(first);
      FailoverClaim claim =
          repository.claim(
              UUID.randomUUID(), UUID.randomUUID(), topology, decision(), first.token());
      repository.recordDetachIntent(claim, Map.of(candidate, "host=old"));
      repository.recordIntent(
          claim,
          Map.of(
              FailoverStep.PROMOTE, List.of(candidate), FailoverStep.FENCE, List.of(oldPrimary)));
      repository.publish(claim, candidate, true);
      repository.completed(claim);
      first.renew();
      Cluster after = topology.cluster().withTerm(claim.term(), candidate.id());
      repository.intendFence(after, oldPrimary, first.token());
      repository.intendFollow(after, spareStandby, first.token());
      new JdbcVoteStore(database, Batchers.on(database), "here")
          .castAndRead(after.id(), oldPrimary.id(), diagnosis(Diagnosis.Kind.HEALTHY));
    }

    assertThat(queryLong(DISK_USAGE_SQL)).isEqualTo(before);
  }

  @Test
  void missingSecretKeyFailsTheDryRunAndStoresNoUpstream() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    JdbcFailoverRepository keylessRepository =
        new JdbcFailoverRepository(
            database,
            first.holder(),
            new NoSecretKey(),
            new FixedInventory(),
            "first",
            recoveredClusters::add,
            Batchers.on(database));

    assertThatThrownBy(keylessRepository::checkEncryption)
        .isInstanceOf(FailoverLogException.class)
        .hasMessageContaining("no key");
    assertThatThrownBy(
            () -> keylessRepository.recordDetachIntent(claim, Map.of(candidate, "host=old")))
        .isInstanceOf(FailoverLogException.class);
  }

  @Test
  void readsFailureSuspicionRecordedByAnotherInstance() throws FailoverLogException, SQLException {
    JdbcVoteStore localStore = new JdbcVoteStore(database, Batchers.on(database), "here");
    JdbcVoteStore remoteStore = new JdbcVoteStore(database, Batchers.on(database), "there");
    ClusterId clusterId = new ClusterId(CLUSTER);
    assertThat(remoteStore.suspected()).isEmpty();

    localStore.castAndRead(
        clusterId, oldPrimary.id(), diagnosis(Diagnosis.Kind.PRIMARY_UNREACHABLE));
    assertThat(localStore.suspected()).as("its own suspicion").isEmpty();
    assertThat(remoteStore.suspected()).containsExactly(clusterId);

    remoteStore.castAndRead(clusterId, oldPrimary.id(), diagnosis(Diagnosis.Kind.HEALTHY));
    assertThat(
            localStore.castAndRead(
                clusterId, oldPrimary.id(), diagnosis(Diagnosis.Kind.PRIMARY_UNREACHABLE)))
        .contains(new InstanceVote("there", Diagnosis.Kind.HEALTHY));
    assertThat(localStore.suspected()).as("no other instance suspects it").isEmpty();

    control.execute("update vote set cast_at = cast_at - interval '3 s'");
    assertThat(remoteStore.suspected()).as("long ago").isEmpty();
  }

  /** So it follows old as a cascade, should that come back first. */
  @Test
  void unavailableStandbyCountsAsHavingMissedFailoverUntilRepointed() throws FailoverLogException {
    ClusterId clusterId = cluster().id();
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(first);
    repository.publish(claim, candidate, true);
    assertThat(repository.missedReplacement(clusterId, oldPrimary.id(), spareStandby.id()))
        .as("it runs")
        .isFalse();
    repository.completed(claim);

    assertThat(repository.missedReplacement(clusterId, oldPrimary.id(), spareStandby.id()))
        .isTrue();
    assertThat(repository.missedReplacement(clusterId, candidate.id(), spareStandby.id()))
        .isFalse();
    assertThat(repository.missedReplacement(clusterId, oldPrimary.id(), oldPrimary.id()))
        .as("replaced")
        .isFalse();
    NodeId addedNodeId = new NodeId(new UUID(-1, -1));
    assertThat(repository.missedReplacement(clusterId, oldPrimary.id(), addedNodeId))
        .as("since")
        .isFalse();

    repository.intendFollow(
        cluster().withTerm(claim.term(), candidate.id()), spareStandby, first.token());
    assertThat(repository.missedReplacement(clusterId, oldPrimary.id(), spareStandby.id()))
        .isTrue();
    repository.confirmFollow(
        cluster().withTerm(claim.term(), candidate.id()), spareStandby, first.token());
    assertThat(repository.missedReplacement(clusterId, oldPrimary.id(), spareStandby.id()))
        .isFalse();
  }

  @Test
  void repointedStandbyDidNotMissTheFailover() throws FailoverLogException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(first);
    repository.recordIntent(claim, Map.of(FailoverStep.REPOINT, List.of(spareStandby)));
    repository.publish(claim, candidate, true);
    repository.completed(claim);
    assertThat(repository.missedReplacement(cluster().id(), oldPrimary.id(), spareStandby.id()))
        .as("only intended")
        .isTrue();

    repository.confirmFollow(
        cluster().withTerm(claim.term(), candidate.id()), spareStandby, first.token());

    assertThat(repository.missedReplacement(cluster().id(), oldPrimary.id(), spareStandby.id()))
        .isFalse();
  }

  @Test
  void cascadeOfAnAbandonedSwitchoverIsNotIntended() throws FailoverLogException {
    JdbcFailoverRepository repository = repository(first);
    PreFailoverTopology topology =
        new PreFailoverTopology(
            cluster(), oldPrimary.id(), Lsn.ZERO, 1, SynchronousCommitConfig.UNKNOWN, false, null);
    Decision decision =
        decision("switchover-ordered", DecisionOutcome.SWITCH_OVER, "test", candidate.id(), null);
    FailoverClaim claim =
        repository.claim(new UUID(1, 1), new UUID(1, 2), topology, decision, first.token());
    repository.recordIntent(claim, Map.of(FailoverStep.REPOINT, List.of(spareStandby)));
    repository.abandoned(claim, "test");

    assertThat(repository.missedReplacement(cluster().id(), candidate.id(), spareStandby.id()))
        .isTrue();
    assertThat(repository.missedReplacement(cluster().id(), spareStandby.id(), candidate.id()))
        .isFalse();
  }

  @Test
  void cascadeFromCandidateOfAbandonedFailoverIsNotIntended() throws FailoverLogException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(first);
    repository.recordIntent(
        claim,
        Map.of(
            FailoverStep.PROMOTE, List.of(candidate), FailoverStep.REPOINT, List.of(spareStandby)));
    repository.abandoned(claim, "test");

    assertThat(repository.missedReplacement(cluster().id(), candidate.id(), spareStandby.id()))
        .isTrue();
    assertThat(repository.missedReplacement(cluster().id(), oldPrimary.id(), spareStandby.id()))
        .isFalse();
  }

  private Diagnosis diagnosis(Diagnosis.Kind kind) {
    return new Diagnosis(kind, oldPrimary.id(), "as the test says");
  }

  private static FailoverClaim claimResumedBy(LeaderLease lease, FailoverClaim claim) {
    return new FailoverClaim(
        claim.id(), claim.incident(), claim.term(), claim.topology(), lease.token());
  }

  private static final class NoSecretKey implements SecretCipher {
    @Override
    public byte[] encrypt(UUID context, String secret) {
      throw new MissingSecretException("no key");
    }

    @Override
    public String decrypt(UUID context, byte[] ciphertext) {
      throw new MissingSecretException("no key");
    }
  }

  /** One cluster, whose passwords may be had or not. */
  private static final class Keyed extends FixedInventory {
    private final AtomicBoolean canDecrypt;

    Keyed(Cluster cluster, AtomicBoolean canDecrypt) {
      super(cluster);
      this.canDecrypt = canDecrypt;
    }

    @Override
    public Credentials credentials(NodeId node) {
      if (!canDecrypt.get()) {
        throw new MissingSecretException("it does not open");
      }
      return new Credentials("u", "p", "d");
    }
  }
}
