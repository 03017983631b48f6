package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.core.domain.PromotionForecaster;
import org.failoverdashboard.core.domain.RegionFailure;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.readiness.VerdictRules;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.instance.Policies;
import org.failoverdashboard.simulation.instance.SimulatedInstance;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.failoverdashboard.simulation.world.SimulationRun;
import org.failoverdashboard.simulation.world.SimulationRunSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares what readiness predicts before a fault with what the supervisors do after it. {@code
 * -Dreadiness.seed=N -Dreadiness.cases=1} repeats one case.
 */
final class ReadinessAgreementTest {
  private static final int FIRST_SEED = Integer.getInteger("readiness.seed", 1);
  private static final int CASES = Integer.getInteger("readiness.cases", 10_020);
  private static final List<Region> REGIONS =
      Stream.of("eu", "us", "ap", "sa")
          .map(it -> new Region(it, it, 0, 0, domainOf(it), List.of(), 1))
          .toList();
  private static final Duration STEP = Duration.ofMillis(100);

  private enum Loss {
    PROCESS,
    HOST,
    REGION,
    DOMAIN
  }

  private final Set<String> seenChecks = new HashSet<>();
  private final Map<String, Integer> outcomes = new TreeMap<>();

  /** Cases in which the primary's last WAL reached another standby but not the candidate. */
  private int decidedByLastWal;

  @Test
  @Tag("slow")
  void readinessBeforeAFaultAgreesWithTheDecisionAfterIt() {
    List<String> disagreements = new ArrayList<>();
    for (int seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed++) {
      try {
        runCase(seed);
      } catch (AssertionError | RuntimeException failure) {
        disagreements.add("seed " + seed + ": " + failure);
      }
    }
    System.out.println(outcomes + ", decided by WAL in transit: " + decidedByLastWal);

    assertThat(disagreements.stream().limit(10)).as("%d in all", disagreements.size()).isEmpty();
    assertThat(decidedByLastWal).isLessThanOrEqualTo(CASES / 1_000);
    assertThat(outcomes).hasSize(Loss.values().length * PromotionMode.values().length);
    assertThat(seenChecks)
        .containsAll(
            ReadinessTable.conditions().stream()
                .filter(it -> it.severity().preventsReadiness())
                .map(it -> it.id())
                .toList());
  }

