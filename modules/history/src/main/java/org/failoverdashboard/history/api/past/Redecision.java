package org.failoverdashboard.history.api.past;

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
public record Redecision(
    Instant from,
    Instant to,
    int considered,
    int beyond,
    int unreadable,
    boolean complete,
    List<Step> steps) {
  public Redecision {
    steps = List.copyOf(steps);
  }

  /**
   * A moment that was decided about twice.
   *
   * @param observer who decided then
   * @param recordedRule the rule that decided then
   * @param decided the decision under the policy of then
   * @param otherwise that under the other policy
   * @param seen what the observations meant then
   * @param otherwiseSeen what they would have meant: silence limits belong to the policy
   * @param differs true when the two are not the same rule and the same node
   */
  public record Step(
      Instant at,
      String observer,
      String recordedRule,
      Diagnosis seen,
      Decision decided,
      Diagnosis otherwiseSeen,
      Decision otherwise,
      boolean differs) {}
}
