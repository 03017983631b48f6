package org.failoverdashboard.alerting.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertOutcome;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertRouter;
import org.failoverdashboard.alerting.domain.AlertRule;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notification;
import org.failoverdashboard.alerting.domain.NotificationPlanner;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/**
 * Keeps the alerts that cannot be stored in the control database, and sends them to all channels.
 * Routes and silences do not apply, because they cannot be read. No method waits for I/O.
 */
final class UnstoredAlerts {
  private static final Logger LOG = System.getLogger(UnstoredAlerts.class.getName());
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));

  private final Supplier<List<Alert>> storedAlerts;
  private final NotificationSender sender;
  private final ThreadFactory threads;
  private final IdGenerator idGenerator;
  private final Time time;
  private final Map<UUID, Alert> alerts = new LinkedHashMap<>();
  private final Map<String, NotificationChannel> channels = new HashMap<>();
  private final Set<String> busyChannels = new HashSet<>();
  private Map<String, ChannelTarget> targets = Map.of();

  /**
   * @param storedAlerts supplies the last known open alerts of the control database
   */
  UnstoredAlerts(
      Supplier<List<Alert>> storedAlerts,
      NotificationSender sender,
      ThreadFactory threads,
      IdGenerator idGenerator,
      Time time) {
    this.storedAlerts = storedAlerts;
    this.sender = sender;
    this.threads = threads;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  synchronized void setTargets(Map<String, ChannelTarget> targetsByChannel) {
    targets = targetsByChannel;
    channels
        .values()
        .removeIf(
            it -> !targets.containsKey(it.name()) || targets.get(it.name()).type() != it.type());
    targets.forEach((name, target) ->
        channels.computeIfAbsent(
            name,
            _ ->
                new NotificationChannel(
                    idGenerator.next(), name, target.type(), "", time.now(), null, 0, null, null)));
  }

  /** Opens a critical alert, unless it is open. */
  synchronized void open(AlertRule kind, AlertMatch match) {
    if (alerts.values().stream()
        .noneMatch(it ->
            it.isOpen()
                && AlertRules.of(it).equals(kind)
                && it.subject().equals(match.subject()))) {
      UUID id = idGenerator.next();
      alerts.put(
          id,
          new Alert(
              id,
              match.subject(),
              kind.id(),
              Severity.CRITICAL,
              match.summary(),
              match.cluster(),
              match.region(),
              match.tags(),
              time.now(),
              null,
              null,
              List.of(),
              List.of(),
              null,
              null,
              kind.remedy()));
    }
  }

  /** Opens a critical alert, and ends an open one whose summary is outdated. */
  synchronized void replace(AlertRule kind, AlertMatch match) {
    alerts.replaceAll((_, alert) ->
        alert.isOpen()
                && AlertRules.of(alert).equals(kind)
                && alert.subject().equals(match.subject())
                && !alert.summary().equals(match.summary())
            ? alert
                .withOutcome(new AlertOutcome(false, "A newer notification replaces this one"))
                .endedAt(time.now())
            : alert);
    open(kind, match);
  }

  /** Ends each open alert of that kind whose subject has an outcome. */
  synchronized void end(AlertRule kind, Function<String, Optional<AlertOutcome>> outcomes) {
    alerts.replaceAll((_, alert) ->
        alert.isOpen() && AlertRules.of(alert).equals(kind)
            ? outcomes
                .apply(alert.subject())
                .map(it -> alert.withOutcome(it).endedAt(time.now()))
                .orElse(alert)
            : alert);
  }

  /** Starts the next due delivery to each channel. */
  synchronized void deliver() {
    Instant now = time.now();
    alerts
        .values()
        .removeIf(it ->
            it.resolvedAt() != null
                && it.resolvedAt().plus(NotificationPlanner.MAX_DELIVERY_DELAY).isBefore(now));
    var planner =
        new NotificationPlanner(
            List.copyOf(alerts.values()), new AlertRouter(List.of()), List.of(), Set.of(), now);
    targets.forEach((name, target) -> {
      NotificationChannel channel = Objects.requireNonNull(channels.get(name));
      if (!busyChannels.contains(name)
          && (channel.nextTryAt() == null || !channel.nextTryAt().isAfter(now))) {
        planner.due(channel, Map.of()).stream()
            .findFirst()
            .ifPresent(notification -> {
              busyChannels.add(name);
              threads.newThread(() -> send(channel, target, notification)).start();
            });
      }
    });
  }

  private void send(NotificationChannel channel, ChannelTarget target, Notification notification) {
    boolean delivered = false;
    try {
      delivered =
          sender.send(withStoredAlerts(notification, channel), target, channel.name())
              instanceof DeliveryResult.Delivered;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      recordAttempt(channel, notification, delivered);
    }
  }

  /** Alertmanager resolves alerts that are not resent, and regular delivery has stopped. */
  private Notification withStoredAlerts(Notification notification, NotificationChannel channel) {
    if (channel.type() != ChannelType.ALERTMANAGER
        || notification.alerts().stream().noneMatch(it -> it.isOpen() && it.cluster() == null)) {
      return notification;
    }
    Stream<Alert> others =
        storedAlerts.get().stream()
            .filter(alert -> alert.deliveryTo(channel.name()).filter(it -> !it.over()).isPresent());
    return new Notification(
        notification.id(),
        notification.occasion(),
        Stream.concat(notification.alerts().stream(), others).toList());
  }

  private synchronized void recordAttempt(
      NotificationChannel channel, Notification notification, boolean delivered) {
    Instant now = time.now();
    String name = channel.name();
    int failures = delivered ? 0 : channel.failures() + 1;
    busyChannels.remove(name);
    channels.replace(
        name,
        channel,
        new NotificationChannel(
            channel.id(),
            name,
            channel.type(),
            "",
            channel.createdAt(),
            delivered ? now : channel.lastDeliveryAt(),
            failures,
            null,
            delivered ? null : now.plus(BACKOFF.delay(failures))));
    if (!delivered) {
      LOG.log(
          Level.WARNING,
          "Delivery to channel {0} failed for notification: {1}",
          name,
          notification.headline());
      return;
    }
    for (Alert sent : notification.alerts()) {
      var delivery =
          new Alert.DeliveryRecord(
              name, notification.id(), now, now, false, !sent.isOpen(), List.of());
      alerts.computeIfPresent(
          sent.id(),
          (_, alert) ->
              alert.withDeliveries(
                  Stream.concat(
                          alert.deliveries().stream().filter(it -> !it.channel().equals(name)),
                          Stream.of(delivery))
                      .toList()));
    }
  }
}
