package org.failoverdashboard.bench.campaign;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The faults of one round. Each has its own duration, so hosts return in any order.
 *
 * @param reload whether HAProxy is reloaded first, while sessions are open
 */
record RoundPlan(boolean reload, List<PlannedFault> faults, Response response) {
  /** What the operator does during the first fault. */
  enum Response {
    NONE,
    /** Runs the command of the alert that asks for approval. */
    APPROVE,
    /** Receives that alert, and waits for the site to return. */
    WAIT
  }

  enum Target {
    /** At the start of the round. */
    PRIMARY,
    STANDBY,
    /** The host that has reached the step. */
    ACTOR,
    /** Any node without a fault, other than the actor. */
    OTHER_NODE,
    LEADER,
    CONTROL_PRIMARY,
    MEMBER
  }

  /**
   * @param choice selects one of several hosts that match the target
   */
  record PlannedFault(Step step, FaultKind kind, Target target, int choice, Duration duration) {
    @Override
    public String toString() {
      return "%s of %s at %s for %d s".formatted(kind, target, step, duration.toSeconds());
    }
  }

  private static final List<FaultKind> ALL = List.of(FaultKind.values());
  private static final List<FaultKind> REPLACING =
      List.of(
          FaultKind.CRASH,
          FaultKind.CRASH,
          FaultKind.POWER_LOSS,
          FaultKind.POWER_LOSS,
          FaultKind.REGION_LOSS,
          FaultKind.ISOLATION,
          FaultKind.SWITCHOVER,
          FaultKind.SWITCHOVER);
  private static final List<FaultKind> ON_ANY_HOST =
      List.of(
          FaultKind.CRASH,
          FaultKind.POWER_LOSS,
          FaultKind.POWER_LOSS,
          FaultKind.FREEZE,
          FaultKind.ISOLATION,
          FaultKind.FULL_DISK,
          FaultKind.SLOW_DISK,
          FaultKind.THIN_LINK);
  private static final List<Step> NODE_STEPS =
      List.copyOf(EnumSet.range(Step.START, Step.STANDBY_START));
  private static final List<Target> MEMBERS =
      List.of(Target.LEADER, Target.CONTROL_PRIMARY, Target.MEMBER);

  /** The longest one outlasts the delay of every critical alert. */
  private static final List<Integer> SECONDS = List.of(2, 5, 8, 8, 15, 15, 15, 30, 30, 30, 85);

  static RoundPlan of(long seed, int round, boolean group) {
    RandomGenerator random = new SplittableRandom(new SplittableRandom(seed).nextLong() + round);
    boolean reload = random.nextInt(3) == 0;
    List<PlannedFault> faults = new ArrayList<>();
    int type = random.nextInt(group ? 13 : 10);
    if (type < 7) {
      faults.add(draw(random, Step.START, REPLACING, List.of(Target.PRIMARY)));
      while (faults.size() < 3 && random.nextInt(10) < (faults.size() == 1 ? 7 : 2)) {
        faults.add(
            draw(
                random,
                Shape.pick(random, NODE_STEPS),
                ON_ANY_HOST,
                group && random.nextBoolean()
                    ? MEMBERS
                    : List.of(Target.ACTOR, Target.OTHER_NODE)));
      }
    } else if (type < 10) {
      faults.add(
          draw(random, Step.START, ALL, List.of(Target.PRIMARY, Target.PRIMARY, Target.STANDBY)));
      if (random.nextInt(3) == 0) {
        faults.add(draw(random, Step.START, ALL, List.of(Target.OTHER_NODE)));
      }
    } else {
      faults.add(draw(random, Step.START, ON_ANY_HOST, List.of(Target.CONTROL_PRIMARY)));
      if (random.nextInt(4) > 0) {
        faults.add(
            draw(
                random,
                Step.ELECTION,
                ON_ANY_HOST,
                List.of(Target.PRIMARY, Target.PRIMARY, Target.ACTOR)));
      }
    }
    return new RoundPlan(reload, faults, Response.NONE);
  }

  /** Two of five rounds lose the home site. */
  static RoundPlan ofTwoSites(long seed, int round, boolean group) {
    RoundPlan usual = of(seed, round, group);
    RandomGenerator random =
        new SplittableRandom(new SplittableRandom(seed ^ Shape.SITES_STREAM).nextLong() + round);
    return random.nextInt(5) >= 2
        ? usual
        : new RoundPlan(
            usual.reload(),
            List.of(
                draw(random, Step.START, List.of(FaultKind.REGION_LOSS), List.of(Target.PRIMARY))),
            random.nextInt(3) == 0 ? Response.WAIT : Response.APPROVE);
  }

  private static PlannedFault draw(
      RandomGenerator random, Step step, List<FaultKind> kinds, List<Target> targets) {
    return new PlannedFault(
        step,
        Shape.pick(random, kinds),
        Shape.pick(random, targets),
        random.nextInt(60),
        Duration.ofSeconds(Shape.pick(random, SECONDS)));
  }
}
