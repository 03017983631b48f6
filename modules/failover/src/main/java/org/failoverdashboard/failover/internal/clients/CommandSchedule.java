package org.failoverdashboard.failover.internal.clients;

import java.time.Duration;
import java.util.Comparator;
import java.util.function.BinaryOperator;

/**
 * Decides when the route command runs again for the same primary. A success is repeated too,
 * because an earlier attempt may take effect after it. That becomes less likely with time, so the
 * intervals double.
 *
 * @param retry the wait after the next failure
 * @param repetition the wait after the next success
 */
record CommandSchedule(long dueNanos, Duration retry, Duration repetition) {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final Duration LONGEST_RETRY = Duration.ofSeconds(30);
  private static final Duration FIRST_REPETITION = Duration.ofSeconds(5);
  private static final Duration LONGEST_REPETITION = Duration.ofMinutes(10);
  private static final BinaryOperator<Duration> SHORTER =
      BinaryOperator.minBy(Comparator.naturalOrder());

  static CommandSchedule startingAt(long nowNanos) {
    return new CommandSchedule(nowNanos, FIRST_RETRY, FIRST_REPETITION);
  }

  CommandSchedule after(boolean succeeded, long nowNanos) {
    return succeeded
        ? new CommandSchedule(
            nowNanos + repetition.toNanos(),
            FIRST_RETRY,
            SHORTER.apply(repetition.multipliedBy(2), LONGEST_REPETITION))
        : new CommandSchedule(
            nowNanos + retry.toNanos(),
            SHORTER.apply(retry.multipliedBy(2), LONGEST_RETRY),
            repetition);
  }
}
