package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.history.api.incidents.Incident.Assignee;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.standalone.SecretTools;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("alerts")
class StoredAlertsIT {
  private static final Actor INSTANCE_ACTOR = Actor.instance("one");
  private static final Actor ANN = Actor.user("ann");
  private static final AlertChange LAG_OPENED =
      new AlertChange.Opened(
          AlertRules.RULES.stream().filter(it -> it.id().equals("lag")).findFirst().orElseThrow(),
          new AlertMatch("orders", "orders", "eu-west-1", List.of("team:shop"), "7 min behind"),
          null);

  private final ManualTime time = new ManualTime();
  private final IdGenerator idGenerator = new UuidV7(time, new SecureRandom());
  private final List<DomainEvent> recordedEvents = new ArrayList<>();
  private final List<String> assignments = new ArrayList<>();
  private ControlPostgres control;
  private StoredAlerts alerts;

  @BeforeAll
  void startServer(@TempDir Path directory) {
    // The database purges resolved alerts by its own clock.
    time.pass(Duration.ofSeconds(Duration.between(time.now(), Instant.now()).toSeconds()));
    control = new ControlPostgres(directory);
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    alerts =
        new StoredAlerts(
            new AlertTransactions(control.dataSource(), new ReadyDatabase()),
            new ChannelRows(new JsonMapper(), SecretTools.cipher(key, null)),
            List::of,
            (_, events) -> recordedEvents.addAll(events),
            (alert, actor) -> assignments.add(actor.name() + " " + alert.key()),
            idGenerator,
            time);
  }

  @AfterAll
  void stopServer() {
    control.close();
  }

  @BeforeEach
  void resetState() throws SQLException {
    control.execute("truncate alert cascade");
    recordedEvents.clear();
    assignments.clear();
  }

  @Test
  void opensAcknowledgesAndResolvesAlertOnce() {
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);
    Alert alert = single(alerts.open());

    Alert acknowledgedAlert = alerts.acknowledge(alert.id(), ANN, "I look");

    assertThat(alert.key()).isEqualTo("orders/lag");
    assertThat(alert.tags()).containsExactly("team:shop");
    assertThat(acknowledgedAlert.acknowledged())
        .extracting(Alert.Acknowledged::by)
        .isEqualTo("ann");
    assertThatThrownBy(() -> alerts.acknowledge(alert.id(), ANN, "again"))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("ann already acknowledged");

    var cluster =
        new AffectedCluster(
            "orders",
            List.of("team:shop"),
            List.of("orders-2"),
            AffectedCluster.WriteState.WORKING,
            AffectedCluster.LossState.POSSIBLE);
    Alert updated =
        acknowledgedAlert.withState(
            "8 min behind",
            List.of(cluster),
            new UUID(0, 9),
            new AlertOutcome(false, "orders-2 is in maintenance"));
    alerts.applyChanges(List.of(new AlertChange.Updated(updated)), INSTANCE_ACTOR);
    assertThat(alerts.open()).containsExactly(updated);
    assertThat(updated.remedy()).as("the advice after the condition has ended").isNull();
    alerts.applyChanges(List.of(new AlertChange.Resolved(updated)), INSTANCE_ACTOR);
    alerts.applyChanges(List.of(new AlertChange.Resolved(updated)), INSTANCE_ACTOR);

