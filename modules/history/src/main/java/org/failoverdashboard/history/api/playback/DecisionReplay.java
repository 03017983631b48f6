package org.failoverdashboard.history.api.playback;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/**
 * The result of replaying recorded decisions under another policy.
 *
 * @param considered the number of snapshots read
 * @param beyond snapshots skipped because the two policies had already led to different actions
 * @param unreadable snapshots in an incompatible format
 * @param complete false if the range had too many snapshots to read all
 * @param steps the points at which either decision changed, oldest first
 */
public record DecisionReplay(
    Instant from,
    Instant to,
    int considered,
    int beyond,
    int unreadable,
    boolean complete,
    List<Step> steps) {
  public DecisionReplay {
    steps = List.copyOf(steps);
  }

  /**
   * One snapshot evaluated under both policies.
   *
   * @param instance the instance that decided
   * @param decided the decision under the original policy
   * @param otherwise the decision under the alternative policy
   * @param seen the original diagnosis
   * @param otherwiseSeen the diagnosis with the alternative timeouts
   * @param differs whether the rule or the chosen node differs
   */
  public record Step(
      Instant at,
      String instance,
      String recordedRule,
      Diagnosis seen,
      Decision decided,
      Diagnosis otherwiseSeen,
      Decision otherwise,
      boolean differs) {}
}
