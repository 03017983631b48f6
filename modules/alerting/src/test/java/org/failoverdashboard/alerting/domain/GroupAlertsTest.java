package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberRole;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;
import org.junit.jupiter.api.Test;

class GroupAlertsTest {
  private static final String CAUSE = "Not protected: dub does not respond.";

  private final AlertEvaluator evaluator = new AlertEvaluator(InstanceAlerts.RULES);

  @Test
  void alertNamesTheCause() {
    assertThat(changesAfterAMinute(List.of()))
        .singleElement()
        .isInstanceOfSatisfying(
            AlertChange.Opened.class, it -> assertThat(it.hit().summary()).endsWith(CAUSE));
  }

  @Test
  void alertsStayOpenWhileAMemberIsLost() {
    Alert removed = Fleets.alert("observer removed", "observer-lost", Severity.WARNING, 0);
    List<Alert> open =
        List.of(
            removed,
            Fleets.alert("observer dub", "observer-lost", Severity.WARNING, 0),
            Fleets.alert("fleet", "group-at-risk", Severity.WARNING, 0));

    assertThat(changesAfterAMinute(open))
        .filteredOn(AlertChange.Resolved.class::isInstance)
        .containsExactly(
            new AlertChange.Resolved(
                removed.withOutcome(
                    new AlertOutcome(
                        false,
                        "Failover Dashboard instance removed has not returned, and is no longer tracked"))));
  }

  private List<AlertChange> changesAfterAMinute(List<Alert> open) {
    var member =
        new GroupMemberStatus(
            "dub",
            "eu",
            "",
            GroupMemberRole.UNRESPONSIVE,
            true,
            null,
            "",
            "",
            true,
            List.of(),
            null,
            null);
    var group =
        new GroupStatus(Fleets.START_TIME, false, CAUSE, List.of(), 1, 15, List.of(member), true);
    var network = new NetworkFacts(List.of(), List.of(), List.of(), Optional.of(group));
    var facts = with(Fleets.facts(), AlertFacts::network, network);
    evaluator.evaluate(facts, open, 0);
    return evaluator.evaluate(facts, open, Duration.ofMinutes(1).toNanos());
  }
}
