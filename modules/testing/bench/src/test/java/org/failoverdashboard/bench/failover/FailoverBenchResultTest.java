package org.failoverdashboard.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.failover.FailoverBenchResult.Run;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FailoverBenchResultTest {
  private static final Run FAST_RUN = new Run(60, 10, 30, 0, 0, Map.of("confirmed", 5.0));
  private static final Run SLOW_RUN = new Run(200, 40, 90, 2, 1, Map.of("confirmed", 30.0));
  private static final FailoverBenchResult RESULT =
      new FailoverBenchResult("kill", "on", "off", "off", 16, "18.6", List.of(FAST_RUN, SLOW_RUN));

  @Test
  void percentileIsOneOfTheMeasuredValues() {
    double[] sorted = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};

    assertThat(FailoverBenchResult.percentile(sorted, 0.5)).isEqualTo(5);
    assertThat(FailoverBenchResult.percentile(sorted, 0.95)).isEqualTo(10);
    assertThat(FailoverBenchResult.percentile(new double[] {7}, 0.5)).isEqualTo(7);
  }

  @Test
  void tableSumsLostRowsAndLateCommits() {
    assertThat(RESULT.formatTable())
        .endsWith("acknowledged rows lost in 2 runs: 2, acknowledged by two nodes at once: 1");
  }

  @Test
  void resultFileUsesSnakeCaseFields(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("bench/failover.json");

    ResultFile.write(file, RESULT);

    assertThat(Files.readString(file))
        .contains("\"scenario\"", "\"rto_ms\"", "\"lost_rows\"", "\"phases_ms\"");
  }
}
