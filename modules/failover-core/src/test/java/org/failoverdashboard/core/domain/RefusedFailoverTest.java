package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Circumstances;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;

/** What an operator is told stands in the way of a failover. */
class RefusedFailoverTest {
  @Test
  void whoeverIsOutOfReachOfAClusterThatWasLeftCutIsNamed() {
    TestCluster cluster = TestCluster.leftCut().refuses("gamma").diagnosed(Kind.PRIMARY_SUSPECTED);

    assertThat(cluster.snapshot().decide().reason()).contains("and gamma may have been promoted");
  }

  @Test
  void aStandbyThatStillReplaysItsOwnWalIsNoCandidate() {
    Decision decision =
        TestCluster.dead().replaysItsOwn("beta", 1000, 1).snapshot().ifPrimaryDied().decide();

    assertThat(decision.candidates().getLast().blockedBy()).startsWith("still replays its own WAL");
  }

  @Test
  void aStandbyThatWasReadIsNotBlamedForWhatIsAtRisk() {
    Decision decision = TestCluster.dead().refuses("gamma").snapshot().ifPrimaryDied().decide();

    assertThat(decision.loss())
        .isEqualTo(
            new Loss.AtRisk(0, "of 2 synchronous standbys 1 were read and commits wait for 1"));
  }

  @Test
  void anObserverThatHasJustStartedSaysHowLongThePolicyWaits() {
    Circumstances started =
        new Circumstances(true, true, false, Duration.ofSeconds(1), null, null, null);

    assertThat(TestCluster.dead().circumstances(_ -> started).snapshot().decide().vetoes())
        .extracting(Veto::reason)
        .singleElement()
        .asString()
        .startsWith("the program began to watch less than 5");
  }

  @Test
  void noFailoverIsPromisedForWhenTheControlDatabaseIsLost() {
    assertThat(TestCluster.dead().snapshot().ifControlDatabaseLost().decide().vetoes())
        .extracting(Veto::guard)
        .containsExactly("control-database-down");
  }
}
