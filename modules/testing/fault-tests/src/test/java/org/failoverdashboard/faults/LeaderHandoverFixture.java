package org.failoverdashboard.faults;

import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;

/**
 * A leader process blocked during a plan, and an in-process instance that will take over from it.
 */
final class LeaderHandoverFixture implements AutoCloseable {
  private static final String CHILD_NAME = "child";

  private final FaultLab lab;
  private final InProcessInstance nextLeader;
  private final ChildInstance leader;
  private final FailoverBreakpoint failoverBreakpoint;
  private final Moment moment;

  /** The leader is started, watches, and holds the lease when this returns. */
  LeaderHandoverFixture(FaultLab lab, Moment moment) {
    this.lab = lab;
    this.nextLeader = lab.instances().getFirst();
    this.moment = moment;
    InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.controlDatabase, lab.time);
    this.leader =
        new ChildInstance(lab.settings(CHILD_NAME, network), network::close, lab.directory);
    try {
      makeChildLeader();
      this.failoverBreakpoint = new FailoverBreakpoint(lab.controlDatabase, CHILD_NAME, moment);
    } catch (AssertionError | RuntimeException failure) {
      leader.close();
      throw failure;
    }
  }

  private void makeChildLeader() {
    lab.await("the child knows the cluster", leader::isReady);
    nextLeader.instance().setLeadershipDisabled(true);
    lab.controlDatabase.expireLease();
    lab.await("the child leads", () -> lab.controlDatabase.leader().equals(CHILD_NAME));
  }

  /** The step before the record was taken, and nothing since. */
  void killBeforeRecord() {
    killWithoutHandover();
    handOverLease();
  }

  /** Kills the leader before it records the step. No other instance takes over. */
  void killWithoutHandover() {
    awaitBreakpoint();
    leader.kill();
    failoverBreakpoint.discardRecord();
  }

  /** The leader dies before the record, and the control database loses its last ones. */
  void killAndLoseRecordsFrom(Moment firstLostStep, FailoverAssertions before) {
    awaitBreakpoint();
    leader.kill();
    failoverBreakpoint.discardRecord();
    lab.controlDatabase.deleteRecordsFrom(firstLostStep, before);
    handOverLease();
  }

  /** The control database dies with it, and is down when this returns. */
  void killWithControlDatabase(boolean recorded) {
    awaitBreakpoint();
    leader.kill();
    if (recorded) {
      failoverBreakpoint.allowRecord();
      lab.await(
          "it is recorded",
          () -> !failoverBreakpoint.isReached() && lab.controlDatabase.isStepRecorded(moment));
    }
    lab.controlDatabase.server().stop(StopMode.IMMEDIATE);
    nextLeader.instance().setLeadershipDisabled(false);
  }

  /** The step was recorded, and not taken. */
  void killBeforeEffect() {
    killBeforeEffectWithoutHandover();
    handOverLease();
  }

  /**
   * Kills the leader after it records the step and before it executes it. No other instance takes
   * over.
   */
  void killBeforeEffectWithoutHandover() {
    awaitBreakpoint();
    leader.kill();
    failoverBreakpoint.allowRecord();
  }

  /** Its record comes back as done when it wakes, and another leads by then. */
  void suspendBeforeEffect() {
    awaitBreakpoint();
    leader.pause();
    failoverBreakpoint.allowRecord();
    // The test expires the lease early. A real lease outlasts the intent.
    lab.sleep(StepTimeouts.DEFAULT.intent());
    handOverLease();
  }

  void resumeLeader() {
    leader.resume();
  }

  void awaitBreakpoint() {
    try {
      lab.await("the leader is at " + moment, failoverBreakpoint::isReached);
    } catch (AssertionError timeout) {
      String leaderLog = String.join("\n", leader.logLines());
      throw new AssertionError(timeout.getMessage() + leaderLog, timeout);
    }
  }

  private void handOverLease() {
    nextLeader.instance().setLeadershipDisabled(false);
    lab.controlDatabase.expireLease();
  }

  @Override
  public void close() {
    failoverBreakpoint.close();
    leader.close();
  }
}
