package org.failoverdashboard.core.supervise.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.api.PatroniCluster.Member;
import org.failoverdashboard.core.api.ReplicaTopology;
import org.failoverdashboard.core.api.ReplicaTopology.DemotionToken;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

  private static String name(Cluster cluster) {
    return cluster.node("delta").isPresent() ? "west" : "east";
  }

  @Override
  public FailoverManager manager(ClusterId cluster) {
    return FailoverManager.CLOUDNATIVEPG;
  }

  @Override
  public PatroniCluster status(Cluster cluster) {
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
    return new PatroniCluster(
        false, List.of(leader), null, null, FailoverManager.CLOUDNATIVEPG, topology);
  }

  @Override
  public PatroniResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, Object> config) {
    String patch = name(cluster) + " " + config.get("spec");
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
    return new PatroniResponse(!notTaken.containsKey(patch), true, "timeout");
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
