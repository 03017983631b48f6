package org.failoverdashboard.core.supervise.rejoin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.api.observations.FailureKind.STARTING_UP;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.domain.StandbyNameResolver;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** After a failover from {@code alpha} to {@code beta}, which leads on timeline 2. */
class RejoinCoordinatorTest {
  private static final UUID INCIDENT = new UUID(0, 8);

  private final SupervisorFixture room = new SupervisorFixture(failedOver().refuses("alpha"));
  private final SnapshotFactory snapshotFactory = room.situation();
  private final List<String> begun = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private final List<Boolean> unfenced = new ArrayList<>();
  private final List<Boolean> mustSave = new ArrayList<>();
  private final List<Consumer<RejoinAction.Result>> ends = new ArrayList<>();
  private final RejoinCoordinator rejoinCoordinator = rejoiner(Optional.of(this::begin));

  private void begin(RejoinAction.Request request, Consumer<RejoinAction.Result> ended) {
    begun.add(request.node().name() + " follows " + request.primary().name());
    names.add(request.applicationName());
    mustSave.add(request.mustSave());
    unfenced.add(request.unfenced());
    ends.add(ended);
  }

  @Test
  void rejoinsAStoppedFormerPrimary() throws FailoverLogException {
    leftOver(false);

    tendFromTheStart();

    assertThat(begun).containsExactly("alpha follows beta");
    DomainEvent told = room.events.getFirst();
    assertThat(told.type()).isEqualTo("node.rejoin_started");
    assertThat(told.stream()).isEqualTo("cluster:orders");
    assertThat(told.incident()).isEqualTo(INCIDENT);
    assertThat(told.actor()).isEqualTo(Actor.observer("here"));
    assertThat(told.payload()).containsEntry("node", "alpha");
  }

  static Stream<Arguments> namesInTheSetting() {
    return Stream.of(
        Arguments.of("ANY 1 (PG_1, beta)", "pg_1", "pg_1"),
        Arguments.of("ANY 1 (alpha, beta)", "pg_1", "alpha"),
        Arguments.of("ANY 1 (beta, gamma)", "pg_1", "alpha"),
        Arguments.of("", "pg_1", "alpha"),
        Arguments.of("\"failover-dashboard: nobody, fenced, instead of pg_1\"", "pg_1", "pg_1"));
  }

  /** By another name no commit would count it, and none be confirmed where it is needed. */
  @ParameterizedTest(name = "{0}, was {1}")
  @MethodSource("namesInTheSetting")
  void usesTheSynchronousStandbyName(String setting, String streamedAs, String comesAs)
      throws FailoverLogException {
    room.seen =
        TestCluster.healthy()
            .synchronous(setting)
            .reports("alpha", streamedAs)
            .writes("beta", 1100, 2)
            .readOnly("alpha", 1000, 1)
            .published("beta");
    leftOver(false);

    tendFromTheStart();

    assertThat(names).containsExactly(comesAs);
  }

  /** As pg_a is called in the inventory, which takes no underscores. */
  @Test
  void acceptsAStandbyNameWithAnUnderscore() {
    ClusterObservations seen =
        TestCluster.healthy()
            .joined("pg-a")
            .synchronous("ANY 1 (pg_a, beta)")
            .readOnly("pg-a", 1000, 1)
            .writes("beta", 1100, 2)
            .published("beta")
            .observations();

    assertThat(StandbyNameResolver.of(seen.nodes().getLast(), seen)).isEqualTo("pg_a");
  }

  @Test
  void waitsOneSecondBeforeRejoining() throws FailoverLogException {
    leftOver(false);
    rejoinCoordinator.reconcile();
    room.advance(Duration.ofSeconds(1).minusNanos(1));
    rejoinCoordinator.reconcile();
    assertThat(begun).isEmpty();

    room.advance(Duration.ofNanos(1));
    rejoinCoordinator.reconcile();
    assertThat(begun).hasSize(1);
  }

  /** Its password was changed, and this observer was started since: it never saw alpha write. */
  @Test
  void treatsARejectingFormerPrimaryAsUnfenced() throws FailoverLogException {
    room.seen = failedOver().fails("alpha", FailureKind.AUTHENTICATION);
    leftOver(false);

    rejoinCoordinator.reconcile();

    Decision decision = snapshotFactory.snapshot(room.observed()).decide();
    assertThat(decision.rule()).isEqualTo("unfenced-primary");
    assertThat(decision.reason()).startsWith("former primary alpha is running again but ");
  }

