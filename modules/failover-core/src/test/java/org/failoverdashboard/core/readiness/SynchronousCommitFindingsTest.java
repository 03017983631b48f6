package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SynchronousCommitFindingsTest {
  private static final String STANDBY_NAMES_SETTING = "synchronous_standby_names";
  private static final List<String> ALL_NODES = List.of("alpha", "beta", "gamma");

  private static Answers withStandbyNames(TestCluster cluster, String names) {
    Answers servers = new Answers(cluster);
    ALL_NODES.forEach(node -> servers.set(node, STANDBY_NAMES_SETTING, names));
    return servers;
  }

  private static Finding findingOf(Answers servers, String checkId) {
    return servers.readiness().findings().stream()
        .filter(finding -> finding.check().equals(checkId))
        .findFirst()
        .orElseThrow();
  }

  /** As pg_basebackup copies it: once beta leads, gamma alone could confirm anything. */
  @Test
  void warnsWhenSynchronousStandbyNamesOmitsFormerPrimary() {
    String names = "ANY 1 (beta, gamma)";
    TestCluster cluster = new TestCluster().standbyNames(names).allStream();
    Answers servers = withStandbyNames(cluster, names);

    assertThat(servers.findings())
        .containsExactlyInAnyOrder("less-protected-after beta", "less-protected-after gamma");
    Finding finding = findingOf(servers, "less-protected-after");
    assertThat(finding.statement()).contains("'ANY 1 (\"alpha\", \"beta\", \"gamma\")'");
    assertThat(finding.consequence())
        .endsWith(
            "after alpha rejoins, 1 standby(s) could confirm its commits, instead of 2"
                + " now (its synchronous_standby_names is 'ANY 1 (beta, gamma)').");
  }

  /** The listed name belongs to the unavailable standby, although no connection uses it now. */
  @Test
  void unavailableStandbyIsNotCountedAsFormerPrimary() {
    String names = "ANY 1 (beta, gamma)";
    TestCluster cluster =
        new TestCluster()
            .standbyNames(names)
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .refuses("gamma");
    Answers servers =
        withStandbyNames(cluster, names)
            .refusesConnection("gamma", "08001")
            .removeFacts("alpha", Kind.SENDER)
            .addFact("alpha", Kind.SENDER, "beta", "streaming", "");

    assertThat(findingOf(servers, "less-protected-after").consequence())
        .contains("after alpha rejoins, 0 standby(s) could confirm its commits, instead of 1 now");
  }

  private static Answers twoNodeServers(String names) {
    TestCluster cluster =
        new TestCluster()
            .withoutNodes("gamma")
            .standbyNames(names)
            .writes("alpha", 1000)
            .streams("beta", 1000);
    return withStandbyNames(cluster, names)
        .removeFacts("alpha", Kind.SENDER)
        .addFact("alpha", Kind.SENDER, "beta", "streaming", "");
  }

  @Test
  void unlistedFormerPrimaryDoesNotUnblockWrites() {
    assertThat(findingOf(twoNodeServers("beta"), "commits-would-wait").consequence())
        .endsWith(
            "commits wait for 1 of its standbys, and 0 would be left; even after the"
                + " former primary rejoins only 0 would count, so writes would stay blocked.");
    assertThat(findingOf(twoNodeServers("ANY 1 (alpha, beta)"), "commits-would-wait").consequence())
        .endsWith("commits wait for 1 of its standbys, and 0 would be left.");
  }

  /** Its fence stands there until it is promoted. */
  @Test
  void manuallyRejoinedPrimaryKeepsItsSynchronousSetting() {
    Answers fencedServers =
        withStandbyNames(TestCluster.healthy(), "ANY 1 (alpha, beta, gamma)")
            .set(
                "beta",
                STANDBY_NAMES_SETTING,
                FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7));

    assertThat(fencedServers.findings()).isEmpty();
  }

  @Test
  void localSynchronousCommitCountsAsAsynchronous() {
    Answers servers = twoNodeServers("ANY 1 (alpha, beta)");
    for (String node : List.of("alpha", "beta")) {
      servers.set(node, "synchronous_commit", "local");
    }

    assertThat(servers.findings())
        .doesNotContain("commits-would-wait", "less-protected-after beta");
  }

  /** A failover leaves it alone, streaming from the old primary. */
  @Test
  void standbyInMaintenanceIsNotCountedAsSynchronousAfterFailover() {
    TestCluster cluster = TestCluster.healthy().maxLossBytes(16 << 20).maintenance("gamma");

    assertThat(new Answers(cluster).findings())
        .containsExactlyInAnyOrder(
            "commits-would-wait",
            "silence-waits",
            "region-prevents-failover",
            "region-blocks-commits");
  }

  /** It starts to receive from another primary only when its replay has come to the end. */
  @Test
  void delayedOrPausedStandbyIsNotSynchronousAfterFailover() {
    Answers delayedServers =
        new Answers(TestCluster.healthy()).set("gamma", "recovery_min_apply_delay", "60000");
    Answers pausedServers =
        new Answers(TestCluster.healthy())
            .removeFacts("gamma", Kind.REPLAY)
            .addFact("gamma", Kind.REPLAY, "RecoveryPause", "paused", "");

    assertThat(delayedServers.findings()).contains("commits-would-wait");
    assertThat(pausedServers.findings()).contains("commits-would-wait");
  }

  @Test
  void unrepointableStandbyIsNotCountedAsSynchronousAfterFailover() {
    TestCluster cluster = TestCluster.healthy().maxLossBytes(16 << 20);

    assertThat(new Answers(cluster).set("beta", "allow_alter_system", "off").findings())
        .containsExactlyInAnyOrder("alter-system-off beta", "commits-would-wait", "silence-waits");
  }

  /** Debian calls each server 15/main, and so do they stream. */
  private static TestCluster withDebianNames(String names) {
    return new TestCluster()
        .withReceiverName("beta", "15/main")
        .withReceiverName("gamma", "15/main")
        .standbyNames(names)
        .allStream();
  }

  @Test
  void suggestedSettingKeepsFailoverLossless() {
    String names = "ANY 1 (\"15/main\")";
    Answers servers =
        withStandbyNames(withDebianNames(names), names).removeFacts("alpha", Kind.SENDER);
    for (String standby : List.of("beta", "gamma")) {
      servers
          .removeFacts(standby, Kind.RECEIVER)
          .addFact(standby, Kind.RECEIVER, "15/main", "alpha", "5432")
          .addFact("alpha", Kind.SENDER, "15/main", "streaming", "");
    }
    assertThat(servers.findings()).isEmpty();

    String statement =
        String.valueOf(
            findingOf(servers.set("beta", STANDBY_NAMES_SETTING, ""), "less-protected-after")
                .statement());
    String suggestedNames = statement.split("'", -1)[1];

    assertThat(
            RuleTable.decide(withDebianNames(suggestedNames).snapshot().ifPrimaryDied()).outcome())
        .isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(suggestedNames).isEqualTo("ANY 1 (\"alpha\", \"15/main\")");
  }

  @Test
  void remoteWriteCountsAsSynchronous() {
    Answers servers = new Answers(TestCluster.healthy()).removeFacts("alpha", Kind.SENDER);
    ALL_NODES.forEach(node -> servers.set(node, "synchronous_commit", "remote_write"));

    assertThat(servers.findings()).contains("commits-wait alpha");
  }

  @Test
  void catchingUpStandbyDoesNotConfirmCommits() {
    Answers servers =
        new Answers(TestCluster.healthy())
            .removeFacts("alpha", Kind.SENDER)
            .addFact("alpha", Kind.SENDER, "beta", "catchup", "");

    assertThat(servers.findings()).contains("commits-wait alpha");
  }

  @Test
  void unlistedStandbyIsNotCountedAsSynchronousAfterFailover() {
    Answers servers =
        new Answers(TestCluster.healthy())
            .set("beta", STANDBY_NAMES_SETTING, "ANY 1 (alpha, beta)")
            .set("gamma", STANDBY_NAMES_SETTING, "ANY 1 (alpha, gamma)");

    assertThat(servers.findings()).contains("commits-would-wait");
  }

  @Test
  void warnsAboutWeakerSynchronousCommitLevel() {
    Answers servers =
        new Answers(TestCluster.healthy()).set("beta", "synchronous_commit", "remote_write");

    assertThat(findingOf(servers, "less-protected-after").consequence())
        .endsWith("its synchronous_commit is remote_write, and that of alpha is on.");
  }

  /** With fewer the advice would stop all writes. */
  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void suggestsSynchronousReplicationOnlyWithEnoughStandbys(int quorumSize, boolean suggested) {
    Answers servers =
        withStandbyNames(TestCluster.healthy(), "ANY " + quorumSize + " (alpha, beta, gamma)")
            .set("alpha", STANDBY_NAMES_SETTING, "");

    assertThat(servers.findings().contains("waits-no-more alpha")).isEqualTo(suggested);
  }

  /** A subscription commits asynchronously by default. */
  @ParameterizedTest
  @CsvSource({
    "ROLE app,                ALTER ROLE app RESET synchronous_commit;",
    "ROLE app (remote_write), ALTER ROLE app RESET synchronous_commit;",
    "SUBSCRIPTION feed,       ALTER SUBSCRIPTION feed SET (synchronous_commit = on);"
  })
  void suggestsStatementForEachAsynchronousRoleOrDatabase(String owner, String statement) {
    Answers servers =
        new Answers(TestCluster.healthy().withExemptions(owner).writes("alpha", 1000));

    assertThat(findingOf(servers, "does-not-wait").statement()).isEqualTo(statement);
  }

  @Test
  void suggestedSettingUsesLastKnownApplicationNames() {
    Answers servers =
        new Answers(TestCluster.healthy().withReceiverName("gamma", "db3").streams("gamma", 1000))
            .set("beta", STANDBY_NAMES_SETTING, "")
            .removeFacts("beta", Kind.RECEIVER)
            .addFact("beta", Kind.RECEIVER, "db2", "alpha", "5432")
            .removeFacts("gamma", Kind.RECEIVER)
            .addFact("gamma", Kind.RECEIVER, "", "alpha", "5432");

    assertThat(findingOf(servers, "less-protected-after").statement())
        .contains("'ANY 1 (\"alpha\", \"db2\", \"db3\")'");
  }
}
