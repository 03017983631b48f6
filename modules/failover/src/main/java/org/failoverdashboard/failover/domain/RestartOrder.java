package org.failoverdashboard.failover.domain;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;

/**
 * Orders the steps of a rolling restart. A standby does not start, or stops replaying, if a setting
 * such as {@code max_connections} is lower than on its primary. Raising one therefore needs the
 * standbys first, and lowering one the primary first.
 */
public final class RestartOrder {
  /** A node's value of such a setting, before and after its next restart. */
  public record Limit(String node, String setting, long current, long next) {}

  private RestartOrder() {}

  /** Restarts the standbys, switches over and restarts the former primary. */
  public static List<JobStep> withSwitchover(List<String> standbys, String primary, String target) {
    return Stream.concat(
            standbys.stream().map(StepAction.RESTART::on),
            Stream.of(StepAction.SWITCHOVER.on(target), StepAction.RESTART.on(primary)))
        .toList();
  }

  /** Restarts the primary last, as minor upgrades require, unless the limits need it first. */
  public static List<JobStep> inPlace(List<String> standbys, String primary, List<Limit> limits) {
    List<JobStep> primaryLast =
        Stream.concat(
                standbys.stream().map(StepAction.RESTART::on),
                Stream.of(StepAction.RESTART_PRIMARY.on(primary)))
            .toList();
    return conflict(primaryLast, primary, limits).isEmpty() ? primaryLast : primaryLast.reversed();
  }

  /**
   * Simulates the steps, and describes the first standby that would have a lower limit than its
   * primary.
   */
  public static Optional<String> conflict(
      List<JobStep> steps, String firstPrimary, List<Limit> limits) {
    Set<String> restartedNodes = new HashSet<>();
    String primary = firstPrimary;
    for (JobStep step : steps) {
      if (step.action() == StepAction.SWITCHOVER && !step.node().equals(primary)) {
        restartedNodes.add(primary); // The rejoin restarts it.
        primary = step.node();
      } else if (step.action() != StepAction.SWITCHOVER) {
        restartedNodes.add(step.node());
      }
      Optional<String> conflict = findConflict(primary, restartedNodes, limits);
      if (conflict.isPresent()) {
        return conflict;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> findConflict(
      String primary, Set<String> restartedNodes, List<Limit> limits) {
    ToLongFunction<Limit> value =
        it -> restartedNodes.contains(it.node()) ? it.next() : it.current();
    return limits.stream()
        .filter(it -> it.node().equals(primary))
        .flatMap(requiredLimit ->
            limits.stream()
                .filter(it ->
                    it.setting().equals(requiredLimit.setting())
                        && value.applyAsLong(it) < value.applyAsLong(requiredLimit))
                .map(it ->
                    "%s would be %d on standby %s but %d on primary %s, which stops replication. %s"
                        .formatted(
                            it.setting(),
                            value.applyAsLong(it),
                            it.node(),
                            value.applyAsLong(requiredLimit),
                            primary,
                            remedy(requiredLimit, it, limits))))
        .findFirst();
  }

  private static String remedy(Limit primary, Limit standby, List<Limit> limits) {
    if (standby.next() < primary.next()) {
      return "Set the same value on all nodes.";
    }
    return limits.stream().anyMatch(it -> it.next() > it.current())
        ? "Raise and lower such settings in separate restarts."
        : "To lower it, restart the primary in place.";
  }
}
