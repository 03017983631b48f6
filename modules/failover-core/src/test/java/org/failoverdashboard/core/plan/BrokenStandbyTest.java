package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;

/** Failovers in which one standby cannot change its configuration. */
final class BrokenStandbyTest extends DeadPrimary {
  private final TestCluster four =
      new TestCluster()
          .joined("delta")
          .synchronous("ANY 1 (beta, gamma, delta)")
          .writes("alpha", 1000)
          .refuses("alpha")
          .receivesNothing("beta", 1000)
          .receivesNothing("gamma", 1000)
          .receivesNothing("delta", 1000);
  private final FakeWorld fourNodes = new FakeWorld(four);

  BrokenStandbyTest() {
    world.server("beta").diskFull = true;
    fourNodes.server("beta").diskFull = true;
  }

  @Test
  void promotesWithoutLossWhenTheOtherStandbysFormAQuorum() throws InterruptedException {
    assertThat(failover(four, fourNodes).resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(four.node("delta")));
    assertThat(fourNodes.log).containsSubsequence("pause beta", "promote delta");
    assertThat(fourNodes.publishedWhole).isTrue();
  }

  @Test
  void refusesWhenOnlyTheBrokenStandbyHoldsTheLastCommit() throws InterruptedException {
    fourNodes.server("beta").position = 1001;

    assertRefusedForTheDisk(failover(four, fourNodes).resume(FailoverProgress.NONE));
    assertThat(fourNodes.log).containsSubsequence("pause beta", "restore beta");
  }

  @Test
  void refusesWhenThePrimaryMayStillBeRunning() throws InterruptedException {
    assertRefusedForTheDisk(failover(four.mayLive(), fourNodes).resume(FailoverProgress.NONE));
  }

  @Test
  void refusesWhenTheNewPrimaryWouldHaveNoSynchronousStandby() throws InterruptedException {
    assertRefusedForTheDisk(failover().resume(FailoverProgress.NONE));
  }

  @Test
  void doesNotWaitForTheBrokenStandbyWhenThePolicyAllowsLoss() throws InterruptedException {
    cluster.maxLossBytes(1);

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
    assertThat(world.log).contains("prove gamma locally").doesNotContain("pause beta");
  }

  private static void assertRefusedForTheDisk(FailoverResult end) {
    assertThat(end)
        .isInstanceOfSatisfying(
            FailoverResult.Abandoned.class,
            refusal -> assertThat(refusal.reason()).contains("beta: No space left on device"));
  }
}
