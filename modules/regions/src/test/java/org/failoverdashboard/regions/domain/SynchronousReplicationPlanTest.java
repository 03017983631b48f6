package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.postgres.ServerFacts;
import org.failoverdashboard.regions.api.postgres.ServerFacts.Standby;
import org.failoverdashboard.regions.domain.SynchronousReplicationPlan.Server;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SynchronousReplicationPlanTest {
  private static final String ALL = "ANY 1 (\"a\", \"b\", \"c\")";

  private static Server primary(String names, String... standbys) {
    List<Standby> streaming =
        Stream.of(standbys).map(name -> new Standby(name, "10.0.0.2")).toList();
    return new Server(
        "a", new ServerFacts(false, "77", "a", "15/main", null, null, streaming), names, true);
  }

  private static Server standby(String node, @Nullable String streamsAs, String names) {
    return new Server(
        node,
        new ServerFacts(true, "77", node, "15/main", streamsAs, null, List.of()),
        names,
        !node.equals("reports"));
  }

  @Test
  void renamesStandbysAndUsesOneListForAllNodes() {
    SynchronousReplicationPlan plan =
        SynchronousReplicationPlan.of(
            List.of(
                primary("", "15/main", "c"),
                standby("b", null, ""),
                standby("c", "c", "any 1 (c, a, \"b\")")),
            false);

    assertThat(plan).isEqualTo(new SynchronousReplicationPlan("a", List.of("b"), ALL, 2));
  }

  @Test
  void refusesToReplaceManualListOrFence() {
    refused(
        "b already has synchronous_standby_names = 'x'",
        primary("", "b", "c"),
        standby("b", "b", "x"),
        standby("c", "c", ""));
  }

  @Test
  void updatesGeneratedListToCurrentNodes() {
    String before = "ANY 1 (\"a\", \"b\", \"gone\")";

    assertThat(
            SynchronousReplicationPlan.of(
                    List.of(
                        primary(before, "b", "c"),
                        standby("b", "b", before),
                        standby("c", "c", "")),
                    false)
                .names())
        .isEqualTo(ALL);
  }

  @Test
  void acceptsSingleStandbyAfterExplicitChoice() {
    assertThat(
            SynchronousReplicationPlan.of(List.of(primary("", "b"), standby("b", "b", "")), true)
                .streaming())
        .isEqualTo(1);
  }

  @Test
  void rejectsSingleStandby() {
    refused(
        "Only 1 of the 2 required promotable standbys are streaming from a",
        primary("", "b"),
        standby("b", "b", ""));
  }

  @Test
  void explainsRevertWhenTooFewNodesRemain() {
    refused("--lose-nothing off", primary(ALL, "b"), standby("b", "b", ALL));
  }

  /** Of a commit that it alone holds, nobody that may take over has anything. */
  @Test
  void excludesNonPromotableStandby() {
    Server reports = standby("reports", "reports", "");
    refused(
        "Only 1 of the 2 required promotable standbys are streaming from a",
        primary("", "b", "reports"),
        standby("b", "b", ""),
        reports);

    assertThat(
            SynchronousReplicationPlan.of(
                    List.of(
                        primary("", "b", "c", "reports"),
                        standby("b", "b", ""),
                        standby("c", "c", ""),
                        reports),
                    false)
                .names())
        .isEqualTo(ALL);
  }

  @Test
  void rejectsTwoPrimaries() {
    refused("exactly one primary, but has 2", primary("", "b", "c"), primary("", "b", "c"));
  }

  private static void refused(String reason, Server... servers) {
    assertThatThrownBy(() -> SynchronousReplicationPlan.of(List.of(servers), false))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining(reason);
  }
}
