package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.alerting.domain.Fleets.START_TIME;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlertEvaluationScheduleTest {
  /** The last look began at 0. */
  @ParameterizedTest
  @CsvSource({
    "20, false, 200, false",
    "20, false, 1000, true",
    "20, true, 90, false",
    "20, true, 200, true",
    "300, true, 1000, true",
    "300, true, 900, false"
  })
  void evaluatesEverySecondAndFasterDuringRecentFailover(
      long durationMs, boolean urgent, long now, boolean due) {
    AlertEvaluationSchedule evaluationSchedule = new AlertEvaluationSchedule();
    assertThat(evaluationSchedule.isDue(false, 0)).isTrue();
    evaluationSchedule.recordEvaluation(0, Duration.ofMillis(durationMs).toNanos());

    assertThat(evaluationSchedule.isDue(urgent, Duration.ofMillis(now).toNanos())).isEqualTo(due);
  }

  /** The last look before the loss was up to a second ago; the timer looks every 200 ms. */
  @ParameterizedTest
  @CsvSource({"250, failover", "450, failover", "5000, primary-lost"})
  void evaluatesWithinOneSecondButRarelyDuringFailover(int failoverMs, String kind) {
    for (int before = 0; before < 1_000; before += 10) {
      AlertEvaluationSchedule evaluationSchedule = new AlertEvaluationSchedule();
      AlertEvaluator evaluator = new AlertEvaluator(AlertRules.RULES);
      List<Integer> evaluationTimes = new ArrayList<>();
      List<AlertChange> changes = List.of();
      for (int ms = -before; changes.isEmpty(); ms += 200) {
        Instant now = START_TIME.plusMillis(ms);
        long nanos = Duration.ofMillis(ms).toNanos();
        if (evaluationSchedule.isDue(
            AlertEvaluationSchedule.isUrgent(ms < 0 ? null : START_TIME, now), nanos)) {
          evaluationTimes.add(ms);
          changes = evaluator.evaluate(factsAt(ms, failoverMs), List.of(), nanos);
          evaluationSchedule.recordEvaluation(nanos, nanos + Duration.ofMillis(20).toNanos());
        }
      }

      assertThat(changes)
          .extracting(change -> ((AlertChange.Opened) change).kind().id())
          .containsExactly(kind);
      // What is left is for sending it.
      assertThat(evaluationTimes.getLast()).isLessThan(800);
      assertThat(evaluationTimes).filteredOn(ms -> ms >= 0 && ms < 400).hasSizeLessThan(2);
    }
  }

  /** So long after a primary was lost, whose failover takes that long. */
  private static AlertFacts factsAt(int ms, int failoverMs) {
    if (ms < 0) {
      return Fleets.facts();
    }
    Incident incident =
        ms < failoverMs
            ? Fleets.incident("orders", Incident.State.RUNNING, null, IncidentPhase.CONFIRMED)
            : Fleets.incident(
                "orders",
                Incident.State.RUNNING,
                (long) failoverMs,
                IncidentPhase.CONFIRMED,
                IncidentPhase.WRITABLE);
    return Fleets.facts(
        START_TIME.plusMillis(ms),
        Set.of(),
        Fleets.withIncidents(
            Fleets.cluster(
                "orders", Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.STREAMING),
            incident));
  }
}
