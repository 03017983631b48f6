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
  private static final String ALL_NODES_LIST = "ANY 1 (\"a\", \"b\", \"c\")";

  private static Server primary(String names, String... standbys) {
    List<Standby> streamingStandbys =
        Stream.of(standbys).map(name -> new Standby(name, "10.0.0.2")).toList();
    return new Server(
        "a",
        new ServerFacts(false, "77", "a", "15/main", null, null, streamingStandbys),
        names,
        true);
  }

  private static Server standby(String node, @Nullable String applicationName, String names) {
    return new Server(
        node,
        new ServerFacts(true, "77", node, "15/main", applicationName, null, List.of()),
        names,
        !node.equals("reports"));
  }

  @Test
  void planRenamesStandbysAndSetsSameStandbyNamesOnAllNodes() {
    SynchronousReplicationPlan plan =
        SynchronousReplicationPlan.of(
            List.of(
                primary("", "15/main", "c"),
                standby("b", null, ""),
                standby("c", "c", "any 1 (c, a, \"b\")")),
            false);

    assertThat(plan)
        .isEqualTo(new SynchronousReplicationPlan("a", List.of("b"), ALL_NODES_LIST, 2));
  }

  @Test
  void refusesToReplaceManualStandbyNamesOrFencingValue() {
    assertRejected(
        "b already has synchronous_standby_names = 'x'",
        primary("", "b", "c"),
        standby("b", "b", "x"),
        standby("c", "c", ""));
  }

  @Test
  void updatesGeneratedStandbyNamesToMatchCurrentNodes() {
    String before = "ANY 1 (\"a\", \"b\", \"gone\")";

    assertThat(
            SynchronousReplicationPlan.of(
                    List.of(
                        primary(before, "b", "c"),
                        standby("b", "b", before),
                        standby("c", "c", "")),
                    false)
                .names())
        .isEqualTo(ALL_NODES_LIST);
  }

  @Test
  void acceptsSingleStandbyWhenExplicitlyRequested() {
    assertThat(
            SynchronousReplicationPlan.of(List.of(primary("", "b"), standby("b", "b", "")), true)
                .streaming())
        .isEqualTo(1);
  }

  @Test
  void rejectsSingleStandbyByDefault() {
    assertRejected(
        "Only 1 of the 2 required promotable standbys are streaming from a",
        primary("", "b"),
        standby("b", "b", ""));
  }

  @Test
  void explainsHowToRevertWhenTooFewNodesRemain() {
    assertRejected(
        "--lose-nothing off", primary(ALL_NODES_LIST, "b"), standby("b", "b", ALL_NODES_LIST));
  }

  /** A commit confirmed only by that standby would be missing on every promotable node. */
  @Test
  void excludesNonPromotableStandby() {
    Server reportingStandby = standby("reports", "reports", "");
    assertRejected(
        "Only 1 of the 2 required promotable standbys are streaming from a",
        primary("", "b", "reports"),
        standby("b", "b", ""),
        reportingStandby);

    assertThat(
            SynchronousReplicationPlan.of(
                    List.of(
                        primary("", "b", "c", "reports"),
                        standby("b", "b", ""),
                        standby("c", "c", ""),
                        reportingStandby),
                    false)
                .names())
        .isEqualTo(ALL_NODES_LIST);
  }

  @Test
  void rejectsTwoPrimaries() {
    assertRejected("exactly one primary, but has 2", primary("", "b", "c"), primary("", "b", "c"));
  }

  private static void assertRejected(String reason, Server... servers) {
    assertThatThrownBy(() -> SynchronousReplicationPlan.of(List.of(servers), false))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining(reason);
  }
}
