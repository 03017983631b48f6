package org.failoverdashboard.simulation.world;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.DomainEvent;

/** Counts events in one or more simulation runs. */
public final class SimulationStats {
  private long runCount;
  private long totalEvents;
  private long claimCount;
  private long acknowledgedRows;
  private long lostRows;
  private long divergedRows;
  private final Map<String, Long> claimsByRule = new TreeMap<>();
  private final Map<String, Long> failoversByState = new TreeMap<>();
  private final Map<String, Long> refusalsByRule = new TreeMap<>();
  private final Map<String, Long> eventsByType = new TreeMap<>();
  private final Map<String, Long> runsByFinalState = new TreeMap<>();

  void recordEvent(DomainEvent event) {
    eventsByType.merge(event.type(), 1L, Long::sum);
    if (event.payload().get("rule") instanceof String rule && event.type().endsWith(".blocked")) {
      refusalsByRule.merge(rule, 1L, Long::sum);
    }
  }

  void recordClaim(String rule) {
    claimCount++;
    claimsByRule.merge(rule, 1L, Long::sum);
  }

  void recordFailoverEnd(String endState) {
    failoversByState.merge(endState, 1L, Long::sum);
  }

  /** How a world ended. */
  public void ending(String finalState) {
    runsByFinalState.merge(finalState, 1L, Long::sum);
  }

  public void world(long eventCount, SimulationRun simulationRun) {
    runCount++;
    totalEvents += eventCount;
    for (ClusterInvariantChecker checker : simulationRun.checkers()) {
      acknowledgedRows += checker.acknowledgedRows();
      lostRows += checker.lostRows();
      divergedRows += checker.divergedRows();
    }
  }

  public synchronized void add(SimulationStats other) {
    runCount += other.runCount;
    totalEvents += other.totalEvents;
    claimCount += other.claimCount;
    acknowledgedRows += other.acknowledgedRows;
    lostRows += other.lostRows;
    divergedRows += other.divergedRows;
    other.claimsByRule.forEach((key, count) -> claimsByRule.merge(key, count, Long::sum));
    other.failoversByState.forEach((key, count) -> failoversByState.merge(key, count, Long::sum));
    other.refusalsByRule.forEach((key, count) -> refusalsByRule.merge(key, count, Long::sum));
    other.eventsByType.forEach((key, count) -> eventsByType.merge(key, count, Long::sum));
    other.runsByFinalState.forEach((key, count) -> runsByFinalState.merge(key, count, Long::sum));
  }

  public long runs() {
    return runCount;
  }

  public long failovers() {
    return failoversByState.getOrDefault("COMPLETED", 0L);
  }

  public long switchovers() {
    return failoversByState.getOrDefault("SWITCHOVER_COMPLETED", 0L);
  }

  /** Everything, as JSON. */
  public String json() {
    return """
    {
      "worlds": %d,
      "events": %d,
      "rows_acknowledged": %d,
      "rows_lost_where_the_policy_allows_it": %d,
      "rows_diverged_where_the_policy_allows_it": %d,
      "failovers_claimed": %d,
      "claims_by_rule": %s,
      "failovers_ended": %s,
      "refusals_by_rule": %s,
      "worlds_ended": %s,
      "told": %s
    }
    """
        .formatted(
            runCount,
            totalEvents,
            acknowledgedRows,
            lostRows,
            divergedRows,
            claimCount,
            toJson(claimsByRule),
            toJson(failoversByState),
            toJson(refusalsByRule),
            toJson(runsByFinalState),
            toJson(eventsByType));
  }

  private static String toJson(Map<String, Long> counts) {
    return counts.entrySet().stream()
        .map(entry -> "\"" + entry.getKey() + "\": " + entry.getValue())
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
