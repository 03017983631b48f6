package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.api.Test;

/** Why a node that somebody names the primary is not published as such. */
class AdoptionTest {
  private static final String FENCED = WaitForNobody.insteadOf("ANY 1 (alpha, beta)", 7);

  @Test
  void aStandbyIsToBePromoted() {
    assertThat(refusalOf("beta", TestCluster.healthy()))
        .isEqualTo("beta is a standby: order a switchover or a failover to it");
  }

  @Test
  void whoeverIsFencedIsToldFromWhoeverIsReadOnlyByItself() {
    assertThat(refusalOf("beta", TestCluster.healthy().synchronous(FENCED).readOnly("beta", 9, 2)))
        .isEqualTo("beta is fenced: lift that on its host, and order again");
    assertThat(refusalOf("beta", TestCluster.healthy().readOnly("beta", 9, 2)))
        .startsWith("beta is read-only by its own settings")
        .contains("default_transaction_read_only");
  }

  @Test
  void whatItsServerDoesInsteadOfAnsweringIsSaid() {
    assertThat(refusalOf("beta", TestCluster.healthy().fails("beta", FailureKind.AUTHENTICATION)))
        .isEqualTo("beta rejects our user or password");
    assertThat(refusalOf("beta", TestCluster.healthy().refuses("beta")))
        .isEqualTo("beta refuses connections");
  }

  private static String refusalOf(String named, TestCluster cluster) {
    Decision decision = Adoption.decide(cluster.snapshot(), cluster.node(named).id());
    assertThat(decision.outcome()).isEqualTo(Outcome.REFUSE);
    return decision.reason();
  }
}
