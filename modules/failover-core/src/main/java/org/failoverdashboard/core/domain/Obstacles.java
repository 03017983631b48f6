package org.failoverdashboard.core.domain;

import static org.failoverdashboard.core.api.Obstacle.Act.COMMIT_ALONE;
import static org.failoverdashboard.core.api.Obstacle.Act.END_MAINTENANCE;
import static org.failoverdashboard.core.api.Obstacle.Act.FAIL_OVER;
import static org.failoverdashboard.core.api.Obstacle.Act.NAME_PRIMARY;
import static org.failoverdashboard.core.api.Obstacle.Act.RESUME;
import static org.failoverdashboard.core.api.Obstacle.Act.START_STANDBY;
import static org.failoverdashboard.core.api.Obstacle.Act.SWITCH_OVER;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Obstacle;
import org.failoverdashboard.core.api.Obstacle.Act;
import org.failoverdashboard.core.api.Veto;
import org.jspecify.annotations.Nullable;

/** The ways past each guard and rule that forbids what somebody orders. */
public final class Obstacles {
  static final String NO_ROOM = "no-room";

  /** What whoever lifts it takes upon them, by what an order names. */
  static final Map<String, String> RISKS =
      Map.ofEntries(
          Map.entry(
              "automatic-failover-off", "Nothing more than the failover itself: it is ordered."),
          Map.entry(
              "cool-down",
              "What ended the last primary may end the next one too: see to the cause first, if you"
                  + " know it."),
          Map.entry(
              "warm-up",
              "The program has just begun to watch, and may not have seen yet that the primary"
                  + " lives."),
          Map.entry(
              "storm-brake",
              "Many clusters fail together: it may be the program's own network that fails, and the"
                  + " primary may go on taking writes."),
          Map.entry(
              "not-enough-observers",
              "Others may still reach the primary: it may go on taking writes beside the new one."),
          Map.entry(
              "primary-never-seen",
              "Nobody knows what the primary had confirmed: rows may be lost, and nobody can say how"
                  + " many."),
          Map.entry(
              "not-proved",
              "Nothing proves that the primary is gone: it may go on taking writes beside the new"
                  + " one, and what it takes is lost."),
          Map.entry(
              "seen-by-others",
              "The primary lives where others see it: it may go on taking writes beside the new one,"
                  + " and what it takes is lost."),
          Map.entry(
              NO_ROOM,
              "A standby's disk may be as full, and has no more transaction IDs: then the new primary"
                  + " takes no writes either, and the old one has to come back as a standby first."),
          Map.entry(
              CompetingHistories.COMPETING,
              "Each history may hold rows that the other lacks: those of the one that is not chosen"
                  + " are given up."),
          Map.entry(
              Losses.LOSS,
              "Rows that were confirmed to clients may be lost, and nobody is told which."),
          Map.entry(
              Losses.UNSTOPPED,
              "The old primary may go on taking writes where clients still reach it: two primaries,"
                  + " and what the old one takes is lost."));

  /** What an order names to lift a rule, where that is not the rule's own id. */
  private static final Map<String, String> LIFTED_AS =
      Map.of(
          "no-primary",
          "not-proved",
          "primary-rejecting",
          "not-proved",
          "primary-unreachable",
          "not-proved",
          "primary-suspected",
          "not-proved",
          RuleTable.LEFT_CUT,
          "not-proved",
          "left-cut-in-part",
          "not-proved",
          "promoted-by-hand",
          CompetingHistories.COMPETING);

  /** What helps where lifting does not, or is worse. */
  private static final Map<String, List<Act>> ACTS =
      Map.of(
          "paused",
          List.of(RESUME),
          "primary-in-maintenance",
          List.of(END_MAINTENANCE),
          "takes-writes",
          List.of(SWITCH_OVER),
          "primary-not-well",
          List.of(FAIL_OVER),
          SwitchoverGuard.COMMITS_STALLED.id(),
          List.of(START_STANDBY, COMMIT_ALONE),
          "no-candidate",
          List.of(START_STANDBY),
          "no-target",
          List.of(START_STANDBY),
          "competing-primaries",
          List.of(NAME_PRIMARY),
          "successor-silent",
          List.of(NAME_PRIMARY),
          "promoted-by-hand",
          List.of(NAME_PRIMARY));

  private Obstacles() {}

  /**
   * In the order in which they count; none where what was ordered would be done, unless it would
   * not help.
   */
  public static List<Obstacle> of(Decision decision) {
    if (decision.rule().equals(RuleTable.WITHOUT_ROOM)) {
      return List.of(
          obstacle(
              NO_ROOM,
              "the primary lives and lacks only room for data, or transaction IDs, and its standbys"
                  + " hold the same: make room on its disk, or end what holds VACUUM back, and it"
                  + " takes writes again",
              null));
    }
    return switch (decision.outcome()) {
      case FAIL_OVER, SWITCH_OVER, ADOPT, RELEASE, FENCE -> List.of();
      case NOTHING, WATCH, ASK_WITNESSES, REFUSE -> {
        boolean byVetoes = byVetoes(decision);
        Obstacle rule = obstacle(decision.rule(), decision.reason(), null);
        Stream<Obstacle> vetoes =
            decision.vetoes().stream()
                .map(veto -> obstacle(veto.guard(), veto.reason(), veto.override()));
        // Past a rule that nothing lifts, the guards do not matter.
        yield Stream.concat(
                byVetoes ? Stream.empty() : Stream.of(rule),
                byVetoes || rule.lift() != null ? vetoes : Stream.empty())
            .toList();
      }
    };
  }

  /** Whether the rule says no more than its vetoes do. */
  private static boolean byVetoes(Decision decision) {
    return !decision.vetoes().isEmpty()
        && decision.vetoes().stream().map(Veto::reason).allMatch(decision.reason()::contains);
  }

  private static Obstacle obstacle(String id, String reason, @Nullable String remedy) {
    String lift = LIFTED_AS.getOrDefault(id, id);
    String risk = RISKS.get(lift);
    return new Obstacle(
        id, reason, remedy, risk == null ? null : lift, risk, ACTS.getOrDefault(id, List.of()));
  }
}
