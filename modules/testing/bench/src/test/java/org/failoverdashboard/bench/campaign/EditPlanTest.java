package org.failoverdashboard.bench.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.EditPlan.Moment;
import org.failoverdashboard.bench.campaign.EditPlan.PlannedEdit;
import org.junit.jupiter.api.Test;

final class EditPlanTest {
  private final List<EditPlan> plans =
      IntStream.rangeClosed(1, 300).mapToObj(round -> plan(1, round)).toList();

  @Test
  void seedAndRoundDetermineTheEdits() {
    assertThat(plan(1, 2)).isEqualTo(plan(1, 2)).isNotIn(plan(1, 3), plan(2, 2), plan(2, 1));
  }

  @Test
  void plansEveryKindAndEditsDuringEveryRound() {
    assertThat(edits().map(PlannedEdit::kind))
        .hasSameElementsAs(EnumSet.complementOf(EnumSet.of(EditKind.UNDO)));
    assertThat(edits().map(PlannedEdit::moment)).contains(Moment.values());
    assertThat(plans).allMatch(plan -> !plan.at(Moment.DURING).isEmpty());
  }

  @Test
  void deletesTheClusterOnlyDuringAnOperation() {
    assertThat(plans)
        .filteredOn(
            plan -> plan.edits().stream().anyMatch(it -> it.kind() == EditKind.DELETE_CLUSTER))
        .isNotEmpty()
        .allSatisfy(plan -> {
          assertThat(plan.step()).isIn(Step.SHUTDOWN, Step.PROMOTION_REQUEST);
          assertThat(plan.at(Moment.BEFORE)).isEmpty();
          assertThat(plan.at(Moment.DURING))
              .extracting(PlannedEdit::kind)
              .containsExactly(EditKind.DELETE_CLUSTER);
        });
  }

  @Test
  void renamesOnlyAfterTheFaults() {
    assertThat(edits().filter(it -> it.kind().name().startsWith("RENAME")).map(PlannedEdit::moment))
        .containsOnly(Moment.AFTER);
  }

  @Test
  void staleExportFollowsAPauseOrMaintenance() {
    List<PlannedEdit> edits = edits().toList();
    assertThat(
            IntStream.range(0, edits.size())
                .filter(index -> edits.get(index).kind() == EditKind.IMPORT_STALE_EXPORT)
                .mapToObj(index -> edits.get(index - 1).kind()))
        .containsOnly(EditKind.PAUSE, EditKind.MAINTENANCE);
  }

  private Stream<PlannedEdit> edits() {
    return plans.stream().flatMap(plan -> plan.edits().stream());
  }

  private static EditPlan plan(long seed, int round) {
    return EditPlan.of(seed, round, RoundPlan.of(seed, round, false));
  }
}
