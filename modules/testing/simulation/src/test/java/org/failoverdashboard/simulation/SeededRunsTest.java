package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.random.RandomSimulationRun;
import org.failoverdashboard.simulation.random.RandomSimulationRun.Variant;
import org.failoverdashboard.simulation.random.SimulationBatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the invariants for a fixed range of seeds. {@link SimulationBench} runs other ranges. */
final class SeededRunsTest {
  private static final Path REPORT_DIRECTORY = Path.of("target", "simulation");
  private static final int SEED_COUNT = 200;
  private static final int BOUNDED_SEED_COUNT = 60;

  /** Limits the output, because each failure includes its trace. */
  private static final int MAX_FAILURES = 5;

  @Test
  @Tag("slow")
  void invariantsHoldInRandomRuns() throws Exception {
    SimulationBatch batch =
        SimulationBatch.run(1, SEED_COUNT, RandomSimulationRun::run, MAX_FAILURES);
    String json = batch.tally().json();
    Files.createDirectories(REPORT_DIRECTORY);
    Files.writeString(REPORT_DIRECTORY.resolve("report.json"), json);
    System.out.println(json);
    assertThat(batch.failed().stream().map(Throwable::getMessage).toList()).isEmpty();
    assertThat(batch.tally().runs()).isEqualTo(SEED_COUNT);
    assertThat(batch.tally().failovers()).isPositive();
  }

  @Test
  @Tag("slow")
  void lossLimitHoldsInRandomRuns() throws Exception {
    SimulationBatch batch =
        SimulationBatch.run(
            1,
            BOUNDED_SEED_COUNT,
            seed -> RandomSimulationRun.run(seed, Variant.BOUNDED, DisabledSafeguard.NONE),
            MAX_FAILURES);

    assertThat(batch.failed().stream().map(Throwable::getMessage).toList()).isEmpty();
    assertThat(batch.tally().runs()).isEqualTo(BOUNDED_SEED_COUNT);
    assertThat(batch.tally().failovers()).isPositive();
  }

  @Test
  void sameSeedProducesSameTrace() {
    assertThat(RandomSimulationRun.trace(4, Variant.PLAIN))
        .contains("FAULT")
        .isEqualTo(RandomSimulationRun.trace(4, Variant.PLAIN));
  }
}
