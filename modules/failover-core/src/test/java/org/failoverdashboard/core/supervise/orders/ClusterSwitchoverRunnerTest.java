package org.failoverdashboard.core.supervise.orders;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.orders.ClusterSwitchover.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a switchover to the standby cluster, and when they are not taken. */
class ClusterSwitchoverRunnerTest extends TwoClusters {
  @Test
  void demotesBeforePromoting() throws InterruptedException {
    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, PROMOTE, RELEASE);
    assertThat(room.records.log)
        .containsSubsequence(
            "intend AIMED", "intend DEMOTED", "intend PROMOTED", "carry out cluster-switchover");
    assertThat(room.records.log).containsSubsequence("intend PROMOTED", "withdraw");
    assertThat(room.records.open).isEmpty();
    assertThat(room.eventTypes())
        .containsExactly(
            "incident.ordered",
            "incident.quiesced",
            "incident.writable",
            "incident.streaming_again");
  }

  @Test
  void rollsBackWhenTheStandbyClusterLacksWal() throws InterruptedException {
    received = false;

    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, BACK, AS_BEFORE);
    assertThat(room.records.log).contains("intend BACK", "refuse cluster-switchover");
    assertThat(room.events.getLast().type()).isEqualTo("incident.restored");
    assertThat(room.events.getLast().reason()).contains("did not receive all acknowledged commits");
    assertThat(room.records.open).isEmpty();
  }

  /** Whoever recorded the step died before Patroni was told. */
  @ParameterizedTest
  @EnumSource(Step.class)
  void nextLeaderResumesAtTheRecordedStep(Step recorded) throws InterruptedException {
    if (recorded != Step.AIMED) {
      west.streams("delta", 1000, 1, "alpha");
    }
    if (recorded == Step.PROMOTED || recorded == Step.BACK) {
      room.seen.receivesNothing("alpha", 1000);
    }

    carryOut(recorded);

    List<String> all = List.of(AIM, DEMOTE, PROMOTE, RELEASE);
    assertThat(told)
        .isEqualTo(
            recorded == Step.BACK
                ? List.of(BACK, AS_BEFORE)
                : all.subList(recorded.ordinal(), all.size()));
    assertThat(room.records.log.getFirst()).isEqualTo("intend " + recorded);
    assertThat(room.records.open).isEmpty();
  }

  /** Every observer was away over the weekend, and nobody expects it any more. */
  @ParameterizedTest
  @EnumSource(
      value = Step.class,
      names = {"AIMED", "DEMOTED"})
  void rollsBackAStaleSwitchover(Step recorded) throws InterruptedException {
    late = true;
    room.seen.receivesNothing("alpha", 1000);

    carryOut(recorded);

    assertThat(told).containsExactly(BACK, AS_BEFORE);
  }

  /** Somebody made it the main cluster again meanwhile. */
  @Test
  void doesNotPromoteWhileAPrimaryExists() throws InterruptedException {
    carryOut(Step.PROMOTED);

    assertThat(told).isEmpty();
    assertThat(room.records.log).contains("refuse cluster-switchover");
    assertThat(room.eventTypes()).contains("incident.blocked");
    assertThat(room.events.getLast().reason()).isEqualTo("alpha unexpectedly accepts writes");
    assertThat(room.records.open).as("somebody has to see to it").hasSize(1);
  }

  /** The region was away with the main cluster, and people helped themselves. */
  @ParameterizedTest
  @EnumSource(
      value = Step.class,
      names = {"AIMED", "DEMOTED", "BACK"})
  void keepsAManuallyPromotedCluster(Step recorded) throws InterruptedException {
    room.seen.refuses("alpha");
    west.writes("delta", 1200, 2);

    carryOut(recorded);

    assertThat(told).isEmpty();
    assertThat(room.eventTypes()).contains("incident.blocked");
  }

  /** A paused Patroni promotes nobody, and after that record there is no way back. */
  @Test
  void doesNotPromoteWhilePatroniIsPaused() throws InterruptedException {
    paused = true;
    west.streams("delta", 1000, 1, "alpha");

    carryOut(Step.DEMOTED);

    assertThat(told).containsExactly(DEMOTE, BACK, AS_BEFORE);
  }

  @Test
  void sendsNothingAfterLosingLeadership() throws InterruptedException {
    room.records.afterRecord = () -> room.records.leads = 2;

    carryOut(null);

    assertThat(told).isEmpty();
    assertThat(room.records.open).as("whoever leads next ends the incident").hasSize(1);
  }

  /** This observer stood still between the record and the request. */
  @Test
  void renewsAStaleIntent() throws InterruptedException {
    Map<Integer, Runnable> once =
        new HashMap<>(Map.of(2, () -> room.advance(StepTimeouts.DEFAULT.intent())));
    room.records.afterRecord =
        () -> {
          Runnable now = once.remove(room.records.log.size());
          if (now != null) {
            now.run();
          }
        };

    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, PROMOTE, RELEASE);
    assertThat(room.records.log).startsWith("intend AIMED", "intend AIMED", "intend AIMED");
  }

  @Test
  void waitsUntilAllNodesAreProbed() throws InterruptedException {
    west.joined("epsilon");

    carryOut(null);

    assertThat(told).isEmpty();
    assertThat(room.records.log).as("it is offered again").isEmpty();
  }

  @Test
  void recordsARefusalWithItsReason() throws InterruptedException {
    paused = true;

    carryOut(null);

    assertThat(told).isEmpty();
    assertThat(room.records.log).containsExactly("refuse cluster-switchover");
    assertThat(payloadOf("operation.refused")).containsEntry("rule", "cluster-switchover");
    assertThat(room.events.getLast().reason()).contains("is paused");
  }

  @Test
  void endsWhenTheFormerLeaderWasRemoved() throws InterruptedException {
    room.seen = new TestCluster().without("alpha", "gamma").published("beta").writes("beta", 1000);

    carryOut(Step.DEMOTED);

    assertThat(told).isEmpty();
    assertThat(room.records.log).containsExactly("refuse cluster-switchover");
  }

  @Test
  void doesNothingIfResumptionCannotBeRecorded() throws InterruptedException {
    room.records.changed = true;

    carryOut(Step.PROMOTED);

    assertThat(room.events).isEmpty();
  }

  /** The promoted node may have acknowledged commits that alpha never had. */
  @ParameterizedTest
  @ValueSource(strings = {AIM, DEMOTE})
  void stopsWhenAnotherNodeWasPromoted(String last) throws InterruptedException {
    upon.put(
        last,
        () -> {
          mainLeader = "beta";
          room.seen.streams("beta", 1050, 2, "delta");
        });

    carryOut(null);

    assertThat(told).endsWith(last, BACK, AS_BEFORE);
  }

  @Test
  void continuesWhenAReplicaBecomesTheStandbyLeader() throws InterruptedException {
    upon.put(
        DEMOTE,
        () -> {
          mainLeader = "beta";
          room.seen.receivesNothing("beta", 1100);
        });

    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, PROMOTE, RELEASE);
  }

  @Test
  void rollsBackWhenTheNewStandbyLeaderCannotBeProbed() throws InterruptedException {
    upon.put(
        DEMOTE,
        () -> {
          mainLeader = "beta";
          room.seen.refuses("beta");
        });

    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, BACK, AS_BEFORE);
  }

  @Test
  void rollsBackWhenANodeHasMoreWalThanTheFormerPrimary() throws InterruptedException {
    upon.put(
        DEMOTE,
        () -> {
          mainLeader = "beta";
          room.seen.receivesNothing("gamma", 1101);
        });

    carryOut(null);

    assertThat(told).containsExactly(AIM, DEMOTE, BACK, AS_BEFORE);
  }

  @Test
  void doesNotDemoteWhilePatroniPromotesAnotherNode() throws InterruptedException {
    mainLeader = "beta";

    carryOut(Step.DEMOTED);

    assertThat(told).containsExactly(BACK, AS_BEFORE);
    assertThat(room.events.getLast().reason()).contains("Patroni changed the primary");
  }

  @Test
  void listsTheNewLeaderAsTheFirstUpstream() throws InterruptedException {
    west.joined("epsilon").listed("epsilon", "delta").streams("epsilon", 1000, 1, "delta");

    carryOut(null);

    assertThat(told).contains(DEMOTE_TO_BOTH);
  }
}
