package org.failoverdashboard.failover.internal.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.readiness.HostCheck;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.junit.jupiter.api.Test;

class HostCheckReportTest {
  private final HostCheckReport report =
      new HostCheckReport(node("a"), List.of(node("b"), node("c")), Set.of(node("b")));

  private static Node node(String name) {
    return NodeFixtures.node(NodeFixtures.id(name), name, "region", new HostPort(name, 5432));
  }

  private List<HostCheck> parseChecks(int exitCode, String output) {
    return report.parseChecks(
        new CommandRunner.Result(exitCode, "exited", Duration.ZERO, output), output);
  }

  @Test
  void connectivityCheckIncludesOnlyAvailablePeers() {
    assertThat(report.scriptArguments()).containsExactly("check", "b:5432");
  }

  @Test
  void passesPeersThatNeedApprovalToTheGuard() {
    Node manual = node("c").with(Promotion.MANUAL);
    Cluster cluster =
        Clusters.orders(NodeFixtures.id("orders"), List.of(node("a"), node("b"), manual));

    assertThat(
            new HostCheckReport(node("a"), List.of(node("b"), manual), Set.of(node("b")))
                .scriptArguments(cluster))
        .containsExactly("check", "--on-approval=c:5432", "b:5432");
  }

  @Test
  void checksNotReportedByScriptRemainUnverified() {
    List<HostCheck> checks =
        parseChecks(
            0,
            "Welcome\nversion\t"
                + HostCheckReport.SCRIPT_VERSION
                + "\ncheck\tsudo\t\tpassed\t\ncheck\tspace\t\tpass");

    assertThat(checks)
        .filteredOn(it -> it.status() != Status.UNVERIFIED)
        .extracting(HostCheck::subject)
        .containsExactly(Subject.SCRIPT_VERSION, Subject.SUDO);
  }

  @Test
  void distinguishesSshErrorsFromScriptErrors() {
    assertThat(parseChecks(255, "Permission denied.").getFirst())
        .isEqualTo(new HostCheck("a", Subject.ACCESS, "", Status.FAILED, "Permission denied"));
    assertThat(parseChecks(0, "").getFirst().failed(Subject.SCRIPT)).isTrue();
  }

  @Test
  void outdatedScriptAndBrokenStreamingDoNotBlockARebuild() {
    List<HostCheck> checks =
        parseChecks(0, "version\told\ncheck\tstreaming_login\tb:5432\tfailed\tno password");

    assertThat(checks)
        .anyMatch(it -> it.failed(Subject.SCRIPT_VERSION))
        .anyMatch(it -> it.blocksJob(null))
        .noneMatch(it -> it.blocksJob("b"));
  }

  @Test
  void slowCheckIsUnverifiedAndBlocksNoJob() {
    assertThat(
            report.parseChecks(
                new CommandRunner.Result(null, "timed out after 12 s", Duration.ZERO, "", true),
                ""))
        .isEqualTo(parseChecks(255, "Connection timed out during banner exchange"))
        .singleElement()
        .matches(it -> it.status() == Status.UNVERIFIED && !it.blocksJob("b"));
  }

  @Test
  void testsThatAnOlderScriptLacksAreNotListed() {
    assertThat(parseChecks(0, "version\told\ncheck\tsudo\t\tpassed\t"))
        .extracting(HostCheck::subject)
        .contains(Subject.SUDO)
        .doesNotContain(Subject.REJOIN, Subject.UNIT);
  }
}
