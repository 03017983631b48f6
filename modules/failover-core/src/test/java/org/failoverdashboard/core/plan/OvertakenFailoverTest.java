package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

/**
 * An earlier leader detached both standbys. Since then, another node has become the primary or
 * another manager has taken control.
 */
final class OvertakenFailoverTest extends DeadPrimary {
  private final Node beta = cluster.node("beta");
  private final FailoverProgress progress;

  OvertakenFailoverTest() {
    detachBothStandbys();
    progress = world.progress(claim(cluster));
  }

  @Test
  void overtakenFailoverReattachesStandbysWithoutWaitingForThem() throws InterruptedException {
    world.server("gamma").down = true;

    assertThat(
            failover().yieldToExternalPromotion(progress, "by-hand", "another node was promoted"))
        .isEqualTo(new FailoverResult.Abandoned("by-hand", "another node was promoted"));

    assertThat(world.reportedSteps).containsExactly("RESTORE [beta, gamma]");
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  @Test
  void fencesCandidateBeforeReattachingStandbys() throws InterruptedException {
    world.server("beta").promotionBlocked = true;

    assertThat(failover().cancelPromotion(progress, beta))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.reportedSteps).containsExactly("FENCE [beta]", "RESTORE [beta, gamma]");
    assertThat(world.log).containsSubsequence("fence beta", "restore beta", "restore gamma");
  }

  @Test
  void doesNotRollBackWhileCandidateMayBePromoted() throws InterruptedException {
    world.server("beta").unresponsive = true;

    assertThat(failover().cancelPromotion(progress, beta))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.server("gamma").upstream).isEmpty();
  }

  @Test
  void failoverKeepsRunningWhileCandidateMayBePromoted() throws InterruptedException {
    world.server("beta").unresponsive = true;

    assertThat(
            failover()
                .abandonWithoutRollback(beta, Failover.MANAGED_ELSEWHERE_RULE, "Patroni decides"))
        .isEqualTo(
            new FailoverResult.Suspended(
                "beta was selected for promotion and may have been promoted"));

    assertThat(world.state).isEqualTo("RUNNING");
  }

  /** Nothing would unfence the candidate after the failover has ended. */
  @Test
  void rollbackWaitsUntilCandidateIsUnfenced() throws InterruptedException {
    world.server("beta").unresponsive = true;

    assertThat(failover().abort(progress, beta, Failover.PRIMARY_BACK_RULE, "it is back"))
        .isEqualTo(new FailoverResult.Suspended("beta does not answer"));

    assertThat(world.state).isEqualTo("RUNNING");
  }

  @Test
  void changesNoServerWithoutControlDatabase() throws InterruptedException {
    world.databaseDown = true;

    assertThat(
            List.of(
                failover()
                    .yieldToExternalPromotion(progress, "by-hand", "another node was promoted"),
                failover().cancelPromotion(progress, beta),
                failover()
                    .abandonWithoutRollback(
                        beta, Failover.MANAGED_ELSEWHERE_RULE, "Patroni decides")))
        .containsOnly(new FailoverResult.Suspended("the control database is down"));

    assertThat(world.log).allMatch(call -> call.startsWith("record "));
  }
}
