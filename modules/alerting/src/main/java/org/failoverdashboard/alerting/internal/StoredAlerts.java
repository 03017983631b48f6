package org.failoverdashboard.alerting.internal;

import static java.util.stream.Collectors.toSet;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertService;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.domain.AlertCoverage;
import org.failoverdashboard.alerting.domain.AlertEvaluator;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.NotificationPlanner;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Stores alerts in the control database. Each change and its event share one transaction. */
final class StoredAlerts implements AlertService {
  /** The latest acknowledgment wins, so that an alert can be handed over. */
  private static final String ACKNOWLEDGE_SQL =
      """
      update alert set acknowledged_at = ?, acknowledged_by = ?, acknowledged_reason = ?
       where id = ? and resolved_at is null and acknowledged_by is distinct from ?\
      """;

  /** The events of deleted alerts remain in the history. */
  private static final String PURGE_SQL =
      "delete from alert where resolved_at < clock_timestamp() - interval '90 days'";

  /** How long warnings stay silenced after maintenance ends. */
  private static final Duration SILENCE_EXTENSION = Duration.ofMinutes(1);

  /** How often the stored silence is extended during maintenance. */
  private static final Duration SILENCE_RENEW_INTERVAL = Duration.ofSeconds(10);

  private static final String ASSIGNED_REASON = "assigned to the incident";

  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final Supplier<List<Cluster>> clusterSource;
  private final EventStore eventStore;
  private final BiConsumer<Alert, Actor> incidentAssigner;
  private final AlertEvents events;
  private final IdGenerator idGenerator;
  private final Time time;
  private volatile List<Alert> lastKnownOpen = List.of();

