package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SynchronousCommitFindingsTest {
  private static final String NAMES = "synchronous_standby_names";
  private static final List<String> ALL = List.of("alpha", "beta", "gamma");

  private static Answers with(TestCluster cluster, String names) {
    Answers servers = new Answers(cluster);
    ALL.forEach(node -> servers.set(node, NAMES, names));
    return servers;
  }

  private static Finding only(Answers servers, String check) {
    return servers.readiness().findings().stream()
        .filter(finding -> finding.check().equals(check))
        .findFirst()
        .orElseThrow();
  }

  /** As pg_basebackup copies it: once beta leads, gamma alone could confirm anything. */
  @Test
  void warnsWhenSettingOmitsFormerPrimary() {
    String names = "ANY 1 (beta, gamma)";
    TestCluster copied =
        new TestCluster()
            .synchronous(names)
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 1000);
    Answers servers = with(copied, names);

    assertThat(servers.found())
        .containsExactlyInAnyOrder("less-protected-after beta", "less-protected-after gamma");
    Finding found = only(servers, "less-protected-after");
    assertThat(found.statement()).contains("'ANY 1 (\"alpha\", \"beta\", \"gamma\")'");
    assertThat(found.consequence())
        .endsWith(
            "after alpha rejoins, 1 standby(s) could confirm its commits, instead of 2"
                + " now (its synchronous_standby_names is 'ANY 1 (beta, gamma)').");
  }

  /** Its name there is not the old primary's, though nobody streams by it now. */
  @Test
  void unavailableStandbyIsNotCountedAsFormerPrimary() {
    String names = "ANY 1 (beta, gamma)";
    TestCluster away =
        new TestCluster()
            .synchronous(names)
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .refuses("gamma");
    Answers servers =
        with(away, names)
            .refuses("gamma", "08001")
            .silent("alpha", Kind.SENDER)
            .says("alpha", Kind.SENDER, "beta", "streaming", "");

    assertThat(only(servers, "less-protected-after").consequence())
        .contains("after alpha rejoins, 0 standby(s) could confirm its commits, instead of 1 now");
  }

  private static Answers pair(String names) {
    TestCluster two =
        new TestCluster()
            .without("gamma")
            .synchronous(names)
            .writes("alpha", 1000)
            .streams("beta", 1000);
    return with(two, names)
        .silent("alpha", Kind.SENDER)
        .says("alpha", Kind.SENDER, "beta", "streaming", "");
  }

  @Test
  void unlistedFormerPrimaryDoesNotUnblockWrites() {
    assertThat(only(pair("beta"), "commits-would-wait").consequence())
        .endsWith(
            "commits wait for 1 of its standbys, and 0 would be left; even after the"
                + " former primary rejoins only 0 would count, so writes would stay blocked.");
    assertThat(only(pair("ANY 1 (alpha, beta)"), "commits-would-wait").consequence())
        .endsWith("commits wait for 1 of its standbys, and 0 would be left.");
  }

  /** Its fence stands there until it is promoted. */
  @Test
  void manuallyRejoinedPrimaryKeepsItsSynchronousSetting() {
    Answers fenced =
        with(TestCluster.healthy(), "ANY 1 (alpha, beta, gamma)")
            .set("beta", NAMES, FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7));

    assertThat(fenced.found()).isEmpty();
  }

  @Test
  void localSynchronousCommitCountsAsAsynchronous() {
    Answers servers = pair("ANY 1 (alpha, beta)");
    for (String node : List.of("alpha", "beta")) {
      servers.set(node, "synchronous_commit", "local");
    }

    assertThat(servers.found()).doesNotContain("commits-would-wait", "less-protected-after beta");
  }

  /** A failover leaves it alone, streaming from the old primary. */
  @Test
  void standbyInMaintenanceDoesNotCountAfterFailover() {
    TestCluster cluster = TestCluster.healthy().maxLossBytes(16 << 20).maintenance("gamma");

    assertThat(new Answers(cluster).found())
        .containsExactlyInAnyOrder(
            "commits-would-wait",
            "silence-waits",
            "region-prevents-failover",
            "region-blocks-commits");
  }

  /** It starts to receive from another primary only when its replay has come to the end. */
  @Test
  void delayedOrPausedStandbyDoesNotCountAfterFailover() {
    Answers delayed =
        new Answers(TestCluster.healthy()).set("gamma", "recovery_min_apply_delay", "60000");
    Answers paused =
        new Answers(TestCluster.healthy())
            .silent("gamma", Kind.REPLAY)
            .says("gamma", Kind.REPLAY, "RecoveryPause", "paused", "");

    assertThat(delayed.found()).contains("commits-would-wait");
    assertThat(paused.found()).contains("commits-would-wait");
  }

  @Test
  void standbyThatCannotBeRepointedDoesNotCountAfterFailover() {
    TestCluster cluster = TestCluster.healthy().maxLossBytes(16 << 20);

    assertThat(new Answers(cluster).set("beta", "allow_alter_system", "off").found())
        .containsExactlyInAnyOrder("alter-system-off beta", "commits-would-wait", "silence-waits");
  }

  /** Debian calls each server 15/main, and so do they stream. */
  private static TestCluster onDebian(String names) {
    return new TestCluster()
        .reports("beta", "15/main")
        .reports("gamma", "15/main")
        .synchronous(names)
        .writes("alpha", 1000)
        .streams("beta", 1000)
        .streams("gamma", 1000);
  }

  @Test
  void suggestedSettingKeepsFailoverLossless() {
    String names = "ANY 1 (\"15/main\")";
    Answers servers = with(onDebian(names), names).silent("alpha", Kind.SENDER);
    for (String standby : List.of("beta", "gamma")) {
      servers
          .silent(standby, Kind.RECEIVER)
          .says(standby, Kind.RECEIVER, "15/main", "alpha", "5432")
          .says("alpha", Kind.SENDER, "15/main", "streaming", "");
    }
    assertThat(servers.found()).isEmpty();

    String statement =
        String.valueOf(only(servers.set("beta", NAMES, ""), "less-protected-after").statement());
    String advised = statement.split("'", -1)[1];

    assertThat(onDebian(advised).snapshot().ifPrimaryDied().decide().outcome())
        .isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(advised).isEqualTo("ANY 1 (\"alpha\", \"15/main\")");
  }

  @Test
  void remoteWriteCountsAsSynchronous() {
    Answers servers = new Answers(TestCluster.healthy()).silent("alpha", Kind.SENDER);
    ALL.forEach(node -> servers.set(node, "synchronous_commit", "remote_write"));

    assertThat(servers.found()).contains("commits-wait alpha");
  }

  @Test
  void catchingUpStandbyDoesNotConfirmCommits() {
    Answers servers =
        new Answers(TestCluster.healthy())
            .silent("alpha", Kind.SENDER)
            .says("alpha", Kind.SENDER, "beta", "catchup", "");

    assertThat(servers.found()).contains("commits-wait alpha");
  }

  @Test
  void unlistedStandbyDoesNotCountAfterFailover() {
    Answers servers = new Answers(TestCluster.healthy()).set("beta", NAMES, "ANY 1 (alpha, beta)");

    assertThat(servers.found()).contains("commits-would-wait");
  }

  @Test
  void warnsAboutWeakerSynchronousCommitLevel() {
    Answers servers =
        new Answers(TestCluster.healthy()).set("beta", "synchronous_commit", "remote_write");

    assertThat(only(servers, "less-protected-after").consequence())
        .endsWith("its synchronous_commit is remote_write, and that of alpha is on.");
  }

  /** With fewer the advice would stop all writes. */
  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void suggestsSynchronousReplicationOnlyWithEnoughStandbys(int wanted, boolean advised) {
    Answers servers =
        with(TestCluster.healthy(), "ANY " + wanted + " (alpha, beta, gamma)")
            .set("alpha", NAMES, "");

    assertThat(servers.found().contains("waits-no-more alpha")).isEqualTo(advised);
  }

  /** A subscription waits for nobody unless it is told to. */
  @ParameterizedTest
  @CsvSource({
    "ROLE app,                ALTER ROLE app RESET synchronous_commit;",
    "ROLE app (remote_write), ALTER ROLE app RESET synchronous_commit;",
    "SUBSCRIPTION feed,       ALTER SUBSCRIPTION feed SET (synchronous_commit = on);"
  })
  void suggestsStatementForEachAsynchronousOwner(String owner, String statement) {
    Answers servers = new Answers(TestCluster.healthy().exempt(owner).writes("alpha", 1000));

    assertThat(only(servers, "does-not-wait").statement()).isEqualTo(statement);
  }

  @Test
  void suggestedSettingUsesLastKnownApplicationNames() {
    Answers servers =
        new Answers(TestCluster.healthy().reports("gamma", "db3").streams("gamma", 1000))
            .set("beta", NAMES, "")
            .silent("beta", Kind.RECEIVER)
            .says("beta", Kind.RECEIVER, "db2", "alpha", "5432")
            .silent("gamma", Kind.RECEIVER)
            .says("gamma", Kind.RECEIVER, "", "alpha", "5432");

    assertThat(only(servers, "less-protected-after").statement())
        .contains("'ANY 1 (\"alpha\", \"db2\", \"db3\")'");
  }
}
