package org.failoverdashboard.simulation.world;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.simulation.postgres.SimulatedServer;

/**
 * Checks the two invariants of the goal {@code bounded}: the acknowledged loss stays within the
 * limit, and a replaced primary acknowledges no commit that it wrote after the promotion began. A
 * delayed confirmation can still release an earlier commit, which counts as lost.
 */
final class LossLimitChecker {
  /**
   * @param written the end of the replaced primary's WAL when the promotion began
   * @param ceiling the end of the WAL that it may have acknowledged
   */
  private record Replacement(Lsn written, Lsn ceiling) {}

  /** By the timeline that was left. */
  private final Map<Integer, Replacement> replacements = new HashMap<>();

  /**
   * @param limitBytes the limit in the policy on which the failover was decided
   */
  void onPromotionStarted(
      SimulatedServer candidate, List<SimulatedServer> servers, long limitBytes) {
    Lsn ceiling = new Lsn(candidate.position().bytes() + limitBytes);
    servers.stream()
        .filter(it -> !it.standby() && it.timeline() == candidate.timeline())
        .forEach(it -> replacements.put(it.timeline(), new Replacement(it.position(), ceiling)));
  }

  /** Checks an acknowledged commit that the new primary lacks. */
  void onLost(String server, int timeline, Lsn end) {
    Replacement replacement = replacements.get(timeline);
    if (replacement == null || end.compareTo(replacement.written()) > 0) {
      throw new InvariantViolation(
          "one-primary",
          server + " acknowledged a commit at " + end + " that it wrote after its replacement");
    }
    if (end.compareTo(replacement.ceiling()) > 0) {
      throw new InvariantViolation(
          "loss-limit",
          "%s acknowledged a lost commit at %s, and the limit ends at %s"
              .formatted(server, end, replacement.ceiling()));
    }
  }
}
