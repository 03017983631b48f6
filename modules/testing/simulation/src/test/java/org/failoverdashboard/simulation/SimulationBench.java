package org.failoverdashboard.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.random.RandomSimulationRun;
import org.failoverdashboard.simulation.random.RandomSimulationRun.FailedWorld;
import org.failoverdashboard.simulation.random.RandomSimulationRun.Variant;
import org.failoverdashboard.simulation.random.SimulationBatch;
import org.failoverdashboard.simulation.world.SimulationStats;

/**
 * Runs random simulations for {@code ./failover bench simulation}. It exits with 1 if an invariant
 * is violated, and with 2 if the arguments are invalid.
 */
final class SimulationBench {
  private static final String COMMAND = "./failover bench simulation";
  private static final int DEFAULT_SEED_COUNT = 10_000;

  /** Low enough that the end of a range cannot overflow. */
  private static final long MAX_SEED = Long.MAX_VALUE / 2;

  /** In the repository root; the working directory is the module. */
  private static final Path REPORT = Path.of("../../../target/bench/simulation.json");

  private record Options(long from, int seedCount, OptionalLong seed, Variant variant) {
    static Options parse(List<String> arguments) {
      long from = 1;
      int seedCount = DEFAULT_SEED_COUNT;
      OptionalLong seed = OptionalLong.empty();
      Variant variant = Variant.PLAIN;
      Iterator<String> remaining = arguments.iterator();
      while (remaining.hasNext()) {
        String option = remaining.next();
        switch (option) {
          case "--from" -> from = parseNumber(option, remaining, 0, MAX_SEED);
          case "--seeds" -> seedCount = (int) parseNumber(option, remaining, 1, Integer.MAX_VALUE);
          case "--seed" -> seed = OptionalLong.of(parseNumber(option, remaining, 0, MAX_SEED));
          case "--managed" -> variant = Variant.MANAGED;
          case "--bounded" -> variant = Variant.BOUNDED;
          default -> throw new IllegalArgumentException("Unknown option: " + option);
        }
      }
      if (seed.isPresent() && (arguments.contains("--seeds") || arguments.contains("--from"))) {
        throw new IllegalArgumentException("--seed cannot be combined with --seeds or --from");
      }
      return new Options(from, seedCount, seed, variant);
    }

    private static long parseNumber(String option, Iterator<String> remaining, long min, long max) {
      if (!remaining.hasNext()) {
        throw new IllegalArgumentException(option + " requires a value");
      }
      String text = remaining.next();
      String error =
          "%s requires an integer from %d to %d, not \"%s\"".formatted(option, min, max, text);
      long value;
      try {
        value = Long.parseLong(text);
      } catch (NumberFormatException invalid) {
        throw new IllegalArgumentException(error, invalid);
      }
      if (value < min || value > max) {
        throw new IllegalArgumentException(error);
      }
      return value;
    }
  }

  private SimulationBench() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    System.exit(run(List.of(arguments)));
  }

  private static int run(List<String> arguments) throws IOException, InterruptedException {
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException invalid) {
      System.err.println(invalid.getMessage());
      System.err.println(
          "Usage: " + COMMAND + " [--seeds N] [--from N] [--seed N] [--managed | --bounded]");
      return 2;
    }
    boolean passed =
        options.seed().isPresent()
            ? printTrace(options.seed().getAsLong(), options.variant())
            : runRange(options);
    return passed ? 0 : 1;
  }

  private static boolean printTrace(long seed, Variant variant) {
    try {
      System.out.println(RandomSimulationRun.trace(seed, variant));
      System.out.println("All invariants held for seed " + seed + ".");
      return true;
    } catch (FailedWorld failure) {
      failure.printStackTrace(System.out);
      printViolation(failure);
      return false;
    }
  }

  private static boolean runRange(Options options) throws IOException, InterruptedException {
    int seedCount = options.seedCount();
    System.out.printf("Running %d seeds from %d.%n", seedCount, options.from());
    SimulationBatch batch =
        SimulationBatch.run(
            options.from(), seedCount, seed -> runSeed(seed, options.variant()), Integer.MAX_VALUE);
    List<Long> failedSeeds = batch.failed().stream().map(FailedWorld::seed).sorted().toList();
    writeReport(options, failedSeeds, batch.tally());
    long passedCount = batch.tally().runs();
    System.out.printf("All invariants held for %d of %d seeds.%n", passedCount, seedCount);
    if (!failedSeeds.isEmpty()) {
      System.out.printf(
          "Failed: %s%nTo reproduce: %s --seed %d%s%n",
          failedSeeds, COMMAND, failedSeeds.getFirst(), options.variant().option());
    }
    // A run that ends with an Error is in neither the totals nor the failed seeds.
    return passedCount == seedCount;
  }

  /** Prints a violation at once, so that an interrupted batch still reports it. */
  private static SimulationStats runSeed(long seed, Variant variant) {
    try {
      return RandomSimulationRun.run(seed, variant, DisabledSafeguard.NONE);
    } catch (FailedWorld failure) {
      printViolation(failure);
      throw failure;
    }
  }

  private static void printViolation(FailedWorld failure) {
    System.out.println("Seed " + failure.seed() + " failed: " + failure.getCause().getMessage());
  }

  private static void writeReport(Options options, List<Long> failedSeeds, SimulationStats totals)
      throws IOException {
    Path report = REPORT.toAbsolutePath().normalize();
    Files.createDirectories(report.getParent());
    Files.writeString(
        report,
        """
        {
          "from": %d,
          "seeds": %d,
          "variant": "%s",
          "failed_seeds": %s,
          "totals": %s
        }
        """
            .formatted(
                options.from(),
                options.seedCount(),
                options.variant(),
                failedSeeds,
                totals.json().indent(2).strip()));
    System.out.println("Totals: " + report);
  }
}
