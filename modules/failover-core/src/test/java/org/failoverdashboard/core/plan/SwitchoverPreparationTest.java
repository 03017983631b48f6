package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.abandoned;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SwitchoverPreparationTest extends LivingPrimary
    implements SwitchoverOptions.Environment {
  private static final long SEGMENT_BYTES = 16 << 20;

  private PauseLimit pauseLimit = PauseLimit.DEFAULT;
  private @Nullable String loginError;
  private @Nullable String interruption;

  @Test
  void restoresTheStandbyAndNeverStopsWritesIfItCannotFollow() throws InterruptedException {
    world.server("beta").rejectsReplication = true;

    assertEndsUnnoticed(
        "target-not-ready", "gamma could not open a replication connection to beta");
    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
  }

  @Test
  void operatorCanAcceptAnUnprovenPath() throws InterruptedException {
    world.server("beta").rejectsReplication = true;

    assertCompleted(switchOver("target-not-ready"));
  }

  @Test
  void failedLoginTestInterruptsNoStream() throws InterruptedException {
    loginError = "certificate expired";

    assertEndsUnnoticed(
        "target-not-ready", "gamma cannot log in to beta for replication: certificate expired");
    assertThat(world.log).doesNotContain("attach gamma", "restore gamma");
  }

  @Test
  void endsWhenTheClusterChanges() throws InterruptedException {
    world.onCall("attach gamma", () -> interruption = "the cluster was paused");

    assertEndsUnnoticed("interrupted", "paused");
  }

  @Test
  void movesTheOnlySynchronousStandbyAfterTheLastWalAndBeforeThePromotion()
      throws InterruptedException {
    cluster.standbyNames("gamma").writes("alpha", 1000);

    assertCompleted(switchOver());
    assertThat(world.log)
        .containsOnlyOnce("attach gamma")
        .containsSubsequence("catch up beta", "attach gamma", "await stream of gamma", "cut beta");
  }

  @Test
  void recognizesAStandbyWhoseInventoryEntryDiffersFromThePlan() throws InterruptedException {
    SwitchoverOptions options = LivingWorld.options(cluster);
    cluster.priority("gamma", 9);

    assertCompleted(switchover().begin(options));
    assertThat(world.log).contains("attach gamma").doesNotContain("cut gamma");
  }

  @Test
  void endsWithoutWaitingForAStandbyThatDied() throws InterruptedException {
    world.onCall("await stream of gamma", () -> world.server("gamma").down = true);

    assertEndsUnnoticed("target-not-ready", "gamma refuses connections");
  }

  @Test
  void rollbackKeepsTheStreamThatCommitsNeed() throws InterruptedException {
    cluster.standbyNames("gamma").writes("alpha", 1000);
    world.targetStuck = true;

    assertThat(switchOver()).isInstanceOf(FailoverResult.Abandoned.class);
    assertThat(world.log)
        .contains("release alpha")
        .doesNotContain("cut gamma", "attach gamma", "cut beta");
  }

  @Test
  void laggingTargetCatchesUpThroughTheOtherStandby() throws InterruptedException {
    lagBySeconds(100);

    assertCompleted(switchOver());
    assertThat(world.log)
        .containsSubsequence(
            "attach beta",
            "quiesce alpha",
            "cut gamma",
            "catch up beta",
            "cut beta",
            "attach gamma",
            "promote beta");
    assertThat(world.padding).isEmpty();
  }

  @Test
  void longPauseNeedsConsentAndThenOutlastsTheUsualLimit() throws InterruptedException {
    cluster.standbyNames("beta").writes("alpha", 1000);
    lagBySeconds(300);

    assertEndsUnnoticed("long-pause", "would pause for about");

    world.state = "RUNNING";
    assertCompleted(switchOver("long-pause"));
  }

  @Test
  void pauseLimitRefusesALongerBacklogBeforeWritesStop() throws InterruptedException {
    cluster.standbyNames("beta").writes("alpha", 1000);
    lagBySeconds(300);
    pauseLimit = PauseLimit.of(Duration.ofSeconds(30));

    assertEndsUnnoticed("long-pause", "would pause for about");
  }

  @Test
  void pauseLimitAcceptsABacklogThatFits() throws InterruptedException {
    cluster.standbyNames("beta").writes("alpha", 1000);
    // About 15 s remain after the preparation, which is more than the default accepts.
    lagBySeconds(43);
    pauseLimit = PauseLimit.of(Duration.ofSeconds(30));

    assertCompleted(switchOver());
  }

  @Test
  void pauseLimitRefusesSlowReplay() throws InterruptedException {
    replayBacklog("beta", 3_000_000, 10_000);
    pauseLimit = PauseLimit.of(Duration.ofSeconds(30));

    assertEndsUnnoticed("long-pause", "to replay");
  }

  @Test
  void startsANewSegmentInGrowingPieces() throws InterruptedException {
    world.servers.values().forEach(server -> server.position = SEGMENT_BYTES / 2);

    assertCompleted(switchOver());
    assertThat(world.padding).startsWith(32L << 10, 64L << 10);
    assertThat(world.forkPosition).isBetween(SEGMENT_BYTES, SEGMENT_BYTES + (64 << 10));
  }

  @Test
  void stopsPaddingOnASlowLink() throws InterruptedException {
    world.servers.values().forEach(server -> server.position = SEGMENT_BYTES / 2);
    world.bytesPerPoll = 20_000;

    assertCompleted(switchOver());
    assertThat(world.padding).containsExactly(32L << 10, 64L << 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"beta", "gamma"})
  void waitsForReplayBeforeItStopsWrites(String standby) throws InterruptedException {
    replayBacklog(standby, 12_000_000, 1_000_000);
    world.onCall(
        "quiesce alpha",
        () ->
            assertThat(world.replayPositions.get(standby).getAsLong())
                .isGreaterThan(SEGMENT_BYTES - 1_000_000));

    assertCompleted(switchOver());
  }

  @ParameterizedTest
  @ValueSource(strings = {"beta", "gamma"})
  void slowReplayOfASmallBacklogNeedsConsent(String standby) throws InterruptedException {
    replayBacklog(standby, 3_000_000, 10_000);

    assertEndsUnnoticed("long-pause", standby + " has 2");
    assertThat(world.log).doesNotContain("attach gamma");

    world.state = "RUNNING";
    assertCompleted(switchOver("long-pause"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"beta", "gamma"})
  void stalledReplayOfTheTargetOrALateFollowerNeverStopsWrites(String standby)
      throws InterruptedException {
    cluster.standbyNames("gamma").writes("alpha", 1000);
    replayBacklog(standby, 12_000_000, 0);

    assertEndsUnnoticed("long-pause", "replay does not advance");
  }

  @Test
  void continuesIfMovingAFollowerUnblocksItsReplay() throws InterruptedException {
    replayBacklog("gamma", 12_000_000, 0);
    world.onCall("await stream of gamma", world.replayPositions::clear);

    assertCompleted(switchOver());
  }

  @Test
  void ignoresTheBacklogOfAnAsynchronousStandby() throws InterruptedException {
    cluster.standbyNames("").writes("alpha", 1000).streams("beta", 1000);
    replayBacklog("gamma", 12_000_000, 0);

    assertCompleted(switchOver());
  }

  private void replayBacklog(String standby, long bytes, long bytesPerSecond) {
    world.servers.values().forEach(server -> server.position = SEGMENT_BYTES + 1000);
    long start = time.nanoTime();
    world.replayPositions.put(
        standby,
        () ->
            SEGMENT_BYTES
                - bytes
                + bytesPerSecond * Duration.ofNanos(time.nanoTime() - start).toSeconds());
  }

  private void lagBySeconds(int seconds) {
    world.bytesPerPoll = 1_000;
    world.onPollTimeout = () -> time.sleep(WaitTimer.INTERVAL);
    world.server("alpha").position += 2 * world.bytesPerPoll * seconds;
  }

  private void assertEndsUnnoticed(String rule, String reason) throws InterruptedException {
    var result = abandoned(switchOver());
    assertThat(result.rule()).isEqualTo(rule);
    assertThat(result.reason()).contains(reason);
    assertThat(world.log).doesNotContain("quiesce alpha", "cut beta");
  }

  private FailoverResult switchOver(String... overrides) throws InterruptedException {
    return switchover()
        .begin(
            new SwitchoverOptions(
                LivingWorld.options(cluster).plan(),
                Set.of(overrides),
                Set.of(overrides).contains("long-pause") ? PauseLimit.NONE : pauseLimit,
                true,
                SlotHandover.NONE,
                PrimaryShutdown.NONE,
                this));
  }

  @Override
  public Optional<String> loginError(Node standby, Node source) {
    return Optional.ofNullable(loginError);
  }

  @Override
  public Optional<String> interruption() {
    return Optional.ofNullable(interruption);
  }
}