  private void runCase(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int instances = pick(random, 1, 1, 1, 1, 1, 2, 2, 3);
    ClusterSpec spec = randomCluster(random, instances);
    Duration delay = Duration.ofMillis(pick(random, 1, 2, 10));
    try (SimulationRun run =
        new SimulationRun(
            new SimulationRunSpec(seed, List.of(spec), instances, delay, delay.dividedBy(2)),
            DisabledSafeguard.NONE)) {
      REGIONS.forEach(it -> run.failureDomain(it.failureDomain(), it.code()));
      run.machines().forEach(it -> run.place(it, randomRegion(random)));
      List<SimulatedServer> servers = spec.names().stream().map(run::server).toList();
      run.fault(
          "standbys may be impaired",
          () -> servers.stream().skip(1).forEach(it -> mayImpair(it, servers, random)));
      if (random.nextInt(16) == 0) {
        run.pauseCluster(spec, true);
      }
      // By then, every instance has read that the others run.
      run.run(Duration.ofMillis(random.nextInt(1_300, 1_600)));

      SimulatedInstance instance = run.machine(random.nextInt(instances) + 1).instance();
      DecisionSnapshot now =
          instance.snapshots().ifPrimaryLost(instance.sees(spec.cluster().id()).orElseThrow());
      Readiness readiness = check(now, servers, random);
      run.useReadiness(readiness);
      Loss loss = pick(random, Loss.values());
      String region = spec.cluster().nodes().getFirst().region();
      Site site =
          loss == Loss.DOMAIN
              ? Site.ofDomain(domainOf(region), REGIONS, List.of(spec.cluster()))
              : Site.ofRegion(region);
      DecisionSnapshot leading = now.ifLeading();
      PromotionForecast forecast =
          PromotionForecaster.forecast(
              switch (loss) {
                case PROCESS -> leading.ifPrimaryDied();
                case HOST -> leading.ifHostLost();
                case REGION, DOMAIN ->
                    RegionFailure.of(instance.snapshots().layout(), leading, site);
              },
              readiness);

      List<SimulatedServer> streaming =
          servers.stream().filter(it -> it.receiver().streaming()).toList();
      AtomicReference<String> candidate = new AtomicReference<>();
      Map<String, Long> positions = new TreeMap<>();
      run.onDecision(decision -> {
        if (run.recorded(spec).term() == 1) {
          streaming.stream()
              .filter(SimulatedServer::works)
              .forEach(it -> positions.put(it.name(), it.position().bytes()));
          if (decision.outcome() == DecisionOutcome.FAIL_OVER) {
            candidate.set(candidate(decision));
          }
        }
      });
      long faultNanos = run.scheduler().now();
      inject(loss, run, spec, site);
      boolean started =
          runUntil(run, decisionTimeout(run, spec, loss), () -> run.recorded(spec).term() > 1);
      String predicted = forecast.mode().startsByItself() ? candidate(forecast.decision()) : null;
      String chosen = started ? candidate.get() : null;

      Supplier<String> context =
          () -> forecast.describe() + "\n" + run.state() + "\n" + run.trace();
      if (predicted != null && !predicted.equals(chosen)) {
        // Only more WAL elsewhere changes the candidate. A refusal must have been predicted.
        assertThat(
                chosen != null
                    || (forecast.mode() == PromotionMode.ATTEMPTED
                        && readiness.has(Trait.MAY_PREVENT_FAILOVER)))
            .as(context)
            .isTrue();
        assertThat(chosen == null ? Collections.max(positions.values()) : positions.get(chosen))
            .as(context)
            .isGreaterThan(positions.get(predicted));
        decidedByLastWal++;
        return;
      }
      assertThat(chosen).as(context).isEqualTo(predicted);
      if (chosen != null && forecast.actsIn() == null) {
        assertThat(Duration.ofNanos(run.scheduler().now() - faultNanos))
            .as(context)
            .isLessThan(Duration.ofSeconds(8));
      }
      if (forecast.mode() == PromotionMode.AUTOMATIC) {
        runUntil(run, Duration.ofSeconds(30), () -> run.published(spec) != servers.getFirst());
        assertThat(run.published(spec).name()).as(context).isEqualTo(chosen);
      }
      if (loss == Loss.PROCESS && chosen != null) {
        assertThat(VerdictRules.of(leading, readiness, forecast).reason())
            .containsPattern("^If [^.]*" + predicted + "[^.]* automatically")
            .doesNotContain("would be refused");
        assertThat(readiness.findings())
            .as(context)
            .noneMatch(it -> it.consequence().contains("would be refused"));
      }
      outcomes.merge(loss + " " + forecast.mode(), 1, Integer::sum);
    }
  }

  private static String candidate(Decision decision) {
    return decision.bestCandidate().orElseThrow().node().name();
  }

