package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.abandoned;

import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;

/** Failovers in which one standby cannot change its configuration. */
final class BrokenStandbyTest extends DeadPrimary {
  private final TestCluster fourNodeCluster =
      new TestCluster()
          .withNode("delta")
          .standbyNames("ANY 1 (beta, gamma, delta)")
          .writes("alpha", 1000)
          .refuses("alpha")
          .receivesNothing("beta", 1000)
          .receivesNothing("gamma", 1000)
          .receivesNothing("delta", 1000);
  private final FakeWorld fourNodeWorld = new FakeWorld(fourNodeCluster);

  BrokenStandbyTest() {
    world.server("beta").diskFull = true;
    fourNodeWorld.server("beta").diskFull = true;
  }

  @Test
  void promotesWithoutLossWhenTheOtherStandbysFormAQuorum() throws InterruptedException {
    assertThat(failover(fourNodeCluster, fourNodeWorld).resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(fourNodeCluster.node("delta")));
    assertThat(fourNodeWorld.log).containsSubsequence("pause beta", "promote delta");
    assertThat(fourNodeWorld.publishedLossless).isTrue();
  }

  @Test
  void refusesFailoverWhenOnlyBrokenStandbyHoldsLastCommit() throws InterruptedException {
    fourNodeWorld.server("beta").position = 1001;

    assertRefusedForFullDisk(
        failover(fourNodeCluster, fourNodeWorld).resume(FailoverProgress.NONE));
    assertThat(fourNodeWorld.log).containsSubsequence("pause beta", "restore beta");
  }

  @Test
  void refusesFailoverWhenPrimaryMayStillBeRunning() throws InterruptedException {
    assertRefusedForFullDisk(
        failover(fourNodeCluster.primaryMayBeAlive(), fourNodeWorld).resume(FailoverProgress.NONE));
  }

  @Test
  void refusesFailoverWhenNewPrimaryWouldHaveNoSynchronousStandby() throws InterruptedException {
    assertRefusedForFullDisk(failover().resume(FailoverProgress.NONE));
  }

  @Test
  void doesNotWaitForTheBrokenStandbyWhenThePolicyAllowsLoss() throws InterruptedException {
    cluster.maxLossBytes(1);

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
    assertThat(world.log).contains("prove gamma locally").doesNotContain("pause beta");
  }

  private static void assertRefusedForFullDisk(FailoverResult end) {
    assertThat(abandoned(end).reason()).contains("beta: No space left on device");
  }
}
