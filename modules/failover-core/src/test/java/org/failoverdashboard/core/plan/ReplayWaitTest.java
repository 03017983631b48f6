package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.time.Duration;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Beta is the preferred standby. A poll takes 20 ms, so one byte per poll replays 1,000 in 20 s.
 */
final class ReplayWaitTest extends DeadPrimary {

  @Test
  void waitsBeyondEveryTimeoutWhileReplayAdvances() throws InterruptedException {
    world.server("beta").position = 10_000;
    replays("beta", 5_000, 1);

    assertPromotesOnly("beta");
    assertThat(world.log).anyMatch(it -> it.matches("awaiting replay of beta for 9\\d s"));
    assertThat(world.publishedLossless).isTrue();
  }

  @Test
  void waitsForStandbyThatCommitsNeed() throws InterruptedException {
    replays("gamma", 1_000, 1);

    assertPromotesOnly("beta");
    assertThat(world.server("gamma").backlog).isZero();
  }

  @Test
  void leavesStandbyAloneThatCommitsDoNotNeed() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1_000);
    replays("gamma", 1_000, 1);

    assertPromotesOnly("beta");
    assertThat(world.log).doesNotContain("replay gamma");
  }

  @Test
  void doesNotWaitForStalledFollower() throws InterruptedException {
    replays("gamma", 1_000, 0);

    assertPromotesOnly("beta");
  }

  @Test
  void promotesFasterStandbyWithSameWal() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1_000);
    replays("beta", 500, 1);
    replays("gamma", 1_000, 10);

    assertPromotesOnly("gamma");
  }

  @Test
  void keepsPreferredStandbyIfCommitsNeedBoth() throws InterruptedException {
    replays("beta", 1_000, 1);

    assertPromotesOnly("beta");
  }

  @Test
  void keepsPreferredStandbyForShortBacklog() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1_000);
    replays("beta", 40, 1);

    assertPromotesOnly("beta");
  }

  @Test
  void transfersWalFromStalledCandidate() throws InterruptedException {
    world.server("beta").position = 1010;
    world.server("beta").replayBlocker = "its restore_command is running";
    world.onCall("await stream of gamma", () -> world.server("gamma").position = 1010);

    assertPromotesOnly("gamma");
    assertThat(world.log).containsSubsequence("attach gamma", "cut gamma", "promote gamma");
    assertThat(world.publishedLossless).isTrue();
  }

  @Test
  void keepsStalledCandidateIfItsWalCannotBeTransferred() throws InterruptedException {
    cluster.maxLossBytes(1_000);
    world.server("beta").position = 1010;
    world.server("beta").replayBlocker = "its restore_command is running";

    assertPromotesOnly("beta");
  }

  @Test
  void replacesCandidateThatDiesDuringReplay() throws InterruptedException {
    replays("beta", 1_000, 1);
    world.onCall("replay beta", () -> world.server("beta").down = true);

    assertThat(run()).isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
    assertThat(world.log).doesNotContain("promote beta");
  }

  @Test
  void keepsReadyCandidateThatMissesOnePoll() throws InterruptedException {
    world.server("beta").position = 1010;
    replays("gamma", 1_000, 1);
    world.onCall(
        "read replay of beta",
        () -> {
          time.sleep(Duration.ofSeconds(5));
          world.onCall(
              "read replay of beta",
              () -> {
                world.server("beta").unresponsive = true;
                world.onCall("replay gamma", () -> world.server("beta").unresponsive = false);
              });
        });

    assertPromotesOnly("beta");
  }

  @Test
  void refusesIfConfirmedWalCannotBeReplayed() throws InterruptedException {
    world.server("beta").position = 1500;
    world.server("beta").invalidWal = true;
    replays("beta", 400, 0);

    assertThat(run()).isInstanceOf(FailoverResult.Abandoned.class);
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void skipsStandbyWithUnprovenHistory() throws InterruptedException {
    world.server("beta").history = TimelineProof.Status.REQUESTED;

    assertPromotesOnly("gamma");
    assertThat(world.publishedLossless).isTrue();
  }

  @Test
  void divergedStandbyNeitherWinsNorExcludesLoss() throws InterruptedException {
    cluster.maxLossBytes(1_000);
    world.server("beta").position = 1_000_000;
    world.server("beta").history = TimelineProof.Status.DIVERGED;

    assertPromotesOnly("gamma");
    assertThat(world.publishedLossless).isFalse();
  }

  @Test
  void stopsWaitingWhenLeadershipIsLost() throws InterruptedException {
    replays("beta", 1_000, 1);
    world.onCall("replay beta", () -> world.leading = false);

    assertThat(run()).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.log).containsOnlyOnce("replay beta");
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "900, false"})
  void resumedPromotionKeepsVerdictUnlessWalIsMissing(long position, boolean lossless)
      throws InterruptedException {
    world.onCall("promote beta", () -> world.server("beta").unresponsive = true);
    assertThat(run()).isInstanceOf(FailoverResult.Suspended.class);
    world.server("beta").unresponsive = false;
    world.server("beta").position = position;

    assertCompleted(failover().resume(world.progress(claim(cluster))));
    assertThat(world.publishedLossless).isEqualTo(lossless);
  }

  private void replays(String name, long backlog, long perPoll) {
    world.server(name).backlog = backlog;
    world.server(name).replayedPerPoll = perPoll;
  }

  private FailoverResult run() throws InterruptedException {
    return failover().resume(FailoverProgress.NONE);
  }

  private void assertPromotesOnly(String name) throws InterruptedException {
    world.onCall("promote " + name, () -> assertThat(world.server(name).backlog).isZero());
    assertThat(run()).isEqualTo(new FailoverResult.Completed(cluster.node(name)));
    assertThat(world.log)
        .filteredOn(it -> it.startsWith("promote ") || it.startsWith("failed "))
        .containsExactly("promote " + name);
  }
}