  private static ClusterSpec randomCluster(SplittableRandom random, int instances) {
    int size = random.nextInt(40) == 0 ? 1 : pick(random, 2, 3, 3, 3, 4);
    List<String> names = IntStream.rangeClosed(1, size).mapToObj(i -> "orders-" + i).toList();
    SynchronousNames anyOne = SynchronousNames.any(1, names);
    SynchronousNames synchronous =
        pick(
            random,
            anyOne,
            anyOne,
            SynchronousNames.any(2, names),
            SynchronousNames.first(1, names),
            SynchronousNames.NONE);
    Policy policy =
        Policies.of(
                random.nextInt(instances) + 1,
                pick(random, 0, 1 << 20, 1 << 20),
                Duration.ofMinutes(1))
            .with(PolicyField.WARM_UP_MS, pick(random, 0, 0, 2_000))
            .with(PolicyField.DATA_LOSS_DELAY_MS, pick(random, 0, 900))
            .with(PolicyField.AUTOMATIC_FAILOVER, random.nextInt(20) > 0)
            .with(PolicyField.REGION_ORDER, List.of(randomRegion(random)))
            .with(PolicyField.ON_SILENCE_WITHOUT_QUORUM, pick(random, FailureResponse.values()));
    ClusterSpec spec =
        ClusterSpec.of("orders", size, synchronous, policy)
            .over(names.stream().map(_ -> randomRegion(random)).toArray(String[]::new));
    if (random.nextInt(5) == 0) {
      spec =
          spec.overSites(
              spec.cluster().nodes().stream()
                  .map(it -> domainOf(it.region()))
                  .toArray(String[]::new));
    }
    return random.nextInt(8) == 0
        ? spec.with(
            names.get(random.nextInt(size)),
            random.nextInt(8) == 0,
            pick(random, Promotion.ALLOWED, Promotion.MANUAL, Promotion.NEVER))
        : spec;
  }

  private static void mayImpair(
      SimulatedServer standby, List<SimulatedServer> servers, SplittableRandom random) {
    switch (random.nextInt(24)) {
      case 0 -> standby.kill();
      case 1 -> standby.startup().setPaused(true);
      case 2, 3 -> {
        // The standby either receives nothing, or cascades from another.
        SimulatedServer last = servers.getLast();
        standby.settings().upstream(random.nextBoolean() || standby == last ? "" : last.name());
        standby.receiver().reloaded();
      }
      default -> {}
    }
  }

  private Readiness check(
      DecisionSnapshot now, List<SimulatedServer> servers, SplittableRandom random) {
    ModeledChecks checks = new ModeledChecks(servers);
    for (int defects = pick(random, 0, 1, 1, 2); defects > 0; defects--) {
      var defect = ModeledChecks.DEFECTS.get(random.nextInt(ModeledChecks.DEFECTS.size()));
      servers.stream()
          .skip(1)
          .filter(_ -> random.nextInt(3) > 0)
          .forEach(standby -> defect.accept(checks, standby.name()));
    }
    Readiness readiness = checks.evaluate(now);
    readiness.findings().forEach(it -> seenChecks.add(it.check()));
    return readiness;
  }

  private static void inject(Loss loss, SimulationRun run, ClusterSpec spec, Site site) {
    SimulatedServer primary = run.published(spec);
    run.fault(
        "lost: " + loss,
        switch (loss) {
          case PROCESS -> primary::kill;
          case HOST -> primary::powerOff;
          case REGION, DOMAIN ->
              () -> {
                spec.cluster().nodes().stream()
                    .filter(site::holds)
                    .forEach(node -> run.server(node.name()).powerOff());
                run.machines().stream()
                    .filter(it -> site.contains(run.place(it)))
                    .forEach(InstanceHost::crash);
              };
        });
  }

  /** Exceeds the policy's delays, the replacement of a lost instance and any wait for a witness. */
  private static Duration decisionTimeout(SimulationRun run, ClusterSpec spec, Loss loss) {
    if (loss != Loss.PROCESS
        && spec.cluster().nodes().stream().skip(1).anyMatch(Node::maintenance)) {
      return Duration.ofSeconds(65);
    }
    return Duration.ofMillis(
        run.machines().stream().allMatch(InstanceHost::running) ? 1_600 : 7_000);
  }

  private static boolean runUntil(SimulationRun run, Duration timeout, BooleanSupplier condition) {
    for (long i = timeout.dividedBy(STEP); i > 0 && !condition.getAsBoolean(); i--) {
      run.run(STEP);
    }
    return condition.getAsBoolean();
  }

  private static String domainOf(String region) {
    return Set.of("eu", "ap").contains(region) ? "east" : "west";
  }

  private static String randomRegion(SplittableRandom random) {
    return pick(random, "eu", "us", "ap", "sa");
  }

  @SafeVarargs
  private static <T> T pick(SplittableRandom random, T... values) {
    return values[random.nextInt(values.length)];
  }
}
