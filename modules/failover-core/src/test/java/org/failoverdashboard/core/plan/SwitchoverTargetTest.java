package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.LivingWorld.options;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How long the target of a switchover is waited for, and what it has to show. */
final class SwitchoverTargetTest extends LivingPrimary {
  @Test
  void reportsTargetThatRespondsTooLate() throws InterruptedException {
    world.server("beta").unresponsive = true;
    world.onCall("record DETACH", () -> world.server("beta").unresponsive = false);

    assertThat(switchover().begin(options(cluster)))
        .isEqualTo(new FailoverResult.Abandoned("target-lost", "beta did not respond"));
  }

  @Test
  void waitsForTargetToCatchUp() throws InterruptedException {
    time.sleep(Duration.ofHours(1));
    world.targetStuck = true;
    world.onCall(
        "catch up beta", () -> world.onCall("catch up beta", () -> world.targetStuck = false));

    assertThat(switchover().begin(options(cluster)))
        .isEqualTo(new FailoverResult.Completed(cluster.node("beta")));
  }

  /** Writes are down during the wait. */
  @Test
  void waitsThreeSecondsForBlockedTarget() throws InterruptedException {
    world.server("beta").replayBlocker = "its restore_command is running";

    assertThat(switchover().begin(options(cluster))).isInstanceOf(FailoverResult.Abandoned.class);

    assertThat(world.promotableWait).isEqualTo(Duration.ofSeconds(3));
  }

  /** This instance's lease would expire first, and it could then no longer release the primary. */
  @Test
  void doesNotWaitForTargetWithoutControlDatabase() throws InterruptedException {
    world.server("beta").replayBlocker = "its restore_command is running";
    world.onCall("cut beta", () -> world.databaseDown = true);

    assertThat(switchover().begin(options(cluster))).isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.promotableWait).isZero();
    assertThat(world.alphaAcceptsWrites()).isTrue();
  }

  @Test
  void doesNotPromoteTargetThatStillReceivesWal() throws InterruptedException {
    world.server("beta").receivesFrom = cluster.node("alpha").replicationAddress();

    assertThat(switchover().begin(options(cluster)))
        .isEqualTo(
            new FailoverResult.Abandoned(
                "target-lost", "beta still receives WAL from alpha:5432 after it was detached"));
  }

  @Test
  void recordsLosslessSwitchover() throws InterruptedException {
    assertCompleted(switchover().begin(options(cluster)));

    assertThat(world.publishedLossless).isTrue();
  }

  /** They may turn read-only off, and no standby has to confirm them. */
  @Test
  void doesNotRecordLosslessWithAsynchronousRoles() throws InterruptedException {
    cluster.withExemptions("ROLE app");

    assertCompleted(switchover().begin(options(cluster)));

    assertThat(world.publishedLossless).isFalse();
  }
}
