package org.failoverdashboard.regions.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.regions.api.edits.EditPlan.Effect;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.domain.ServerSurvey.ServerIndex;

/**
 * The consequences of an edit for the running servers. The rules read only the inventory before and
 * after, so they apply to every kind of edit.
 *
 * @param cleanups the changes to make once the edit is saved
 */
public record EditAssessment(List<Effect> effects, List<ServerCleanup> cleanups) {
  public EditAssessment {
    effects = List.copyOf(effects);
    cleanups = List.copyOf(cleanups);
  }

  /**
   * @throws InvalidInputException if a node does not stand for the right server
   * @throws InventoryConflictException if the edit would harm a working cluster
   */
  public static EditAssessment of(
      InventoryEdit edit, InventoryDraft draft, ServerSurvey survey, ServerCheck check) {
    List<ClusterChange> changes = ClusterChange.of(draft);
    IdentityRules.check(draft, changes, survey, check);
    ServerIndex index = survey.indexAfter(changes);
    List<Effect> effects = new ArrayList<>();
    List<ServerCleanup> cleanups = new ArrayList<>();
    for (ClusterChange change : changes) {
      if (change.dependsOnServers()) {
        removedWriter(change, survey)
            .or(() -> DurabilityRules.refusal(change, survey, index))
            .ifPresent(reason -> {
              throw new InventoryConflictException("", reason);
            });
      }
      CleanupRules cleanup = new CleanupRules(change, survey, index);
      effects.addAll(EditEffects.of(change, survey));
      effects.addAll(cleanup.effects());
      cleanups.addAll(cleanup.cleanups());
    }
    if (edit instanceof InventoryEdit.Import document) {
      effects.addAll(EditEffects.ofKeptSuspensions(document.form(), draft.before()));
    }
    return new EditAssessment(effects, cleanups);
  }

  /** Clients are routed to a manually promoted node before it is recorded as the primary. */
  private static Optional<String> removedWriter(ClusterChange change, ServerSurvey survey) {
    List<DeclaredNode> writers =
        change.nodesBefore().stream()
            .filter(it -> survey.before(change, it).filter(ServerReport::acceptsWrites).isPresent())
            .toList();
    return change.after() != null
            && !writers.isEmpty()
            && change.removedNodes().containsAll(writers)
        ? Optional.of(
            "%s is the only node of %s that accepts writes. Make another node the primary first, or delete the whole cluster."
                .formatted(writers.getFirst().name(), change.name()))
        : Optional.empty();
  }
}
