package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Waits for a standby to receive WAL, for as long as it makes progress. */
record WalTransfer(Node standby, NodeOperations servers, Time time) {
  static final String BEHIND_RULE = "target-behind";

  /**
   * @param remaining the estimated time for the missing WAL; null if none arrives
   */
  record Progress(Lsn position, Lsn goal, Duration elapsed, @Nullable Duration remaining) {
    boolean isComplete() {
      return position.compareTo(goal) >= 0;
    }

    /** Returns the measured or estimated time of the whole transfer. */
    Duration total() {
      return remaining == null ? ChronoUnit.FOREVER.getDuration() : elapsed.plus(remaining);
    }

    boolean takesLongerThan(Duration limit) {
      return total().compareTo(limit) > 0;
    }
  }

  /**
   * @param limit ends the wait once the rate is known
   * @param stallLimit ends the wait if no WAL arrives for this long
   */
  Progress await(Lsn goal, Duration limit, Duration stallLimit, WaitTimer.Check check)
      throws SwitchoverException, FailoverLogException, InterruptedException {
    WaitTimer total = new WaitTimer(time);
    WaitTimer stall = new WaitTimer(time);
    Lsn first = poll(goal);
    Lsn position = first;
    while (position.compareTo(goal) < 0) {
      total.countPoll();
      stall.countPoll();
      if (stall.hasReached(stallLimit)) {
        return new Progress(position, goal, total.elapsed(), null);
      }
      long received = position.bytesAheadOf(first);
      if (received > 0 && total.hasReached(limit)) {
        return new Progress(
            position,
            goal,
            total.elapsed(),
            total
                .elapsed()
                .minus(WaitTimer.INTERVAL)
                .multipliedBy(goal.bytesAheadOf(position))
                .dividedBy(received));
      }
      check.run();
      Lsn previous = position;
      position = poll(goal);
      if (position.compareTo(previous) > 0) {
        stall = new WaitTimer(time);
      }
    }
    return new Progress(position, goal, total.elapsed(), Duration.ZERO);
  }

  SwitchoverException failure(Progress progress) {
    return new SwitchoverException(
        BEHIND_RULE,
        "%s holds WAL up to %s after %d ms, and the primary's ends at %s"
            .formatted(
                standby.name(),
                progress.position(),
                progress.elapsed().toMillis(),
                progress.goal()));
  }

  private Lsn poll(Lsn goal) throws SwitchoverException, InterruptedException {
    try {
      return servers.catchUp(standby, goal, WaitTimer.INTERVAL);
    } catch (NodeOperationException failure) {
      throw new SwitchoverException(BEHIND_RULE, failure);
    }
  }
}
