package org.failoverdashboard.failover.internal.watchdog;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.failoverdashboard.common.threads.LoopProgress;

/**
 * Decides whether loops of one kind have stopped. It counts checks instead of time, so a suspended
 * or slow process, which also delays the checks, does not appear stalled.
 */
final class StallDetector {
  static final int ALL_LOOPS_IDLE_LIMIT = 20;

  /** Under overload, some loops wait long for a CPU while the others run. */
  static final int SINGLE_LOOP_IDLE_LIMIT = 120;

  /** A steady loop is idle for this long. Examining its stack each time would be expensive. */
  private static final int NORMAL_IDLE_CHECKS = 2;

  private record History(long rounds, int idleChecks) {}

  private Map<Thread, History> histories = Map.of();

  /**
   * Returns a stalled loop's thread, if any.
   *
   * @param mayBeIdle whether a loop has a valid reason for not completing a round
   */
  Optional<Thread> findStalledThread(List<LoopProgress> loops, Predicate<LoopProgress> mayBeIdle) {
    Map<Thread, History> updatedHistories = new HashMap<>();
    for (LoopProgress loop : loops) {
      History previous = histories.get(loop.thread());
      int idleChecks =
          previous == null
                  || previous.rounds() != loop.rounds()
                  || (previous.idleChecks() >= NORMAL_IDLE_CHECKS && mayBeIdle.test(loop))
              ? 0
              : previous.idleChecks() + 1;
      updatedHistories.put(loop.thread(), new History(loop.rounds(), idleChecks));
    }
    histories = updatedHistories;
    boolean allStalled =
        updatedHistories.values().stream()
            .allMatch(history -> history.idleChecks() >= ALL_LOOPS_IDLE_LIMIT);
    return updatedHistories.entrySet().stream()
        .filter(entry -> allStalled || entry.getValue().idleChecks() >= SINGLE_LOOP_IDLE_LIMIT)
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
