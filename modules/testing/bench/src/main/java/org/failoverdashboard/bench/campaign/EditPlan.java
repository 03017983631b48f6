package org.failoverdashboard.bench.campaign;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.failoverdashboard.bench.campaign.RoundPlan.PlannedFault;
import org.failoverdashboard.bench.campaign.RoundPlan.Target;

/**
 * The edits of one round.
 *
 * @param step when the edits during the faults are sent
 */
record EditPlan(Step step, List<PlannedEdit> edits) {
  static final EditPlan NONE = new EditPlan(Step.START, List.of());

  /** Separates the random numbers from those of the faults. */
  private static final long STREAM = 0x6564697473L;

  enum Moment {
    /** Accepted edits stay in effect for the faults. */
    BEFORE,
    DURING,
    /** When the cluster has healed. */
    AFTER
  }

  /**
   * @param choice selects the node and the variant
   */
  record PlannedEdit(Moment moment, EditKind kind, int choice) {}

  static EditPlan of(long seed, int round, RoundPlan faults) {
    RandomGenerator random =
        new SplittableRandom(new SplittableRandom(seed ^ STREAM).nextLong() + round);
    Step step = Shape.pick(random, likelySteps(faults.faults().getFirst()));
    List<PlannedEdit> edits = new ArrayList<>();
    for (Moment moment : Moment.values()) {
      int count = moment == Moment.DURING || random.nextBoolean() ? 1 + random.nextInt(3) : 0;
      for (int drawn = 0; drawn < count; drawn++) {
        EditKind kind = Shape.pick(random, kinds(moment));
        if (kind == EditKind.IMPORT_STALE_EXPORT) {
          // The import must not end it.
          EditKind suspension = random.nextBoolean() ? EditKind.PAUSE : EditKind.MAINTENANCE;
          edits.add(new PlannedEdit(moment, suspension, random.nextInt(60)));
        }
        edits.add(new PlannedEdit(moment, kind, random.nextInt(60)));
      }
    }
    // Outside an operation, deleting the cluster only ends its monitoring.
    if ((step == Step.SHUTDOWN || step == Step.PROMOTION_REQUEST) && random.nextInt(3) == 0) {
      // An earlier edit could prevent the operation, or excuse the outage that follows.
      edits.removeIf(edit -> edit.moment() != Moment.AFTER);
      edits.add(new PlannedEdit(Moment.DURING, EditKind.DELETE_CLUSTER, 0));
    }
    return new EditPlan(step, edits);
  }

  List<PlannedEdit> at(Moment moment) {
    return edits.stream().filter(edit -> edit.moment() == moment).toList();
  }

  private static List<Step> likelySteps(PlannedFault first) {
    if (first.kind() == FaultKind.SWITCHOVER) {
      return List.of(Step.START, Step.SHUTDOWN, Step.SHUTDOWN, Step.PROMOTION_REQUEST);
    }
    boolean losesPrimary =
        first.target() == Target.PRIMARY
            && (first.kind().disconnectsHost() || first.kind().leavesHostIntact())
            && first.duration().toSeconds() >= 5;
    return losesPrimary
        ? List.of(
            Step.START,
            Step.DETACH,
            Step.PROMOTION_REQUEST,
            Step.PROMOTION_REQUEST,
            Step.PROMOTION,
            Step.REWIND)
        : List.of(Step.START);
  }

  private static List<EditKind> kinds(Moment moment) {
    Set<EditKind> kinds = EnumSet.complementOf(EnumSet.of(EditKind.DELETE_CLUSTER, EditKind.UNDO));
    if (moment != Moment.AFTER) {
      // HAProxy knows only the old names, so clients could not follow a failover to a new one.
      kinds.removeAll(Set.of(EditKind.RENAME_STANDBY, EditKind.RENAME_STANDBYS));
    }
    return List.copyOf(kinds);
  }
}
