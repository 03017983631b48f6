package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.failoverdashboard.core.domain.SwitchoverForecast;

/**
 * How long a switchover may pause writes.
 *
 * @param catchUp the longest expected wait for WAL with which it stops writes
 * @param deadline the pause after which it stops waiting and rolls back
 */
public record PauseLimit(Duration catchUp, Duration deadline) {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  /** Each step has only its own timeout. */
  public static final PauseLimit DEFAULT = new PauseLimit(SwitchoverForecast.MAX_CATCH_UP, FOREVER);

  /** The operator has accepted any pause, including one for replay, which cannot be predicted. */
  public static final PauseLimit NONE = new PauseLimit(FOREVER, FOREVER);

  /** Reserves a third of the pause for the promotion or the rollback. */
  public static PauseLimit of(Duration maxPause) {
    Duration deadline = maxPause.minus(maxPause.dividedBy(3));
    return new PauseLimit(deadline, deadline);
  }

  boolean hasDeadline() {
    return !deadline.equals(FOREVER);
  }
}
