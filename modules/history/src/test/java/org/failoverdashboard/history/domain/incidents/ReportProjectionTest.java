package org.failoverdashboard.history.domain.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.FollowUpForm;
import org.failoverdashboard.history.api.incidents.IncidentReport.FollowUp;
import org.junit.jupiter.api.Test;

class ReportProjectionTest {
  private final TestEvents events = new TestEvents();
  private final UUID incident = events.nextId();

  @Test
  void decisionIncludesVotesVetoesAndCandidates() {
    DomainEvent confirmedEvent =
        events.phaseEvent(
            incident,
            IncidentPhase.CONFIRMED,
            40,
            Map.of(
                "rule", "primary-dead",
                "votes", List.of(Map.of("observer", "a", "diagnosis", "PRIMARY_DEAD")),
                "vetoes", List.of(Map.of("guard", "cool-down", "reason", "too soon")),
                "lifted", List.of("cool-down"),
                "candidates", List.of(Map.of("node", "orders-us", "eligible", true)),
                "loss", "nothing is lost",
                "loss_bytes", 0));

    var decision = project(confirmedEvent).decisions().getFirst();

    assertThat(decision.rule()).isEqualTo("primary-dead");
    assertThat(decision.votes()).extracting(vote -> vote.get("observer")).containsExactly("a");
    assertThat(decision.vetoes())
        .extracting(veto -> veto.get("guard"))
        .containsExactly("cool-down");
    assertThat(decision.overridden()).containsExactly("cool-down");
    assertThat(decision.candidates()).hasSize(1);
    assertThat(decision.lossBytes()).isZero();
  }

  @Test
  void stepsIncludeTheirFailures() {
    var steps =
        project(
                userEvent("failover.step_intended", "about to cut", stepPayload()),
                userEvent("failover.step_failed", "refused", stepPayload()))
            .steps();

    assertThat(steps).extracting(step -> step.failure()).containsExactly(null, "refused");
    assertThat(steps.getFirst().step()).isEqualTo("CUT");
    assertThat(steps.getFirst().nodes()).containsExactly("orders-us");
    assertThat(steps.getFirst().elapsedMs()).isEqualTo(12.5);
  }

  @Test
  void listsUserActionsChronologically() {
    DomainEvent note = userEvent(NoteEvents.NOTE_ADDED, "a fibre was cut", Map.of());
    DomainEvent pauseEvent =
        with(
            events.userEvent("ann", "cluster.paused", "to be sure", Map.of()),
            DomainEvent::at,
            TestEvents.START_TIME.minusSeconds(5));

    ReportProjection projection =
        ReportProjection.of(
            Stream.of(events.phaseEvent(incident, IncidentPhase.SUSPECTED, 0, Map.of()), note)
                .map(RecordedEvent::waiting)
                .toList(),
            List.of(RecordedEvent.waiting(pauseEvent)));

    assertThat(projection.deeds())
        .extracting(userAction -> userAction.reason())
        .containsExactly("to be sure", "a fibre was cut");
    assertThat(projection.timeline().getFirst().event()).isEqualTo(pauseEvent);
    assertThat(projection.notes())
        .extracting(recordedNote -> recordedNote.text())
        .containsExactly("a fibre was cut");
  }

  @Test
  void followUpStaysOpenUntilCompleted() {
    DomainEvent first =
        userEvent(
            NoteEvents.FOLLOW_UP_ADDED,
            "test the disks",
            NoteEvents.followUp(new FollowUpForm("test the disks", " bob ", "2026-12-24")));
    DomainEvent second = userEvent(NoteEvents.FOLLOW_UP_ADDED, "buy disks", Map.of());
    DomainEvent completionEvent =
        userEvent(
            NoteEvents.FOLLOW_UP_DONE, "all tested", Map.of("follow_up", first.id().toString()));

    List<FollowUp> followUps = project(first, second, completionEvent).followUps();

    assertThat(followUps.getFirst().owner()).isEqualTo("bob");
    assertThat(followUps.getFirst().due()).isEqualTo(LocalDate.of(2026, 12, 24));
    assertThat(Objects.requireNonNull(followUps.getFirst().done()).how()).isEqualTo("all tested");
    assertThat(followUps.getLast().done()).isNull();
  }

  @Test
  void reportsAllValidationErrorsOfFollowUp() {
    assertThatThrownBy(
            () -> NoteEvents.followUp(new FollowUpForm(" ", "b".repeat(201), "tomorrow")))
        .isInstanceOfSatisfying(
            InvalidInputException.class,
            exception ->
                assertThat(exception.violations())
                    .extracting(Violation::field)
                    .containsExactly("what", "owner", "due"));
    assertThatThrownBy(() -> NoteEvents.text("text", "x".repeat(4_001)))
        .hasMessageContaining("1 to 4000");
  }

  private static Map<String, Object> stepPayload() {
    return Map.of("step", "CUT", "nodes", List.of("orders-us"), "elapsed_ms", 12.5);
  }

  private DomainEvent userEvent(String type, String reason, Map<String, Object> payload) {
    return with(events.userEvent("bob", type, reason, payload), DomainEvent::incident, incident);
  }

  private static ReportProjection project(DomainEvent... incidentEvents) {
    return ReportProjection.of(
        Stream.of(incidentEvents).map(RecordedEvent::waiting).toList(), List.of());
  }
}
