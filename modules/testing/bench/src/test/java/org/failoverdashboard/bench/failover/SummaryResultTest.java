package org.failoverdashboard.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.bench.failover.SummaryResult.Row;
import org.failoverdashboard.bench.failover.SummaryResult.Run;
import org.junit.jupiter.api.Test;

class SummaryResultTest {
  private final SummaryResult result =
      new SummaryResult(
          "18",
          Map.of(),
          List.of(
              new Row(
                  "kill",
                  "balanced",
                  List.of(run(400, 0), run(100, 2), run(150, 0)),
                  List.of(140.0, 100.0)),
              new Row("hang", "fastest", List.of(run(700, 1)), List.of())));

  private static Run run(double outageMs, int lostRows) {
    return new Run(outageMs, 0, lostRows, 0, Map.of());
  }

  @Test
  void tableShowsMedianWorstAndRatioToBaseline() {
    assertThat(result.formatTable().replace(" ", "").lines())
        .endsWith("|kill|balanced|3|150|400|120|1.25|", "|hang|fastest|1|700|700|||");
  }

  @Test
  void countsLostRowsOfAllScenarios() {
    assertThat(result.lostRows()).isEqualTo(3);
  }
}
