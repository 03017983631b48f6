package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Test;

class LostRegionAlertsTest {
  @Test
  void lostRegionHidesNoCondition() {
    assertThat(kinds(5, failingOver("orders"), failingOver("mail")))
        .containsExactly("primary-lost", "region-lost");
    assertThat(kinds(5, failingOver("orders"))).containsExactly("primary-lost");
  }

  @Test
  void returnedPrimaryAlertsUnlessItIsBeingFenced() {
    ClusterAlertFacts cluster =
        Fleets.cluster("orders", Diagnosis.Kind.TWO_PRIMARIES, NodeState.PRIMARY, NodeState.STRAY);

    assertThat(kinds(0, cluster)).containsExactly("two-primaries");
    assertThat(kinds(0, with(cluster, ClusterAlertFacts::fencingOnTime, true))).isEmpty();
  }

  private static ClusterAlertFacts failingOver(String name) {
    return Fleets.withIncidents(
        Fleets.cluster(name, Diagnosis.Kind.PRIMARY_DEAD, NodeState.DOWN, NodeState.DISCONNECTED),
        Fleets.incident(
            name, Incident.State.RUNNING, null, IncidentPhase.SUSPECTED, IncidentPhase.CONFIRMED));
  }

  private static List<String> kinds(int second, ClusterAlertFacts... clusters) {
    AlertFacts facts = Fleets.facts(Fleets.START_TIME.plusSeconds(second), Set.of(), clusters);
    return AlertRules.RULES.stream()
        .filter(rule -> rule.matches(facts).findAny().isPresent())
        .map(AlertRule::id)
        .toList();
  }
}
