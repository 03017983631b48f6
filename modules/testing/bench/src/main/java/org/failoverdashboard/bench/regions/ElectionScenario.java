package org.failoverdashboard.bench.regions;

import static org.failoverdashboard.bench.regions.ReferenceDeployment.REGIONS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.lab.writers.SplitBrainDetector;
import org.failoverdashboard.lab.writers.SplitBrainDetector.Write;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Injects faults into three distant members while each one writes, at random moments and at each
 * step of an election. It fails on a lost commit, a second writer, a group that does not continue
 * or heal, and a fault that was not injected.
 */
final class ElectionScenario {
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(45);
  private static final int ATTEMPTS = 4;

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

  private final ThreeRegionsBench.Options options;
  private final CommandContext context;
  private final ReferenceDeployment deployment;
  private final ControlPlane group;
  private final Random random;
  private final ElectionDriver driver;

  ElectionScenario(
      ThreeRegionsBench.Options options, ReferenceDeployment deployment, CommandContext context) {
    this.options = options;
    this.context = context;
    this.deployment = deployment;
    this.group = deployment.controlPlane();
    this.random = new Random(options.seed);
    this.driver =
        new ElectionDriver(context, deployment, deployment.delayPackets(options.delays()));
  }

  void run() {
    boolean mixed = options.steps.isEmpty();
    List<ElectionStep> steps = mixed ? List.of(ElectionStep.values()) : options.steps;
    group.create();
    try {
      int commits = verify();
      int aimed = 0;
      for (int round = 1; round <= options.rounds; round++) {
        String result = mixed && round % 3 == 0 ? runRandomRound() : runAimedRound(steps, aimed++);
        context.console().print(round + ": " + result);
        commits = verify();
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

  /** Four passes hit each step on the winner and another member, after a crash and a switchover. */
  private String runAimedRound(List<ElectionStep> steps, int number) throws IOException {
    ElectionStep step = steps.get(number % steps.size());
    int pass = number / steps.size();
    for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
      driver.request(driver.primary(), "fill", "");
      requireCommits(REGIONS, "filling a segment");
      boolean onWinner = pass % 2 == 0;
      // A crashed primary that loses the election is rebuilt, and so never streams the segment.
      boolean crash = (pass % 4 == 0 || pass % 4 == 3) && attempt <= 2;
      Optional<String> result =
          step == ElectionStep.REBUILD
              ? failInRebuild(pass)
              : failInElection(step, onWinner, crash);
      if (result.isPresent()) {
        return result.get();
      }
      driver.release();
      context
          .console()
          .print(repair("Attempt %d missed %s and does not count".formatted(attempt, step)));
    }
    throw new LauncherException(
        "No fault was injected at %s in %d attempts. See the logs in target/bench/three-regions."
            .formatted(step, ATTEMPTS));
  }

  private Optional<String> failInElection(ElectionStep step, boolean onWinner, boolean crash)
      throws IOException {
    long start = context.time().nanoTime();
    int successor =
        crash ? driver.primary() : pick(ReferenceDeployment.otherRegions(driver.primary()));
    Optional<Integer> victim =
        driver.suspendInElection(step, onWinner ? 0 : 1 + random.nextInt(2), successor);
    if (victim.isEmpty()) {
      return Optional.empty();
    }
    String winner = step.phase == Epoch.Phase.ELECTION ? "likely winner" : "winner";
    String description =
        "%s (%s) at %s after a %s"
            .formatted(
                injectAt(step, victim.get()),
                onWinner ? winner : "other",
                step,
                crash ? "crash" : "switchover");
    return Optional.of(repair(continueWithout(victim.get(), description, start)));
  }

  private Optional<String> failInRebuild(int pass) throws IOException {
    long start = context.time().nanoTime();
    List<Integer> standbys = ReferenceDeployment.otherRegions(driver.primary());
    int rebuilding = standbys.getFirst();
    int victim = List.of(driver.primary(), rebuilding, standbys.getLast()).get(pass % 3);
    if (driver.suspendInRebuild(rebuilding, victim).isEmpty()) {
      return Optional.empty();
    }
    String description =
        "%s (%s) at REBUILD of %d"
            .formatted(
                injectAt(ElectionStep.REBUILD, victim),
                standbys.contains(victim) ? "other" : "primary",
                rebuilding);
    if (standbys.contains(victim)) {
      return Optional.of(repair(continueWithout(victim, description, start)));
    }
    // The one remaining copy may lack commits, so the group must wait for the repair.
    context.pause(Duration.ofSeconds(4));
    return Optional.of(repair(description));
  }

  private String injectAt(ElectionStep step, int suspended) throws IOException {
    Fault fault =
        pick(
            switch (step) {
              // After other faults, the host would still send the rest from its socket buffers.
              case STREAMING -> List.of(Fault.POWER, Fault.ISOLATE);
              // PostgreSQL runs on every member at these steps.
              case REPORTED, CONFIRMED ->
                  List.of(Fault.POWER, Fault.ISOLATE, Fault.FREEZE, Fault.KILL_POSTGRES);
              default -> List.of(Fault.POWER, Fault.ISOLATE, Fault.FREEZE);
            });
    inject(fault, suspended);
    driver.release();
    if (fault != Fault.FREEZE) {
      deployment.run("resume", suspended);
    }
    return fault + " " + suspended;
  }

  /** A second fault follows in half of the rounds, while the group reacts to the first. */
  private String runRandomRound() throws IOException {
    long start = context.time().nanoTime();
    int primary = driver.primary();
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
    } else if (first == Fault.SPLIT) {
      context.pause(Duration.ofSeconds(2));
      // Only this member still reaches both others.
      requireCommits(List.of((region + 1) % 3 + 1), description);
    } else if (first != Fault.POWER_ALL) {
      if (first == Fault.STOP) {
        deployment.run("await-exit", region);
      }
      description = continueWithout(region, description, start);
    }
    return repair(description);
  }

  private String continueWithout(int region, String description, long start) throws IOException {
    context.pause(Duration.ofSeconds(1));
    requireCommits(ReferenceDeployment.otherRegions(region), description);
    return description
        + String.format(
            Locale.ROOT,
            ", longest pause %.1f s",
            ClusterClients.longestGapSeconds(commits(), start));
  }

  private void requireCommits(List<Integer> regions, String cause) throws IOException {
    long now = context.time().nanoTime();
    if (!context.await(
        COMMIT_TIMEOUT,
        Duration.ofMillis(250),
        () -> regions.stream().allMatch(region -> hasCommitSince(region, now)))) {
      String failure =
          "The regions %s did not all commit within %d s after %s."
              .formatted(regions, COMMIT_TIMEOUT.toSeconds(), cause);
      context.console().print(failure + " Checking for lost commits.");
      repair(cause);
      verify();
      throw new LauncherException(failure);
    }
  }

  private String repair(String description) {
    long repaired = context.time().nanoTime();
    deployment.run("reconnect", 1);
    REGIONS.forEach(it -> deployment.run("resume", it));
    REGIONS.forEach(group::restart);
    long restarted = context.time().nanoTime();
    deployment.await(
        "a commit", () -> REGIONS.stream().anyMatch(region -> hasCommitSince(region, restarted)));
    deployment.await("the group to heal after " + description, group::hasTwoStandbys);
    return String.format(
        Locale.ROOT,
        "%s, healed after %.1f s",
        description,
        (context.time().nanoTime() - repaired) / 1e9);
  }

  /** A command fails if it has no effect. */
  private void inject(Fault fault, int region) {
    deployment.run("require-instance", region);
    List<String> commands =
        switch (fault) {
          case POWER, POWER_ALL -> List.of("isolate", "kill");
          case ISOLATE -> List.of("isolate", "await-drop");
          case SPLIT -> List.of("split", "await-drop");
          case FREEZE -> List.of("freeze", "await-frozen");
          case KILL_POSTGRES -> List.of("kill-postgres");
          case STOP -> List.of("stop-control-plane");
          case LOSE_DATA -> List.of("kill", "lose-data");
        };
    for (String command : commands) {
      (fault == Fault.POWER_ALL ? REGIONS : List.of(region))
          .forEach(it -> deployment.run(command, it));
    }
  }

  private int verify() throws IOException {
    deployment.await("a protected group", group::hasTwoStandbys);
    List<Write> commits = commits();
    int region = pick(REGIONS);
    driver.request(region, "dump", "");
    Path directory = deployment.dataDirectory(region);
    Set<String> stored = Set.copyOf(Files.readAllLines(directory.resolve("stored")));
    long lost = commits.stream().filter(it -> !stored.contains(Long.toString(it.id()))).count();
    long late = SplitBrainDetector.countSecondWriterCommits(commits);
    if (lost + late > 0) {
      throw new LauncherException(
          "%d acknowledged commits are lost, and a replaced primary acknowledged %d."
              .formatted(lost, late));
    }
    return commits.size();
  }

  private boolean hasCommitSince(int region, long nanos) {
    return commits(region).anyMatch(it -> it.sentNanos() > nanos);
  }

  private List<Write> commits() {
    return REGIONS.stream().flatMap(this::commits).toList();
  }

  /** Reads the file of a {@link WritingGroupMember}. Each epoch counts as another primary. */
  private Stream<Write> commits(int region) {
    Path file = deployment.dataDirectory(region).resolve("acknowledged");
    try {
      String text = Files.exists(file) ? Files.readString(file) : "";
      return text.substring(0, text.lastIndexOf('\n') + 1)
          .lines()
          .map(line -> Stream.of(line.split(" ")).mapToLong(Long::parseLong).toArray())
          .map(it -> new Write("epoch " + it[2], (int) it[2], it[0], it[0], it[1]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
