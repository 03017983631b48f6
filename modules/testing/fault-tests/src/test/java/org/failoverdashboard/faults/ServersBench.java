package org.failoverdashboard.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.faults.RandomTrial.Templates;
import org.jspecify.annotations.Nullable;

/**
 * Runs randomized fault trials on real servers for {@code ./failover bench servers}. It exits with
 * 1 if a guarantee is violated.
 */
final class ServersBench {
  /** From this version on the servers lie on the class path. */
  private static final int EMBEDDED_VERSION = 17;

  private static final int NEWEST_VERSION = 18;

  /** Of everything beneath; kept, or its level would be forgotten. */
  private static final Logger LOGGER = Logger.getLogger("org");

  private ServersBench() {}

  public static void main(String[] arguments) throws Exception {
    LOGGER.setLevel(Level.WARNING);
    Map<String, String> options = new TreeMap<>();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      options.put(arguments[i].replaceFirst("^--", ""), arguments[i + 1]);
    }
    long from = Long.parseLong(options.getOrDefault("from", "1"));
    long count = Long.parseLong(options.getOrDefault("seeds", "20"));
    List<Long> seeds =
        options.containsKey("seed")
            ? Stream.of(options.get("seed").split(",")).map(Long::valueOf).toList()
            : LongStream.range(from, from + count).boxed().toList();
    int version = Integer.parseInt(options.getOrDefault("version", "" + NEWEST_VERSION));
    int parallelism = Integer.parseInt(options.getOrDefault("beside", "3"));
    Path directory = Files.createTempDirectory("servers");
    Files.setPosixFilePermissions(
        directory, java.nio.file.attribute.PosixFilePermissions.fromString("rwxr-xr-x"));
    List<Long> failedSeeds = run(seeds, version, parallelism, directory);
    System.out.println(
        failedSeeds.isEmpty()
            ? "All guarantees held for " + seeds.size() + " seeds."
            : "Failed: " + failedSeeds + "; their servers' logs are in " + directory);
    System.exit(failedSeeds.isEmpty() ? 0 : 1);
  }

  /**
   * Returns the seeds that broke a promise; their servers' data and logs stay in the directory.
   *
   * @param parallelism how many clusters run at once
   */
  static List<Long> run(List<Long> seeds, int version, int parallelism, Path directory)
      throws SQLException, IOException, InterruptedException {
    Time time = new SystemTime();
    Templates templates =
        Templates.create(version, postgresHome(version), directory.resolve("templates"), time);
    List<Long> failedSeeds = new CopyOnWriteArrayList<>();
    Semaphore permits = new Semaphore(parallelism);
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
      for (long seed : seeds) {
        permits.acquire();
        threads.execute(() -> {
          try {
            if (!runTrial(RandomCluster.of(seed, version), templates, directory, time)) {
              failedSeeds.add(seed);
            }
          } finally {
            permits.release();
          }
        });
      }
    }
    return failedSeeds;
  }

  static @Nullable Path postgresHome(int version) {
    return version >= EMBEDDED_VERSION ? null : Path.of("/usr/lib/postgresql/" + version);
  }

  private static boolean runTrial(
      RandomCluster clusterSpec, Templates templates, Path directory, Time time) {
    Path trialDirectory = directory.resolve("seed-" + clusterSpec.seed());
    long startNanos = time.nanoTime();
    RandomTrial trial = new RandomTrial(clusterSpec, time);
    List<String> violations;
    try {
      violations =
          RandomTrialVerifier.findViolations(clusterSpec, trial.run(templates, trialDirectory));
    } catch (SQLException | IOException | RuntimeException failure) {
      failure.printStackTrace();
      violations = List.of("the trial could not run: " + failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
    String report =
        String.join("\n", violations)
            + "\n"
            + clusterSpec.describe()
            + "\n"
            + String.join("\n", trial.logLines())
            + "\n";
    boolean right = violations.isEmpty();
    System.out.printf(
        "%s seed %d after %.0f s%n%s",
        right ? "right" : "WRONG",
        clusterSpec.seed(),
        (time.nanoTime() - startNanos) / 1e9,
        right ? "" : report);
    try {
      Files.writeString(directory.resolve("seed-" + clusterSpec.seed() + ".txt"), report);
      if (right) {
        BinaryCache.deleteTree(trialDirectory);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return right;
  }
}
