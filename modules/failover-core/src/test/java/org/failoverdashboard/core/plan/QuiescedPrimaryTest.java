package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.LivingWorld.options;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a switchover does to the primary, and when that gets its writers back. */
final class QuiescedPrimaryTest extends LivingPrimary {
  @Test
  void doesNotFencePrimaryBeforeTargetIsPublished() throws InterruptedException {
    assertCompleted(switchover().begin(options(cluster)));

    assertThat(world.log)
        .containsSubsequence("published beta", "fence alpha")
        .doesNotContain("end senders of alpha");
  }

  /** Two would take writes. */
  @ParameterizedTest
  @ValueSource(strings = {"record PUBLISH beta", "record COMPLETED"})
  void doesNotReleasePrimaryAfterPromotion(String failingCall) throws InterruptedException {
    world.onCall(failingCall, () -> world.databaseDown = true);

    assertThat(switchover().begin(options(cluster)))
        .isEqualTo(new FailoverResult.Suspended("the control database is down"));

    assertThat(world.alphaAcceptsWrites()).isFalse();
    assertThat(world.log).doesNotContain("restore beta", "restore gamma");
  }

  /** The new leader may have promoted the target before its upstream was restored. */
  @Test
  void doesNotReleasePrimaryAfterLosingLeadership() throws InterruptedException {
    world.onCall("record [PROMOTE, REPOINT, PROVE]", () -> world.databaseDown = true);
    world.onCall("restore beta", () -> world.leading = false);

    assertThat(switchover().begin(options(cluster))).isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.alphaAcceptsWrites()).isFalse();
  }

  @Test
  void rollbackDoesNotRetryUnresponsiveControlDatabase() throws InterruptedException {
    world.onCall(
        "catch up beta",
        () -> {
          time.sleep(StepTimeouts.DEFAULT.intent());
          world.databaseDown = true;
        });

    assertThat(switchover().begin(options(cluster))).isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.log)
        .endsWith(
            "failed DETACH beta",
            "release alpha",
            "released alpha",
            "restore beta",
            "restore gamma");
  }

  @Test
  void reportsFailureToReleaseQuiescedPrimary() throws InterruptedException {
    world.targetStuck = true;
    world.onCall("release alpha", () -> world.server("alpha").unresponsive = true);

    assertThat(switchover().begin(options(cluster))).isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.log).contains("failed RELEASE alpha").doesNotContain("released alpha");
  }

  @Test
  void nextLeaderReportsReleaseOfQuiescedPrimary() throws InterruptedException {
    world.readOnly = true;

    assertThat(switchover().resume(FailoverProgress.NONE, null))
        .isInstanceOf(FailoverResult.Abandoned.class);

    assertThat(world.reportedSteps).containsExactly("RELEASE [alpha]");
    assertThat(world.alphaAcceptsWrites()).isTrue();
  }
}
