package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Scenarios 10, 11 and 18. The leader is a separate process that is killed, or suspended and
 * resumed, during a failover. A second instance is running.
 */
@Timeout(240)
@Tag("leader")
@Tag("fault")
class DyingLeaderIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().instances("heir");
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE", "PUBLISH"})
  void scenario10_failoverResumesAfterLeaderCrashBeforeRecordingStep(Moment moment) {
    assertFailoverSurvivesLeaderCrash(moment, LeaderHandoverFixture::killBeforeRecord);
  }

  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "PROMOTE"})
  @Tag("core")
  void scenario10_failoverResumesAfterLeaderCrashBeforeExecutingStep(Moment moment) {
    assertFailoverSurvivesLeaderCrash(moment, LeaderHandoverFixture::killBeforeEffect);
  }

  private void assertFailoverSurvivesLeaderCrash(
      Moment moment, Consumer<LeaderHandoverFixture> killLeader) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, moment)) {
      before.primary().server().killHost();

      killLeader.accept(handover);

      before.assertSingleFailover();
      assertThat(
              lab.controlDatabase.queryText(
                  "select nothing_lost::text from failover order by term desc limit 1"))
          .as("the loss verdict")
          .isEqualTo("true");
    }
  }

  /** The restarted instance observed none of the earlier events. */
  @ParameterizedTest
  @EnumSource(names = {"DETACH", "PROMOTE", "PUBLISH"})
  void scenario10_singleInstanceResumesFailoverAfterRestart(Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, moment)) {
      before.primary().server().killHost();
      handover.killWithoutHandover();

      try (InProcessInstance _ = lab.createInstance("again")) {
        before.assertSingleFailover();
      }
    }
  }

  /**
   * The promotion has not started, and running it now would lose the writes made since the primary
   * returned.
   */
  @Test
  void scenario10_primaryKeepsRoleIfItReturnsBeforeOnlyInstanceRestarts() {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, Moment.PROMOTE)) {
      before.primary().server().killHost();
      handover.killBeforeEffectWithoutHandover();
      lab.await("it is recorded", () -> lab.controlDatabase.isStepRecorded(Moment.PROMOTE));
      before.primary().server().start();

      try (InProcessInstance _ = lab.createInstance("again")) {
        before.assertRolledBack();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"DETACH", "PROMOTE", "PUBLISH"})
  void scenario12_failoverSurvivesControlDatabaseRestart(Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.controlDatabase, "heir", moment)) {
      before.primary().server().killHost();
      lab.await("it is about to record", failoverBreakpoint::isReached);
      lab.controlDatabase.server().killHost();
      lab.controlDatabase.server().start();

      before.assertSingleFailover();
    }
  }

  /**
   * The leader's intent was committed. By the time it reads the response, another instance has
   * finished the failover.
   */
  @ParameterizedTest
  @EnumSource(names = "PROMOTE")
  @Tag("core")
  void scenario18_leaderSuspendedMidFailoverTakesNoStaleAction(Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, moment)) {
      before.primary().server().killHost();

      handover.suspendBeforeEffect();
      before.assertSingleFailover();
      lab.sleep(Duration.ofSeconds(1));
      handover.resumeLeader();

      lab.assertNoFailoverFor(Duration.ofSeconds(3));
      before.assertSingleFailover();
      assertEveryRunningStandbyStreams();
    }
  }

  @Test
  @Tag("core")
  void scenario11_onlyLeaderWithCurrentTokenActs() throws SQLException {
    FailoverAssertions before = FailoverAssertions.from(lab);
    InProcessInstance firstInstance = lab.instances().getFirst();
    try (InProcessInstance secondInstance = lab.createInstance("other")) {
      lab.await(
          "both see it",
          () ->
              secondInstance.seesCluster()
                  && secondInstance.diagnosisKind() == firstInstance.diagnosisKind());
      // Both hold what they believe to be a lease: the first one is not asked again.
      firstInstance.instance().setLeadershipDisabled(true);
      lab.controlDatabase.expireLease();
      lab.await("the other leads", () -> lab.controlDatabase.leader().equals("other"));

      before.primary().server().killHost();

      before.assertSingleFailover();
      assertThat(
              lab.controlDatabase.queryTexts(
                  "select distinct observer from failover_step join failover on id = failover_id"
                      + " where term = ?",
                  before.term() + 1))
          .containsExactly("other");
    }
    firstInstance.instance().setLeadershipDisabled(false);
    lab.controlDatabase.expireLease();
  }

  private void assertEveryRunningStandbyStreams() {
    LabNode primary = lab.primary();
    lab.await(
        "every standby streams",
        () ->
            lab.cluster.nodes().stream()
                .filter(node -> !node.equals(primary) && node.server().isRunning())
                .allMatch(node -> node.streamsFrom(primary)));
  }
}
