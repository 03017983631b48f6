package org.failoverdashboard.core.supervise.rejoin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.api.observations.FailureKind.STARTING_UP;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.domain.StandbyNameResolver;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations.Verification;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** After a failover from {@code alpha} to {@code beta}, which leads on timeline 2. */
class RejoinCoordinatorTest {
  private static final UUID INCIDENT_ID = new UUID(0, 8);

  private final SupervisorFixture fixture = new SupervisorFixture(failedOver().refuses("alpha"));
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final List<String> startedRejoins = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private final List<Boolean> unfencedFlags = new ArrayList<>();
  private final List<Boolean> mustSaveFlags = new ArrayList<>();
  private final List<Consumer<RejoinAction.Result>> callbacks = new ArrayList<>();
  private final RejoinCoordinator rejoinCoordinator = createCoordinator(Optional.of(this::begin));

  private void begin(RejoinAction.Request request, Consumer<RejoinAction.Result> onCompletion) {
    startedRejoins.add(request.node().name() + " follows " + request.primary().name());
    names.add(request.applicationName());
    mustSaveFlags.add(request.mustSave());
    unfencedFlags.add(request.unfenced());
    callbacks.add(onCompletion);
  }

  @Test
  void rejoinsAStoppedFormerPrimary() throws FailoverLogException {
    addRejoinCandidate(false);

    reconcileAfterDelay();

    assertThat(startedRejoins).containsExactly("alpha follows beta");
    DomainEvent event = fixture.events.getFirst();
    assertThat(event.type()).isEqualTo("node.rejoin_started");
    assertThat(event.stream()).isEqualTo("cluster:orders");
    assertThat(event.incident()).isEqualTo(INCIDENT_ID);
    assertThat(event.actor()).isEqualTo(Actor.instance("here"));
    assertThat(event.payload()).containsEntry("node", "alpha");
  }

  @ParameterizedTest
  @EnumSource
  void waitsUntilARestartedPrimaryIsVerified(Verification verification)
      throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.testCluster.withVerification(verification);
    reconcileAfterDelay();
    assertThat(startedRejoins).isEmpty();

