package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.junit.jupiter.api.Test;

/** Tests the readiness of the goal bounded, with the local standby beta and the distant gamma. */
class GateChecksTest {
  private static final GatedList LIST = new GatedList("beta", List.of("gamma"), 16 << 20);

  /** Returns a cluster whose gate is not connected. */
  static Answers withoutGate(String... exemptions) {
    TestCluster cluster =
        new TestCluster().region("beta", "region-alpha").maxLossBytes(LIST.limitBytes());
    String betaList = ManagedStandbyNames.of(List.of("gamma"));
    String gammaList = ManagedStandbyNames.of(List.of("alpha", "beta"));
    cluster.standbyNames(betaList).streams("beta", 1000);
    cluster.standbyNames(gammaList).streams("gamma", 1000);
    cluster.standbyNames(LIST.setting()).withExemptions(exemptions);
    cluster.writeLags(Duration.ZERO, Duration.ZERO);
    List<String> names = LIST.names().stream().sorted().toList();
    cluster.withQuorum(new SynchronousQuorum(1, cluster.node("alpha").id(), 1, names, true, null));
    return new Answers(cluster)
        .goal(SynchronousGoal.BOUNDED)
        .set("alpha", "synchronous_standby_names", LIST.setting())
        .set("beta", "synchronous_standby_names", betaList)
        .set("gamma", "synchronous_standby_names", gammaList);
  }

  static Answers withGate(String... exemptions) {
    return withoutGate(exemptions)
        .addFact("alpha", Kind.SENDER, LIST.gateName(), "streaming", "")
        .addFact("alpha", Kind.SLOT, GatedList.GATE_SLOT, "keeps nothing", "");
  }

  static Answers withDistantInstance(Answers answers) {
    return answers.layout(new InstallationLayout(Map.of("here", "region-gamma"), null, null));
  }

  /** With on_no_standby set to block, commits do stop without the other site. */
  @Test
  void healthyClusterIsReadyAndOnlyDependsOnItsOtherSite() {
    Answers answers = withGate();

    assertThat(answers.findings()).containsExactly("region-blocks-commits");
    assertThat(answers.readiness().ready()).isTrue();
  }

  @Test
  void connectedGateMayHoldTheLastSenderAndSlot() {
    Answers answers =
        withDistantInstance(withGate())
            .set("alpha", "max_replication_slots", "1")
            .set("alpha", "max_wal_senders", "3");

    assertThat(answers.findings()).noneMatch(it -> it.startsWith("gate-"));
  }

  @Test
  void namesEachExhaustedLimit() {
    Answers answers =
        withoutGate()
            .addFact("alpha", Kind.SLOT, "beta", "", "used")
            .set("alpha", "max_replication_slots", "1")
            .set("alpha", "max_wal_senders", "2");

    assertThat(answers.findings("gate-lacks-capacity"))
        .extracting(Finding::consequence)
        .containsExactly(
            "The lease gate cannot connect to alpha, which has reached max_wal_senders,"
                + " max_replication_slots.");
  }

  @Test
  void instanceInThePrimaryDomainOrWithoutRegionCanRunTheGate() {
    var near = new InstallationLayout(Map.of("here", "region-alpha"), null, null);

    assertThat(withoutGate().findings("gate-lacks-instance")).isEmpty();
    assertThat(withoutGate().layout(near).findings("gate-lacks-instance")).isEmpty();
  }

  @Test
  void gatedListDoesNotMeetTheGoalDomain() {
    assertThat(withGate().goal(SynchronousGoal.DOMAIN).findings())
        .contains("synchronous-goal-unmet alpha");
  }

  @Test
  void blockedCommitsNameTheGateInWords() {
    Answers answers =
        withoutGate()
            .removeFacts("alpha", Kind.SENDER)
            .addFact("alpha", Kind.SENDER, "beta", "streaming", "");

    assertThat(answers.findings("commits-wait"))
        .extracting(Finding::consequence)
        .containsExactly(
            "Writes on alpha are blocked: commits wait for 2 of beta, gamma and the lease gate,"
                + " with 1 connected.");
  }
}
