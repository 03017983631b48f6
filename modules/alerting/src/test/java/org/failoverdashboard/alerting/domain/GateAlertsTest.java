package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GateAlertsTest {
  private static final String SLOWER =
      "Commits are slower, because they wait for a distant standby. ";

  @Test
  void confirmingOrUnknownGateOpensNoAlert() {
    assertThat(matches(view(GateState.CONFIRMING, null), null)).isEmpty();
    assertThat(matches(view(GateState.UNKNOWN, null), null)).isEmpty();
    assertThat(matches(Fleets.view("orders"), null)).isEmpty();
  }

  @Test
  void absentGateGivesTheBestKnownReason() {
    Finding finding =
        new Finding(
            ReadinessTable.find("gate-lacks-capacity").orElseThrow(),
            Finding.Severity.WORTH_KNOWING,
            "orders-1",
            null,
            "No slot is free.",
            "Free one.",
            null,
            List.of(),
            Set.of());
    Readiness readiness = with(Readiness.NO_FINDINGS, Readiness::findings, List.of(finding));

    assertThat(matches(view(GateState.ABSENT, null), null))
        .extracting(AlertMatch::summary)
        .containsExactly(SLOWER + "The lease gate is not connected");
    assertThat(matches(view(GateState.ABSENT, "it gets no lease"), readiness))
        .extracting(AlertMatch::summary)
        .containsExactly(SLOWER + "The lease gate cannot help: it gets no lease");
    assertThat(matches(view(GateState.ABSENT, null), readiness))
        .singleElement()
        .returns(SLOWER + "No slot is free", AlertMatch::summary)
        .returns("Free one.", AlertMatch::remedy);
  }

  @Test
  void gateAtItsLimitNamesTheLimit() {
    assertThat(matches(view(GateState.AT_LIMIT, null), null))
        .extracting(AlertMatch::summary)
        .containsExactly(SLOWER + "That standby is behind by the loss limit of 16.0 MB");
  }

  @Test
  void stalledCommitsAreNotCalledSlower() {
    ClusterView view = view(GateState.ABSENT, null);
    Diagnosis stalled = new Diagnosis(Diagnosis.Kind.COMMITS_STALLED, view.primary(), "");

    assertThat(matches(with(view, ClusterView::diagnosis, stalled), null)).isEmpty();
  }

  @Test
  void onlyAConfirmingGateIsARecovery() {
    assertThat(assess(view(GateState.CONFIRMING, null)))
        .isEqualTo(RecoveryVerdict.recovered("The lease gate confirms commits again"));
    assertThat(assess(view(GateState.AT_LIMIT, null)).ends()).isFalse();
    assertThat(assess(Fleets.view("orders")))
        .isEqualTo(RecoveryVerdict.closed("Commits no longer use the lease gate"));
  }

  @Test
  void failoverStatesTheBoundAndThenTheActualLoss() {
    Incident failover =
        Fleets.incident("orders", Incident.State.RESOLVED, 900L, IncidentPhase.CONFIRMED);
    Incident bounded =
        with(with(failover, Incident::lossExcluded, false), Incident::lossLimitBytes, 16L << 20);

    assertThat(IncidentAlerts.failoverSummary(bounded)).endsWith("at most 16.0 MB may be lost");
    assertThat(IncidentAlerts.failoverSummary(with(bounded, Incident::lostTransactions, 3L)))
        .endsWith("at least 3 transactions lost");
    assertThat(IncidentAlerts.failoverSummary(with(bounded, Incident::lossExcluded, true)))
        .endsWith("no data lost");
  }

  private static RecoveryVerdict assess(ClusterView view) {
    return new AlertRecovery(Fleets.facts(Fleets.clusterFacts(view, null)))
        .assess(Fleets.alert("orders", "gate-absent", Severity.WARNING, 0));
  }

  private static List<AlertMatch> matches(ClusterView view, @Nullable Readiness readiness) {
    AlertFacts facts = Fleets.facts(Fleets.clusterFacts(view, readiness));
    return GateAlerts.RULES.stream().flatMap(it -> it.matches(facts)).toList();
  }

  private static ClusterView view(GateState state, @Nullable String reason) {
    GateStatus gate = new GateStatus(state, reason, 16 << 20, 0L, null, null, Duration.ZERO);
    return with(Fleets.view("orders"), ClusterView::gate, gate);
  }
}
