package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.WriteStatus;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Test;

/** The primary stands in us; the policy prefers eu, then uk, and between 02:00 and 04:00. */
class ScheduledFailbackTest {
  private static final Instant EVENING = Instant.parse("2026-12-21T20:00:00Z");
  private static final long LONG = Duration.ofHours(1).toNanos();

  private final Node away = node("away", "us", 1);
  private final Node near = node("near", "uk", 2);
  private final Node home = node("home", "eu", 3);
  private Node primary = away;
  private String hours = "02:00-04:00";
  private Set<String> closed = Set.of();
  private long wellFor = LONG;

  @Test
  void schedulesForTheNextWindow() {
    ScheduledFailback found = at(EVENING).orElseThrow();

    assertThat(found.request().target()).isEqualTo("home");
    assertThat(found.request().at())
        .as("not all at once")
        .isAfter("2026-12-22T02:00:00Z")
        .isBefore("2026-12-22T03:00:00Z");
    assertThat(found.request().at().plus(found.request().window()))
        .isEqualTo("2026-12-22T04:00:00Z");
    assertThat(at(EVENING.plusSeconds(60)).orElseThrow()).isEqualTo(found);
  }

  @Test
  void usesTheRestOfAnOpenWindowWithTheSameKey() {
    ScheduledFailback found = at(Instant.parse("2026-12-22T03:00:00Z")).orElseThrow();

    assertThat(ScheduledFailback.wants(cluster(), found.request().target())).isTrue();
    assertThat(ScheduledFailback.wants(cluster(), "away")).isFalse();

    assertThat(found.request().at()).isEqualTo("2026-12-22T03:00:10Z");
    assertThat(found.request().window()).isEqualTo(Duration.ofMinutes(60).minusSeconds(10));
    assertThat(found.key()).isEqualTo(at(EVENING).orElseThrow().key());
    assertThat(at(Instant.parse("2026-12-22T03:59:00Z"))).as("too late").isEmpty();
  }

  @Test
  void skipsARecentlyRecoveredRegion() {
    wellFor = Duration.ofMinutes(9).toNanos();

    assertThat(at(EVENING)).isEmpty();
  }

  @Test
  void usesTheNextRegionWhenThePreferredOneIsClosed() {
    closed = Set.of("eu");

    assertThat(at(EVENING).orElseThrow().request().target()).isEqualTo("near");
  }

  @Test
  void schedulesNothingWithoutABetterRegion() {
    primary = home;
    assertThat(at(EVENING)).isEmpty();

    primary = away;
    hours = "ask";
    assertThat(at(EVENING)).isEmpty();
  }

  private Optional<ScheduledFailback> at(Instant now) {
    Cluster cluster = cluster();
    return ScheduledFailback.of(
        new ClusterObservations(
            cluster, cluster.nodes().stream().map(node -> streams(node, LONG - wellFor)).toList()),
        closed,
        now,
        LONG);
  }

  private Cluster cluster() {
    Policy policy =
        Policy.FASTEST
            .with(PolicyField.REGION_ORDER, List.of("eu", "uk"))
            .with(PolicyField.HOME, hours);
    return new Cluster(
        new ClusterId(new UUID(0, 9)),
        "orders",
        policy,
        List.of(away, near, home),
        1,
        primary.id(),
        false,
        0);
  }

  private static NodeObservations streams(Node node, long since) {
    return new NodeObservations(
        node, null, null, null, null, null, WriteStatus.UNKNOWN, null, null, null, since, null);
  }

  private static Node node(String name, String region, int number) {
    return NodeFixtures.node(new UUID(0, number), name, region, new HostPort(name, 5432));
  }
}
