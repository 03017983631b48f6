package org.failoverdashboard.alerting.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notification;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.jspecify.annotations.Nullable;

/**
 * Notifies all channels of a control database outage and of its end. This alert cannot be stored,
 * so the last leader instance sends it from memory. Other instances send it if they lose contact
 * with the leader, because a duplicate is better than no notification.
 *
 * <p>Any other failure that prevents the evaluation of alerts is sent the same way, as a stalled
 * task.
 */
final class ControlDatabaseOutageNotifier {
  private static final Logger LOG = System.getLogger(ControlDatabaseOutageNotifier.class.getName());
  private static final Duration ONE_MINUTE = Duration.ofMinutes(1);

  /** How long the resolution is retried. */
  private static final Duration MAX_RESOLUTION_DELAY = Duration.ofDays(1);

  /** How long other instances wait for the last leader to notify. */
  private static final Duration FOLLOWER_ALERT_DELAY = Duration.ofMinutes(3);

  /** Leadership can expire shortly before the outage is detected. */
  private static final Duration RECENT_WINDOW = Duration.ofSeconds(15);

  /** A channel that was notified of an outage but not yet of its end. */
  private record NotifiedChannel(String channel, Notification begun) {}

  private final Function<Boolean, Map<String, ChannelTarget>> channels;
  private final Supplier<List<Alert>> openAlerts;
  private final InstanceRegistry instanceRegistry;
  private final PeerViews peerViews;
  private final NotificationSender sender;
  private final ThreadFactory threads;
  private final IdGenerator idGenerator;
  private final Time time;

  /** The channels as last read from the control database. */
  private Map<String, ChannelTarget> targetsByChannel = Map.of();

  private @Nullable Long targetsReadNanos;
  private @Nullable Long lastLeaderNanos;

  /** The name of the last leader instance. */
  private @Nullable String leaderName;

  private @Nullable Long outageStartNanos;
  private @Nullable Long lastAttemptNanos;
  private final Map<String, Notification> notificationsByKind = new HashMap<>();
  private @Nullable Instant recoveredAt;
  private @Nullable Long resolutionAttemptNanos;
  private final Set<NotifiedChannel> notified = ConcurrentHashMap.newKeySet();

