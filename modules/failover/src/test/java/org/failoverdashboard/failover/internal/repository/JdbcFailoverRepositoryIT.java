package org.failoverdashboard.failover.internal.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.SystemTime;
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
import org.failoverdashboard.failover.internal.observers.JdbcVoteStore;
import org.failoverdashboard.failover.internal.observers.LeaderElection;
import org.failoverdashboard.failover.internal.observers.LeaderLease;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.junit.jupiter.api.Test;

/** On a real control database: what makes a failover happen once. */
final class JdbcFailoverRepositoryIT extends TwoInstancesFixture {
  private static final String ROOM_TAKEN =
      """
      select sum(pg_table_size(oid) + pg_indexes_size(oid)) from pg_class
      where relname in ('cluster', 'failover', 'failover_step', 'open_incident', 'stray_fence',
                        'vote', 'lost_standby')
      """;

  @Test
  void quorumChangesAndFailoversExcludeEachOther() throws Exception {
    control.execute("update cluster set version = 0, primary_node = '" + old.id().value() + "'");
    SynchronousQuorum quorum = new SynchronousQuorum(1, old.id(), 1, List.of("heir"), true);
    assertRefused(() -> repository(second).recordQuorum(cluster(), quorum, first.token()));
    repository(first).recordQuorum(cluster(), quorum, first.token());
    repository(first).recordQuorum(cluster(), null, first.token());

    assertRefused(() -> repository(first).recordQuorum(cluster(), quorum, first.token()));
    assertRefused(() -> claim(first));

    control.execute("update cluster set quorum_revision = 0");
    claim(first);
    assertRefused(
        () -> repository(first).recordQuorum(electorate(1).cluster(), quorum, first.token()));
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
  void respectsTheLongerLeaseOfAnEarlierRelease() throws SQLException {
    control.execute("update lease set expires_at = clock_timestamp() + interval '6 s'");
    LeaderLease current = new LeaderLease(database, "current", new SystemTime());

    current.renew();

    assertThat(current.leading()).isFalse();
  }

  /** Its holder is gone, and the database's clock was set back since. */
  @Test
  void takesOverAnImpossiblyLongLease() throws SQLException {
    control.execute("update lease set expires_at = expires_at + interval '1 hour'");

    second.renew();

    assertThat(second.leading()).isTrue();
  }

  /** As with another secret key than the one that the passwords were stored with. */
  @Test
  void instanceWithoutPasswordsYieldsLeadership() throws SQLException {
    AtomicBoolean opens = new AtomicBoolean();
    AtomicBoolean sees = new AtomicBoolean();
    LeaderElection leaderElection =
        new LeaderElection(first, new Keyed(electorate().cluster(), opens), sees::get);

    leaderElection.renew();
    second.renew();
    assertThat(first.leading()).isFalse();
    assertThat(second.leading()).isTrue();

    second.release();
    opens.set(true);
    leaderElection.renew();
    assertThat(first.leading()).isTrue();

    opens.set(false);
    sees.set(true);
    leaderElection.renew();
    assertThat(first.leading()).as("over the connections that it has").isTrue();
  }

  @Test
  void onlyOneClaimPerTermSucceeds() throws FailoverLogException {
    FailoverClaim claim = claim(first);

    assertThat(claim.term()).isEqualTo(1);
    assertThatThrownBy(() -> claim(first)).isInstanceOf(FailoverLogException.class);
    assertThat(number("select term from cluster")).isEqualTo(1);
    assertThat(number("select count(*) from failover")).isEqualTo(1);
  }

  /** Nothing is tried on the servers meanwhile. */
  @Test
  void everyInstanceSeesARunningFailover() throws SQLException, FailoverLogException {
    OwnershipStore ownershipStore = new OwnershipStore(database, (_, _) -> {});
    FailoverClaim claim = claim(first);
    ownershipStore.read();
    assertThat(ownershipStore.of(new ClusterId(CLUSTER)).acting()).isTrue();

    repository(first).publish(claim, heir, true);
    repository(first).completed(claim);
    ownershipStore.read();
    assertThat(ownershipStore.of(new ClusterId(CLUSTER)).acting()).isFalse();
  }

  @Test
  void takeoverIsAtomicWithItsEvent() {
    OwnershipStore ownershipStore =
        new OwnershipStore(
            database,
            (_, _) -> {
              throw new SQLException("no room");
            });
    DomainEvent told =
        new DomainEvent(
            new UUID(0, 9),
            "orders",
            "cluster.taken_over",
            Instant.EPOCH,
            Actor.person("admin"),
            null,
            "",
            Map.of());

    assertThatThrownBy(() -> ownershipStore.recordTakeover(new ClusterId(CLUSTER), 2, told))
        .isInstanceOf(SQLException.class);

    assertThat(number("select count(*) from take_over")).isZero();
  }

  @Test
  void nonLeaderCannotClaim() throws SQLException {
    second.renew();

    assertRefused(() -> claim(second));
    assertThat(number("select term from cluster")).isZero();
  }

  @Test
  void pausedClusterCannotBeClaimed() throws SQLException {
    control.execute("update cluster set paused = true");

    assertRefused(() -> claim(first));
    assertThat(number("select count(*) from failover")).isZero();
  }

  @Test
  void rejectsWritesAfterLosingTheLease() throws SQLException, FailoverLogException {
    FailoverClaim claim = claim(first);
    control.execute("update lease set expires_at = clock_timestamp() - interval '1 s'");
    second.renew();

    assertRefused(
        () -> repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(heir))));
    assertRefused(() -> repository(first).publish(claim, heir, true));
    assertRefused(() -> repository(first).completed(claim));
    assertThat(number("select count(*) from failover_step")).isZero();

