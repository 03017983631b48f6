package org.failoverdashboard.faults;

import java.util.stream.Collectors;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;

/**
 * A leader process blocked during a plan, and an in-process instance that will take over from it.
 */
final class LeaderHandoverFixture implements AutoCloseable {
  private static final String CHILD = "child";

  private final FaultLab lab;
  private final InProcessInstance heir;
  private final ChildInstance leader;
  private final FailoverBreakpoint failoverBreakpoint;
  private final Moment moment;

  private LeaderHandoverFixture(FaultLab lab, Moment moment) {
    this.lab = lab;
    this.heir = lab.seats().getFirst();
    this.moment = moment;
    InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.room, lab.time);
    this.leader = ChildInstance.start(lab.settings(CHILD, network), network::close, lab.directory);
    try {
      lead();
      this.failoverBreakpoint = new FailoverBreakpoint(lab.room, CHILD, moment);
    } catch (AssertionError | RuntimeException notLeading) {
      leader.close();
      throw notLeading;
    }
  }

  /** The leader is started, watches, and holds the lease when this returns. */
  static LeaderHandoverFixture at(FaultLab lab, Moment moment) {
    return new LeaderHandoverFixture(lab, moment);
  }

  private void lead() {
    lab.await("the child knows the cluster", leader::isReady);
    heir.observer().standsAside(true);
    lab.room.expireLease();
    lab.await("the child leads", () -> lab.room.leader().equals(CHILD));
  }

  InProcessInstance heir() {
    return heir;
  }

  /** The step before the record was taken, and nothing since. */
  void dieBeforeTheRecord() {
    dieWithoutHeir();
    inherit();
  }

  /** The leader dies before the record, and no other observer takes over. */
  void dieWithoutHeir() {
    awaitTheMoment();
    leader.kill();
    failoverBreakpoint.letNothingBeRecorded();
  }

  /** The leader dies before the record, and the control database loses its last ones. */
  void dieWithTheRecordsFrom(Moment lost, FailoverAssertions before) {
    awaitTheMoment();
    leader.kill();
    failoverBreakpoint.letNothingBeRecorded();
    lab.room.forgetFrom(lost, before);
    inherit();
  }

  /** The control database dies with it, and is down when this returns. */
  void dieWithTheDatabase(boolean recorded) {
    awaitTheMoment();
    leader.kill();
    if (recorded) {
      failoverBreakpoint.letItBeRecorded();
      lab.await("it is recorded", () -> !failoverBreakpoint.reached() && lab.room.recorded(moment));
    }
    lab.room.server().stop(StopMode.IMMEDIATE);
    heir.observer().standsAside(false);
  }

  /** The step was recorded, and not taken. */
  void dieBeforeTheEffect() {
    dieBeforeTheEffectWithoutHeir();
    inherit();
  }

  /** The leader dies when the step is recorded and not taken, and no other observer takes over. */
  void dieBeforeTheEffectWithoutHeir() {
    awaitTheMoment();
    leader.kill();
    failoverBreakpoint.letItBeRecorded();
  }

  /** Its record comes back as done when it wakes, and another leads by then. */
  void sleepBeforeTheEffect() {
    awaitTheMoment();
    leader.pause();
    failoverBreakpoint.letItBeRecorded();
    inherit();
  }

  void wake() {
    leader.resume();
  }

  void awaitTheMoment() {
    try {
      lab.await("the leader is at " + moment, failoverBreakpoint::reached);
    } catch (AssertionError late) {
      String told =
          leader.told().stream()
              .map(it -> "child told " + it.type() + ": " + it.reason())
              .collect(Collectors.joining("\n"));
      throw new AssertionError(late.getMessage() + told, late);
    }
  }

  private void inherit() {
    heir.observer().standsAside(false);
    lab.room.expireLease();
  }

  @Override
  public void close() {
    failoverBreakpoint.close();
    leader.close();
  }
}
