package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.api.views.NodeState.PRIMARY;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Assignee;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AlertEvaluatorTest {
  private final List<AlertMatch> hits = new ArrayList<>();
  private final List<Alert> open = new ArrayList<>();
  private final AlertEvaluator lookout =
      new AlertEvaluator(
          List.of(
              new AlertRule(
                  "slow",
                  Severity.WARNING,
                  Duration.ofSeconds(60),
                  "",
                  "",
                  "",
                  _ -> hits.stream())));

  @Test
  void whatLastsLongEnoughIsAnAlertOnce() {
    hits.add(AlertMatch.of("orders", null, "slow"));

    assertThat(at(0)).isEmpty();
    assertThat(at(59)).isEmpty();
    assertThat(at(60)).hasSize(1).allMatch(AlertChange.Opened.class::isInstance);
    open.add(alert("slow"));
    assertThat(at(61)).isEmpty();
  }

  @Test
  void whatBeganAtAKnownTimeHasLastedSinceThenOnceItIsFoundAgain() {
    Incident lost =
        Fleets.incident("orders", Incident.State.RUNNING, null, IncidentPhase.CONFIRMED);
    AlertFacts seen =
        Fleets.seen(
            Fleets.SINCE.plusMillis(500),
            Set.of(),
            Fleets.with(
                Fleets.cluster(
                    "orders", Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.STREAMING),
                lost));
    AlertEvaluator started = new AlertEvaluator(AlertRules.ROWS);

    assertThat(started.evaluate(seen, List.of(), 0)).isEmpty();
    assertThat(started.evaluate(seen, List.of(), 1)).hasSize(1);
  }

  @Test
  void whatFlickersIsNone() {
    for (int second = 0; second < 300; second += 30) {
      hits.clear();
      assertThat(at(second)).isEmpty();
      hits.add(AlertMatch.of("orders", null, "slow"));
      assertThat(at(second + 15)).isEmpty();
    }
  }

  @Test
  void whatIsGoneForAWhileIsOver() {
    open.add(alert("slow"));

    assertThat(at(0)).isEmpty();
    assertThat(at(30)).isEmpty();
    hits.add(AlertMatch.of("orders", null, "slow"));
    assertThat(at(39)).isEmpty();
    hits.clear();
    assertThat(at(40)).isEmpty();
    assertThat(at(50)).containsExactly(new AlertChange.Resolved(open.getFirst()));
  }

  /** Incidents are not read yet, and the alert would only begin again. */
  @Test
  void whoeverHasJustStartedTakesNothingForOver() {
    AlertEvaluator started = new AlertEvaluator(AlertRules.ROWS);
    Alert refused = Fleets.alert("orders", "failover-refused", Severity.CRITICAL, 0);

    assertThat(changes(started, seen(null), refused, 0)).isEmpty();
    assertThat(changes(started, seen(null), refused, 29)).isEmpty();
    assertThat(changes(started, seen(null), refused, 30)).hasSize(1);
  }

  @Test
  void whatWasNotAskedIsNotOver() {
    AlertEvaluator started = new AlertEvaluator(AlertRules.ROWS);
    Alert ends = Fleets.alert("orders", "certificate-ends", Severity.WARNING, 0);

    assertThat(changes(started, seen(null), ends, 0)).isEmpty();
    assertThat(changes(started, seen(null), ends, 300)).isEmpty();
    assertThat(changes(started, seen(Readiness.CLEAR), ends, 301))
        .containsExactly(new AlertChange.Resolved(ends));
  }

  /** Nobody looks any more whether it would fail over by itself. */
  @Test
  void aClusterIsNotReadyAgainBecauseItIsPaused() {
    AlertEvaluator lookout = new AlertEvaluator(AlertRules.ROWS);
    Alert open = Fleets.alert("orders", "not-ready", Severity.WARNING, 0);
    ClusterView orders =
        Fleets.cluster("orders", Diagnosis.Kind.HEALTHY, PRIMARY, NodeState.STREAMING).view();
    AlertFacts paused =
        Fleets.seen(new ClusterAlertFacts(Fleets.paused(orders), Readiness.CLEAR, List.of()));

    assertThat(resolved(lookout, paused, open, 0)).isEmpty();
    assertThat(resolved(lookout, paused, open, 300)).isEmpty();
    assertThat(resolved(lookout, seen(Readiness.CLEAR), open, 301)).isEmpty();
    assertThat(resolved(lookout, seen(Readiness.CLEAR), open, 311)).containsExactly(open);
  }

  /** A pager that is told of the end falls silent, and it has become worse. */
  @ParameterizedTest
  @CsvSource({
    "no-primary, UNKNOWN",
    "no-standby, PRIMARY_DEAD",
    "standby-away, PRIMARY_DEAD",
    "writes-stalled, PRIMARY_REJECTING",
    "slow, PRIMARY_DEAD",
    "slower-than-usual, PRIMARY_SUSPECTED"
  })
  void whatIsWrongIsNotOverWhenThePrimaryDoesNotAnswer(String kind, Diagnosis.Kind then) {
    AlertEvaluator lookout = new AlertEvaluator(AlertRules.ROWS);
    Alert open = Fleets.alert("orders", kind, Severity.CRITICAL, 0);
    AlertFacts lost = Fleets.seen(Fleets.cluster("orders", then, NodeState.DOWN, NodeState.DOWN));

    assertThat(resolved(lookout, lost, open, 0)).isEmpty();
    assertThat(resolved(lookout, lost, open, 60)).isEmpty();
    assertThat(resolved(lookout, lost, open, 600)).isEmpty();
    assertThat(resolved(lookout, seen(null), open, 601)).isEmpty();
    assertThat(resolved(lookout, seen(null), open, 611)).containsExactly(open);
  }

  /** As a standby cluster does for years. */
  @ParameterizedTest
  @ValueSource(strings = {"no-primary", "no-standby", "standby-away", "slow-commits"})
  void whatWasWrongEndsInAClusterThatFollowsAnotherOne(String kind) {
    AlertEvaluator lookout = new AlertEvaluator(AlertRules.ROWS);
    Alert open = Fleets.alert("orders", kind, Severity.CRITICAL, 0);
    AlertFacts follows =
        Fleets.seen(
            Fleets.cluster(
                "orders", Diagnosis.Kind.FOLLOWING, NodeState.STREAMING, NodeState.STREAMING));

    assertThat(resolved(lookout, follows, open, 0)).isEmpty();
    assertThat(resolved(lookout, follows, open, 31)).isEmpty();
    assertThat(resolved(lookout, follows, open, 41)).containsExactly(open);
  }

  @Test
  void aStandbyHasNotCaughtUpBecauseItIsGone() {
    AlertEvaluator lookout = new AlertEvaluator(AlertRules.ROWS);
    Alert lag =
        retold(
            Fleets.alert("orders", "lag", Severity.WARNING, 0),
            "The standby orders-2 is 7 min behind");
    AlertFacts gone =
        Fleets.seen(Fleets.cluster("orders", Diagnosis.Kind.DEGRADED, PRIMARY, NodeState.DOWN));

    assertThat(resolved(lookout, gone, lag, 0)).isEmpty();
    assertThat(resolved(lookout, gone, lag, 300)).isEmpty();
    assertThat(resolved(lookout, gone, lag, 600)).isEmpty();
    assertThat(resolved(lookout, seen(null), lag, 601)).isEmpty();
    assertThat(resolved(lookout, seen(null), lag, 611)).containsExactly(lag);
  }

  /** By then every region is silent to this observer: it knows less, not better. */
  @Test
  void aLostRegionIsNotBackBecauseTheOthersAreLostToo() {
    AlertEvaluator lookout = new AlertEvaluator(AlertRules.ROWS);
    Alert lost = Fleets.alert("region a", AlertRules.REGION_LOST, Severity.CRITICAL, 0);
    AlertFacts blind =
        Fleets.seen(
            Fleets.cluster("orders", Diagnosis.Kind.UNKNOWN, NodeState.DOWN, NodeState.DOWN),
            Fleets.cluster("billing", Diagnosis.Kind.UNKNOWN, NodeState.DOWN, NodeState.DOWN));

    assertThat(resolved(lookout, blind, lost, 0)).isEmpty();
    assertThat(resolved(lookout, blind, lost, 300)).isEmpty();
    assertThat(resolved(lookout, blind, lost, 600)).isEmpty();
    assertThat(resolved(lookout, seen(null), lost, 601)).isEmpty();
    assertThat(resolved(lookout, seen(null), lost, 611)).containsExactly(lost);
  }

  @Test
  void aLostRegionIsNotBackBecauseSomebodyWorksThere() {
    AlertEvaluator lookout = new AlertEvaluator(AlertRules.ROWS);
    Alert lost = Fleets.alert("region a", AlertRules.REGION_LOST, Severity.CRITICAL, 0);
    AlertFacts worked =
        Fleets.seen(
            Fleets.cluster(
                "orders",
                Diagnosis.Kind.PRIMARY_DEAD,
                Fleets.switchedOff("orders", 1, "a"),
                Fleets.node("orders", 2, "b", NodeState.STREAMING, null)));

    assertThat(resolved(lookout, worked, lost, 0)).isEmpty();
    assertThat(resolved(lookout, worked, lost, 300)).isEmpty();
    assertThat(resolved(lookout, seen(null), lost, 301)).isEmpty();
    assertThat(resolved(lookout, seen(null), lost, 311)).containsExactly(lost);
  }

  /** Also what comes of it later; a second primary, and what was open before, is not theirs. */
  @ParameterizedTest
  @CsvSource({
    "failover-refused, 1, true",
    "no-standby, 60, true",
    "failover-refused, 390, true",
    "failover-refused, 391, false",
    "two-primaries, 1, false",
    "approval-waits, 1, false",
    "standby-away, -60, false"
  })
  void whoeverHasAnIncidentInHandLooksAfterItsAlerts(String kind, int openedAfter, boolean theirs) {
    Assignee ann = new Assignee(Actor.person("ann"), Fleets.SINCE.plusSeconds(90));
    AlertFacts seen = held(ann);
    Alert open = Fleets.alert("orders", kind, Severity.CRITICAL, openedAfter);

    List<AlertChange> changes = changes(new AlertEvaluator(AlertRules.ROWS), seen, open, 0);

    assertThat(changes.contains(new AlertChange.IncidentAssigned(open, ann))).isEqualTo(theirs);
  }

  @Test
  void whatAnIncidentLeadsToIsInTheSameHands() {
    Assignee ann = new Assignee(Actor.person("ann"), Fleets.SINCE);

    assertThat(new AlertEvaluator(AlertRules.ROWS).evaluate(held(ann), List.of(), 0))
        .filteredOn(AlertChange.Opened.class::isInstance)
        .hasSize(1)
        .allMatch(change -> ann.equals(((AlertChange.Opened) change).holder()));
  }

  /** A cluster whose failover waits for an operator. */
  private static AlertFacts held(Assignee assignee) {
    Incident incident =
        Fleets.incident("orders", Incident.State.BLOCKED, null, IncidentPhase.CONFIRMED);
    return Fleets.seen(
        Fleets.with(
            Fleets.cluster("orders", Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.DOWN),
            new Incident(
                incident.id(),
                incident.cluster(),
                incident.kind(),
                incident.state(),
                incident.startedAt(),
                null,
                incident.oldPrimary(),
                null,
                null,
                null,
                incident.phases(),
                null,
                null,
                assignee,
                null)));
  }

  private static List<Alert> resolved(
      AlertEvaluator lookout, AlertFacts seen, Alert open, long second) {
    return changes(lookout, seen, open, second).stream()
        .filter(AlertChange.Resolved.class::isInstance)
        .map(change -> ((AlertChange.Resolved) change).alert())
        .toList();
  }

  private static AlertFacts seen(@Nullable Readiness readiness) {
    ClusterAlertFacts orders =
        Fleets.cluster("orders", Diagnosis.Kind.HEALTHY, NodeState.PRIMARY, NodeState.STREAMING);
    return Fleets.seen(new ClusterAlertFacts(orders.view(), readiness, List.of()));
  }

  private static List<AlertChange> changes(
      AlertEvaluator lookout, AlertFacts seen, Alert open, long second) {
    return lookout.evaluate(seen, List.of(open), Duration.ofSeconds(second).toNanos());
  }

  @Test
  void newFiguresAreTold() {
    open.add(alert("slow"));
    hits.add(AlertMatch.of("orders", null, "slower"));

    assertThat(at(0)).containsExactly(new AlertChange.SummaryChanged(open.getFirst(), "slower"));
  }

  private List<AlertChange> at(long second) {
    return lookout.evaluate(Fleets.seen(), open, Duration.ofSeconds(second).toNanos());
  }

  private static Alert alert(String summary) {
    return retold(Fleets.alert("orders", "slow", Severity.WARNING, 0), summary);
  }

  private static Alert retold(Alert alert, String summary) {
    return new Alert(
        alert.id(),
        alert.subject(),
        alert.kind(),
        alert.severity(),
        summary,
        alert.cluster(),
        alert.region(),
        alert.tags(),
        alert.openedAt(),
        null,
        null,
        List.of());
  }
}
