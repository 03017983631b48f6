package org.failoverdashboard.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.bench.failover.RegionResult.Event;
import org.failoverdashboard.bench.failover.RegionResult.Outage;
import org.junit.jupiter.api.Test;

class RegionResultTest {
  private static final Event EVACUATED =
      new Event(
          "evacuated",
          List.of(
              outage("a", 90, 40, 1_500, 0),
              outage("b", 250, 700, 4_000, 1),
              outage("c", 120, 30, 2_500, 0)));

  @Test
  void reportsMedianAndWorstOutageAndLastRecovery() {
    assertThat(EVACUATED.formatLine())
        .isEqualTo(
            "evacuated: 3 clusters without writes for 120 ms (median), 250 ms at worst; 1 rows lost");
    assertThat(
            new RegionResult(3, List.of(EVACUATED))
                .formatTable()
                .lines()
                .toList()
                .getLast()
                .split(" +"))
        .containsExactly("evacuated", "90", "120", "250", "700", "4000", "1");
  }

  @Test
  void lostRowsFailBenchmarkGoalOnlyInPlannedMoves() {
    Event regionLoss =
        new Event(RegionResult.REGION_LOST, List.of(outage("a", 4_000, 30, 5_000, 7)));

    assertThat(new RegionResult(3, List.of(EVACUATED, regionLoss)).missedGoals())
        .containsExactly("Region evacuated: 1 acknowledged rows were lost.");
  }

  @Test
  void slowEvacuationAndLateRecoveryFailBenchmarkGoals() {
    Event evacuation = new Event("evacuated", List.of(outage("a", 301, 30, 5_001, 0)));
    Event regionLoss = new Event(RegionResult.REGION_LOST, List.of(outage("a", 301, 30, 5_001, 0)));

    assertThat(new RegionResult(1, List.of(evacuation, regionLoss)).missedGoals())
        .containsExactly(
            "Region evacuated: a cluster was without writes for 301 ms, and not for 300 ms at most.",
            "The last cluster was served 5001 ms after the loss, and not within 5000 ms.");
  }

  private static Outage outage(
      String cluster, double outageMs, double otherGapMs, double after, int lostRows) {
    return new Outage(cluster, outageMs, otherGapMs, after, lostRows, Map.of());
  }
}
