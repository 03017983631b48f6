package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Maintenance;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SuspensionExpiryTest {
  private static final Instant END = Instant.parse("2026-12-20T18:40:00Z");

  @Test
  void endsExpiredPauseAndMaintenance() {
    List<Cluster> clusters = List.of(cluster(END));

    assertThat(SuspensionExpiry.of(clusters, END.minusMillis(1))).isEmpty();
    String why = "the duration set by ann has expired";
    assertThat(SuspensionExpiry.of(clusters, END))
        .containsExactly(
            new Pause("orders", false, why), new Maintenance("orders", "eu", false, why));
  }

  @Test
  void keepsSuspensionWithoutExpiry() {
    assertThat(SuspensionExpiry.of(List.of(cluster(null)), END)).isEmpty();
  }

  @Test
  void descriptionIncludesExpiry() {
    assertThat(Suspension.describe(said(END)))
        .isEqualTo(" (ann, until 20 Dec 18:40 UTC: new kernel)");
    assertThat(Suspension.describe(said(null))).isEqualTo(" (ann: new kernel)");
  }

  private static Suspension said(@Nullable Instant until) {
    return new Suspension(Actor.person("ann"), END.minusSeconds(60), "new kernel", until);
  }

  private static Cluster cluster(@Nullable Instant until) {
    HostPort address = new HostPort("eu", 5432);
    Node node =
        new Node(
            new NodeId(new UUID(0, 2)),
            "eu",
            "eu-west-1",
            address,
            address,
            Promotion.ALLOWED,
            0,
            true,
            said(until));
    return new Cluster(
        new ClusterId(new UUID(0, 1)),
        "orders",
        Policy.DEFAULT,
        List.of(node),
        1,
        node.id(),
        true,
        said(until),
        List.of(),
        1);
  }
}
