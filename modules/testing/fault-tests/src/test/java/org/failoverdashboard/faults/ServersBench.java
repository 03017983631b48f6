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
  private static final int EMBEDDED = 17;

  private static final int NEWEST = 18;

  /** Of everything beneath; kept, or its level would be forgotten. */
  private static final Logger LOGS = Logger.getLogger("org");

  private ServersBench() {}

  public static void main(String[] arguments) throws Exception {
    LOGS.setLevel(Level.WARNING);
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
    int version = Integer.parseInt(options.getOrDefault("version", "" + NEWEST));
    int beside = Integer.parseInt(options.getOrDefault("beside", "3"));
    Path directory = Files.createTempDirectory("servers");
    Files.setPosixFilePermissions(
        directory, java.nio.file.attribute.PosixFilePermissions.fromString("rwxr-xr-x"));
    List<Long> wrong = run(seeds, version, beside, directory);
    System.out.println(
        wrong.isEmpty()
            ? "All guarantees held for " + seeds.size() + " seeds."
            : "Failed: " + wrong + "; their servers' logs are in " + directory);
    System.exit(wrong.isEmpty() ? 0 : 1);
  }

  /**
   * Returns the seeds that broke a promise; their servers' data and logs stay in the directory.
   *
   * @param beside how many clusters run at once
   */
  static List<Long> run(List<Long> seeds, int version, int beside, Path directory)
      throws SQLException, IOException, InterruptedException {
    Time time = new SystemTime();
    Templates templates =
        Templates.make(version, installed(version), directory.resolve("templates"), time);
    List<Long> wrong = new CopyOnWriteArrayList<>();
    Semaphore places = new Semaphore(beside);
    try (ExecutorService threads =
        Executors.newThreadPerTaskExecutor(Thread.ofPlatform().factory())) {
      for (long seed : seeds) {
        places.acquire();
        threads.execute(() -> {
          try {
            if (!one(RandomCluster.of(seed, version), templates, directory, time)) {
              wrong.add(seed);
            }
          } finally {
            places.release();
          }
        });
      }
    }
    return wrong;
  }

  static @Nullable Path installed(int version) {
    return version >= EMBEDDED ? null : Path.of("/usr/lib/postgresql/" + version);
  }

  private static boolean one(RandomCluster drawn, Templates templates, Path directory, Time time) {
    Path own = directory.resolve("seed-" + drawn.seed());
    long began = time.nanoTime();
    RandomTrial trial = new RandomTrial(drawn, time);
    List<String> broken;
    try {
      broken = RandomTrialVerifier.of(drawn, trial.run(templates, own));
    } catch (SQLException | IOException | RuntimeException failure) {
      failure.printStackTrace();
      broken = List.of("the trial could not run: " + failure);
    } catch (InterruptedException over) {
      Thread.currentThread().interrupt();
      return false;
    }
    String report =
        String.join("\n", broken)
            + "\n"
            + drawn.inWords()
            + "\n"
            + String.join("\n", trial.story())
            + "\n";
    boolean right = broken.isEmpty();
    System.out.printf(
        "%s seed %d after %.0f s%n%s",
        right ? "right" : "WRONG",
        drawn.seed(),
        (time.nanoTime() - began) / 1e9,
        right ? "" : report);
    try {
      Files.writeString(directory.resolve("seed-" + drawn.seed() + ".txt"), report);
      if (right) {
        BinaryCache.deleteTree(own);
      }
    } catch (IOException full) {
      throw new UncheckedIOException(full);
    }
    return right;
  }
}
