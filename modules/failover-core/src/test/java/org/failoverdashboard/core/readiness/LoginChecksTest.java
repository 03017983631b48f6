package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;

class LoginChecksTest {
  private final Answers servers = new Answers(TestCluster.healthy());

  @Test
  void clusterIsReadyOnlyOnceEveryNeededLoginIsTested() {
    HostCheck first = Answers.passedLogin("beta", "gamma");

    assertThat(servers.withoutHostAccess(first).readiness().blockers())
        .extracting(Finding::consequence)
        .containsExactly(
            "After a failover to beta, commits could block, because the replication login of gamma has not been tested there.");
    assertThat(
            servers
                .withoutHostAccess(first, Answers.passedLogin("gamma", "beta"))
                .readiness()
                .ready())
        .isTrue();
  }

  @Test
  void untestedLoginLeavesSwitchoverToTestIt() {
    Readiness readiness = servers.withoutHostAccess().readiness();

    assertThat(SwitchoverRules.decide(servers.snapshot(), null, readiness).outcome())
        .isEqualTo(DecisionOutcome.SWITCH_OVER);
  }

  @Test
  void commitsThatDoNotWaitNeedNoTest() {
    for (String node : List.of("alpha", "beta", "gamma")) {
      servers.set(node, "synchronous_standby_names", "");
    }

    assertThat(servers.withoutHostAccess().findings()).doesNotContain("login-untested");
  }

  @Test
  void passwordInConninfoProvesNothingAboutAnotherHost() {
    servers
        .addFact("beta", Kind.CONNINFO_PASSWORD, "password", "", "")
        .addFact("gamma", Kind.CONNINFO_PASSWORD, "password", "", "");

    assertThat(servers.withoutHostAccess().findings()).containsExactly("login-untested");
  }
}
