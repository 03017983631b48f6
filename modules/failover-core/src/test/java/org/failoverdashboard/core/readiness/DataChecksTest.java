package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.Drawbacks;
import org.failoverdashboard.core.domain.OperationBlockers;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;

class DataChecksTest {
  private final Answers servers = new Answers(TestCluster.healthy().drillsAllowed());

  private Decision switchover(String... overrides) {
    return SwitchoverRules.decide(
        servers.snapshot(), null, servers.readiness(), List.of(overrides));
  }

  private Decision failover(TestCluster cluster) {
    return RuleTable.decide(Drawbacks.rank(cluster.snapshot(), servers.readiness()));
  }

  private void useCollations(String beta, String gamma) {
    servers
        .addFact("alpha", Kind.LOCALES, "2.27", "glibc", "")
        .addFact("beta", Kind.LOCALES, beta, "glibc", "")
        .addFact("gamma", Kind.LOCALES, gamma, "glibc", "");
  }

  @Test
  void eachCheckRefusesSwitchoverUntilItIsOverridden() {
    useCollations("2.36", "2.36");
    servers
        .addFact("alpha", Kind.UNLOGGED, "shop", "public.baskets", "")
        .addFact("alpha", Kind.UNVERIFIED, "UNLOGGED_TABLES", "database crm: denied", "")
        .addFact("gamma", Kind.CONNINFO_PASSWORD, "password", "", "")
        .lacksPrivileges("set-log-min-messages");
    List<String> remaining =
        new ArrayList<>(
            List.of("other-locales", "unlogged-tables", "databases-unscanned", "password-logged"));
    List<String> overridden = new ArrayList<>();

    while (!remaining.isEmpty()) {
      Decision decision = switchover(overridden.toArray(String[]::new));
      assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
      assertThat(OperationBlockers.of(decision))
          .extracting(OperationBlocker::override)
          .isEqualTo(remaining);
      overridden.add(remaining.removeFirst());
    }

    Decision decision = switchover(overridden.toArray(String[]::new));
    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(decision.reason())
        .contains("except in unlogged tables", "public.baskets in database shop");
  }

  @Test
  void unloggedTablesRefuseDrillButLeaveClusterReady() {
    Readiness readiness = servers.addFact("alpha", Kind.UNLOGGED, "shop", "", "").readiness();

    assertThat(SwitchoverRules.drill(servers.snapshot(), null, readiness).outcome())
        .isEqualTo(DecisionOutcome.REFUSE);
    assertThat(readiness.needsOperator()).isFalse();
  }

  @Test
  void passwordIsNoFindingIfTheLogCanBeMuted() {
    assertThat(servers.addFact("beta", Kind.CONNINFO_PASSWORD, "password", "", "").findings())
        .isEmpty();
  }

  @Test
  void switchoverAndFailoverAvoidOtherCollationsEvenWithMoreWal() {
    useCollations("2.36", "2.27");
    TestCluster failed = TestCluster.deadPrimary().receivesNothing("beta", 2000);

    assertThat(switchover().subject()).isEqualTo(servers.cluster.node("gamma").id());
    assertThat(failover(failed).bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(OperationBlockers.of(failover(failed)))
        .extracting(OperationBlocker::override)
        .containsExactly("other-locales", "loss-not-allowed");
  }

  @Test
  void failoverToOtherCollationsNeedsOverride() {
    useCollations("2.36", "2.36");
    assertThat(servers.readiness().ready()).isFalse();
    servers.refusesConnection("alpha", "08001");

    Decision refused = failover(TestCluster.deadPrimary());

    assertThat(refused.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(OperationBlockers.of(refused))
        .extracting(OperationBlocker::override)
        .containsExactly("other-locales");
    assertThat(failover(TestCluster.deadPrimary().failoverRequested("other-locales")).outcome())
        .isEqualTo(DecisionOutcome.FAIL_OVER);
  }

  @Test
  void comparesEachCollationLibraryWithItself() {
    useCollations("2.27", "2.27");
    servers
        .addFact("alpha", Kind.LOCALES, "153.14", "ICU", "")
        .addFact("beta", Kind.LOCALES, "153.120", "ICU", "");

    assertThat(servers.findings())
        .containsExactly("other-locales beta", "synchronous-not-promotable beta");
  }
}
