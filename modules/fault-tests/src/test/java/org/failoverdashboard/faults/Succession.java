package org.failoverdashboard.faults;

import java.util.stream.Collectors;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.faults.Hold.Moment;

/**
 * A leader process blocked during a plan, and an in-process instance that will take over from it.
 */
final class Succession implements AutoCloseable {
  private static final String CHILD = "child";

  private final FaultLab lab;
  private final Seat heir;
  private final ChildObserver leader;
  private final Hold hold;
  private final Moment moment;

  private Succession(FaultLab lab, Moment moment) {
    this.lab = lab;
    this.heir = lab.seats().getFirst();
    this.moment = moment;
    Network network = new Network(lab.cluster, lab.room, lab.time);
    this.leader = ChildObserver.start(lab.settings(CHILD, network), network::close, lab.directory);
    try {
      lead();
      this.hold = new Hold(lab.room, CHILD, moment);
    } catch (AssertionError | RuntimeException notLeading) {
      leader.close();
      throw notLeading;
    }
  }

  /** The leader is started, watches, and holds the lease when this returns. */
  static Succession at(FaultLab lab, Moment moment) {
    return new Succession(lab, moment);
  }

  private void lead() {
    lab.await("the child knows the cluster", leader::isReady);
    heir.observer().standsAside(true);
    lab.room.expireLease();
    lab.await("the child leads", () -> lab.room.leader().equals(CHILD));
  }

  Seat heir() {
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
    hold.letNothingBeRecorded();
  }

  /** The leader dies before the record, and the control database loses its last ones. */
  void dieWithTheRecordsFrom(Moment lost, Replaced before) {
    awaitTheMoment();
    leader.kill();
    hold.letNothingBeRecorded();
    lab.room.forgetFrom(lost, before);
    inherit();
  }

  /** The control database dies with it, and is down when this returns. */
  void dieWithTheDatabase(boolean recorded) {
    awaitTheMoment();
    leader.kill();
    if (recorded) {
      hold.letItBeRecorded();
      lab.await("it is recorded", () -> !hold.reached() && lab.room.recorded(moment));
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
    hold.letItBeRecorded();
  }

  /** Its record comes back as done when it wakes, and another leads by then. */
  void sleepBeforeTheEffect() {
    awaitTheMoment();
    leader.pause();
    hold.letItBeRecorded();
    inherit();
  }

  void wake() {
    leader.resume();
  }

  void awaitTheMoment() {
    try {
      lab.await("the leader is at " + moment, hold::reached);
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
    hold.close();
    leader.close();
  }
}
