package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.simulation.random.RandomSimulationRun;
import org.failoverdashboard.simulation.random.SimulationBatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Worlds drawn from seeds: no invariant is ever broken. {@code -Dsimulation.worlds} says how many,
 * {@code -Dsimulation.from} with which seed they begin, {@code -Dsimulation.seed} shows one.
 */
final class SeededWorldsTest {
  private static final Path REPORT_DIRECTORY = Path.of("target", "simulation");

  @Test
  @Tag("slow")
  void invariantsHoldInRandomRuns() throws Exception {
    assertInvariantsHold(Integer.getInteger("simulation.worlds", 200), "report.json");
  }

  @Test
  @Tag("long")
  void invariantsHoldInTenThousandRuns() throws Exception {
    assertInvariantsHold(Integer.getInteger("simulation.worlds.long", 10_000), "report-long.json");
  }

  private static void assertInvariantsHold(int runCount, String report)
      throws IOException, InterruptedException {
    SimulationBatch batch = SimulationBatch.run(Long.getLong("simulation.from", 1), runCount);
    String json = batch.tally().json();
    Files.createDirectories(REPORT_DIRECTORY);
    Files.writeString(REPORT_DIRECTORY.resolve(report), json);
    System.out.println(json);
    assertThat(batch.failed().stream().map(Throwable::getMessage).toList()).isEmpty();
    assertThat(batch.tally().worlds()).isEqualTo(runCount);
    assertThat(batch.tally().failovers()).isPositive();
  }

  @Test
  @EnabledIfSystemProperty(named = "simulation.seed", matches = "\\d+")
  void printsTraceOfOneSeed() {
    long seed = Long.getLong("simulation.seed", 1);
    System.out.println(RandomSimulationRun.trace(seed));
    RandomSimulationRun.run(seed);
  }

  @Test
  void sameSeedProducesSameTrace() {
    assertThat(RandomSimulationRun.trace(4))
        .contains("FAULT")
        .isEqualTo(RandomSimulationRun.trace(4));
  }

  /**
   * Worlds that once found a mistake: a failover that never ended since the only standby left had
   * nobody to confirm its writes (2, 16, 48), an old primary that was not fenced while one waited
   * for its followers (35), and a cluster that was taken for failing over for ever since the answer
   * to the record of the end got lost (416); an old primary that was copied anew from the primary
   * in the middle of its failover, since it had been cut, and went on confirming its commits
   * (8652); a switchover that was never undone beside a standby promoted by hand (858); an old
   * primary that was published again, since the new one had last been seen as its standby (1558); a
   * restored copy that was taken for the successor of a primary that had gone on unseen (20241); an
   * old primary that came back as a switchover began, and was waited for as if it were a standby
   * while it took writes (1646, 2916, 5875, 6616).
   *
   * <p>The model has changed since, so that by now they may be other worlds.
   */
  @ParameterizedTest
  @ValueSource(longs = {2, 16, 35, 48, 416, 858, 1558, 1646, 2916, 5875, 6616, 8652, 20241})
  void previouslyFailingSeedsPass(long seed) {
    assertThatCode(() -> RandomSimulationRun.run(seed)).doesNotThrowAnyException();
  }

  @Test
  void repointsStandbyAfterInstanceFailsHavingRecordedIntent() {
    assertThatCode(() -> RandomSimulationRun.runManaged(123)).doesNotThrowAnyException();
  }
}
