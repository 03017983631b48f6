package org.failoverdashboard.core.supervise.operations;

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
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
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
  private static final String DEMOTION_PATCH =
      "east {replica={primary=west, promotionToken=null, source=west}}";
  private static final String PROMOTION_PATCH = "west {replica={primary=west, promotionToken=T}}";
  private static final String ROLLBACK_PATCH = "east {replica={primary=east, promotionToken=null}}";

  private final Map<String, String> primaries =
      new HashMap<>(Map.of("east", "east", "west", "east"));
  private @Nullable DemotionToken token;
  private @Nullable String westBlocker;
  private boolean demoting;
  private boolean rejectsPatches;

  private static String name(Cluster cluster) {
    return cluster.node("delta").isPresent() ? "west" : "east";
  }

  @Override
  public FailoverManager manager(ClusterId cluster) {
    return FailoverManager.CLOUDNATIVEPG;
  }

  @Override
  public ManagerStatus status(Cluster cluster) {
    boolean isEast = name(cluster).equals("east");
    ReplicaTopology topology =
        new ReplicaTopology(
            "1",
            name(cluster),
            primaries.getOrDefault(name(cluster), ""),
            List.of("east", "west"),
            isEast && demoting,
            isEast ? token : null,
            isEast ? null : westBlocker);
    Member leader =
        new Member(
            isEast ? "alpha" : "delta",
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
    if (rejectsPatches) {
      return new ManagerResponse(false, false, "denied by a policy");
    }
    patches.add(patch);
    switch (patch) {
      case DEMOTION_PATCH -> demote();
      case PROMOTION_PATCH -> {
        primaries.put("west", "west");
        west.writes("delta", 1100, 2);
        fixture.testCluster.withPrimary(null).streams("alpha", 1100, 2, "delta");
      }
      case ROLLBACK_PATCH -> {
        primaries.put("east", "east");
        fixture.testCluster.writes("alpha", 1100, 2);
      }
      default -> throw new AssertionError(patch);
    }
    patchActions.getOrDefault(patch, () -> {}).run();
    return new ManagerResponse(!rejectedPatches.containsKey(patch), true, "timeout");
  }

  private void demote() {
    primaries.put("east", "west");
    fixture.testCluster.receivesNothing("alpha", 1100);
    west.streams("delta", walReceived ? 1100 : 1000, 1, "vip");
    token =
        new DemotionToken(
            "T",
            west.observations().nodes().getFirst().current().orElseThrow().systemIdentifier(),
            1,
            new Lsn(1000));
  }

  @Test
  void doesNotRepeatPatchesThatWereAppliedDespiteATimeout() throws InterruptedException {
    rejectedPatches.putAll(Map.of(DEMOTION_PATCH, List.of(), PROMOTION_PATCH, List.of()));
    execute(null);
    assertThat(patches).containsExactly(DEMOTION_PATCH, PROMOTION_PATCH);
    assertThat(fixture.repository.log)
        .containsSubsequence(
            "intend DEMOTED", "intend PROMOTED", "withdraw", "carry out cluster-switchover");
  }

  @ParameterizedTest
  @EnumSource(names = {"DEMOTED", "PROMOTED", "BACK"})
  void switchoverResumesAtRecordedStep(Step step) throws InterruptedException {
    demote();
    execute(step);
    assertThat(patches).containsExactly(step == Step.BACK ? ROLLBACK_PATCH : PROMOTION_PATCH);
  }

  @Test
  void rollsBackWhenShutdownCheckpointIsMissing() throws InterruptedException {
    walReceived = false;
    execute(null);
    assertThat(patches).containsExactly(DEMOTION_PATCH, ROLLBACK_PATCH);
  }

  @Test
  void rollsBackIfTheSuccessorCanNoLongerBePatched() throws InterruptedException {
    patchActions.put(DEMOTION_PATCH, () -> westBlocker = "403");
    execute(null);
    assertThat(patches).containsExactly(DEMOTION_PATCH, ROLLBACK_PATCH);
  }

  @Test
  void neitherPromotesNorRollsBackDuringTheDemotion() throws InterruptedException {
    patchActions.put(
        DEMOTION_PATCH,
        () -> {
          token = null;
          demoting = true;
        });
    execute(null);
    assertThat(patches).containsExactly(DEMOTION_PATCH);
    assertThat(fixture.eventTypes()).contains("incident.blocked");
  }

  @Test
  void doesNotPromoteAfterTheDemotionWasReverted() throws InterruptedException {
    demote();
    primaries.put("east", "east");
    execute(Step.PROMOTED);
    assertThat(patches).isEmpty();
  }

  @Test
  void reportsWhyTheDemotionWasRejected() throws InterruptedException {
    rejectsPatches = true;
    execute(null);
    assertThat(fixture.events.getLast().reason()).contains("denied by a policy");
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"east", "west"})
  void unpublishesPrimaryOnlyAfterManualHandover(String primaryCluster)
      throws InterruptedException {
    primaries.put("east", primaryCluster);
    fixture.testCluster.streams("alpha", 1100, 2, "west-rw");
    ClusterObservations other = west.writes("delta", 1100, 2).observations();
    Cluster westCluster =
        new Cluster(
            new ClusterId(new UUID(0, 2)),
            "west",
            Policy.DEFAULT,
            other.cluster().nodes(),
            1,
            null,
            false,
            1);
    fixture.fleet.add(
        new ClusterObserved(
            new ClusterObservations(westCluster, other.nodes()), fixture.observed().diagnosis()));

    fixture.supervisor(context()).evaluate();

    assertThat(fixture.repository.log.contains("withdraw"))
        .isEqualTo(primaryCluster.equals("west"));
  }

  @Test
  void refusesSwitchoverWithStaleDemotionToken() throws InterruptedException {
    token = new DemotionToken("old", "1", 1, Lsn.ZERO);
    execute(null);
    assertThat(fixture.repository.log).containsExactly("refuse cluster-switchover");
  }

  @Test
  void refusesSwitchoverToReplicaOfAnotherCluster() throws InterruptedException {
    primaries.put("west", "north");
    execute(null);
    assertThat(fixture.repository.log).containsExactly("refuse cluster-switchover");
  }
}