    assertThat(alerts.open()).isEmpty();
    assertThat(single(alerts.resolved(10)).summary()).isEqualTo("8 min behind");
    assertThat(recordedEvents)
        .extracting(DomainEvent::type)
        .containsExactly("alert.opened", "alert.acknowledged", "alert.resolved");
    assertThatThrownBy(() -> alerts.acknowledge(alert.id(), ANN, "late"))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("is resolved");
  }

  @Test
  void storesChangedRemedyAndFallsBackToThatOfTheKind() throws SQLException {
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);
    Alert opened = single(alerts.open());

    alerts.applyChanges(
        List.of(new AlertChange.Updated(opened.withRemedy("Resume replay."))), INSTANCE_ACTOR);
    assertThat(single(alerts.open()).remedy()).isEqualTo("Resume replay.");

    control.execute("update alert set remedy = null");
    assertThat(single(alerts.open()).remedy()).isEqualTo(AlertRules.remedy("lag").orElseThrow());
  }

  @Test
  void anotherUserCanReplaceAcknowledgment() {
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);
    Alert alert = single(alerts.open());
    alerts.acknowledge(alert.id(), ANN, "I look");

    Alert acknowledgedAlert = alerts.acknowledge(alert.id(), Actor.user("bob"), "ann sleeps");

    assertThat(acknowledgedAlert.acknowledged())
        .extracting(Alert.Acknowledged::by, Alert.Acknowledged::reason)
        .containsExactly("bob", "ann sleeps");
    assertThat(recordedEvents.getLast().actor()).isEqualTo(Actor.user("bob"));
  }

  /** Who says on an incident that they have it is not asked for its alerts again, nor rung up. */
  @Test
  void acknowledgesIncidentAndAlertsTogether() {
    Assignee ann = new Assignee(ANN, time.now());
    AlertRule primaryLostRule = AlertRules.RULES.getFirst();
    AlertMatch alertMatch = new AlertMatch("orders", "orders", null, List.of(), "lost");

    alerts.applyChanges(
        List.of(new AlertChange.Opened(primaryLostRule, alertMatch, ann)), INSTANCE_ACTOR);
    Alert alert = single(alerts.open());
    assertThat(alert.acknowledged()).extracting(Alert.Acknowledged::by).isEqualTo("ann");

    Assignee bob = new Assignee(Actor.user("bob"), time.now());
    alerts.applyChanges(List.of(new AlertChange.IncidentAssigned(alert, bob)), INSTANCE_ACTOR);
    alerts.applyChanges(List.of(new AlertChange.IncidentAssigned(alert, bob)), INSTANCE_ACTOR);
    assertThat(recordedEvents)
        .extracting(DomainEvent::type, event -> event.actor().name())
        .containsExactly(
            tuple("alert.opened", "one"),
            tuple("alert.acknowledged", "ann"),
            tuple("alert.acknowledged", "bob"));

    alerts.acknowledge(alert.id(), ANN, null);
    assertThat(assignments).containsExactly("ann orders/primary-lost");
  }

  @Test
  void returnsHistoricalAlertState() {
    Instant before = time.now().minusMillis(1);
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);
    Alert alert = single(alerts.open());
    Instant whileOpen = time.now();
    time.pass(Duration.ofSeconds(1));
    alerts.acknowledge(alert.id(), ANN, "I look");
    Instant afterAcknowledgment = time.now();
    time.pass(Duration.ofSeconds(1));
    alerts.applyChanges(List.of(new AlertChange.Resolved(alert)), INSTANCE_ACTOR);

    assertThat(alerts.openAt(before)).isEmpty();
    assertThat(single(alerts.openAt(whileOpen)).acknowledged()).isNull();
    assertThat(single(alerts.openAt(afterAcknowledgment)).acknowledged()).isNotNull();
    assertThat(single(alerts.openAt(afterAcknowledgment)).resolvedAt()).isNull();
    assertThat(alerts.openAt(time.now())).isEmpty();
  }

  @Test
  void pastTimeShowsTheStateOfThatTimeFromFewRows() throws SQLException {
    Instant start = time.now();
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);
    Alert alert = single(alerts.open());
    for (int second = 10; second <= 2_000; second += 10) {
      time.pass(Duration.ofSeconds(10));
      Alert changed = alert.withState("" + second, List.of(), null, null);
      alerts.applyChanges(
          List.of(new AlertChange.Updated(changed.withRemedy(second == 1_500 ? "Resume" : "Wait"))),
          INSTANCE_ACTOR);
    }
    time.pass(Duration.ofSeconds(10));
    Alert ended = alert.withOutcome(new AlertOutcome(true, "It has caught up"));
    alerts.applyChanges(List.of(new AlertChange.Resolved(ended)), INSTANCE_ACTOR);

    assertThat(alerts.openAt(start.plusSeconds(9))).containsExactly(alert);
    for (int second = 10; second <= 2_000; second += 10) {
      Alert past = single(alerts.openAt(start.plusSeconds(second)));
      assertThat(Integer.parseInt(past.description())).isBetween(second * 9 / 10 - 10, second);
      assertThat(past.remedy()).isEqualTo(second == 1_500 ? "Resume" : "Wait");
    }
    control.execute("do $$ begin assert (select count(*) from alert_history) < 50; end $$");

    // An earlier version has stored only the last state.
    control.execute("truncate alert_history; update alert set changed_at = null");
    assertThat(alerts.openAt(start)).containsExactly(alert);
  }

  @Test
  void resolvedAlertCanOpenAgain() {
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);
    alerts.applyChanges(List.of(new AlertChange.Resolved(single(alerts.open()))), INSTANCE_ACTOR);
    alerts.applyChanges(List.of(LAG_OPENED), INSTANCE_ACTOR);

    assertThat(alerts.open()).hasSize(1);
    assertThat(alerts.resolved(10)).hasSize(1);
  }

  @Test
  void rejectsInvalidAcknowledgment() {
    assertThatThrownBy(() -> alerts.acknowledge(new UUID(0, 0), ANN, "a\u0000b"))
        .isInstanceOf(InvalidInputException.class);
    assertThatThrownBy(() -> alerts.acknowledge(new UUID(0, 0), ANN, "why"))
        .isInstanceOf(NotInInventoryException.class);
  }

  private static Alert single(List<Alert> alertList) {
    assertThat(alertList).hasSize(1);
    return alertList.getFirst();
  }
}
