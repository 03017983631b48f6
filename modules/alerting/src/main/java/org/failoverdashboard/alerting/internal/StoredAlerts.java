package org.failoverdashboard.alerting.internal;

import static java.util.stream.Collectors.toSet;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertService;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.domain.AlertEvaluator;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.alerting.domain.AlertResolutions;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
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
  private static final String UPDATE_SUMMARY = "update alert set summary = ? where id = ?";

  private static final String RESOLVE =
      "update alert set resolved_at = ? where id = ? and resolved_at is null";

  /** The latest acknowledgment wins, so that an alert can be handed over. */
  private static final String ACKNOWLEDGE =
      """
      update alert set acknowledged_at = ?, acknowledged_by = ?, acknowledged_reason = ?
       where id = ? and resolved_at is null and acknowledged_by is distinct from ?\
      """;

  /** The events of deleted alerts remain in the history. */
  private static final String FORGET =
      "delete from alert where resolved_at < clock_timestamp() - interval '90 days'";

  /** How long warnings stay silenced after maintenance ends. */
  private static final Duration AFTERWARDS = Duration.ofMinutes(1);

  /** How often the stored silence is extended during maintenance. */
  private static final Duration RENEWED = Duration.ofSeconds(10);

  private static final String ASSIGNED_REASON = "assigned to the incident";

  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final Supplier<List<Cluster>> declared;
  private final EventStore history;
  private final BiConsumer<Alert, Actor> incident;
  private final AlertEvents events;
  private final IdGenerator idGenerator;
  private final Time time;
  private volatile List<Alert> lasting = List.of();

  /**
   * @param declared supplies all clusters in the inventory
   * @param incident assigns an alert's incident to the user who acknowledged the alert
   */
  StoredAlerts(
      AlertTransactions transactions,
      ChannelRows rows,
      Supplier<List<Cluster>> declared,
      EventStore history,
      BiConsumer<Alert, Actor> incident,
      IdGenerator idGenerator,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.declared = declared;
    this.history = history;
    this.incident = incident;
    this.events = new AlertEvents(idGenerator, time);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  @Override
  public List<Alert> open() {
    lasting = transactions.run(connection -> AlertRows.read(connection, AlertRows.OPEN));
    return lasting;
  }

  /** Returns the last known open alerts, for use while the control database is unavailable. */
  List<Alert> lastKnownOpen() {
    return lasting;
  }

  @Override
  public List<Alert> openAt(Instant moment) {
    return transactions
        .run(connection -> AlertRows.read(connection, AlertRows.OPEN_AT, moment, moment))
        .stream()
        .map(alert -> alert.asOf(moment))
        .toList();
  }

  @Override
  public List<Alert> resolved(int limit) {
    return transactions.run(connection -> AlertRows.read(connection, AlertRows.ENDED, limit));
  }

  @Override
  public Alert acknowledge(UUID id, Actor by, @Nullable String reason) {
    String why = ReasonValidator.stripped(reason);
    if (!why.isEmpty()) {
      ReasonValidator.required(why);
    }
    Alert taken =
        transactions.run(connection -> {
          int changed = take(connection, id, by, time.now(), why);
          Alert alert =
              AlertRows.read(connection, "where id = ?", id).stream()
                  .findFirst()
                  .orElseThrow(() -> new NotInInventoryException("There is no alert " + id + "."));
          if (changed == 0) {
            throw new InventoryConflictException("", refusal(alert));
          }
          history.append(connection, List.of(acknowledged(alert, by, why)));
          return alert;
        });
    incident.accept(taken, by);
    return taken;
  }

  private static int take(Connection connection, UUID id, Actor by, Instant at, String why)
      throws SQLException {
    return Sql.update(connection, ACKNOWLEDGE, at, by.name(), why, id, by.name());
  }

  private DomainEvent acknowledged(Alert alert, Actor by, String why) {
    return events.of(
        alert,
        "alert.acknowledged",
        by,
        why.isEmpty() ? by.name() + " acknowledged the alert" : why);
  }

  private static String refusal(Alert alert) {
    Alert.Acknowledged taken = alert.acknowledged();
    return taken == null || !alert.isOpen()
        ? "The alert is resolved and can no longer be acknowledged."
        : taken.by() + " already acknowledged the alert at " + taken.at() + ".";
  }

  /**
   * @param by the instance that evaluated the rules
   */
  void change(List<AlertChange> changes, Actor by) {
    List<AlertSilence> works = NotificationPlanner.silences(List.of(), declared.get());
    if (changes.isEmpty() && works.isEmpty()) {
      return;
    }
    transactions.run(connection -> {
      List<DomainEvent> told = new ArrayList<>();
      Instant now = time.now();
      for (AlertChange change : changes) {
        switch (change) {
          case AlertChange.Opened(var kind, AlertMatch alertMatch, var assignee) -> {
            Alert alert =
                new Alert(
                    idGenerator.next(),
                    alertMatch.subject(),
                    kind.id(),
                    kind.severity(),
                    alertMatch.summary(),
                    alertMatch.cluster(),
                    alertMatch.region(),
                    alertMatch.tags(),
                    now,
                    null,
                    null,
                    List.of());
            if (AlertRows.insert(connection, alert)) {
              told.add(events.of(alert, "alert.opened", by, alert.summary()));
              if (assignee != null
                  && !AlertEvaluator.needsOwnAcknowledgment(kind.severity(), now, assignee)) {
                take(connection, alert.id(), assignee.by(), now, ASSIGNED_REASON);
                told.add(acknowledged(alert, assignee.by(), ASSIGNED_REASON));
              }
            }
          }
          case AlertChange.IncidentAssigned(Alert alert, var assignee) -> {
            if (take(connection, alert.id(), assignee.by(), now, ASSIGNED_REASON) == 1) {
              told.add(acknowledged(alert, assignee.by(), ASSIGNED_REASON));
            }
          }
          case AlertChange.SummaryChanged(Alert alert, String summary) ->
              Sql.update(connection, UPDATE_SUMMARY, summary, alert.id());
          case AlertChange.Resolved(Alert alert) -> {
            if (Sql.update(connection, RESOLVE, now, alert.id()) == 1) {
              told.add(events.of(alert, "alert.resolved", by, AlertResolutions.describe(alert)));
            }
          }
        }
      }
      extendMaintenanceSilences(connection, works, changes, now);
      if (!changes.isEmpty()) {
        Sql.update(connection, FORGET);
      }
      if (!told.isEmpty()) {
        history.append(connection, told);
      }
      return told.size();
    });
  }

  /** Extends maintenance silences, because the alerts that maintenance causes resolve after it. */
  private void extendMaintenanceSilences(
      Connection connection, List<AlertSilence> works, List<AlertChange> changes, Instant now)
      throws SQLException {
    if (works.isEmpty()) {
      return;
    }
    List<Alert> open = AlertRows.read(connection, AlertRows.OPEN);
    Set<UUID> fresh =
        rows.silences(connection, now.plus(AFTERWARDS).minus(RENEWED)).stream()
            .map(AlertSilence::id)
            .collect(toSet());
    for (AlertSilence work : works) {
      boolean ends =
          changes.stream()
              .anyMatch(
                  it -> it instanceof AlertChange.Resolved(Alert alert) && work.covers(alert, now));
      boolean lasts =
          !fresh.contains(work.id()) && open.stream().anyMatch(it -> work.covers(it, now));
      if (ends || lasts) {
        rows.silence(connection, work.until(now.plus(AFTERWARDS)));
      }
    }
  }
}
