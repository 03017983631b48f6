package org.failoverdashboard.access.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.junit.jupiter.api.Test;

class VisibleClustersTest {
  private static final Set<Role> ALL_ROLES = EnumSet.allOf(Role.class);

  @Test
  void installationWideRoleSeesAllClusters() {
    assertThat(visibleClusters(ALL_ROLES, "viewer", "operator:orders"))
        .isEqualTo(VisibleClusters.EVERYTHING);
    assertThat(visibleClusters(ALL_ROLES, "auditor").sees("whatever")).isTrue();
  }

  @Test
  void clusterRolesSeeOnlyTheirClusters() {
    VisibleClusters twoClusters = visibleClusters(ALL_ROLES, "viewer:orders", "operator:catalog");

    assertThat(twoClusters.sees("orders")).isTrue();
    assertThat(twoClusters.sees("catalog")).isTrue();
    assertThat(twoClusters.sees("billing")).isFalse();
    assertThat(twoClusters.everything()).isFalse();
  }

  @Test
  void visibilityConsidersOnlyRequestedRoles() {
    Set<Role> auditRoles = EnumSet.of(Role.ADMIN, Role.AUDITOR);

    assertThat(visibleClusters(auditRoles, "viewer", "auditor:orders").clusters())
        .containsExactly("orders");
    assertThat(visibleClusters(auditRoles, "viewer").nothing()).isTrue();
  }

  @Test
  void eventsWithoutClusterRequireInstallationWideRole() {
    VisibleClusters orders = VisibleClusters.only(Set.of("orders"));

    assertThat(orders.sees(event("cluster:orders"))).isTrue();
    assertThat(orders.sees(event("view:orders"))).isTrue();
    assertThat(orders.sees(event("cluster:orders2"))).isFalse();
    assertThat(orders.sees(event("access"))).isFalse();
    assertThat(orders.sees(event("region:eu-west-1"))).isFalse();
    assertThat(VisibleClusters.EVERYTHING.sees(event("access"))).isTrue();
  }

  @Test
  void fingerprintDistinguishesClusterSetsWithoutRevealingNames() {
    VisibleClusters twoClusters = VisibleClusters.only(Set.of("orders", "catalog"));

    assertThat(twoClusters.fingerprint())
        .isEqualTo(VisibleClusters.only(Set.of("catalog", "orders")).fingerprint());
    assertThat(twoClusters.fingerprint())
        .isNotEqualTo(VisibleClusters.only(Set.of("orders")).fingerprint());
    assertThat(twoClusters.fingerprint()).doesNotContain("orders").isNotEmpty();
    assertThat(VisibleClusters.EVERYTHING.fingerprint()).isEmpty();
  }

  private static VisibleClusters visibleClusters(Set<Role> roles, String... grants) {
    List<RoleGrant> roleGrants =
        Arrays.stream(grants).map(grant -> RoleGrant.parse(grant).orElseThrow()).toList();
    return Identity.user("jane", roleGrants, false, 0).clustersWithAnyRole(roles);
  }

  private static DomainEvent event(String stream) {
    return new DomainEvent(
        new UUID(0, 1), stream, "x", Instant.EPOCH, Actor.user("ann"), null, "", Map.of());
  }
}
