package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class CloudNativePgRulesTest {
  private static final ManagerStatus HEALTHY = status("alpha", "running", null);

  private static ManagerStatus status(String primary, String betaState, @Nullable String blocker) {
    return new ManagerStatus(
        false,
        Stream.of("alpha", "beta", "gamma")
            .map(pod ->
                new Member(
                    pod,
                    pod.equals(primary) ? "leader" : "replica",
                    pod.equals("beta") ? betaState : "running",
                    null,
                    false))
            .toList(),
        null,
        blocker,
        FailoverManager.CLOUDNATIVEPG,
        null);
  }

  private static Decision decide(
      TestCluster cluster, @Nullable String target, ManagerStatus status) {
    return PatroniRules.decide(
        cluster.snapshot(),
        DecisionOutcome.SWITCH_OVER,
        target == null ? null : cluster.node(target).id(),
        status);
  }

  private static String refusalReason(TestCluster cluster, ManagerStatus status) {
    Decision decision = decide(cluster, "beta", status);
    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    return decision.reason();
  }

  @Test
  void choosesTargetThatCloudNativePgCanPromote() {
    TestCluster cluster = TestCluster.healthy();
    assertThat(decide(cluster, null, HEALTHY).subject()).isEqualTo(cluster.node("beta").id());
    assertThat(decide(cluster, null, status("alpha", "fenced", null)).reason())
        .endsWith("from alpha to gamma");
  }

  @Test
  void formerPrimaryCountsAsASynchronousStandby() {
    TestCluster twoNodeCluster =
        new TestCluster()
            .withoutNodes("gamma")
            .standbyNames("ANY 1 (alpha, beta)")
            .writes("alpha", 1000)
            .streams("beta", 1000);
    assertThat(decide(twoNodeCluster, "beta", HEALTHY).reason()).endsWith("from alpha to beta");
  }

  @Test
  void appliesSameChecksAsNativeSwitchover() {
    assertThat(refusalReason(TestCluster.healthy().paused(), HEALTHY)).contains("paused");
    assertThat(refusalReason(TestCluster.deadPrimary(), HEALTHY)).contains("not healthy");
    assertThat(refusalReason(TestCluster.healthy().neverPromote("beta"), HEALTHY))
        .contains("never");
    assertThat(refusalReason(TestCluster.healthy().writes("alpha", 1 << 30), HEALTHY))
        .contains("behind");
  }

  @Test
  void refusesSwitchoverWhenCloudNativePgStatusConflicts() {
    TestCluster cluster = TestCluster.healthy();
    assertThat(refusalReason(cluster, status("gamma", "running", null))).contains("reports gamma");
    assertThat(refusalReason(cluster, status("alpha", "not ready", null)))
        .contains("beta is not ready");
    assertThat(refusalReason(cluster, status("alpha", "running", "busy"))).isEqualTo("busy");
    assertThat(
            refusalReason(
                cluster, ManagerStatus.unresponsive(FailoverManager.CLOUDNATIVEPG, "403")))
        .endsWith("403");
  }

  @Test
  void leavesFailoverToCloudNativePg() {
    assertThat(
            PatroniRules.decide(
                    TestCluster.deadPrimary().snapshot(), DecisionOutcome.FAIL_OVER, null, HEALTHY)
                .reason())
        .contains("kubectl cnpg promote");
  }
}
