package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.failoverdashboard.bench.campaign.EditKind.Effect;
import org.failoverdashboard.bench.campaign.EditPlan.Moment;
import org.failoverdashboard.bench.campaign.Evidence.Edit;
import org.failoverdashboard.bench.campaign.Evidence.Fault;

/** Checks the responses to a round's edits, and what followed the accepted ones. */
record EditChecker(Evidence evidence) {
  /** How long an edit may take to reach the servers and HAProxy. */
  static final long EFFECT_DELAY = 5_000;

  /** The longest time without commits after an edit of a healthy cluster. */
  static final long STALL_LIMIT = 8_000;

  /** After the last fault, commits may need a rejoin, which can take minutes on two cores. */
  static final long RECOVERY_LIMIT = 180_000;

  /** How long the control database may be unavailable after a member's fault has ended. */
  private static final long MEMBER_RECOVERY = 60_000;

  Stream<String> stoppedCommits() {
    return evidence.edits().stream()
        .filter(Edit::accepted)
        .flatMap(edit ->
            evidence.commitTimes(edit.route()).stream()
                .gather(Gatherers.windowSliding(2))
                .filter(gap ->
                    stopsHealthyCluster(edit, gap.getFirst(), gap.getLast())
                        || preventsRecovery(edit, gap.getFirst(), gap.getLast()))
                .map(gap ->
                    "nothing committed for %d ms from %s, after %s"
                        .formatted(
                            gap.getLast() - gap.getFirst(),
                            Timeline.time(gap.getFirst()),
                            acceptedUntil(edit, gap.getFirst() + EFFECT_DELAY))));
  }

  /** Any of the edits that were sent together may be the cause. */
  private List<Edit> acceptedUntil(Edit first, long time) {
    return evidence.edits().stream()
        .filter(it -> it.accepted() && it.start() >= first.start())
        .filter(it -> it.equals(first) || it.start() <= time)
        .toList();
  }

  private boolean stopsHealthyCluster(Edit edit, long gapStart, long gapEnd) {
    long from = Math.max(gapStart, edit.start());
    return edit.moment() != Moment.DURING
        && gapStart < edit.end() + EFFECT_DELAY
        && gapEnd - from > STALL_LIMIT
        && evidence.faults().stream().noneMatch(fault -> fault.overlaps(from, from + STALL_LIMIT));
  }

  private boolean preventsRecovery(Edit edit, long gapStart, long gapEnd) {
    long until = Math.min(gapEnd, edit.undone());
    long from =
        evidence.faults().stream()
            .filter(fault -> fault.start() < until)
            .mapToLong(Fault::end)
            .reduce(Math.max(gapStart, edit.start()), Math::max);
    return until - from > RECOVERY_LIMIT
        && evidence
            .editsInEffect(from, until)
            .noneMatch(it -> it.kind().effect == Effect.SUSPENDS_RECOVERY);
  }

  Stream<String> badResponses() {
    return evidence.edits().stream()
        .filter(edit -> !edit.accepted() && !isValidRefusal(edit))
        .map(edit -> "%s, at %s".formatted(edit, Timeline.time(edit.start())));
  }

  private boolean isValidRefusal(Edit edit) {
    boolean explained = !edit.explanation().isBlank();
    boolean memberFailed =
        evidence.faults().stream()
            .anyMatch(fault ->
                fault.affectsMember()
                    && fault.overlaps(edit.start() - MEMBER_RECOVERY, edit.end()));
    return switch (edit.status()) {
      case Installation.NO_RESPONSE -> memberFailed;
      case 503 -> memberFailed && explained;
      default -> edit.status() < 500 && explained;
    };
  }

  Stream<String> droppedSafeguards() {
    return evidence.edits().stream()
        .filter(edit -> !edit.droppedSafeguards().isEmpty())
        .map(edit -> "%s, and it changed %s".formatted(edit, edit.droppedSafeguards()));
  }

  /** Compares a cluster before and after an edit. Returns nothing if it could not be read. */
  static List<String> droppedSafeguards(EditKind kind, JsonNode before, JsonNode after) {
    List<String> dropped = new ArrayList<>();
    if (after.isMissingNode()) {
      return dropped;
    }
    if (before.path("paused").asBoolean() && !after.path("paused").asBoolean()) {
      dropped.add("paused");
    }
    for (JsonNode node : before.path("nodes")) {
      String name = EditRequest.name(node);
      if (node.path("maintenance").asBoolean()
          && !SavedInventory.node(after, name).path("maintenance").asBoolean()) {
        dropped.add("maintenance of " + name);
      }
    }
    if (kind == EditKind.IMPORT_WITHOUT_POLICY || kind == EditKind.PARTIAL_POLICY) {
      Stream.of(
              "synchronous_goal",
              "on_no_standby",
              "observers_required",
              "automatic_failover",
              "other_domains")
          .filter(
              field -> !before.path("policy").path(field).equals(after.path("policy").path(field)))
          .forEach(dropped::add);
    }
    return dropped;
  }
}
