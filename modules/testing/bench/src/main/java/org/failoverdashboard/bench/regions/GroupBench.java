package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Implements {@code ./failover bench group}: random faults on three distant members while each one
 * writes. It fails on a lost commit, a second writer or a group that does not heal.
 */
public final class GroupBench {
  private enum Fault {
    POWER,
    ISOLATE,
    SPLIT,
    FREEZE,
    KILL_POSTGRES,
    STOP,
    LOSE_DATA,
    POWER_ALL
  }

  private record Commit(long sentNanos, long acknowledgedNanos, long epoch) {}

  private final CommandContext context;
  private final ReferenceDeployment deployment;
  private final GroupControlPlane group;
  private final Random random;

  private GroupBench(CommandContext context, int seed) {
    this.context = context;
    this.deployment = new ReferenceDeployment(context);
    this.group = new GroupControlPlane(deployment, context.time());
    this.random = new Random(seed);
  }

  public static void run(List<String> arguments, CommandContext context) {
    CliArguments options =
        CliArguments.parse(
            arguments,
            Set.of("rounds", "seed"),
            "Usage: ./failover bench group [--rounds N] [--seed N]");
    GroupBench bench = new GroupBench(context, options.count("seed", 1));
    PacketDelay.start(List.of(90, 140, 65));
    bench.deployment.run("delay", 1);
    bench.group.create();
    try {
      int commits = bench.verify();
      for (int round = 1; round <= options.count("rounds", 50); round++) {
        context.console().print(round + ": " + bench.runRound());
        commits = bench.verify();
      }
      context
          .console()
          .print(
              commits
                  + " commits were acknowledged. None was lost, and no replaced primary committed.");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A second fault follows in half of the rounds, while the group reacts to the first. */
  private String runRound() {
    long start = context.time().nanoTime();
    int primary = REGIONS.stream().filter(group::hasPrimary).findFirst().orElse(1);
    int region = random.nextBoolean() ? primary : pick(REGIONS);
    Fault first = pick(List.of(Fault.values()));
    inject(first, region);
    String description = "%s %d%s".formatted(first, region, region == primary ? " (primary)" : "");
    if (first != Fault.POWER_ALL && random.nextBoolean()) {
      context.pause(Duration.ofMillis(random.nextInt(5_000)));
      // The loss of two copies can lose commits by design.
      Fault second = pick(Stream.of(Fault.values()).filter(it -> it != Fault.LOSE_DATA).toList());
      int other = pick(ReferenceDeployment.otherRegions(region));
      inject(second, other);
      description += ", %s %d".formatted(second, other);
      context.pause(Duration.ofMillis(random.nextInt(4_000)));
    } else if (first != Fault.POWER_ALL) {
      context.pause(Duration.ofSeconds(1));
      awaitCommit();
      description +=
          String.format(Locale.ROOT, ", longest pause %.1f s", longestPause(start) / 1e9);
    }
    long repaired = context.time().nanoTime();
    deployment.run("reconnect", 1);
    REGIONS.forEach(it -> deployment.run("resume", it));
    REGIONS.forEach(group::restart);
    awaitCommit();
    deployment.await("the group to heal after " + description, group::hasTwoStandbys);
    return String.format(
        Locale.ROOT,
        "%s, healed after %.1f s",
        description,
        (context.time().nanoTime() - repaired) / 1e9);
  }

  private void inject(Fault fault, int region) {
    List<String> commands =
        switch (fault) {
          case POWER, POWER_ALL -> List.of("isolate", "kill");
          case ISOLATE -> List.of("isolate");
          case SPLIT -> List.of("split");
          case FREEZE -> List.of("freeze");
          case KILL_POSTGRES -> List.of("kill-postgres");
          case STOP -> List.of("stop-control-plane");
          case LOSE_DATA -> List.of("kill", "lose-data");
        };
    for (String command : commands) {
      (fault == Fault.POWER_ALL ? REGIONS : List.of(region))
          .forEach(it -> deployment.run(command, it));
    }
  }

  private void awaitCommit() {
    long now = context.time().nanoTime();
    deployment.await("a commit", () -> commits().stream().anyMatch(it -> it.sentNanos() > now));
  }

  private long longestPause(long since) {
    long[] times =
        LongStream.concat(
                LongStream.of(since),
                commits().stream().mapToLong(Commit::acknowledgedNanos).filter(it -> it > since))
            .sorted()
            .toArray();
    return IntStream.range(1, times.length)
        .mapToLong(it -> times[it] - times[it - 1])
        .max()
        .orElse(0);
  }

  private int verify() throws IOException {
    deployment.await("a protected group", group::hasTwoStandbys);
    List<Commit> commits = commits();
    Path directory = deployment.dataDirectory(pick(REGIONS));
    Path request = Files.writeString(directory.resolve("dump-requested"), "");
    deployment.await("the stored commits", () -> Files.notExists(request));
    Set<String> stored = Set.copyOf(Files.readAllLines(directory.resolve("stored")));
    long lost =
        commits.stream().filter(it -> !stored.contains(Long.toString(it.sentNanos()))).count();
    TreeMap<Long, Long> firstByEpoch =
        commits.stream()
            .collect(
                Collectors.toMap(
                    Commit::epoch, Commit::acknowledgedNanos, Math::min, TreeMap::new));
    long late =
        commits.stream()
            .filter(it ->
                firstByEpoch.tailMap(it.epoch(), false).values().stream()
                    .anyMatch(first -> first < it.sentNanos()))
            .count();
    if (lost + late > 0) {
      throw new LauncherException(
          "%d acknowledged commits are lost, and a replaced primary acknowledged %d."
              .formatted(lost, late));
    }
    return commits.size();
  }

  private List<Commit> commits() {
    List<Commit> commits = new ArrayList<>();
    for (int region : REGIONS) {
      Path file = deployment.dataDirectory(region).resolve("acknowledged");
      try {
        String text = Files.exists(file) ? Files.readString(file) : "";
        text.substring(0, text.lastIndexOf('\n') + 1)
            .lines()
            .map(it -> it.split(" "))
            .forEach(it ->
                commits.add(
                    new Commit(
                        Long.parseLong(it[0]), Long.parseLong(it[1]), Long.parseLong(it[2]))));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return commits;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
