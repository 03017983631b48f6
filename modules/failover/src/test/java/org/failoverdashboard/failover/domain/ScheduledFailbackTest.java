package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.WriteStatus;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Test;

/** The primary stands in us; the policy prefers eu, then uk, and between 02:00 and 04:00. */
class ScheduledFailbackTest {
  private static final Instant EVENING = Instant.parse("2026-12-21T20:00:00Z");
  private static final long LONG = Duration.ofHours(1).toNanos();

  private final Node remoteNode = node("away", "us", 1);
  private final Node nearbyNode = node("near", "uk", 2);
  private final Node homeNode = node("home", "eu", 3);
  private Node primary = remoteNode;
  private String otherDomains = "automatic";
  private String hours = "02:00-04:00";
  private Set<String> closedRegions = Set.of();
  private long healthyDuration = LONG;

  @Test
  void schedulesFailbackForNextWindow() {
    ScheduledFailback failback = failbackAt(EVENING).orElseThrow();

    assertThat(failback.request().target()).isEqualTo("home");
    assertThat(failback.request().at())
        .as("not all at once")
        .isAfter("2026-12-22T02:00:00Z")
        .isBefore("2026-12-22T03:00:00Z");
    assertThat(failback.request().at().plus(failback.request().window()))
        .isEqualTo("2026-12-22T04:00:00Z");
    assertThat(failbackAt(EVENING.plusSeconds(60)).orElseThrow()).isEqualTo(failback);
  }

  @Test
  void schedulesFailbackInRemainderOfOpenWindowWithSameKey() {
    ScheduledFailback failback = failbackAt(Instant.parse("2026-12-22T03:00:00Z")).orElseThrow();

    assertThat(ScheduledFailback.wants(cluster(), failback.request().target())).isTrue();
    assertThat(ScheduledFailback.wants(cluster(), "away")).isFalse();

    assertThat(failback.request().at()).isEqualTo("2026-12-22T03:00:10Z");
    assertThat(failback.request().window()).isEqualTo(Duration.ofMinutes(60).minusSeconds(10));
    assertThat(failback.key()).isEqualTo(failbackAt(EVENING).orElseThrow().key());
    assertThat(failbackAt(Instant.parse("2026-12-22T03:59:00Z"))).as("too late").isEmpty();
  }

  @Test
  void schedulesNoFailbackThatNeedsApproval() {
    otherDomains = "manual";
    assertThat(failbackAt(EVENING)).isEmpty();
    assertThat(ScheduledFailback.wants(cluster(), "home")).isFalse();
  }

  @Test
  void schedulesNoFailbackToRecentlyRecoveredRegion() {
    healthyDuration = Duration.ofMinutes(9).toNanos();

    assertThat(failbackAt(EVENING)).isEmpty();
  }

  @Test
  void failsBackToNextRegionWhenPreferredRegionIsClosed() {
    closedRegions = Set.of("eu");

    assertThat(failbackAt(EVENING).orElseThrow().request().target()).isEqualTo("near");
  }

  @Test
  void schedulesNoFailbackWithoutMorePreferredRegion() {
    primary = homeNode;
    assertThat(failbackAt(EVENING)).isEmpty();

    primary = remoteNode;
    hours = "ask";
    assertThat(failbackAt(EVENING)).isEmpty();
  }

  private Optional<ScheduledFailback> failbackAt(Instant now) {
    Cluster cluster = cluster();
    return ScheduledFailback.of(
        new ClusterObservations(
            cluster,
            cluster.nodes().stream()
                .map(node -> streamingObservations(node, LONG - healthyDuration))
                .toList()),
        closedRegions,
        now,
        LONG);
  }

  private Cluster cluster() {
    Policy policy =
        Policy.FASTEST
            .with(PolicyField.REGION_ORDER, List.of("eu", "uk"))
            .with(PolicyField.HOME, hours)
            .with(PolicyField.OTHER_DOMAINS, otherDomains);
    return Clusters.orders(new UUID(0, 9), List.of(remoteNode, nearbyNode, homeNode))
        .with(policy)
        .withTerm(1, primary.id());
  }

  private static NodeObservations streamingObservations(Node node, long streamingSince) {
    return new NodeObservations(
        node,
        null,
        null,
        null,
        null,
        null,
        WriteStatus.UNKNOWN,
        null,
        null,
        null,
        streamingSince,
        null);
  }

  private static Node node(String name, String region, int number) {
    return NodeFixtures.node(new UUID(0, number), name, region, new HostPort(name, 5432));
  }
}
