package org.failoverdashboard.client.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.common.network.HostPort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseRulesTest {
  private static final String STANDBY = "in_recovery\tt\nprimary_conninfo\thost=db1\n";
  private static final String STREAMING = STANDBY + "streaming\tt\n";

  private final Member primary =
      member("db1", "in_recovery\tf\nprimary_slot_name\tone\nactive_slot\ttwo");
  private final Member standby = member("db2", STREAMING + "primary_slot_name\ttwo");

  private static Member member(String name, String report) {
    HostPort address = new HostPort(name, 5432);
    return new Member(
        name, address, address, List.of(), new HostReport(report), report.isEmpty(), false);
  }

  private ClusterLayout cluster(String onNoStandby, Member... standbys) {
    ObjectNode inventory = JsonTrees.object();
    inventory.putObject("policy").put("synchronous_goal", "node").put("on_no_standby", onNoStandby);
    return new ClusterLayout(
        "orders", inventory, Stream.concat(Stream.of(primary), Stream.of(standbys)).toList());
  }

  private static void requireRetirable(ClusterLayout cluster, Member node) {
    ReleaseRules.requireRetirable(cluster, node, new FailureDomains(Map.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "domain, rack1 rack2 dc2, true",
    "bounded, rack1 rack2 dc2, true",
    "bounded, rack1 dc3 dc2, false",
    "region, rack1 rack2 dc2, false",
    "region, rack1 rack1 dc2, true",
    "domain, rack1 dc3 dc2, false",
    "domain, rack1 rack1 dc2:never, false",
    "node, rack1 rack1 dc2, false"
  })
  void retiringTheLastRemoteStandbyEndsItsGoal(String goal, String nodes, boolean ends) {
    Sites sites = TestSites.of(nodes, JsonTrees.object().put("synchronous_goal", goal));
    ClusterLayout cluster = sites.cluster();

    assertThat(ReleaseRules.endsRemoteGoal(cluster, cluster.members().getLast(), sites.domains()))
        .isEqualTo(ends);
  }

  @Test
  void refusesToRetireAnUpstreamServer() {
    ClusterLayout cluster =
        cluster("block", standby, member("db3", STREAMING.replace("db1", "db2")));

    assertThatThrownBy(() -> requireRetirable(cluster, primary))
        .hasMessageContaining("is the primary");
    assertThatThrownBy(() -> requireRetirable(cluster, standby))
        .hasMessageContaining("db3 streams from db2");
  }

  @Test
  void refusesOnlyARetirementThatWouldBlockCommits() {
    Member dead = member("db3", "");

    assertThatThrownBy(() -> requireRetirable(cluster("block", standby, dead), standby))
        .hasMessageContaining("Commits would block");
    assertThatCode(() -> requireRetirable(cluster("continue", standby, dead), standby))
        .doesNotThrowAnyException();
    assertThatCode(() -> requireRetirable(cluster("block", standby, dead), dead))
        .doesNotThrowAnyException();
  }

  @Test
  void lastStandbyEndsSynchronousReplication() {
    assertThat(ReleaseRules.endsSynchronousReplication(cluster("block", standby), standby))
        .isTrue();
    assertThat(
            ReleaseRules.endsSynchronousReplication(
                cluster("block", standby, member("db3", STREAMING)), standby))
        .isFalse();
  }

  @Test
  void refusesToReleaseAClusterWithAFormerPrimary() {
    assertThatThrownBy(
            () -> ReleaseRules.requireReleasable(cluster("block", member("db3", "in_recovery\tf"))))
        .hasMessageContaining("failover release orders db3");
  }

  @Test
  void dropsCopiesOfSlotsButNotTheSlotOfADisconnectedStandby() {
    ClusterLayout cluster =
        cluster("block", standby, member("db3", STANDBY + "primary_slot_name\tthree"));

    assertThat(ReleaseRules.unusedSlots(cluster, primary, cluster.members()))
        .containsExactly("one");
    assertThat(ReleaseRules.unusedSlots(cluster, standby, cluster.members()))
        .containsExactly("one", "two", "three");
  }
}
