package org.failoverdashboard.core.supervise.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.api.ReplicaTopology;
import org.failoverdashboard.core.api.ReplicaTopology.DemotionToken;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CloudNativePgSwitchoverStepsTest extends TwoClusters {
  private static final String DEMOTION =
      "east {replica={primary=west, promotionToken=null, source=west}}";
  private static final String PROMOTION = "west {replica={primary=west, promotionToken=T}}";
  private static final String ROLLBACK = "east {replica={primary=east, promotionToken=null}}";

  private final Map<String, String> primaries =
      new HashMap<>(Map.of("east", "east", "west", "east"));
  private @Nullable DemotionToken token;
  private @Nullable String westBlocker;
  private boolean demoting;
  private boolean rejects;

  private static String name(Cluster cluster) {
    return cluster.node("delta").isPresent() ? "west" : "east";
  }

  @Override
  public FailoverManager manager(ClusterId cluster) {
    return FailoverManager.CLOUDNATIVEPG;
  }

  @Override
  public ManagerStatus status(Cluster cluster) {
    boolean east = name(cluster).equals("east");
    ReplicaTopology topology =
        new ReplicaTopology(
            "1",
            name(cluster),
            primaries.getOrDefault(name(cluster), ""),
            List.of("east", "west"),
            east && demoting,
            east ? token : null,
            east ? null : westBlocker);
    Member leader =
        new Member(
            east ? "alpha" : "delta",
            topology.isPrimary() ? "leader" : "standby_leader",
            "running",
            null,
            false);
    return new ManagerStatus(
        false, List.of(leader), null, null, FailoverManager.CLOUDNATIVEPG, topology);
  }

  @Override
  public ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, Object> config) {
    String patch = name(cluster) + " " + config.get("spec");
    if (rejects) {
      return new ManagerResponse(false, false, "denied by a policy");
    }
    told.add(patch);
    switch (patch) {
      case DEMOTION -> demote();
      case PROMOTION -> {
        primaries.put("west", "west");
        west.writes("delta", 1100, 2);
        room.seen.published(null).streams("alpha", 1100, 2, "delta");
      }
      case ROLLBACK -> {
        primaries.put("east", "east");
        room.seen.writes("alpha", 1100, 2);
      }
      default -> throw new AssertionError(patch);
    }
    upon.getOrDefault(patch, () -> {}).run();
    return new ManagerResponse(!notTaken.containsKey(patch), true, "timeout");
  }

  private void demote() {
    primaries.put("east", "west");
    room.seen.receivesNothing("alpha", 1100);
    west.streams("delta", received ? 1100 : 1000, 1, "vip");
    token =
        new DemotionToken(
            "T",
            west.observations().nodes().getFirst().current().orElseThrow().systemIdentifier(),
            1,
            new Lsn(1000));
  }

  @Test
  void doesNotRepeatPatchesThatWereAppliedDespiteATimeout() throws InterruptedException {
    notTaken.putAll(Map.of(DEMOTION, List.of(), PROMOTION, List.of()));
    carryOut(null);
    assertThat(told).containsExactly(DEMOTION, PROMOTION);
    assertThat(room.records.log)
        .containsSubsequence(
            "intend DEMOTED", "intend PROMOTED", "withdraw", "carry out cluster-switchover");
  }

  @ParameterizedTest
  @EnumSource(names = {"DEMOTED", "PROMOTED", "BACK"})
  void resumesAtTheRecordedStep(Step step) throws InterruptedException {
    demote();
    carryOut(step);
    assertThat(told).containsExactly(step == Step.BACK ? ROLLBACK : PROMOTION);
  }

  @Test
  void rollsBackWithoutTheShutdownCheckpoint() throws InterruptedException {
    received = false;
    carryOut(null);
    assertThat(told).containsExactly(DEMOTION, ROLLBACK);
  }

  @Test
  void rollsBackIfTheSuccessorCanNoLongerBePatched() throws InterruptedException {
    upon.put(DEMOTION, () -> westBlocker = "403");
    carryOut(null);
    assertThat(told).containsExactly(DEMOTION, ROLLBACK);
  }

  @Test
  void neitherPromotesNorRollsBackDuringTheDemotion() throws InterruptedException {
    upon.put(
        DEMOTION,
        () -> {
          token = null;
          demoting = true;
        });
    carryOut(null);
    assertThat(told).containsExactly(DEMOTION);
    assertThat(room.eventTypes()).contains("incident.blocked");
  }

  @Test
  void doesNotPromoteAfterTheDemotionWasReverted() throws InterruptedException {
    demote();
    primaries.put("east", "east");
    carryOut(Step.PROMOTED);
    assertThat(told).isEmpty();
  }

  @Test
  void reportsWhyTheDemotionWasRejected() throws InterruptedException {
    rejects = true;
    carryOut(null);
    assertThat(room.events.getLast().reason()).contains("denied by a policy");
    assertThat(room.records.open).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"east", "west"})
  void withdrawsThePrimaryOnlyAfterAManualHandover(String primaryCluster)
      throws InterruptedException {
    primaries.put("east", primaryCluster);
    room.seen.streams("alpha", 1100, 2, "west-rw");
    ClusterObservations other = west.writes("delta", 1100, 2).observations();
    Cluster named =
        new Cluster(
            new ClusterId(new UUID(0, 2)),
            "west",
            Policy.DEFAULT,
            other.cluster().nodes(),
            1,
            null,
            false,
            1);
    room.fleet.add(
        new ClusterObserved(
            new ClusterObservations(named, other.nodes()), room.observed().diagnosis()));

    room.supervisor(context()).evaluate();

    assertThat(room.records.log.contains("withdraw")).isEqualTo(primaryCluster.equals("west"));
  }

  @Test
  void refusesAStaleToken() throws InterruptedException {
    token = new DemotionToken("old", "1", 1, Lsn.ZERO);
    carryOut(null);
    assertThat(room.records.log).containsExactly("refuse cluster-switchover");
  }

  @Test
  void refusesAReplicaOfAnotherCluster() throws InterruptedException {
    primaries.put("west", "north");
    carryOut(null);
    assertThat(room.records.log).containsExactly("refuse cluster-switchover");
  }
}
