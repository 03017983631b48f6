package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.faults.RandomTrial.Templates;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Injects a fault into generated clusters of real servers (docs/development/testing.md). */
@Tag("failover")
@Tag("fault")
class RandomClustersIT {
  private static final int BUNDLED_VERSION = 18;
  private static final int POSTGRES_VERSION =
      Integer.getInteger("servers.version", BUNDLED_VERSION);
  private static final int MAX_CONCURRENT = 2;

  /** Three switchovers, one of them past a paused standby, and a crash. */
  private static final String DEFAULT_SEEDS = "61,123,148,181";

  private final Time time = new SystemTime();

  /** Keeps the data and logs of failed seeds. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void failoverGuaranteesHoldOnRandomClusters() throws Exception {
    Path postgresHome =
        POSTGRES_VERSION == BUNDLED_VERSION
            ? null
            : PostgresInstallations.ofVersion(POSTGRES_VERSION);
    Templates templates =
        Templates.create(POSTGRES_VERSION, postgresHome, directory.resolve("templates"), time);
    Map<Long, Future<?>> trials = new TreeMap<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(MAX_CONCURRENT)) {
      for (long seed : seeds()) {
        trials.put(seed, threads.submit(() -> runTrial(seed, templates)));
      }
    }
    assertAll(
        trials.entrySet().stream()
            .map(trial ->
                () ->
                    assertThatCode(trial.getValue()::get)
                        .as("-Dservers.seeds=%d, with logs in %s", trial.getKey(), directory)
                        .doesNotThrowAnyException()));
  }

  /** Parses a list of seeds and ranges, such as {@code 7,20-29}. */
  private static long[] seeds() {
    return Stream.of(System.getProperty("servers.seeds", DEFAULT_SEEDS).split(","))
        .map(range -> Stream.of(range.split("-", 2)).map(Long::valueOf).toList())
        .flatMapToLong(bounds -> LongStream.rangeClosed(bounds.getFirst(), bounds.getLast()))
        .toArray();
  }

  private Void runTrial(long seed, Templates templates) throws Exception {
    RandomCluster cluster = RandomCluster.of(seed, POSTGRES_VERSION);
    Path trialDirectory = directory.resolve("seed-" + seed);
    RandomTrial trial = new RandomTrial(cluster, time);
    assertThat(RandomTrialVerifier.findViolations(cluster, trial.run(templates, trialDirectory)))
        .as(() -> cluster.describe() + "\n" + String.join("\n", trial.logLines()))
        .isEmpty();
    BinaryCache.deleteTree(trialDirectory);
    return null;
  }
}
