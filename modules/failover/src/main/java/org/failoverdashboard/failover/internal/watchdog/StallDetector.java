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
  static final int CHECKS_FOR_ALL = 20;

  /** Under overload, some loops wait long for a CPU while the others run. */
  static final int CHECKS_FOR_ONE = 120;

  private record History(long rounds, int idleChecks) {}

  private Map<Thread, History> histories = Map.of();

  /**
   * Returns a stalled loop's thread, if any.
   *
   * @param excused whether a loop has a valid reason for not completing a round
   */
  Optional<Thread> check(List<LoopProgress> loops, Predicate<LoopProgress> excused) {
    Map<Thread, History> updated = new HashMap<>();
    for (LoopProgress loop : loops) {
      History before = histories.get(loop.thread());
      int idleChecks =
          before == null || before.rounds() != loop.rounds() || excused.test(loop)
              ? 0
              : before.idleChecks() + 1;
      updated.put(loop.thread(), new History(loop.rounds(), idleChecks));
    }
    histories = updated;
    boolean all =
        updated.values().stream().allMatch(history -> history.idleChecks() >= CHECKS_FOR_ALL);
    return updated.entrySet().stream()
        .filter(loop -> all || loop.getValue().idleChecks() >= CHECKS_FOR_ONE)
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