    fixture.testCluster.withVerification(null);
    reconcileAfterDelay();
    assertThat(startedRejoins).containsExactly("alpha follows beta");
  }

  static Stream<Arguments> standbyNameCases() {
    return Stream.of(
        Arguments.of("ANY 1 (PG_1, beta)", "pg_1", "pg_1"),
        Arguments.of("ANY 1 (alpha, beta)", "pg_1", "alpha"),
        Arguments.of("ANY 1 (beta, gamma)", "pg_1", "alpha"),
        Arguments.of("", "pg_1", "alpha"),
        Arguments.of("\"failover-dashboard: nobody, fenced, instead of pg_1\"", "pg_1", "pg_1"));
  }

  /** By another name no commit would count it, and none be confirmed where it is needed. */
  @ParameterizedTest(name = "{0}, was {1}")
  @MethodSource("standbyNameCases")
  void rejoinUsesNodesSynchronousStandbyName(
      String setting, String previousName, String expectedName) throws FailoverLogException {
    fixture.testCluster =
        TestCluster.healthy()
            .standbyNames(setting)
            .withReceiverName("alpha", previousName)
            .writes("beta", 1100, 2)
            .readOnly("alpha", 1000, 1)
            .withPrimary("beta");
    addRejoinCandidate(false);

    reconcileAfterDelay();

    assertThat(names).containsExactly(expectedName);
  }

  /** As pg_a is called in the inventory, which takes no underscores. */
  @Test
  void acceptsAStandbyNameWithAnUnderscore() {
    ClusterObservations observations =
        TestCluster.healthy()
            .withNode("pg-a")
            .standbyNames("ANY 1 (pg_a, beta)")
            .readOnly("pg-a", 1000, 1)
            .writes("beta", 1100, 2)
            .withPrimary("beta")
            .observations();

    assertThat(StandbyNameResolver.of(observations.nodes().getLast(), observations))
        .isEqualTo("pg_a");
  }

  @Test
  void waitsOneSecondBeforeRejoining() throws FailoverLogException {
    addRejoinCandidate(false);
    rejoinCoordinator.reconcile();
    reconcileAfter(Duration.ofSeconds(1).minusNanos(1));
    assertThat(startedRejoins).isEmpty();

    reconcileAfter(Duration.ofNanos(1));
    assertThat(startedRejoins).hasSize(1);
  }

  /**
   * Alpha's password was changed before this instance started, so the instance never saw it accept
   * writes.
   */
  @Test
  void formerPrimaryRejectingConnectionsCountsAsUnfenced() throws FailoverLogException {
    fixture.testCluster = failedOver().fails("alpha", FailureKind.AUTHENTICATION);
    addRejoinCandidate(false);

    rejoinCoordinator.reconcile();

    Decision decision = RuleTable.decide(snapshotFactory.snapshot(fixture.observed()));
    assertThat(decision.rule()).isEqualTo("unfenced-primary");
    assertThat(decision.reason()).startsWith("former primary alpha is running again but ");
  }

  @Test
  void nonLeaderAlsoTracksFormerPrimaries() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.repository.ownToken = 2;

    rejoinCoordinator.reconcile();

    assertThat(fixture.replacedNodes).containsExactly(fixture.testCluster.node("alpha").id());
  }

  /**
   * After a switchover, the node can stream before the first check. It must not block a restart.
   */
  @Test
  void formerPrimaryThatAlreadyStreamsIsNotShownAsAwaitingARejoin() throws FailoverLogException {
    fixture.testCluster = failedOver().streams("alpha", 1100, 2, "beta");
    addRejoinCandidate(false);

    rejoinCoordinator.reconcile();

    assertThat(fixture.eventTypes()).containsExactly("incident.rejoined");
    assertThat(fixture.replacedNodes).isEmpty();
  }

  static Stream<Arguments> skipCases() {
    return Stream.of(
        Arguments.of("it takes writes", failedOver().writes("alpha", 1000)),
        Arguments.of("the cluster is paused", failedOver().refuses("alpha").paused()),
        Arguments.of("it is in maintenance", failedOver().refuses("alpha").maintenance("alpha")),
        Arguments.of("the primary is gone", failedOver().refuses("alpha").refuses("beta")),
        Arguments.of(
            "the primary is read-only", failedOver().refuses("alpha").readOnly("beta", 1100, 2)),
        Arguments.of(
            "the primary is a standby", failedOver().refuses("alpha").streams("beta", 1100)),
        Arguments.of("no primary is published", failedOver().refuses("alpha").withPrimary(null)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("skipCases")
  void skipsTheRejoinWhenItIsNotAllowed(String reason, TestCluster cluster)
      throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.testCluster = cluster;

    reconcileAfterDelay();

    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.events).isEmpty();
    assertThat(fixture.repository.log).isEmpty();
  }

  @Test
  void startsNoRejoinWithoutLeadershipOrObservations() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.repository.ownToken = 2;
    reconcileAfterDelay();
    fixture.repository.ownToken = 1;
    fixture.unobserved = true;
    reconcileAfterDelay();

    assertThat(startedRejoins).isEmpty();
  }

  /** A failover has begun or ended since it was seen, and may have cut it. */
  @Test
  void ignoresObservationsOfAnEarlierTerm() throws FailoverLogException {
    addCandidateOfTerm(new UUID(0, 7), INCIDENT_ID, fixture.testCluster.cluster().term() + 1);

    reconcileAfterDelay();

    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.replacedNodes).isEmpty();
  }

  @Test
  void startsNoRejoinDuringFailover() throws FailoverLogException {
    addRejoinCandidate(false);
    snapshotFactory.failoverBegan(fixture.testCluster.cluster().id());
    reconcileAfterDelay();
    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.events).isEmpty();

    snapshotFactory.failoverAbandoned(fixture.testCluster.cluster().id());
    reconcileAfter(Duration.ofSeconds(5));
    assertThat(startedRejoins).hasSize(1);
  }

  @Test
  void marksNodeAsRejoiningWhileCommandRuns() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();
    assertThat(snapshotFactory.rejoining()).containsExactly(fixture.testCluster.node("alpha").id());

    callbacks.getLast().accept(new RejoinAction.Result(true, ""));
    assertThat(snapshotFactory.rejoining()).isEmpty();
  }

  /** What a command waits for, or whether it ever returns, is no reason to leave the node out. */
  @Test
  void streamingNodeStopsCountingAsRejoiningBeforeCommandEnds() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();

    fixture.testCluster = failedOver().streams("alpha", 1100, 2, "beta");
    rejoinCoordinator.reconcile();
    assertThat(snapshotFactory.rejoining()).isEmpty();
    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_started", "incident.rejoined");

    fixture.testCluster = failedOver().refuses("alpha");
    fixture.advance(Duration.ofHours(1));
    reconcileAfterDelay();
    assertThat(startedRejoins).as("it is unavailable again").hasSize(2);

    callbacks.getFirst().accept(new RejoinAction.Result(false, "stopped"));
    rejoinCoordinator.reconcile();
    assertThat(snapshotFactory.rejoining()).as("by the second").hasSize(1);
    assertThat(startedRejoins).as("one command at a time").hasSize(2);
    assertThat(fixture.eventTypes()).doesNotContain("node.rejoin_failed");
  }

  @Test
  void doesNotRejoinRemovedNode() throws FailoverLogException {
    fixture.addRejoinCandidate(INCIDENT_ID, new NodeId(new UUID(7, 7)), false, false);

    reconcileAfterDelay();

    assertThat(startedRejoins).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"'', 30, 300", "alpha, 15, 15"})
  void retriesRejoinSequentiallyWithBackoff(String awaitedStandby, int maxSeconds, int lateSeconds)
      throws FailoverLogException {
    fixture.testCluster.standbyNames(awaitedStandby).writes("beta", 1100, 2);
    addRejoinCandidate(false);
    reconcileAfterDelay();
    reconcileAfter(Duration.ofHours(1));
    assertThat(startedRejoins).as("one at a time").hasSize(1);

    completeLastRejoin(false);
    for (int doublings = 0; doublings < 32; doublings++) {
      long seconds = Math.min(5L << doublings, doublings < 30 ? maxSeconds : lateSeconds);
      int before = startedRejoins.size();
      reconcileAfter(Duration.ofSeconds(seconds).minusNanos(1));
      assertThat(startedRejoins).as("1 ns before %d s", seconds).hasSize(before);
      reconcileAfter(Duration.ofNanos(1));
      assertThat(startedRejoins).as("after %d s", seconds).hasSize(before + 1);
      completeLastRejoin(false);
    }
  }

  /** It has copied for an hour, and pg_ctl waits for a minute only. */
  @ParameterizedTest
  @CsvSource({"STARTING_UP, REFUSED", "STARTING_OR_STOPPING, REFUSED", "STARTING_UP, BLOCKED"})
  void doesNotRetryRejoinWhileStandbyReplaysWal(
      FailureKind startupFailure, FailureKind laterFailure) throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.advance(Duration.ofMinutes(-1)); // before alpha is restarted
    reconcileAfterDelay();
    fixture.advance(Duration.ofHours(1));
    completeLastRejoin(false);
    fixture.testCluster = failedOver().fails("alpha", startupFailure);
    rejoinCoordinator.reconcile();
    reconcileAfter(Duration.ofHours(1));
    assertThat(startedRejoins).as("while it starts").hasSize(1);

    fixture.testCluster = failedOver().fails("alpha", FailureKind.TIMED_OUT);
    reconcileAfter(Duration.ofHours(1));
    assertThat(startedRejoins).as("one answer was lost").hasSize(1);

    fixture.testCluster = failedOver().restarted("alpha").replaysLocalWal("alpha", 1050, 2);
    rejoinCoordinator.reconcile();
    assertThat(startedRejoins).as("while it replays").hasSize(1);

    fixture.testCluster = failedOver().fails("alpha", laterFailure);
    reconcileAfter(Duration.ofSeconds(5));
    assertThat(startedRejoins).as("it did not come up").hasSize(2);
  }

  @Test
  void doesNotRetryRejoinWhileStandbyStreamsTheOldTimelineFromThePrimary()
      throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.advance(Duration.ofMinutes(-1)); // before alpha is restarted
    reconcileAfterDelay();
    completeLastRejoin(true);
    fixture.testCluster = failedOver().restarted("alpha").streams("alpha", 1000, 1, "beta");
    reconcileAfter(Duration.ofMinutes(5));

    assertThat(startedRejoins).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 1"})
  void retriesOnlyIfAFailedCommandStoppedTheNodeAfterItStreamed(boolean stopped, int attempts)
      throws FailoverLogException {
    fixture.testCluster = divergedCluster();
    reconcileAfterDelay();
    fixture.testCluster = failedOver().streams("gamma", 1100, 2, "beta");
    rejoinCoordinator.reconcile();
    if (stopped) {
      fixture.testCluster.refuses("gamma");
    }
    completeLastRejoin(false);

    reconcileAfterDelay();

    assertThat(startedRejoins).hasSize(attempts);
    assertThat(fixture.eventTypes().contains("node.rejoin_failed")).isEqualTo(stopped);
  }

  @Test
  void retriesRejoinWhenReplayEndsWithoutStreaming() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.advance(Duration.ofMinutes(-1)); // before alpha is restarted
    reconcileAfterDelay();
    completeLastRejoin(true);
    fixture.testCluster = failedOver().restarted("alpha").streamsDelayed("alpha", 1000);
    reconcileAfter(Duration.ofSeconds(5));

    assertThat(startedRejoins).hasSize(2);
  }

  /** A standby cannot be repointed over SQL before it reaches a consistent state. */
  @Test
  void retriesRejoinWhenPrimaryChanges() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();
    completeLastRejoin(false);
    fixture.testCluster =
        failedOver().writes("gamma", 1200, 3).withPrimary("gamma").fails("alpha", STARTING_UP);
    fixture.repository.rejoinCandidates.clear();
    addRejoinCandidate(false);
    reconcileAfter(Duration.ofSeconds(5));

    assertThat(startedRejoins).containsExactly("alpha follows beta", "alpha follows gamma");
  }

  @Test
  void ignoresAnotherClustersServer() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.testCluster = failedOver().foreignStandby("alpha", 1100);

    reconcileAfterDelay();

    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.events).isEmpty();
  }

  @Test
  void anotherClustersServerDoesNotCompleteTheRejoin() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();
    fixture.testCluster = failedOver().foreignStandby("alpha", 1100);

    rejoinCoordinator.reconcile();

    assertThat(snapshotFactory.rejoining()).containsExactly(fixture.testCluster.node("alpha").id());
  }

  /** Its crash recovery would only end in an unwanted second primary. */
  @Test
  void doesNotWaitForAFormerPrimaryThatRestartsItself() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.testCluster = failedOver().fails("alpha", FailureKind.STARTING_UP);

    reconcileAfterDelay();

    assertThat(startedRejoins).hasSize(1);
  }

  /** Beta was promoted manually or adopted, so alpha may hold the only copy of some rows. */
  @Test
  void nodeFencedWithoutFailoverRequiresManualRejoin() throws FailoverLogException {
    addCandidateOfTerm(null, null, fixture.testCluster.cluster().term());
    reconcileAfterDelay();
    reconcileAfter(Duration.ofHours(1));
    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.events.getFirst().reason())
        .contains("on host alpha", "save any rows that exist only there");

    fixture.testCluster = failedOver().streams("alpha", 1100, 2, "beta");
    rejoinCoordinator.reconcile();
    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_needed", "node.rejoined");
    assertThat(fixture.events.getLast().reason()).isEqualTo("alpha streams as a standby again");
  }

  private void addCandidateOfTerm(@Nullable UUID failover, @Nullable UUID incident, long term) {
    Cluster cluster = fixture.testCluster.cluster();
    NodeId primary = requireNonNull(cluster.primary());
    NodeId alpha = fixture.id("alpha");
    fixture.repository.rejoinCandidates.add(
        new RejoinCandidate(
            failover, incident, cluster.id(), term, primary, alpha, false, false, false, false));
  }

  @Test
  void requiresOperatorWhenScriptCannotSaveDivergedData() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();

    callbacks.getLast().accept(new RejoinAction.Result(false, "usage", true));

    assertThat(mustSaveFlags).containsExactly(true);
    assertThat(fixture.events.getLast().type()).isEqualTo("node.rejoin_needed");
    assertThat(fixture.events.getLast().reason()).contains("too old to save");
  }

  @Test
  void recordsTheCommandResult() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();
    callbacks.getLast().accept(new RejoinAction.Result(false, "no space left"));
    reconcileAfter(Duration.ofSeconds(5));
    callbacks.getLast().accept(new RejoinAction.Result(true, "copied"));

    assertThat(fixture.events.stream().map(event -> event.type() + ": " + event.reason()))
        .containsExactly(
            "node.rejoin_started: running the rejoin command",
            "node.rejoin_failed: the rejoin command for alpha failed: no space left",
            "node.rejoin_started: running the rejoin command",
            "node.rejoin_ended: the rejoin command for alpha has finished");
    assertThat(fixture.events.getLast().payload()).containsEntry("output", "copied");
  }

  @Test
  void repeatsManualStepsWhenNoCommandIsConfigured() throws FailoverLogException {
    addRejoinCandidate(false);
    RejoinCoordinator withoutCommand = createCoordinator(Optional.empty());
    withoutCommand.reconcile();
    fixture.advance(Duration.ofSeconds(1));
    withoutCommand.reconcile();
    withoutCommand.reconcile();
    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(fixture.events.getFirst().reason())
        .contains("alpha must be rebuilt as a standby of beta");
    assertThat(fixture.events.getFirst().reason())
        .as("its own name")
        .doesNotContain("application_name");

    fixture.advance(Duration.ofSeconds(5));
    withoutCommand.reconcile();
    assertThat(fixture.events).hasSize(2);
  }

  @Test
  void streamingOnTheNewTimelineCompletesTheRejoin() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.testCluster = failedOver().streams("alpha", 1100, 2, "beta");

    rejoinCoordinator.reconcile();

    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.eventTypes()).containsExactly("incident.rejoined");
    assertThat(fixture.events.getFirst().reason()).isEqualTo("alpha streams as a standby again");
  }

  /** As the inventory was read between the claim of a failover and its publication. */
  @Test
  void staleViewOfThePrimaryDoesNotCompleteTheRejoin() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.testCluster = failedOver().withPrimary("alpha");

    reconcileAfterDelay();

    assertThat(fixture.events).isEmpty();
    assertThat(startedRejoins).isEmpty();
  }

  /**
   * The failover's incident ends with the former primary's rejoin, so this node's rejoin has its
   * own event.
   */
  @Test
  void rejoinsNodeThatFailedAfterItsPromotion() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.addRejoinCandidate(INCIDENT_ID, fixture.testCluster.node("gamma").id(), true, false);
    fixture.testCluster = failedOver().refuses("alpha").refuses("gamma");
    reconcileAfterDelay();
    assertThat(startedRejoins).containsExactly("alpha follows beta", "gamma follows beta");

    fixture.testCluster = failedOver().refuses("alpha").streams("gamma", 1100, 2, "beta");
    callbacks.getLast().accept(new RejoinAction.Result(true, ""));
    rejoinCoordinator.reconcile();
    assertThat(fixture.eventTypes()).endsWith("node.rejoin_ended", "node.rejoined");
    assertThat(fixture.events.getLast().payload()).containsEntry("node", "gamma");
  }

  @Test
  void streamingOnTheOldTimelineDoesNotCompleteTheRejoin() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.testCluster = failedOver().streams("alpha", 1100, 1, "beta");

    reconcileAfterDelay();

    assertThat(startedRejoins).hasSize(1);
    assertThat(fixture.repository.log).isEmpty();
  }

  @Test
  void endsRejoinWhenNodeIsPrimaryAgain() throws FailoverLogException {
    fixture.testCluster = TestCluster.healthy();
    addRejoinCandidate(false);

    rejoinCoordinator.reconcile();

    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.repository.log).containsExactly("rejoined");
  }

  /** In a cluster of two the old primary is the standby that commits wait for. */
  @Test
  void recordsWritableEventOnceAwaitedStandbyIsSynchronous() throws FailoverLogException {
    addRejoinCandidate(true);
    fixture.testCluster =
        failedOver().streams("alpha", 1100, 2, "beta").sendsTo("beta", 1100, 2, "alpha", "async");
    rejoinCoordinator.reconcile();
    assertThat(fixture.events).isEmpty();

    fixture.testCluster =
        failedOver().streams("alpha", 1100, 2, "beta").sendsTo("beta", 1100, 2, "alpha", "sync");
    rejoinCoordinator.reconcile();
    assertThat(fixture.eventTypes())
        .containsExactly("incident.writable", "incident.streaming_again", "incident.rejoined");
  }

  @Test
  void outageEndsWhenAnotherStandbyConfirmsWaitingCommits() throws FailoverLogException {
    addRejoinCandidate(true);
    fixture.testCluster = failedOver().refuses("alpha").sendsTo("beta", 1100, 2, "gamma", "sync");
    reconcileAfter(Duration.ofSeconds(5));

    assertThat(fixture.eventTypes())
        .containsExactly("incident.writable", "incident.streaming_again");
    assertThat(fixture.events.getFirst().payload()).containsEntry("node", "beta");
    assertThat(fixture.events.getFirst().at()).isBeforeOrEqualTo(fixture.now().minusSeconds(5));
  }

  @Test
  void doesNotRecordARejoinTwice() throws FailoverLogException {
    addRejoinCandidate(false);
    fixture.repository.firstToRecord = false;
    fixture.testCluster = failedOver().streams("alpha", 1100, 2, "beta");

    rejoinCoordinator.reconcile();

    assertThat(fixture.events).isEmpty();
  }

  @Test
  void rejoinResetsTheBackoff() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();
    completeLastRejoin(true);
    fixture.testCluster = failedOver().streams("alpha", 1100, 2, "beta");
    reconcileAfterDelay();

    fixture.testCluster = failedOver().refuses("alpha");
    reconcileAfterDelay();

    assertThat(startedRejoins).hasSize(2);
  }

  /** The former primary returned first and sent the standby WAL that the new primary never had. */
  @Test
  void rebuildsADivergedStandby() throws FailoverLogException {
    fixture.testCluster = divergedCluster();

    reconcileAfterDelay();

    assertThat(startedRejoins).containsExactly("gamma follows beta");
    assertThat(fixture.repository.log).containsExactly("intend to point gamma");
    assertThat(fixture.events.getFirst().reason())
        .contains("its history diverges from that of beta");
    assertThat(snapshotFactory.rejoining()).containsExactly(fixture.testCluster.node("gamma").id());

    fixture.testCluster = failedOver().streams("gamma", 1100, 2, "beta");
    rejoinCoordinator.reconcile();
    assertThat(snapshotFactory.rejoining()).isEmpty();
  }

  @Test
  void rejoinsOnlyTheStandbyThatMissedAFailoverWithoutANewTimeline() throws FailoverLogException {
    fixture.testCluster = failedOver().writes("beta", 2000, 1).receivesNothing("gamma", 1500);
    fixture.repository.replacedPrimaries.put(1, Set.of(fixture.testCluster.node("alpha").id()));
    fixture.repository.losslessTimelines.add(1);
    reconcileAfterDelay();
    assertThat(startedRejoins).isEmpty();

    fixture.repository.missedReplacementNodes.add(fixture.testCluster.node("gamma").id());
    reconcileAfterDelay();

    assertThat(startedRejoins).containsExactly("gamma follows beta");
  }

  @Test
  void retriesDivergedStandbyThatFailedRewindLeftStopped() throws FailoverLogException {
    fixture.testCluster = divergedCluster();
    reconcileAfterDelay();
    fixture.testCluster.refuses("gamma");
    completeLastRejoin(false);

    reconcileAfter(Duration.ofSeconds(5));

    assertThat(startedRejoins).containsExactly("gamma follows beta", "gamma follows beta");
  }

  @Test
  void manualStepsNameTheStandbysHost() throws FailoverLogException {
    fixture.testCluster = divergedCluster();
    RejoinCoordinator withoutCommand = createCoordinator(Optional.empty());
    withoutCommand.reconcile();
    fixture.advance(Duration.ofSeconds(1));
    withoutCommand.reconcile();

    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(fixture.events.getFirst().reason())
        .contains(
            "gamma must be rebuilt as a standby of beta on host gamma", "its history diverges");
  }

  /** Another instance's failover may have detached the standby. The other rejoins still proceed. */
  @Test
  void skipsStandbyRebuildWhenClusterChanged() throws FailoverLogException {
    fixture.testCluster = divergedCluster();
    fixture.repository.clusterChanged = true;

    reconcileAfterDelay();

    assertThat(startedRejoins).isEmpty();
  }

  /** The old primary is gone, and what it acknowledged last may be on that standby alone. */
  @Test
  void standbyWithUniqueRowsIsNotRebuiltAutomatically() throws FailoverLogException {
    fixture.testCluster = divergedCluster().refuses("alpha");
    reconcileAfterDelay();
    reconcileAfter(Duration.ofHours(1));
    assertThat(startedRejoins).isEmpty();
    assertThat(fixture.repository.log).isEmpty();

    fixture.testCluster = divergedCluster();
    rejoinCoordinator.reconcile();
    assertThat(startedRejoins)
        .as("once the old primary holds it too")
        .containsExactly("gamma follows beta");
  }

  @ParameterizedTest
  @CsvSource({
    // timeline that a failover ended, ambiguous timeline, command saves WAL, failure, rewound
    "1, 0, true,           , true",
    "1, 0, true,  REFUSED  , true",
    "1, 0, true,  TIMED_OUT, false",
    "1, 0, false,          , false",
    "1, 0, false, REFUSED  , false",
    "1, 1, true,           , false",
    "7, 0, true,           , false",
    "7, 0, true,  REFUSED  , false"
  })
  void rewindsAStandbyWhoseLossAFailoverAccepted(
      int endedTimeline,
      int ambiguousTimeline,
      boolean savesWal,
      @Nullable FailureKind failure,
      boolean rewound)
      throws FailoverLogException {
    fixture.testCluster = divergedCluster().refuses("alpha");
    if (failure != null) {
      fixture.testCluster.fails("gamma", failure);
    }
    fixture.repository.replacedPrimaries.put(
        endedTimeline, Set.of(fixture.testCluster.node("alpha").id()));
    fixture.repository.ambiguousTimelines.add(ambiguousTimeline);
    RejoinCoordinator coordinator =
        createCoordinator(
            Optional.of(savesWal ? SupervisorFixture.savingWal(this::begin) : this::begin));

    coordinator.reconcile();
    fixture.advance(Duration.ofSeconds(1));
    coordinator.reconcile();

    assertThat(startedRejoins).isEqualTo(rewound ? List.of("gamma follows beta") : List.of());
    assertThat(mustSaveFlags).doesNotContain(false);
  }

  @Test
  void doesNotStartAStandbyThatStoppedBeforeTheFork() throws FailoverLogException {
    fixture.testCluster =
        divergedCluster()
            .receivesNothing("gamma", 900)
            .withHistory("gamma", 1, "")
            .refuses("gamma");
    fixture.repository.replacedPrimaries.put(1, Set.of(fixture.testCluster.node("alpha").id()));
    RejoinCoordinator coordinator =
        createCoordinator(Optional.of(SupervisorFixture.savingWal(this::begin)));

    coordinator.reconcile();
    fixture.advance(Duration.ofSeconds(1));
    coordinator.reconcile();

    assertThat(startedRejoins).isEmpty();
  }

  @Test
  void eventGivesTheReasonAndSizeOfACopy() throws FailoverLogException {
    addRejoinCandidate(false);
    reconcileAfterDelay();

    String reason = "REWIND is empty. A base backup of about 25 MB is required";
    callbacks
        .getLast()
        .accept(new RejoinAction.Result(true, "stopped\nrejoin: " + reason + ".\nstarted"));

    assertThat(fixture.events.getLast().reason()).endsWith("has finished: " + reason);
  }

  @Test
  void rebuildsStandbyWithoutFormerPrimaryAfterLosslessFailover() throws FailoverLogException {
    fixture.testCluster = divergedCluster().refuses("alpha");
    fixture.repository.losslessTimelines.add(1);

    reconcileAfterDelay();

    assertThat(startedRejoins).containsExactly("gamma follows beta");
  }

  @Test
  void retriesRejoinImmediatelyWhenHostIsReachableAgain() throws FailoverLogException {
    failWhileHostIsDown();
    fixture.testCluster = failedOver().refuses("alpha");
    rejoinCoordinator.reconcile();
    assertThat(startedRejoins).hasSize(2);

    completeLastRejoin(false);
    rejoinCoordinator.reconcile();
    assertThat(startedRejoins).as("the backoff applies again").hasSize(2);
  }

  @Test
  void stopsRestartedFormerPrimaryThatRejectsLogin() throws FailoverLogException {
    failWhileHostIsDown();
    fixture.testCluster = failedOver().fails("alpha", FailureKind.STARTING_UP);
    rejoinCoordinator.reconcile();
    fixture.testCluster = failedOver().fails("alpha", FailureKind.AUTHENTICATION);
    rejoinCoordinator.reconcile();

    assertThat(unfencedFlags).containsExactly(false, true);
  }

  @Test
  void storesRejoinFailureCauseAndRetriesOnceOnRequest() throws FailoverLogException {
    NodeId node = fixture.testCluster.node("alpha").id();
    failWhileHostIsDown();
    assertThat(fixture.repository.rejoinFailures())
        .containsExactly(new RejoinFailure(node, "no route to host", false));

    fixture.repository.rejoinFailures.put(node, new RejoinFailure(node, "no route to host", true));
    rejoinCoordinator.reconcile();
    completeLastRejoin(false);
    rejoinCoordinator.reconcile();
    assertThat(startedRejoins).hasSize(2);

    fixture.testCluster = failedOver().streams("alpha", 1100, 2, "beta");
    reconcileAfterDelay();
    assertThat(fixture.repository.rejoinFailures()).isEmpty();
  }

  @Test
  void clearsAConnectionFailureOnceTheHostIsBack() throws FailoverLogException {
    failWhileHostIsDown();
    assertThat(fixture.repository.rejoinFailures()).hasSize(1);

    fixture.testCluster = failedOver().refuses("alpha");
    reconcileAfterDelay();

    assertThat(startedRejoins).hasSize(2);
    assertThat(fixture.repository.rejoinFailures()).isEmpty();
  }

  @Test
  void queuesRejoinsBeyondTheLimit() throws FailoverLogException {
    RejoinCoordinator limited =
        fixture.rejoinCoordinator(
            snapshotFactory, PreflightChecks.NONE, Optional.of(this::begin), 1);
    fixture.testCluster.refuses("gamma");
    addRejoinCandidate(false);
    fixture.addRejoinCandidate(INCIDENT_ID, fixture.testCluster.node("gamma").id(), true, false);
    for (int second = 0; second < 4; second++) {
      limited.reconcile();
      fixture.advance(Duration.ofSeconds(1));
    }
    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_started", "node.rejoin_queued");

    completeLastRejoin(true);
    limited.reconcile();

    assertThat(startedRejoins).containsExactly("alpha follows beta", "gamma follows beta");
  }

  private void failWhileHostIsDown() throws FailoverLogException {
    fixture.testCluster = failedOver().fails("alpha", FailureKind.TIMED_OUT);
    addRejoinCandidate(false);
    reconcileAfterDelay();
    callbacks
        .getLast()
        .accept(new RejoinAction.Result(false, "connecting\nrejoin: no route to host.\n"));
    rejoinCoordinator.reconcile();
    assertThat(startedRejoins).hasSize(1);
  }

  private static TestCluster divergedCluster() {
    return failedOver()
        .withHistory("beta", 2, "1\t0/3E8\t")
        .readOnly("alpha", 1001, 1)
        .receivesNothing("gamma", 1001)
        .withHistory("gamma", 1, "");
  }

  private void reconcileAfter(Duration time) throws FailoverLogException {
    fixture.advance(time);
    rejoinCoordinator.reconcile();
  }

  private void reconcileAfterDelay() throws FailoverLogException {
    rejoinCoordinator.reconcile();
    reconcileAfter(Duration.ofSeconds(1));
  }

  private static TestCluster failedOver() {
    return TestCluster.healthy()
        .writes("beta", 1100, 2)
        .readOnly("alpha", 1000, 1)
        .withPrimary("beta");
  }

  private void addRejoinCandidate(boolean commitsWaiting) {
    fixture.addRejoinCandidate(
        INCIDENT_ID, fixture.testCluster.node("alpha").id(), false, commitsWaiting);
  }

  private void completeLastRejoin(boolean succeeded) {
    callbacks.getLast().accept(new RejoinAction.Result(succeeded, ""));
  }

  private RejoinCoordinator createCoordinator(Optional<RejoinAction> rejoinAction) {
    return fixture.rejoinCoordinator(snapshotFactory, PreflightChecks.NONE, rejoinAction, 4);
  }
}