  /**
   * @param clusterSource supplies all clusters in the inventory
   * @param incidentAssigner assigns an alert's incident to the user who acknowledged the alert
   */
  StoredAlerts(
      AlertTransactions transactions,
      ChannelRows rows,
      Supplier<List<Cluster>> clusterSource,
      EventStore eventStore,
      BiConsumer<Alert, Actor> incidentAssigner,
      IdGenerator idGenerator,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.clusterSource = clusterSource;
    this.eventStore = eventStore;
    this.incidentAssigner = incidentAssigner;
    this.events = new AlertEvents(eventStore, idGenerator, time);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  @Override
  public List<String> kinds() {
    return AlertRules.RULES.stream().map(AlertRule::id).sorted().toList();
  }

  @Override
  public List<Alert> open() {
    lastKnownOpen =
        transactions.run(connection -> AlertRows.read(connection, AlertRows.OPEN_CLAUSE));
    return lastKnownOpen;
  }

  /** Returns the last known open alerts, for use while the control database is unavailable. */
  List<Alert> lastKnownOpen() {
    return lastKnownOpen;
  }

  @Override
  public Map<UUID, String> coveringKeys(List<Alert> openAlerts) {
    AlertCoverage coverage = new AlertCoverage(openAlerts, _ -> true, time.now());
    Map<UUID, String> keys = new HashMap<>();
    openAlerts.forEach(
        alert -> coverage.causeOf(alert).ifPresent(cause -> keys.put(alert.id(), cause.key())));
    return keys;
  }

  @Override
  public List<Alert> openAt(Instant instant) {
    return transactions.run(connection -> AlertRows.readOpenAt(connection, instant));
  }

  @Override
  public List<Alert> resolved(int limit) {
    return transactions.run(
        connection -> AlertRows.read(connection, AlertRows.RESOLVED_CLAUSE, limit));
  }

  @Override
  public Alert acknowledge(UUID id, Actor actor, @Nullable String reason) {
    String strippedReason = ReasonValidator.stripped(reason);
    if (!strippedReason.isEmpty()) {
      ReasonValidator.required(strippedReason);
    }
    Alert acknowledgedAlert =
        transactions.run(connection -> {
          int updatedRows = markAcknowledged(connection, id, actor, time.now(), strippedReason);
          Alert alert =
              AlertRows.read(connection, "where id = ?", id).stream()
                  .findFirst()
                  .orElseThrow(() -> new NotInInventoryException("There is no alert " + id + "."));
          if (updatedRows == 0) {
            throw new InventoryConflictException("", refusalReason(alert));
          }
          eventStore.append(
              connection, List.of(createAcknowledgedEvent(alert, actor, strippedReason)));
          return alert;
        });
    incidentAssigner.accept(acknowledgedAlert, actor);
    return acknowledgedAlert;
  }

  private static int markAcknowledged(
      Connection connection, UUID id, Actor actor, Instant acknowledgedAt, String reason)
      throws SQLException {
    return Sql.update(
        connection, ACKNOWLEDGE_SQL, acknowledgedAt, actor.name(), reason, id, actor.name());
  }

  private DomainEvent createAcknowledgedEvent(Alert alert, Actor actor, String reason) {
    return events.create(
        alert,
        "alert.acknowledged",
        actor,
        reason.isEmpty() ? actor.name() + " acknowledged the alert" : reason);
  }

  private static String refusalReason(Alert alert) {
    Alert.Acknowledged acknowledgment = alert.acknowledged();
    return acknowledgment == null || !alert.isOpen()
        ? "The alert is resolved and can no longer be acknowledged."
        : acknowledgment.by() + " already acknowledged the alert at " + acknowledgment.at() + ".";
  }

  /**
   * @param actor the instance that evaluated the rules
   */
  void applyChanges(List<AlertChange> changes, Actor actor) {
    List<AlertSilence> maintenanceSilences =
        NotificationPlanner.silences(List.of(), clusterSource.get());
    if (changes.isEmpty() && maintenanceSilences.isEmpty()) {
      return;
    }
    transactions.run(connection -> {
      List<DomainEvent> newEvents = new ArrayList<>();
      Instant now = time.now();
      for (var assigned : ofType(changes, AlertChange.IncidentAssigned.class)) {
        acknowledgeFor(connection, assigned.alert(), assigned.holder().by(), now)
            .ifPresent(newEvents::add);
      }
      AlertRows.save(
          connection,
          now,
          ofType(changes, AlertChange.Updated.class).stream()
              .map(AlertChange.Updated::alert)
              .toList());
      AlertRows.save(
              connection,
              now,
              ofType(changes, AlertChange.Resolved.class).stream()
                  .map(it -> it.alert().endedAt(now))
                  .toList())
          .forEach(it ->
              newEvents.add(
                  events.create(
                      it,
                      "alert.resolved",
                      actor,
                      it.outcome() == null ? "The alert has ended" : it.outcome().summary())));
      newEvents.addAll(openAll(connection, ofType(changes, AlertChange.Opened.class), actor, now));
      extendMaintenanceSilences(connection, maintenanceSilences, changes, now);
      if (!changes.isEmpty()) {
        Sql.update(connection, PURGE_SQL);
      }
      if (!newEvents.isEmpty()) {
        eventStore.append(connection, newEvents);
      }
      return newEvents.size();
    });
  }

  private static <T> List<T> ofType(List<AlertChange> changes, Class<T> type) {
    return changes.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private List<DomainEvent> openAll(
      Connection connection, List<AlertChange.Opened> changes, Actor actor, Instant now)
      throws SQLException {
    List<Alert> alerts = new ArrayList<>();
    Map<UUID, Actor> assignees = new HashMap<>();
    for (AlertChange.Opened change : changes) {
      Alert alert = change.toAlert(idGenerator.next(), now);
      alerts.add(alert);
      if (change.holder() != null
          && !AlertEvaluator.needsOwnAcknowledgment(alert.severity(), now, change.holder())) {
        assignees.put(alert.id(), change.holder().by());
      }
    }
    List<DomainEvent> newEvents = new ArrayList<>();
    for (Alert alert : AlertRows.insert(connection, alerts)) {
      newEvents.add(events.create(alert, "alert.opened", actor, alert.description()));
      Actor assignee = assignees.get(alert.id());
      if (assignee != null) {
        acknowledgeFor(connection, alert, assignee, now).ifPresent(newEvents::add);
      }
    }
    return newEvents;
  }

  private Optional<DomainEvent> acknowledgeFor(
      Connection connection, Alert alert, Actor assignee, Instant now) throws SQLException {
    return markAcknowledged(connection, alert.id(), assignee, now, ASSIGNED_REASON) == 1
        ? Optional.of(createAcknowledgedEvent(alert, assignee, ASSIGNED_REASON))
        : Optional.empty();
  }

  /** Extends maintenance silences, because the alerts that maintenance causes resolve after it. */
  private void extendMaintenanceSilences(
      Connection connection,
      List<AlertSilence> maintenanceSilences,
      List<AlertChange> changes,
      Instant now)
      throws SQLException {
    if (maintenanceSilences.isEmpty()) {
      return;
    }
    List<Alert> openAlerts = AlertRows.read(connection, AlertRows.OPEN_CLAUSE);
    Set<UUID> recentlyExtendedIds =
        rows
            .silences(connection, now.plus(SILENCE_EXTENSION).minus(SILENCE_RENEW_INTERVAL))
            .stream()
            .map(AlertSilence::id)
            .collect(toSet());
    for (AlertSilence silence : maintenanceSilences) {
      boolean alertResolved =
          changes.stream()
              .anyMatch(it ->
                  it instanceof AlertChange.Resolved(Alert alert) && silence.covers(alert, now));
      boolean needsExtension =
          !recentlyExtendedIds.contains(silence.id())
              && openAlerts.stream().anyMatch(it -> silence.covers(it, now));
      if (alertResolved || needsExtension) {
        rows.saveSilence(connection, silence.until(now.plus(SILENCE_EXTENSION)));
      }
    }
  }
}
