package org.failoverdashboard.core.supervise.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a switchover to the standby cluster, and when they are not taken. */
class ClusterSwitchoverRunnerTest extends TwoClusters {
  @Test
  void demotesMainClusterBeforePromotingStandbyCluster() throws InterruptedException {
    execute(null);

    assertThat(patches)
        .containsExactly(REPOINT_PATCH, DEMOTE_PATCH, PROMOTE_PATCH, RELEASE_SLOT_PATCH);
    assertThat(fixture.repository.log)
        .containsSubsequence(
            "intend AIMED", "intend DEMOTED", "intend PROMOTED", "carry out cluster-switchover");
    assertThat(fixture.repository.log).containsSubsequence("intend PROMOTED", "withdraw");
    assertThat(fixture.repository.openIncidents).isEmpty();
    assertThat(fixture.eventTypes())
        .containsExactly(
            "incident.ordered",
            "incident.quiesced",
            "incident.writable",
            "incident.streaming_again");
  }

  @Test
  void rollsBackWhenTheStandbyClusterLacksWal() throws InterruptedException {
    walReceived = false;

    execute(null);

    assertThat(patches)
        .containsExactly(REPOINT_PATCH, DEMOTE_PATCH, RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
    assertThat(fixture.repository.log).contains("intend BACK", "refuse cluster-switchover");
    assertThat(fixture.events.getLast().type()).isEqualTo("incident.restored");
    assertThat(fixture.events.getLast().reason())
        .contains("did not receive all acknowledged commits");
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  /** The leader that recorded the step crashed before it sent the request to Patroni. */
  @ParameterizedTest
  @EnumSource(Step.class)
  void nextLeaderResumesAtTheRecordedStep(Step recordedStep) throws InterruptedException {
    if (recordedStep != Step.AIMED) {
      west.streams("delta", 1000, 1, "alpha");
    }
    if (recordedStep == Step.PROMOTED || recordedStep == Step.BACK) {
      fixture.testCluster.receivesNothing("alpha", 1000);
    }

    execute(recordedStep);

    List<String> allPatches =
        List.of(REPOINT_PATCH, DEMOTE_PATCH, PROMOTE_PATCH, RELEASE_SLOT_PATCH);
    assertThat(patches)
        .isEqualTo(
            recordedStep == Step.BACK
                ? List.of(RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH)
                : allPatches.subList(recordedStep.ordinal(), allPatches.size()));
    assertThat(fixture.repository.log.getFirst()).isEqualTo("intend " + recordedStep);
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  /** All instances were down for a long time, so users no longer expect the switchover. */
  @ParameterizedTest
  @EnumSource(
      value = Step.class,
      names = {"AIMED", "DEMOTED"})
  void rollsBackAStaleSwitchover(Step recordedStep) throws InterruptedException {
    overdue = true;
    fixture.testCluster.receivesNothing("alpha", 1000);

    execute(recordedStep);

    assertThat(patches).containsExactly(RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
  }

  /** An operator has made it the main cluster again in the meantime. */
  @Test
  void doesNotPromoteStandbyClusterWhilePrimaryExists() throws InterruptedException {
    execute(Step.PROMOTED);

    assertThat(patches).isEmpty();
    assertThat(fixture.repository.log).contains("refuse cluster-switchover");
    assertThat(fixture.eventTypes()).contains("incident.blocked");
    assertThat(fixture.events.getLast().reason()).isEqualTo("alpha unexpectedly accepts writes");
    assertThat(fixture.repository.openIncidents).as("an operator must resolve it").hasSize(1);
  }

  /** The main cluster's region was unavailable, and an operator promoted the standby cluster. */
  @ParameterizedTest
  @EnumSource(
      value = Step.class,
      names = {"AIMED", "DEMOTED", "BACK"})
  void doesNotDemoteManuallyPromotedCluster(Step recordedStep) throws InterruptedException {
    fixture.testCluster.refuses("alpha");
    west.writes("delta", 1200, 2);

    execute(recordedStep);

    assertThat(patches).isEmpty();
    assertThat(fixture.eventTypes()).contains("incident.blocked");
  }

  /**
   * A paused Patroni promotes no node, and the switchover cannot be rolled back once that step is
   * recorded.
   */
  @Test
  void doesNotPromoteStandbyClusterWhilePatroniIsPaused() throws InterruptedException {
    paused = true;
    west.streams("delta", 1000, 1, "alpha");

    execute(Step.DEMOTED);

    assertThat(patches).containsExactly(DEMOTE_PATCH, RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
  }

  @Test
  void sendsNoPatchAfterLosingLeadership() throws InterruptedException {
    fixture.repository.afterRecord = () -> fixture.repository.leaderToken = 2;

    execute(null);

    assertThat(patches).isEmpty();
    assertThat(fixture.repository.openIncidents).as("the next leader ends the incident").hasSize(1);
  }

  /** This instance was suspended between recording the intent and sending the request. */
  @Test
  void recordsStepIntentAgainWhenStale() throws InterruptedException {
    Map<Integer, Runnable> oneTimeActions =
        new HashMap<>(Map.of(2, () -> fixture.advance(StepTimeouts.DEFAULT.intent())));
    fixture.repository.afterRecord =
        () -> {
          Runnable now = oneTimeActions.remove(fixture.repository.log.size());
          if (now != null) {
            now.run();
          }
        };

    execute(null);

    assertThat(patches)
        .containsExactly(REPOINT_PATCH, DEMOTE_PATCH, PROMOTE_PATCH, RELEASE_SLOT_PATCH);
    assertThat(fixture.repository.log).startsWith("intend AIMED", "intend AIMED", "intend AIMED");
  }

  @Test
  void switchoverWaitsUntilAllNodesAreProbed() throws InterruptedException {
    west.withNode("epsilon");

    execute(null);

    assertThat(patches).isEmpty();
    assertThat(fixture.repository.log).as("it is offered again").isEmpty();
  }

  @Test
  void recordsARefusalWithItsReason() throws InterruptedException {
    paused = true;

    execute(null);

    assertThat(patches).isEmpty();
    assertThat(fixture.repository.log).containsExactly("refuse cluster-switchover");
    assertThat(payloadOf("operation.refused")).containsEntry("rule", "cluster-switchover");
    assertThat(fixture.events.getLast().reason()).contains("is paused");
  }

  @Test
  void switchoverIsRefusedWhenFormerLeaderWasRemoved() throws InterruptedException {
    fixture.testCluster =
        new TestCluster().withoutNodes("alpha", "gamma").withPrimary("beta").writes("beta", 1000);

    execute(Step.DEMOTED);

    assertThat(patches).isEmpty();
    assertThat(fixture.repository.log).containsExactly("refuse cluster-switchover");
  }

  @Test
  void doesNotResumeSwitchoverIfResumptionCannotBeRecorded() throws InterruptedException {
    fixture.repository.clusterChanged = true;

    execute(Step.PROMOTED);

    assertThat(fixture.events).isEmpty();
  }

  /** The promoted node may have acknowledged commits that alpha never had. */
  @ParameterizedTest
  @ValueSource(strings = {REPOINT_PATCH, DEMOTE_PATCH})
  void rollsBackSwitchoverWhenAnotherNodeWasPromoted(String last) throws InterruptedException {
    patchActions.put(
        last,
        () -> {
          mainLeader = "beta";
          fixture.testCluster.streams("beta", 1050, 2, "delta");
        });

    execute(null);

    assertThat(patches).endsWith(last, RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
  }

  @Test
  void switchoverContinuesWhenReplicaBecomesStandbyLeader() throws InterruptedException {
    patchActions.put(
        DEMOTE_PATCH,
        () -> {
          mainLeader = "beta";
          fixture.testCluster.receivesNothing("beta", 1100);
        });

    execute(null);

    assertThat(patches)
        .containsExactly(REPOINT_PATCH, DEMOTE_PATCH, PROMOTE_PATCH, RELEASE_SLOT_PATCH);
  }

  @Test
  void rollsBackWhenTheNewStandbyLeaderCannotBeProbed() throws InterruptedException {
    patchActions.put(
        DEMOTE_PATCH,
        () -> {
          mainLeader = "beta";
          fixture.testCluster.refuses("beta");
        });

    execute(null);

    assertThat(patches)
        .containsExactly(REPOINT_PATCH, DEMOTE_PATCH, RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
  }

  @Test
  void rollsBackWhenANodeHasMoreWalThanTheFormerPrimary() throws InterruptedException {
    patchActions.put(
        DEMOTE_PATCH,
        () -> {
          mainLeader = "beta";
          fixture.testCluster.receivesNothing("gamma", 1101);
        });

    execute(null);

    assertThat(patches)
        .containsExactly(REPOINT_PATCH, DEMOTE_PATCH, RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
  }

  @Test
  void doesNotDemoteClusterWhilePatroniPromotesAnotherNode() throws InterruptedException {
    mainLeader = "beta";

    execute(Step.DEMOTED);

    assertThat(patches).containsExactly(RESTORE_MAIN_PATCH, RESTORE_CONFIG_PATCH);
    assertThat(fixture.events.getLast().reason()).contains("Patroni changed the primary");
  }

  @Test
  void listsTheNewLeaderAsTheFirstUpstream() throws InterruptedException {
    west.withNode("epsilon")
        .inventoryOrder("epsilon", "delta")
        .streams("epsilon", 1000, 1, "delta");

    execute(null);

    assertThat(patches).contains(DEMOTE_TWO_HOSTS_PATCH);
  }
}