  /**
   * @param channels loads the targets by channel name, given whether this instance is the leader
   * @param openAlerts supplies the last known open alerts
   */
  ControlDatabaseOutageNotifier(
      Function<Boolean, Map<String, ChannelTarget>> channels,
      Supplier<List<Alert>> openAlerts,
      InstanceRegistry instanceRegistry,
      PeerViews peerViews,
      NotificationSender sender,
      ThreadFactory threads,
      IdGenerator idGenerator,
      Time time) {
    this.channels = channels;
    this.openAlerts = openAlerts;
    this.instanceRegistry = instanceRegistry;
    this.peerViews = peerViews;
    this.sender = sender;
    this.threads = threads;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** Records that the control database is available. */
  void onAvailable(boolean isLeader) {
    if (!notificationsByKind.isEmpty()) {
      recoveredAt = time.now();
      resolutionAttemptNanos = null;
    }
    notificationsByKind.clear();
    outageStartNanos = null;
    lastAttemptNanos = null;
    sendResolution();
    if (isLeader) {
      lastLeaderNanos = time.nanoTime();
    }
    instanceRegistry.all().stream()
        .filter(RunningInstance::leads)
        .forEach(instance -> leaderName = instance.name());
    if (hasElapsed(targetsReadNanos, ONE_MINUTE)) {
      targetsByChannel = channels.apply(isLeader);
      targetsReadNanos = time.nanoTime();
    }
  }

  /** Retries the resolution until each channel accepts it, so that paging stops. */
  private void sendResolution() {
    Instant end = recoveredAt;
    if (end == null || notified.isEmpty() || !hasElapsed(resolutionAttemptNanos, ONE_MINUTE)) {
      return;
    }
    resolutionAttemptNanos = time.nanoTime();
    if (!end.plus(MAX_RESOLUTION_DELAY).isAfter(time.now())) {
      notified.clear();
    }
    for (NotifiedChannel notifiedChannel : notified) {
      List<Alert> resolvedAlerts =
          notifiedChannel.begun().alerts().stream().map(alert -> alert.endedAt(end)).toList();
      sendNotification(
          notifiedChannel.channel(),
          new Notification(
              notifiedChannel.begun().id(), Notification.Occasion.OVER, resolvedAlerts),
          () -> notified.remove(notifiedChannel));
    }
  }

  /** Records that alerts could not be evaluated. */
  void onFailure(RuntimeException failure) {
    SQLException sql = SqlErrors.sqlCause(failure);
    if (SqlErrors.isCausedByOutage(failure)) {
      onUnavailable(
          sql == null
              ? String.valueOf(failure.getMessage())
              : "The control database is unavailable.");
    } else {
      notifyIfDue(
          AlertRules.TASK_STALLED,
          _ ->
              "Alerts cannot be evaluated. "
                  + (sql == null
                      ? "See the log of the leader instance."
                      : "The control database rejected a statement: " + Sql.errorSummary(sql)));
    }
  }

  /**
   * Records that the control database is unavailable.
   *
   * @param reason a complete sentence
   */
  void onUnavailable(String reason) {
    notifyIfDue(
        AlertRules.DATABASE_UNAVAILABLE,
        wasLeader ->
            (wasLeader
                    ? "No failover can be started. "
                    : "This instance cannot reach the control database or the leader instance."
                        + " Failover may be impossible. ")
                + reason);
  }

  /**
   * @param summary builds the summary, given whether this instance was the leader
   */
  private void notifyIfDue(String kind, Function<Boolean, String> summary) {
    if (outageStartNanos == null) {
      outageStartNanos = time.nanoTime();
    }
    boolean wasLeader =
        lastLeaderNanos != null && outageStartNanos - lastLeaderNanos < RECENT_WINDOW.toNanos();
    if (!hasElapsed(outageStartNanos, wasLeader ? ONE_MINUTE : FOLLOWER_ALERT_DELAY)
        || !hasElapsed(lastAttemptNanos, ONE_MINUTE)
        || (!wasLeader && isLeaderAlive())) {
      return;
    }
    lastAttemptNanos = time.nanoTime();
    Notification outageNotification =
        notificationsByKind.computeIfAbsent(
            kind,
            _ ->
                new Notification(
                    idGenerator.next(),
                    Notification.Occasion.BEGUN,
                    List.of(createAlert(kind, summary.apply(wasLeader)))));
    targetsByChannel.forEach((channel, target) -> {
      NotifiedChannel notifiedChannel = new NotifiedChannel(channel, outageNotification);
      boolean isAlertmanager = target.type() == ChannelType.ALERTMANAGER;
      if (isAlertmanager || !notified.contains(notifiedChannel)) {
        sendNotification(
            channel,
            isAlertmanager ? withOpenAlerts(outageNotification, channel) : outageNotification,
            () -> notified.add(notifiedChannel));
      }
    });
  }

  private boolean isLeaderAlive() {
    return peerViews.all().stream().anyMatch(peerView -> peerView.observer().equals(leaderName));
  }

  /**
   * Adds the other open alerts, because Alertmanager resolves alerts that are not resent and
   * regular delivery has stopped.
   */
  private Notification withOpenAlerts(Notification outageNotification, String channel) {
    Stream<Alert> otherAlerts =
        openAlerts.get().stream()
            .filter(alert ->
                alert
                    .deliveryTo(channel)
                    .filter(deliveryRecord -> !deliveryRecord.over())
                    .isPresent());
    return new Notification(
        outageNotification.id(),
        outageNotification.occasion(),
        Stream.concat(outageNotification.alerts().stream(), otherAlerts).toList());
  }

  private boolean hasElapsed(@Nullable Long since, Duration duration) {
    return since == null || time.nanoTime() - since >= duration.toNanos();
  }

  private Alert createAlert(String kind, String summary) {
    return new Alert(
        idGenerator.next(),
        "fleet",
        kind,
        Severity.CRITICAL,
        summary,
        null,
        null,
        List.of(),
        time.now(),
        null,
        null,
        List.of());
  }

  private void sendNotification(String channel, Notification message, Runnable onAccepted) {
    ChannelTarget target = targetsByChannel.get(channel);
    if (target == null) {
      return;
    }
    threads
        .newThread(() -> {
          try {
            if (sender.send(message, target, channel) instanceof DeliveryResult.Delivered) {
              onAccepted.run();
            } else {
              LOG.log(
                  Level.WARNING,
                  "Delivery to channel {0} failed for notification: {1}",
                  channel,
                  message.headline());
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        })
        .start();
  }
}