    repository(second)
        .recordIntent(carriedOnBy(second, claim), Map.of(FailoverStep.PROMOTE, List.of(heir)));
    assertThat(number("select count(*) from failover_step")).isEqualTo(1);
  }

  @Test
  void nextLeaderReadsTheSameTopology() throws FailoverLogException, SQLException {
    PreFailoverTopology seen = electorate();
    PreFailoverTopology ordered =
        new PreFailoverTopology(
            seen.cluster(),
            seen.oldPrimary(),
            "7585994203847104532",
            seen.position(),
            seen.timeline(),
            new SynchronousCommitConfig(
                "ANY 1 (heir)",
                "remote_apply",
                List.of("heir", "heir", "b,{\"}"),
                Map.of(old.id(), "the old, \"{one}"),
                List.of("ROLE \"a,b\"")),
            true,
            new ManualFailoverRequest(
                Actor.person("ops"), "it burns", heir.id(), Set.of("cool-down")));

    repository(first)
        .claim(UUID.randomUUID(), UUID.randomUUID(), ordered, decision(), first.token());

    assertThat(read(ordered.cluster())).isEqualTo(ordered);
  }

  private PreFailoverTopology read(Cluster cluster) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("select " + TopologyRowMapper.COLUMNS + " from failover")) {
      row.next();
      return TopologyRowMapper.read(row, cluster);
    }
  }

  @Test
  void nextLeaderReadsTheProgress() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).recordDetachIntent(claim, Map.of(heir, "host=old"));
    repository(first).recordDetachIntent(claim, Map.of(heir, ""));
    assertThat(repository(second).progress(claim))
        .isEqualTo(new FailoverProgress(null, false, Map.of(heir.id(), "host=old")));

    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(heir)));

    assertThat(repository(second).progress(claim).promoting()).isEqualTo(heir.id());
  }

  @Test
  void publishesToTheInventoryAndRejectsWritesAfterTheEnd() throws FailoverLogException {
    FailoverClaim claim = claim(first);

    repository(first).publish(claim, heir, true);
    repository(first).completed(claim);

    assertThat(number("select count(*) from cluster where primary_node = '" + heir.id() + "'"))
        .isEqualTo(1);
    assertRefused(() -> repository(first).publish(claim, old, true));
  }

  @Test
  void listsTimelinesEndedByALosslessFailover() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).publish(claim, heir, false);
    repository(first).publish(claim, heir, true);
    assertThat(repository(second).losslessTimelines(cluster().id())).as("still running").isEmpty();

    repository(first).completed(claim);

    assertThat(repository(second).losslessTimelines(cluster().id()))
        .containsExactly(claim.electorate().timeline());
  }

  @Test
  void dryRunStoresNothing() throws FailoverLogException {
    repository(first).dryRun(first.token());

    assertThat(number("select count(*) from failover")).isZero();
    assertThat(number("select term from cluster")).isZero();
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
    assertRefused(
        () -> repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(heir))));
    assertRefused(() -> repository(first).publish(claim, heir, true));
    assertRefused(() -> repository(first).adopt(cluster(), heir.id(), claim.token()));
    assertThat(number("select count(*) from failover_step")).isZero();
  }

  @Test
  void rejectsASecondConcurrentFailover() throws FailoverLogException, SQLException {
    claim(first);
    control.execute("update cluster set term = 0");

    assertRefused(() -> claim(first));
  }

  @Test
  void rejectsAFenceIntentAfterTheClusterChanged() throws SQLException, FailoverLogException {
    control.execute("update cluster set primary_node = '" + heir.id() + "'");
    repository(first).intendFence(cluster(), old, first.token());
    repository(first).intendFence(cluster(), old, first.token());
    assertThat(number("select count(*) from stray_fence")).isEqualTo(1);

    assertRefused(() -> repository(first).intendFence(cluster(), old, first.token() + 1));
    control.execute("update cluster set paused = true");
    assertRefused(() -> repository(first).intendFence(cluster(), old, first.token()));
    control.execute("update cluster set paused = false, primary_node = '" + old.id() + "'");
    assertRefused(() -> repository(first).intendFence(cluster(), old, first.token()));
    control.execute("update cluster set primary_node = '" + heir.id() + "', term = 1");
    assertRefused(() -> repository(first).intendFence(cluster(), old, first.token()));
  }

  @Test
  void keepsVotesSeparatePerNode() throws FailoverLogException {
    Diagnosis dead = new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, old.id(), "it is dead");
    JdbcVoteStore here = new JdbcVoteStore(database, "here");
    JdbcVoteStore there = new JdbcVoteStore(database, "there");
    there.castAndRead(new ClusterId(CLUSTER), old.id(), dead);

    assertThat(here.castAndRead(new ClusterId(CLUSTER), old.id(), dead)).hasSize(2);
    assertThat(here.castAndRead(new ClusterId(CLUSTER), heir.id(), dead)).hasSize(1);
  }

  @Test
  void listsAnIncidentUntilItIsClosed() throws FailoverLogException {
    RecordedIncident told = new RecordedIncident(new UUID(0, 5), new ClusterId(CLUSTER), "old");
    repository(first).openIncident(told);
    repository(first).openIncident(told);
    assertThat(repository(second).openIncidents()).containsExactly(told);

    repository(second).closeIncident(told.id());
    assertThat(repository(first).openIncidents()).isEmpty();
  }

  /** The lease has to be renewed meanwhile, and somebody told. */
  @Test
  void limitsConnectionsForSimultaneousIncidents() throws SQLException, InterruptedException {
    JdbcFailoverRepository repository = repository(first);
    RecordedIncident told = new RecordedIncident(new UUID(0, 5), new ClusterId(CLUSTER), "old");
    List<Thread> telling = new ArrayList<>();
    List<FailoverLogException> refused = Collections.synchronizedList(new ArrayList<>());
    try (Connection busy = database.getConnection();
        Statement lock = busy.createStatement()) {
      busy.setAutoCommit(false);
      lock.execute("lock table open_incident");
      for (int i = 0; i < 30; i++) {
        telling.add(
            Thread.ofPlatform()
                .start(() -> {
                  try {
                    repository.openIncident(told);
                  } catch (FailoverLogException tooLate) {
                    refused.add(tooLate);
                  }
                }));
      }
      Eventually.holds(
          "all but four wait for their turn",
          Duration.ofSeconds(10),
          () ->
              telling.stream().filter(it -> it.getState() == Thread.State.TIMED_WAITING).count()
                  == 26);
    }
    for (Thread each : telling) {
      each.join();
    }
    assertThat(refused).isEmpty();
    assertThat(number("select count(*) from open_incident")).isEqualTo(1);
  }

  @Test
  void everyInstanceSeesWhichClustersAreFailingOver() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    assertThat(repository(second).failingOver()).containsExactly(new ClusterId(CLUSTER));

    repository(first).publish(claim, heir, true);
    repository(first).completed(claim);

    assertThat(repository(second).failingOver()).isEmpty();
  }

  @Test
  void everyInstanceSeesThePromotionTarget() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    assertThat(repository(second).promoting()).isEmpty();

    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(heir)));

    assertThat(repository(second).promoting())
        .containsExactly(Map.entry(new ClusterId(CLUSTER), heir.id()));
  }

  @Test
  void marksAFormerPrimaryThatCommitsAwait() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).recordIntent(claim, Map.of(FailoverStep.FENCE, List.of(old)));
    assertThat(repository(second).progress(claim).fencing()).isTrue();
    repository(first).publish(claim, heir, true);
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
  void listsAFailedPromotedNodeUntilItRejoins() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(spare)));
    repository(first).recordIntent(claim, Map.of(FailoverStep.PROMOTE, List.of(heir)));
    repository(first).publish(claim, heir, true);
    repository(first).completed(claim);
    JdbcFailoverRepository reader = repository(second);
    assertThat(reader.rejoinCandidates())
        .extracting(RejoinCandidate::node, RejoinCandidate::passedOver)
        .containsExactlyInAnyOrder(tuple(old.id(), false), tuple(spare.id(), true));

    for (RejoinCandidate rejoinCandidate : reader.rejoinCandidates()) {
      assertThat(reader.markRejoined(rejoinCandidate)).isTrue();
      assertThat(reader.markRejoined(rejoinCandidate)).as("a second time").isFalse();
    }
    assertThat(reader.rejoinCandidates()).isEmpty();
  }

  /** As after a promotion by hand: heir is adopted, and old comes back. */
  @Test
  void listsAFencedNodeUntilItRejoins() throws FailoverLogException, SQLException {
    control.execute("update cluster set primary_node = '" + old.id() + "'");
    JdbcFailoverRepository repository = repository(first);
    repository.adopt(cluster(), heir.id(), first.token());
    assertThat(repository.rejoinCandidates()).isEmpty();
    Cluster adopted = cluster().withTerm(1, heir.id());
    for (int time = 0; time < 2; time++) {
      repository.intendFence(adopted, old, first.token());

      RejoinCandidate left = repository.rejoinCandidates().getFirst();
      assertThat(left)
          .isEqualTo(
              new RejoinCandidate(null, null, adopted.id(), 1, heir.id(), old.id(), false, false));
      assertThat(repository.markRejoined(left)).isTrue();
      assertThat(repository.markRejoined(left)).as("a second time").isFalse();
      assertThat(repository.rejoinCandidates()).isEmpty();
    }
  }

  @Test
  void listsAReplacedAndFencedNodeOnce() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    JdbcFailoverRepository repository = repository(first);
    repository.publish(claim, heir, true);
    repository.completed(claim);
    repository.intendFence(cluster().withTerm(claim.term(), heir.id()), old, first.token());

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
    assertThat(number("select count(*) from cluster")).isEqualTo(1);
    long before = number(ROOM_TAKEN);

    for (int term = 0; term < 50; term++) {
      first.renew();
      PreFailoverTopology at = electorate(term);
      JdbcFailoverRepository repository = repository(first);
      FailoverClaim claim =
          repository.claim(UUID.randomUUID(), UUID.randomUUID(), at, decision(), first.token());
      repository.recordDetachIntent(claim, Map.of(heir, "host=old"));
      repository.recordIntent(
          claim, Map.of(FailoverStep.PROMOTE, List.of(heir), FailoverStep.FENCE, List.of(old)));
      repository.publish(claim, heir, true);
      repository.completed(claim);
      first.renew();
      Cluster after = at.cluster().withTerm(claim.term(), heir.id());
      repository.intendFence(after, old, first.token());
      repository.intendFollow(after, spare, first.token());
      new JdbcVoteStore(database, "here")
          .castAndRead(after.id(), old.id(), lost(Diagnosis.Kind.HEALTHY));
    }

    assertThat(number(ROOM_TAKEN)).isEqualTo(before);
  }

  @Test
  void missingSecretKeyFailsTheDryRunAndStoresNoUpstream() throws FailoverLogException {
    FailoverClaim claim = claim(first);
    JdbcFailoverRepository keyless =
        new JdbcFailoverRepository(
            database,
            first.holder(),
            new NoSecretKey(),
            new FixedInventory(),
            "first",
            recovered::add,
            Thread.ofVirtual().factory());

    assertThatThrownBy(keyless::checkEncryption)
        .isInstanceOf(FailoverLogException.class)
        .hasMessageContaining("no key");
    assertThatThrownBy(() -> keyless.recordDetachIntent(claim, Map.of(heir, "host=old")))
        .isInstanceOf(FailoverLogException.class);
  }

  @Test
  void readsAnotherInstancesSuspicion() throws FailoverLogException, SQLException {
    JdbcVoteStore here = new JdbcVoteStore(database, "here");
    JdbcVoteStore there = new JdbcVoteStore(database, "there");
    ClusterId orders = new ClusterId(CLUSTER);
    assertThat(there.suspected()).isEmpty();

    here.castAndRead(orders, old.id(), lost(Diagnosis.Kind.PRIMARY_UNREACHABLE));
    assertThat(here.suspected()).as("its own suspicion").isEmpty();
    assertThat(there.suspected()).containsExactly(orders);

    there.castAndRead(orders, old.id(), lost(Diagnosis.Kind.HEALTHY));
    assertThat(here.castAndRead(orders, old.id(), lost(Diagnosis.Kind.PRIMARY_UNREACHABLE)))
        .contains(new InstanceVote("there", Diagnosis.Kind.HEALTHY));
    assertThat(here.suspected()).as("nobody else has lost it").isEmpty();

    control.execute("update vote set cast_at = cast_at - interval '3 s'");
    assertThat(there.suspected()).as("long ago").isEmpty();
  }

  /** So it follows old as a cascade, should that come back first. */
  @Test
  void unavailableStandbyMissedTheFailoverUntilRepointed() throws FailoverLogException {
    ClusterId orders = cluster().id();
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(first);
    repository.publish(claim, heir, true);
    assertThat(repository.missedReplacement(orders, old.id(), spare.id())).as("it runs").isFalse();
    repository.completed(claim);

    assertThat(repository.missedReplacement(orders, old.id(), spare.id())).isTrue();
    assertThat(repository.missedReplacement(orders, heir.id(), spare.id())).isFalse();
    assertThat(repository.missedReplacement(orders, old.id(), old.id())).as("replaced").isFalse();
    NodeId added = new NodeId(new UUID(-1, -1));
    assertThat(repository.missedReplacement(orders, old.id(), added)).as("since").isFalse();

    repository.intendFollow(cluster().withTerm(claim.term(), heir.id()), spare, first.token());
    assertThat(repository.missedReplacement(orders, old.id(), spare.id())).isTrue();
    repository.confirmFollow(cluster().withTerm(claim.term(), heir.id()), spare, first.token());
    assertThat(repository.missedReplacement(orders, old.id(), spare.id())).isFalse();
  }

  @Test
  void repointedStandbyDidNotMissTheFailover() throws FailoverLogException {
    JdbcFailoverRepository repository = repository(first);
    FailoverClaim claim = claim(first);
    repository.recordIntent(claim, Map.of(FailoverStep.REPOINT, List.of(spare)));
    repository.publish(claim, heir, true);
    repository.completed(claim);

    assertThat(repository.missedReplacement(cluster().id(), old.id(), spare.id())).isFalse();
  }

  private Diagnosis lost(Diagnosis.Kind kind) {
    return new Diagnosis(kind, old.id(), "as the test says");
  }

  private static FailoverClaim carriedOnBy(LeaderLease lease, FailoverClaim claim) {
    return new FailoverClaim(
        claim.id(), claim.incident(), claim.term(), claim.electorate(), lease.token());
  }

  private static final class NoSecretKey implements SecretCipher {
    @Override
    public byte[] encrypt(UUID context, String secret) {
      throw new MissingSecretException("no key");
    }

    @Override
    public String decrypt(UUID context, byte[] sealed) {
      throw new MissingSecretException("no key");
    }
  }

  /** One cluster, whose passwords may be had or not. */
  private static final class Keyed extends FixedInventory {
    private final AtomicBoolean opens;

    Keyed(Cluster cluster, AtomicBoolean opens) {
      super(cluster);
      this.opens = opens;
    }

    @Override
    public Credentials credentials(NodeId node) {
      if (!opens.get()) {
        throw new MissingSecretException("it does not open");
      }
      return new Credentials("u", "p", "d");
    }
  }
}
