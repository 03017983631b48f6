package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.junit.jupiter.api.Test;

class SnapshotPayloadTest {
  @Test
  void roundTripPreservesSnapshotAndDecision() {
    snapshots()
        .forEach(snapshot -> {
          DecisionSnapshot restored = SnapshotPayload.read(SnapshotPayload.of(snapshot));

          assertThat(restored).isEqualTo(snapshot);
          assertThat(RuleTable.decide(restored)).isEqualTo(RuleTable.decide(snapshot));
          assertThat(RuleTable.decide(restored.ifPrimaryDied()))
              .isEqualTo(RuleTable.decide(snapshot.ifPrimaryDied()));
        });
  }

  @Test
  void restoredSnapshotReusesLatestObservationAsLastSuccessful() {
    DecisionSnapshot restored =
        SnapshotPayload.read(SnapshotPayload.of(TestCluster.deadPrimary().snapshot()));

    assertThat(restored.observations().others())
        .isNotEmpty()
        .allMatch(node -> node.lastAnswer() == node.latest());
    assertThat(restored.observations().primary().flatMap(NodeObservations::lastKnown)).isPresent();
  }

  @Test
  void payloadContainsOnlyJsonTypes() {
    assertJsonCompatible(SnapshotPayload.of(TestCluster.deadPrimary().snapshot()));
  }

  @Test
  void toleratesMissingFieldsAndRejectsInvalidPayload() {
    Map<String, Object> payload =
        new HashMap<>(SnapshotPayload.of(TestCluster.deadPrimary().snapshot()));
    payload.remove("votes");
    assertThat(SnapshotPayload.read(payload).votes()).isEmpty();

    payload.put("diagnosis", Map.of("kind", "SPLENDID", "evidence", "so they say"));
    assertThatThrownBy(() -> SnapshotPayload.read(payload))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("SPLENDID");
    assertThatThrownBy(() -> SnapshotPayload.read(Map.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static Stream<DecisionSnapshot> snapshots() {
    Suspension suspension = new Suspension(Actor.user("ann"), Instant.EPOCH, "new kernel");
    return Stream.of(
            TestCluster.healthy(),
            TestCluster.deadPrimary(),
            TestCluster.deadPrimary()
                .maxLossBytes(1 << 20)
                .regionOrder("region-gamma", "region-beta"),
            TestCluster.deadPrimary().paused(suspension).maintenance("beta", suspension),
            TestCluster.deadPrimary().votes(new InstanceVote("other", Diagnosis.Kind.HEALTHY)),
            TestCluster.deadPrimary().failoverRequestedTo("beta", "cool-down", "loss-not-allowed"),
            TestCluster.healthy().withHistory("alpha", 3, "1\t0/3000\tx\n2\t0/5000\ty\n"),
            TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT),
            TestCluster.healthy().withPrimary(null),
            new TestCluster())
        .map(TestCluster::snapshot);
  }

  private static void assertJsonCompatible(Object value) {
    if (value instanceof Map<?, ?> map) {
      map.values().forEach(SnapshotPayloadTest::assertJsonCompatible);
    } else if (value instanceof List<?> list) {
      list.forEach(SnapshotPayloadTest::assertJsonCompatible);
    } else {
      assertThat(value).isInstanceOfAny(String.class, Number.class, Boolean.class);
    }
  }
}
