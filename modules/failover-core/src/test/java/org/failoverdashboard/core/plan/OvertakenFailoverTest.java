package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

/** An earlier leader cut both standbys, and by now somebody else is the primary, or decides. */
final class OvertakenFailoverTest extends DeadPrimary {
  private final Node beta = cluster.node("beta");
  private final FailoverProgress begun;

  OvertakenFailoverTest() {
    for (String name : List.of("beta", "gamma")) {
      world.server(name).upstream = "";
      world.kept.put(cluster.node(name).id(), "host=alpha");
    }
    begun = world.progress(claim(cluster));
  }

  @Test
  void yieldingReattachesWithoutWaitingForStandbys() throws InterruptedException {
    world.server("gamma").down = true;

    assertThat(failover().yieldToExternalPromotion(begun, "by-hand", "somebody was promoted"))
        .isEqualTo(new FailoverResult.Abandoned("by-hand", "somebody was promoted"));

    assertThat(world.told).containsExactly("RESTORE [beta, gamma]");
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  @Test
  void fencesCandidateBeforeReattachingStandbys() throws InterruptedException {
    world.server("beta").heldUp = true;

    assertThat(failover().cancelPromotion(begun, beta))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.told).containsExactly("FENCE [beta]", "RESTORE [beta, gamma]");
    assertThat(world.log).containsSubsequence("fence beta", "restore beta", "restore gamma");
  }

  @Test
  void doesNotRollBackWhileCandidateMayBePromoted() throws InterruptedException {
    world.server("beta").silent = true;

    assertThat(failover().cancelPromotion(begun, beta))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.server("gamma").upstream).isEmpty();
  }

  @Test
  void doesNotHandOverWhileCandidateMayBePromoted() throws InterruptedException {
    world.server("beta").silent = true;

    assertThat(failover().abandonWithoutRollback(beta, Failover.MANAGED, "Patroni decides"))
        .isEqualTo(
            new FailoverResult.Suspended(
                "beta was selected for promotion and may have been promoted"));

    assertThat(world.state).isEqualTo("RUNNING");
  }

  /** Nobody would lift it once the failover has ended. */
  @Test
  void rollbackWaitsUntilCandidateIsUnfenced() throws InterruptedException {
    world.server("beta").silent = true;

    assertThat(failover().abort(begun, beta, Failover.PRIMARY_BACK, "it is back"))
        .isEqualTo(new FailoverResult.Suspended("beta does not answer"));

    assertThat(world.state).isEqualTo("RUNNING");
  }

  @Test
  void changesNothingWithoutControlDatabase() throws InterruptedException {
    world.databaseDown = true;

    assertThat(
            List.of(
                failover().yieldToExternalPromotion(begun, "by-hand", "somebody was promoted"),
                failover().cancelPromotion(begun, beta),
                failover().abandonWithoutRollback(beta, Failover.MANAGED, "Patroni decides")))
        .containsOnly(new FailoverResult.Suspended("the control database is down"));

    assertThat(world.log).allMatch(call -> call.startsWith("record "));
  }
}
