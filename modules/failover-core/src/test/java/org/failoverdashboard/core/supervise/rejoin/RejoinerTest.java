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
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.domain.StandbyName;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.supervise.FakeRoom;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** After a failover from {@code alpha} to {@code beta}, which leads on timeline 2. */
class RejoinerTest {
  private static final UUID INCIDENT = new UUID(0, 8);

  private final FakeRoom room = new FakeRoom(failedOver().refuses("alpha"));
  private final Situation situation = room.situation();
  private final List<String> begun = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private final List<Consumer<RejoinAction.Result>> ends = new ArrayList<>();
  private final Rejoiner rejoiner = rejoiner(Optional.of(this::begin));

  private void begin(
      Cluster cluster,
      Node node,
      Node primary,
      String applicationName,
      Consumer<RejoinAction.Result> ended) {
    begun.add(node.name() + " follows " + primary.name());
    names.add(applicationName);
    ends.add(ended);
  }

  @Test
  void rejoinsAStoppedFormerPrimary() throws LedgerException {
    leftOver(false);

    tendFromTheStart();

    assertThat(begun).containsExactly("alpha follows beta");
    DomainEvent told = room.told.getFirst();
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
      throws LedgerException {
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

    assertThat(StandbyName.of(seen.nodes().getLast(), seen)).isEqualTo("pg_a");
  }

  @Test
  void waitsOneSecondBeforeRejoining() throws LedgerException {
    leftOver(false);
    rejoiner.tend();
    room.passes(Duration.ofSeconds(1).minusNanos(1));
    rejoiner.tend();
    assertThat(begun).isEmpty();

    room.passes(Duration.ofNanos(1));
    rejoiner.tend();
    assertThat(begun).hasSize(1);
  }

  /** Its password was changed, and this observer was started since: it never saw alpha write. */
  @Test
  void treatsARejectingFormerPrimaryAsUnfenced() throws LedgerException {
    room.seen = failedOver().fails("alpha", FailureKind.AUTHENTICATION);
    leftOver(false);

    rejoiner.tend();

    Decision decision = situation.snapshot(room.observed()).decide();
    assertThat(decision.rule()).isEqualTo("unfenced-primary");
    assertThat(decision.reason()).startsWith("former primary alpha is running again but ");
  }

  @Test
  void nonLeaderAlsoTracksFormerPrimaries() throws LedgerException {
    leftOver(false);
    room.records.own = 2;

    rejoiner.tend();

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
  void skipsTheRejoinWhenItIsNotAllowed(String reason, TestCluster cluster) throws LedgerException {
    leftOver(false);
    room.seen = cluster;

    tendFromTheStart();

    assertThat(begun).isEmpty();
    assertThat(room.told).isEmpty();
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void doesNothingWithoutLeadershipOrObservations() throws LedgerException {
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
  void ignoresObservationsOfAnEarlierTerm() throws LedgerException {
    room.records.leftovers.add(
        new Leftover(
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
  void doesNotStartDuringAFailover() throws LedgerException {
    leftOver(false);
    situation.failoverBegan(room.seen.cluster().id());
    tendFromTheStart();
    assertThat(begun).isEmpty();
    assertThat(room.told).isEmpty();

    situation.failoverAbandoned(room.seen.cluster().id());
    room.passes(Duration.ofSeconds(5));
    rejoiner.tend();
    assertThat(begun).hasSize(1);
  }

  @Test
  void registersTheNodeWhileTheCommandRuns() throws LedgerException {
    leftOver(false);
    tendFromTheStart();
    assertThat(situation.workedOn()).containsExactly(room.seen.node("alpha").id());

    ends.getLast().accept(new RejoinAction.Result(true, ""));
    assertThat(situation.workedOn()).isEmpty();
  }

  /** What a command waits for, or whether it ever returns, is no reason to leave the node out. */
  @Test
  void deregistersAStreamingNodeBeforeTheCommandEnds() throws LedgerException {
    leftOver(false);
    tendFromTheStart();

    room.seen = failedOver().streams("alpha", 1100, 2, "beta");
    rejoiner.tend();
    assertThat(situation.workedOn()).isEmpty();
    assertThat(room.toldTypes()).containsExactly("node.rejoin_started", "incident.rejoined");

    room.seen = failedOver().refuses("alpha");
    room.passes(Duration.ofHours(1));
    tendFromTheStart();
    assertThat(begun).as("it is away again").hasSize(2);

    ends.getFirst().accept(new RejoinAction.Result(false, "stopped"));
    rejoiner.tend();
    assertThat(situation.workedOn()).as("by the second").hasSize(1);
    assertThat(begun).as("one command at a time").hasSize(2);
    assertThat(room.toldTypes()).doesNotContain("node.rejoin_failed");
  }

  @Test
  void ignoresARemovedNode() throws LedgerException {
    room.leftOver(INCIDENT, new NodeId(new UUID(7, 7)), false, false);

    tendFromTheStart();

    assertThat(begun).isEmpty();
  }

  @Test
  void retriesSequentiallyWithBackoff() throws LedgerException {
    leftOver(false);
    tendFromTheStart();
    room.passes(Duration.ofHours(1));
    rejoiner.tend();
    assertThat(begun).as("one at a time").hasSize(1);

    endLast(false);
    for (int seconds : new int[] {5, 10, 20, 40, 80, 160, 300, 300}) {
      int before = begun.size();
      room.passes(Duration.ofSeconds(seconds).minusNanos(1));
      rejoiner.tend();
      assertThat(begun).as("1 ns before %d s", seconds).hasSize(before);
      room.passes(Duration.ofNanos(1));
      rejoiner.tend();
      assertThat(begun).as("after %d s", seconds).hasSize(before + 1);
      endLast(false);
    }
  }

  /** It has copied for an hour, and pg_ctl waits for a minute only. */
  @ParameterizedTest
  @CsvSource({"STARTING_UP, REFUSED", "STARTING_OR_STOPPING, REFUSED", "STARTING_UP, BLOCKED"})
  void doesNotRetryWhileTheStandbyReplays(FailureKind starts, FailureKind stops)
      throws LedgerException {
    leftOver(false);
    room.passes(Duration.ofMinutes(-1)); // before alpha is restarted
    tendFromTheStart();
    room.passes(Duration.ofHours(1));
    endLast(false);
    room.seen = failedOver().fails("alpha", starts);
    rejoiner.tend();
    room.passes(Duration.ofHours(1));
    rejoiner.tend();
    assertThat(begun).as("while it starts").hasSize(1);

    room.seen = failedOver().fails("alpha", FailureKind.TIMED_OUT);
    room.passes(Duration.ofHours(1));
    rejoiner.tend();
    assertThat(begun).as("one answer was lost").hasSize(1);

    room.seen = failedOver().restarted("alpha").replaysItsOwn("alpha", 1050, 2);
    rejoiner.tend();
    assertThat(begun).as("while it replays").hasSize(1);

    room.seen = failedOver().fails("alpha", stops);
    room.passes(Duration.ofSeconds(5));
    rejoiner.tend();
    assertThat(begun).as("it did not come up").hasSize(2);
  }

  @Test
  void retriesWhenReplayEndsWithoutStreaming() throws LedgerException {
    leftOver(false);
    room.passes(Duration.ofMinutes(-1)); // before alpha is restarted
    tendFromTheStart();
    endLast(true);
    room.seen = failedOver().restarted("alpha").streamsDelayed("alpha", 1000);
    room.passes(Duration.ofSeconds(5));

    rejoiner.tend();

    assertThat(begun).hasSize(2);
  }

  /** Nobody leads it to another one by SQL before it is consistent. */
  @Test
  void retriesWhenThePrimaryChanges() throws LedgerException {
    leftOver(false);
    tendFromTheStart();
    endLast(false);
    room.seen =
        failedOver().writes("gamma", 1200, 3).published("gamma").fails("alpha", STARTING_UP);
    room.records.leftovers.clear();
    leftOver(false);
    room.passes(Duration.ofSeconds(5));
    rejoiner.tend();

    assertThat(begun).containsExactly("alpha follows beta", "alpha follows gamma");
  }

  @Test
  void ignoresAnotherClustersServer() throws LedgerException {
    leftOver(false);
    room.seen = failedOver().stranger("alpha", 1100);

    tendFromTheStart();

    assertThat(begun).isEmpty();
    assertThat(room.told).isEmpty();
  }

  @Test
  void anotherClustersServerDoesNotCompleteTheRejoin() throws LedgerException {
    leftOver(false);
    tendFromTheStart();
    room.seen = failedOver().stranger("alpha", 1100);

    rejoiner.tend();

    assertThat(situation.workedOn()).containsExactly(room.seen.node("alpha").id());
  }

  /** Its crash recovery ends with writes that nobody needs. */
  @Test
  void doesNotWaitForAFormerPrimaryThatRestartsItself() throws LedgerException {
    leftOver(false);
    room.seen = failedOver().fails("alpha", FailureKind.STARTING_UP);

    tendFromTheStart();

    assertThat(begun).hasSize(1);
  }

  /** Somebody promoted beta by hand, or named it, and the rows of alpha are on alpha alone. */
  @Test
  void leavesANodeFencedWithoutAFailoverToAnOperator() throws LedgerException {
    fenced();
    tendFromTheStart();
    room.passes(Duration.ofHours(1));
    rejoiner.tend();
    assertThat(begun).isEmpty();
    assertThat(room.told.getFirst().reason())
        .contains("on host alpha", "save any rows that exist only there");

    room.seen = failedOver().streams("alpha", 1100, 2, "beta");
    rejoiner.tend();
    assertThat(room.toldTypes()).containsExactly("node.rejoin_needed", "node.rejoined");
    assertThat(room.told.getLast().reason()).isEqualTo("alpha streams as a standby again");
  }

  private void fenced() {
    room.records.leftovers.add(
        new Leftover(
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
  void recordsTheCommandResult() throws LedgerException {
    leftOver(false);
    tendFromTheStart();
    ends.getLast().accept(new RejoinAction.Result(false, "no space left"));
    room.passes(Duration.ofSeconds(5));
    rejoiner.tend();
    ends.getLast().accept(new RejoinAction.Result(true, "copied"));

    assertThat(room.told.stream().map(event -> event.type() + ": " + event.reason()))
        .containsExactly(
            "node.rejoin_started: running the rejoin command",
            "node.rejoin_failed: the rejoin command for alpha failed: no space left",
            "node.rejoin_started: running the rejoin command",
            "node.rejoin_ended: the rejoin command for alpha has finished");
    assertThat(room.told.getLast().payload()).containsEntry("output", "copied");
  }

  @Test
  void repeatsManualStepsWhenNoCommandIsConfigured() throws LedgerException {
    leftOver(false);
    Rejoiner without = rejoiner(Optional.empty());
    without.tend();
    room.passes(Duration.ofSeconds(1));
    without.tend();
    without.tend();
    assertThat(room.toldTypes()).containsExactly("node.rejoin_needed");
    assertThat(room.told.getFirst().reason())
        .contains("alpha must be rebuilt as a standby of beta");
    assertThat(room.told.getFirst().reason()).as("its own name").doesNotContain("application_name");

    room.passes(Duration.ofSeconds(5));
    without.tend();
    assertThat(room.told).hasSize(2);
  }

  @Test
  void streamingOnTheNewTimelineCompletesTheRejoin() throws LedgerException {
    leftOver(false);
    room.seen = failedOver().streams("alpha", 1100, 2, "beta");

    rejoiner.tend();

    assertThat(begun).isEmpty();
    assertThat(room.toldTypes()).containsExactly("incident.rejoined");
    assertThat(room.told.getFirst().reason()).isEqualTo("alpha streams as a standby again");
  }

  /** As the inventory was read between the claim of a failover and its publication. */
  @Test
  void staleViewOfThePrimaryDoesNotCompleteTheRejoin() throws LedgerException {
    leftOver(false);
    room.seen = failedOver().published("alpha");

    tendFromTheStart();

    assertThat(room.told).isEmpty();
    assertThat(begun).isEmpty();
  }

  /** Its failover's incident ended with the old primary: it is told by itself. */
  @Test
  void alsoRejoinsANodeThatFailedAfterPromotion() throws LedgerException {
    leftOver(false);
    room.leftOver(INCIDENT, room.seen.node("gamma").id(), true, false);
    room.seen = failedOver().refuses("alpha").refuses("gamma");
    tendFromTheStart();
    assertThat(begun).containsExactly("alpha follows beta", "gamma follows beta");

    room.seen = failedOver().refuses("alpha").streams("gamma", 1100, 2, "beta");
    ends.getLast().accept(new RejoinAction.Result(true, ""));
    rejoiner.tend();
    assertThat(room.toldTypes()).endsWith("node.rejoin_ended", "node.rejoined");
    assertThat(room.told.getLast().payload()).containsEntry("node", "gamma");
  }

  @Test
  void streamingOnTheOldTimelineDoesNotCompleteTheRejoin() throws LedgerException {
    leftOver(false);
    room.seen = failedOver().streams("alpha", 1100, 1, "beta");

    tendFromTheStart();

    assertThat(begun).hasSize(1);
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void stopsWhenTheNodeIsThePrimaryAgain() throws LedgerException {
    room.seen = TestCluster.healthy();
    leftOver(false);

    rejoiner.tend();

    assertThat(begun).isEmpty();
    assertThat(room.records.log).containsExactly("rejoined");
  }

  /** In a cluster of two the old primary is the standby that commits wait for. */
  @Test
  void recordsWritableOnceTheAwaitedStandbyIsSynchronous() throws LedgerException {
    leftOver(true);
    room.seen = failedOver().streams("alpha", 1100, 2, "beta").sends("beta", 2, "alpha", "async");
    rejoiner.tend();
    assertThat(room.told).isEmpty();

    room.seen = failedOver().streams("alpha", 1100, 2, "beta").sends("beta", 2, "alpha", "sync");
    rejoiner.tend();
    assertThat(room.toldTypes())
        .containsExactly("incident.rejoined", "incident.writable", "incident.streaming_again");
  }

  @Test
  void doesNotRecordARejoinTwice() throws LedgerException {
    leftOver(false);
    room.records.firstToSay = false;
    room.seen = failedOver().streams("alpha", 1100, 2, "beta");

    rejoiner.tend();

    assertThat(room.told).isEmpty();
  }

  @Test
  void rejoinResetsTheBackoff() throws LedgerException {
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
  void rebuildsADivergedStandby() throws LedgerException {
    room.seen = wentOn();

    tendFromTheStart();

    assertThat(begun).containsExactly("gamma follows beta");
    assertThat(room.records.log).containsExactly("intend to point gamma");
    assertThat(room.told.getFirst().reason()).contains("its history diverges from that of beta");
    assertThat(situation.workedOn()).containsExactly(room.seen.node("gamma").id());

    room.seen = failedOver().streams("gamma", 1100, 2, "beta");
    rejoiner.tend();
    assertThat(situation.workedOn()).isEmpty();
  }

  @Test
  void manualStepsNameTheStandbysHost() throws LedgerException {
    room.seen = wentOn();
    Rejoiner without = rejoiner(Optional.empty());
    without.tend();
    room.passes(Duration.ofSeconds(1));
    without.tend();

    assertThat(room.toldTypes()).containsExactly("node.rejoin_needed");
    assertThat(room.told.getFirst().reason())
        .contains(
            "gamma must be rebuilt as a standby of beta on host gamma", "its history diverges");
  }

  /** Another observer's failover may have cut it; the others have their turn all the same. */
  @Test
  void skipsAStandbyWhenTheClusterChanged() throws LedgerException {
    room.seen = wentOn();
    room.records.changed = true;

    tendFromTheStart();

    assertThat(begun).isEmpty();
  }

  /** The old primary is gone, and what it acknowledged last may be on that standby alone. */
  @Test
  void leavesAStandbyWithUniqueRowsToAnOperator() throws LedgerException {
    room.seen = wentOn().refuses("alpha");
    tendFromTheStart();
    room.passes(Duration.ofHours(1));
    rejoiner.tend();
    assertThat(begun).isEmpty();
    assertThat(room.records.log).isEmpty();

    room.seen = wentOn();
    rejoiner.tend();
    assertThat(begun).as("once the old primary holds it too").containsExactly("gamma follows beta");
  }

  @Test
  void rebuildsWithoutTheFormerPrimaryAfterALosslessFailover() throws LedgerException {
    room.seen = wentOn().refuses("alpha");
    room.records.leftWhole.add(1);

    tendFromTheStart();

    assertThat(begun).containsExactly("gamma follows beta");
  }

  private static TestCluster wentOn() {
    return failedOver()
        .history("beta", 2, "1\t0/3E8\t")
        .readOnly("alpha", 1001, 1)
        .receivesNothing("gamma", 1001)
        .history("gamma", 1, "");
  }

  private void tendFromTheStart() throws LedgerException {
    rejoiner.tend();
    room.passes(Duration.ofSeconds(1));
    rejoiner.tend();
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

  private Rejoiner rejoiner(Optional<RejoinAction> rejoinAction) {
    return new Rejoiner(
        room.records,
        room,
        room.records,
        situation,
        Preflight.NONE,
        rejoinAction,
        room.emitter(),
        room);
  }
}