  @Test
  void nonLeaderAlsoTracksFormerPrimaries() throws FailoverLogException {
    leftOver(false);
    room.records.own = 2;

    rejoinCoordinator.reconcile();

    assertThat(room.replaced).containsExactly(room.seen.node("alpha").id());
  }

  static Stream<Arguments> reasonsToLeaveItAlone() {
    return Stream.of(
        Arguments.of("it takes writes", failedOver().writes("alpha", 1000)),
        Arguments.of("the cluster is paused", failedOver().refuses("alpha").paused()),
        Arguments.of("it is in maintenance", failedOver().refuses("alpha").maintenance("alpha")),
        Arguments.of("the primary is gone", failedOver().refuses("alpha").refuses("beta")),
        Arguments.of(
            "the primary is read-only", failedOver().refuses("alpha").readOnly("beta", 1100, 2)),
        Arguments.of(
            "the primary is a standby", failedOver().refuses("alpha").streams("beta", 1100)),
        Arguments.of("nobody is published", failedOver().refuses("alpha").published(null)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("reasonsToLeaveItAlone")
  void skipsTheRejoinWhenItIsNotAllowed(String reason, TestCluster cluster)
      throws FailoverLogException {
    leftOver(false);
    room.seen = cluster;

    tendFromTheStart();

    assertThat(begun).isEmpty();
    assertThat(room.events).isEmpty();
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void doesNothingWithoutLeadershipOrObservations() throws FailoverLogException {
    leftOver(false);
    room.records.own = 2;
    tendFromTheStart();
    room.records.own = 1;
    room.blind = true;
    tendFromTheStart();

    assertThat(begun).isEmpty();
  }

  /** A failover has begun or ended since it was seen, and may have cut it. */
  @Test
  void ignoresObservationsOfAnEarlierTerm() throws FailoverLogException {
    room.records.leftovers.add(
        new RejoinCandidate(
            new UUID(0, 7),
            INCIDENT,
            room.seen.cluster().id(),
            room.seen.cluster().term() + 1,
            requireNonNull(room.seen.cluster().primary()),
            room.seen.node("alpha").id(),
            false,
            false));

    tendFromTheStart();

    assertThat(begun).isEmpty();
    assertThat(room.replaced).isEmpty();
  }

  @Test
  void doesNotStartDuringAFailover() throws FailoverLogException {
    leftOver(false);
    snapshotFactory.failoverBegan(room.seen.cluster().id());
    tendFromTheStart();
    assertThat(begun).isEmpty();
    assertThat(room.events).isEmpty();

    snapshotFactory.failoverAbandoned(room.seen.cluster().id());
    room.advance(Duration.ofSeconds(5));
    rejoinCoordinator.reconcile();
    assertThat(begun).hasSize(1);
  }

  @Test
  void registersTheNodeWhileTheCommandRuns() throws FailoverLogException {
    leftOver(false);
    tendFromTheStart();
    assertThat(snapshotFactory.rejoining()).containsExactly(room.seen.node("alpha").id());

    ends.getLast().accept(new RejoinAction.Result(true, ""));
    assertThat(snapshotFactory.rejoining()).isEmpty();
  }

  /** What a command waits for, or whether it ever returns, is no reason to leave the node out. */
  @Test
  void deregistersAStreamingNodeBeforeTheCommandEnds() throws FailoverLogException {
    leftOver(false);
    tendFromTheStart();

    room.seen = failedOver().streams("alpha", 1100, 2, "beta");
    rejoinCoordinator.reconcile();
    assertThat(snapshotFactory.rejoining()).isEmpty();
    assertThat(room.eventTypes()).containsExactly("node.rejoin_started", "incident.rejoined");

    room.seen = failedOver().refuses("alpha");
    room.advance(Duration.ofHours(1));
    tendFromTheStart();
    assertThat(begun).as("it is away again").hasSize(2);

    ends.getFirst().accept(new RejoinAction.Result(false, "stopped"));
    rejoinCoordinator.reconcile();
    assertThat(snapshotFactory.rejoining()).as("by the second").hasSize(1);
    assertThat(begun).as("one command at a time").hasSize(2);
    assertThat(room.eventTypes()).doesNotContain("node.rejoin_failed");
  }

  @Test
  void ignoresARemovedNode() throws FailoverLogException {
    room.leftOver(INCIDENT, new NodeId(new UUID(7, 7)), false, false);

    tendFromTheStart();

    assertThat(begun).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"'', 300", "alpha, 15"})
  void retriesSequentiallyWithBackoff(String awaitedStandby, int maxSeconds)
      throws FailoverLogException {
    room.seen.synchronous(awaitedStandby).writes("beta", 1100, 2);
    leftOver(false);
    tendFromTheStart();
    room.advance(Duration.ofHours(1));
    rejoinCoordinator.reconcile();
    assertThat(begun).as("one at a time").hasSize(1);

    endLast(false);
    for (int doublings = 0; doublings < 8; doublings++) {
      int seconds = Math.min(5 << doublings, maxSeconds);
      int before = begun.size();
      room.advance(Duration.ofSeconds(seconds).minusNanos(1));
      rejoinCoordinator.reconcile();
      assertThat(begun).as("1 ns before %d s", seconds).hasSize(before);
      room.advance(Duration.ofNanos(1));
      rejoinCoordinator.reconcile();
      assertThat(begun).as("after %d s", seconds).hasSize(before + 1);
      endLast(false);
    }
  }

  /** It has copied for an hour, and pg_ctl waits for a minute only. */
  @ParameterizedTest
  @CsvSource({"STARTING_UP, REFUSED", "STARTING_OR_STOPPING, REFUSED", "STARTING_UP, BLOCKED"})
  void doesNotRetryWhileTheStandbyReplays(FailureKind starts, FailureKind stops)
      throws FailoverLogException {
    leftOver(false);
    room.advance(Duration.ofMinutes(-1)); // before alpha is restarted
    tendFromTheStart();
    room.advance(Duration.ofHours(1));
    endLast(false);
    room.seen = failedOver().fails("alpha", starts);
    rejoinCoordinator.reconcile();
    room.advance(Duration.ofHours(1));
    rejoinCoordinator.reconcile();
    assertThat(begun).as("while it starts").hasSize(1);

    room.seen = failedOver().fails("alpha", FailureKind.TIMED_OUT);
    room.advance(Duration.ofHours(1));
    rejoinCoordinator.reconcile();
    assertThat(begun).as("one answer was lost").hasSize(1);

    room.seen = failedOver().restarted("alpha").replaysItsOwn("alpha", 1050, 2);
    rejoinCoordinator.reconcile();
    assertThat(begun).as("while it replays").hasSize(1);

    room.seen = failedOver().fails("alpha", stops);
    room.advance(Duration.ofSeconds(5));
    rejoinCoordinator.reconcile();
    assertThat(begun).as("it did not come up").hasSize(2);
  }

  @Test
  void retriesWhenReplayEndsWithoutStreaming() throws FailoverLogException {
    leftOver(false);
    room.advance(Duration.ofMinutes(-1)); // before alpha is restarted
    tendFromTheStart();
    endLast(true);
    room.seen = failedOver().restarted("alpha").streamsDelayed("alpha", 1000);
    room.advance(Duration.ofSeconds(5));

    rejoinCoordinator.reconcile();

    assertThat(begun).hasSize(2);
  }

  /** Nobody leads it to another one by SQL before it is consistent. */
  @Test
  void retriesWhenThePrimaryChanges() throws FailoverLogException {
    leftOver(false);
    tendFromTheStart();
    endLast(false);
    room.seen =
        failedOver().writes("gamma", 1200, 3).published("gamma").fails("alpha", STARTING_UP);
    room.records.leftovers.clear();
    leftOver(false);
    room.advance(Duration.ofSeconds(5));
    rejoinCoordinator.reconcile();

    assertThat(begun).containsExactly("alpha follows beta", "alpha follows gamma");
  }

  @Test
  void ignoresAnotherClustersServer() throws FailoverLogException {
    leftOver(false);
    room.seen = failedOver().stranger("alpha", 1100);

    tendFromTheStart();

    assertThat(begun).isEmpty();
    assertThat(room.events).isEmpty();
  }

  @Test
  void anotherClustersServerDoesNotCompleteTheRejoin() throws FailoverLogException {
    leftOver(false);
    tendFromTheStart();
    room.seen = failedOver().stranger("alpha", 1100);

    rejoinCoordinator.reconcile();

    assertThat(snapshotFactory.rejoining()).containsExactly(room.seen.node("alpha").id());
  }

  /** Its crash recovery ends with writes that nobody needs. */
  @Test
  void doesNotWaitForAFormerPrimaryThatRestartsItself() throws FailoverLogException {
    leftOver(false);
    room.seen = failedOver().fails("alpha", FailureKind.STARTING_UP);

    tendFromTheStart();

    assertThat(begun).hasSize(1);
  }

  /** Somebody promoted beta by hand, or named it, and the rows of alpha are on alpha alone. */
  @Test
  void leavesANodeFencedWithoutAFailoverToAnOperator() throws FailoverLogException {
    fenced();
    tendFromTheStart();
    room.advance(Duration.ofHours(1));
    rejoinCoordinator.reconcile();
    assertThat(begun).isEmpty();
    assertThat(room.events.getFirst().reason())
        .contains("on host alpha", "save any rows that exist only there");

    room.seen = failedOver().streams("alpha", 1100, 2, "beta");
    rejoinCoordinator.reconcile();
    assertThat(room.eventTypes()).containsExactly("node.rejoin_needed", "node.rejoined");
    assertThat(room.events.getLast().reason()).isEqualTo("alpha streams as a standby again");
  }

  private void fenced() {
    room.records.leftovers.add(
        new RejoinCandidate(
            null,
            null,
            room.seen.cluster().id(),
            room.seen.cluster().term(),
            requireNonNull(room.seen.cluster().primary()),
            room.seen.node("alpha").id(),
            false,
            false));
  }

  @Test
  void asksTheOperatorWhenTheScriptCannotSave() throws FailoverLogException {
    leftOver(false);
    tendFromTheStart();

    ends.getLast().accept(new RejoinAction.Result(false, "usage", true));

    assertThat(mustSave).containsExactly(true);
    assertThat(room.events.getLast().type()).isEqualTo("node.rejoin_needed");
    assertThat(room.events.getLast().reason()).contains("too old to save");
  }

  @Test
  void recordsTheCommandResult() throws FailoverLogException {
    leftOver(false);
    tendFromTheStart();
    ends.getLast().accept(new RejoinAction.Result(false, "no space left"));
    room.advance(Duration.ofSeconds(5));
    rejoinCoordinator.reconcile();
    ends.getLast().accept(new RejoinAction.Result(true, "copied"));

    assertThat(room.events.stream().map(event -> event.type() + ": " + event.reason()))
        .containsExactly(
            "node.rejoin_started: running the rejoin command",
            "node.rejoin_failed: the rejoin command for alpha failed: no space left",
            "node.rejoin_started: running the rejoin command",
            "node.rejoin_ended: the rejoin command for alpha has finished");
    assertThat(room.events.getLast().payload()).containsEntry("output", "copied");
  }

  @Test
  void repeatsManualStepsWhenNoCommandIsConfigured() throws FailoverLogException {
    leftOver(false);
    RejoinCoordinator without = rejoiner(Optional.empty());
    without.reconcile();
    room.advance(Duration.ofSeconds(1));
    without.reconcile();
    without.reconcile();
    assertThat(room.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(room.events.getFirst().reason())
        .contains("alpha must be rebuilt as a standby of beta");
    assertThat(room.events.getFirst().reason())
        .as("its own name")
        .doesNotContain("application_name");

    room.advance(Duration.ofSeconds(5));
    without.reconcile();
    assertThat(room.events).hasSize(2);
  }

  @Test
  void streamingOnTheNewTimelineCompletesTheRejoin() throws FailoverLogException {
    leftOver(false);
    room.seen = failedOver().streams("alpha", 1100, 2, "beta");

    rejoinCoordinator.reconcile();

    assertThat(begun).isEmpty();
    assertThat(room.eventTypes()).containsExactly("incident.rejoined");
    assertThat(room.events.getFirst().reason()).isEqualTo("alpha streams as a standby again");
  }

  /** As the inventory was read between the claim of a failover and its publication. */
  @Test
  void staleViewOfThePrimaryDoesNotCompleteTheRejoin() throws FailoverLogException {
    leftOver(false);
    room.seen = failedOver().published("alpha");

    tendFromTheStart();

    assertThat(room.events).isEmpty();
    assertThat(begun).isEmpty();
  }

  /** Its failover's incident ended with the old primary: it is told by itself. */
  @Test
  void alsoRejoinsANodeThatFailedAfterPromotion() throws FailoverLogException {
    leftOver(false);
    room.leftOver(INCIDENT, room.seen.node("gamma").id(), true, false);
    room.seen = failedOver().refuses("alpha").refuses("gamma");
    tendFromTheStart();
    assertThat(begun).containsExactly("alpha follows beta", "gamma follows beta");

    room.seen = failedOver().refuses("alpha").streams("gamma", 1100, 2, "beta");
    ends.getLast().accept(new RejoinAction.Result(true, ""));
    rejoinCoordinator.reconcile();
    assertThat(room.eventTypes()).endsWith("node.rejoin_ended", "node.rejoined");
    assertThat(room.events.getLast().payload()).containsEntry("node", "gamma");
  }

  @Test
  void streamingOnTheOldTimelineDoesNotCompleteTheRejoin() throws FailoverLogException {
    leftOver(false);
    room.seen = failedOver().streams("alpha", 1100, 1, "beta");

    tendFromTheStart();

    assertThat(begun).hasSize(1);
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void stopsWhenTheNodeIsThePrimaryAgain() throws FailoverLogException {
    room.seen = TestCluster.healthy();
    leftOver(false);

    rejoinCoordinator.reconcile();

    assertThat(begun).isEmpty();
    assertThat(room.records.log).containsExactly("rejoined");
  }

  /** In a cluster of two the old primary is the standby that commits wait for. */
  @Test
  void recordsWritableOnceTheAwaitedStandbyIsSynchronous() throws FailoverLogException {
    leftOver(true);
    room.seen = failedOver().streams("alpha", 1100, 2, "beta").sends("beta", 2, "alpha", "async");
    rejoinCoordinator.reconcile();
    assertThat(room.events).isEmpty();

    room.seen = failedOver().streams("alpha", 1100, 2, "beta").sends("beta", 2, "alpha", "sync");
    rejoinCoordinator.reconcile();
    assertThat(room.eventTypes())
        .containsExactly("incident.writable", "incident.streaming_again", "incident.rejoined");
  }

  @Test
  void outageEndsWhenAnotherStandbyReleasesCommits() throws FailoverLogException {
    leftOver(true);
    room.seen = failedOver().refuses("alpha").sends("beta", 2, "gamma", "sync");
    room.advance(Duration.ofSeconds(5));

    rejoinCoordinator.reconcile();

    assertThat(room.eventTypes()).containsExactly("incident.writable", "incident.streaming_again");
    assertThat(room.events.getFirst().payload()).containsEntry("node", "beta");
    assertThat(room.events.getFirst().at()).isBeforeOrEqualTo(room.now().minusSeconds(5));
  }

  @Test
  void doesNotRecordARejoinTwice() throws FailoverLogException {
    leftOver(false);
    room.records.firstToSay = false;
    room.seen = failedOver().streams("alpha", 1100, 2, "beta");

    rejoinCoordinator.reconcile();

    assertThat(room.events).isEmpty();
  }

  @Test
  void rejoinResetsTheBackoff() throws FailoverLogException {
    leftOver(false);
    tendFromTheStart();
    endLast(true);
    room.seen = failedOver().streams("alpha", 1100, 2, "beta");
    tendFromTheStart();

    room.seen = failedOver().refuses("alpha");
    tendFromTheStart();

    assertThat(begun).hasSize(2);
  }

  /** The old primary came back first, and fed it what the new one never had. */
  @Test
  void rebuildsADivergedStandby() throws FailoverLogException {
    room.seen = wentOn();

    tendFromTheStart();

    assertThat(begun).containsExactly("gamma follows beta");
    assertThat(room.records.log).containsExactly("intend to point gamma");
    assertThat(room.events.getFirst().reason()).contains("its history diverges from that of beta");
    assertThat(snapshotFactory.rejoining()).containsExactly(room.seen.node("gamma").id());

    room.seen = failedOver().streams("gamma", 1100, 2, "beta");
    rejoinCoordinator.reconcile();
    assertThat(snapshotFactory.rejoining()).isEmpty();
  }

  @Test
  void manualStepsNameTheStandbysHost() throws FailoverLogException {
    room.seen = wentOn();
    RejoinCoordinator without = rejoiner(Optional.empty());
    without.reconcile();
    room.advance(Duration.ofSeconds(1));
    without.reconcile();

    assertThat(room.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(room.events.getFirst().reason())
        .contains(
            "gamma must be rebuilt as a standby of beta on host gamma", "its history diverges");
  }

  /** Another observer's failover may have cut it; the others have their turn all the same. */
  @Test
  void skipsAStandbyWhenTheClusterChanged() throws FailoverLogException {
    room.seen = wentOn();
    room.records.changed = true;

    tendFromTheStart();

    assertThat(begun).isEmpty();
  }

  /** The old primary is gone, and what it acknowledged last may be on that standby alone. */
  @Test
  void leavesAStandbyWithUniqueRowsToAnOperator() throws FailoverLogException {
    room.seen = wentOn().refuses("alpha");
    tendFromTheStart();
    room.advance(Duration.ofHours(1));
    rejoinCoordinator.reconcile();
    assertThat(begun).isEmpty();
    assertThat(room.records.log).isEmpty();

    room.seen = wentOn();
    rejoinCoordinator.reconcile();
    assertThat(begun).as("once the old primary holds it too").containsExactly("gamma follows beta");
  }

  @Test
  void rebuildsWithoutTheFormerPrimaryAfterALosslessFailover() throws FailoverLogException {
    room.seen = wentOn().refuses("alpha");
    room.records.leftWhole.add(1);

    tendFromTheStart();

    assertThat(begun).containsExactly("gamma follows beta");
  }

  @Test
  void retriesAtOnceWhenTheHostIsBack() throws FailoverLogException {
    failWhileHostIsDown();
    room.seen = failedOver().refuses("alpha");
    rejoinCoordinator.reconcile();
    assertThat(begun).hasSize(2);

    endLast(false);
    rejoinCoordinator.reconcile();
    assertThat(begun).as("the backoff applies again").hasSize(2);
  }

  @Test
  void stopsAFormerPrimaryThatBootsAndRejectsTheLogin() throws FailoverLogException {
    failWhileHostIsDown();
    room.seen = failedOver().fails("alpha", FailureKind.STARTING_UP);
    rejoinCoordinator.reconcile();
    room.seen = failedOver().fails("alpha", FailureKind.AUTHENTICATION);
    rejoinCoordinator.reconcile();

    assertThat(unfenced).containsExactly(false, true);
  }

  @Test
  void storesTheCauseAndRetriesOnceOnRequest() throws FailoverLogException {
    NodeId node = room.seen.node("alpha").id();
    failWhileHostIsDown();
    assertThat(room.records.rejoinFailures())
        .containsExactly(new RejoinFailure(node, "no route to host", false));

    room.records.rejoinFailures.put(node, new RejoinFailure(node, "no route to host", true));
    rejoinCoordinator.reconcile();
    endLast(false);
    rejoinCoordinator.reconcile();
    assertThat(begun).hasSize(2);

    room.seen = failedOver().streams("alpha", 1100, 2, "beta");
    tendFromTheStart();
    assertThat(room.records.rejoinFailures()).isEmpty();
  }

  private void failWhileHostIsDown() throws FailoverLogException {
    room.seen = failedOver().fails("alpha", FailureKind.TIMED_OUT);
    leftOver(false);
    tendFromTheStart();
    ends.getLast()
        .accept(new RejoinAction.Result(false, "connecting\nrejoin: no route to host.\n"));
    rejoinCoordinator.reconcile();
    assertThat(begun).hasSize(1);
  }

  private static TestCluster wentOn() {
    return failedOver()
        .history("beta", 2, "1\t0/3E8\t")
        .readOnly("alpha", 1001, 1)
        .receivesNothing("gamma", 1001)
        .history("gamma", 1, "");
  }

  private void tendFromTheStart() throws FailoverLogException {
    rejoinCoordinator.reconcile();
    room.advance(Duration.ofSeconds(1));
    rejoinCoordinator.reconcile();
  }

  private static TestCluster failedOver() {
    return TestCluster.healthy()
        .writes("beta", 1100, 2)
        .readOnly("alpha", 1000, 1)
        .published("beta");
  }

  private void leftOver(boolean awaited) {
    room.leftOver(INCIDENT, room.seen.node("alpha").id(), false, awaited);
  }

  private void endLast(boolean well) {
    ends.getLast().accept(new RejoinAction.Result(well, ""));
  }

  private RejoinCoordinator rejoiner(Optional<RejoinAction> rejoinAction) {
    return new RejoinCoordinator(
        room.records,
        room,
        room.records,
        snapshotFactory,
        PreflightChecks.NONE,
        rejoinAction,
        room.emitter(),
        room);
  }
}
