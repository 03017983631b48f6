package org.failoverdashboard.alerting.internal;

import static java.util.stream.Collectors.toSet;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.domain.AlertRouter;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notification;
import org.failoverdashboard.alerting.domain.NotificationPlanner;
import org.failoverdashboard.alerting.domain.RegionAlerts;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/**
 * Delivers due notifications, with one thread per channel so that a slow receiver blocks no other.
 *
 * <p>Invariants: only one instance sends to a channel at a time, and each delivery is recorded
 * before the next begins. No control database connection is held while waiting for a receiver.
 */
@SingletonBean
final class NotificationDispatcher {
  private static final Logger LOG = System.getLogger(NotificationDispatcher.class.getName());

  /**
   * Claims a channel, unless another attempt has changed its backoff since it was read. The claim
   * expires unless this instance renews it.
   */
  private static final String CLAIM_SQL =
      """
      update alert_channel set busy_until = clock_timestamp() + interval '30 s'
       where id = ? and (busy_until is null or busy_until < clock_timestamp())
         and failures = ? and next_try_at is not distinct from ?\
      """;

  /** Renews the claim, unless the channel was edited during the delivery. */
  private static final String RENEW_CLAIM_SQL =
      """
      update alert_channel set busy_until = clock_timestamp() + interval '30 s'
       where id = ? and busy_until is not null\
      """;

  private static final String EXTEND_CLAIM_SQL =
      """
      update alert_channel set busy_until = clock_timestamp() + interval '30 s'
       where id = ? and busy_until < clock_timestamp() + interval '20 s'\
      """;

  private static final String RELEASE_CLAIM_SQL =
      """
      update alert_channel
         set busy_until = null, told_at = coalesce(?, told_at), failures = ?, trouble = ?,
             next_try_at = ?
       where id = ? and busy_until is not null\
      """;

  /** How long resolved alerts are resent to Alertmanager. */
  private static final Duration RESOLVED_RESEND_PERIOD = Duration.ofMinutes(5);

  /** Two failures open an alert. Counting more rejections would only increase the backoff. */
  private static final int FAILURE_THRESHOLD = 2;

  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));

  /**
   * A rejected notification, which is retried without delaying others.
   *
   * @param times consecutive rejections; 0 if it was only rejected as part of a group
   */
  private record Refusal(List<Alert> alerts, String why, int times, Instant again) {}

  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final NotificationSender sender;
  private final LiveClusterViews live;
  private final Inventory inventory;
  private final AlertEvents events;
  private final Actor instanceActor;
  private final ThreadFactory threads;
  private final Time time;
  private final Set<UUID> activeDeliveries = ConcurrentHashMap.newKeySet();

  /** Keyed by channel and notification. Not stored, so a new leader retries immediately. */
  private final Map<UUID, Map<UUID, Refusal>> refusalsByChannel = new ConcurrentHashMap<>();

  @Inject
  NotificationDispatcher(
      AlertTransactions transactions,
      ChannelRows rows,
      NotificationSender sender,
      LiveClusterViews live,
      Inventory inventory,
      EventStore eventStore,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      ThreadFactory threads,
      IdGenerator idGenerator,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.sender = sender;
    this.live = live;
    this.inventory = inventory;
    this.events = new AlertEvents(eventStore, idGenerator, time);
    this.instanceActor = Actor.instance(instanceName);
    this.threads = threads;
    this.time = time;
  }

  /** Starts all due deliveries without waiting for them. */
  void deliver() {
    Instant now = time.now();
    // Copied first: the row of a delivery that ends during the query would be out of date.
    Set<UUID> busyChannelIds = Set.copyOf(activeDeliveries);
    transactions
        .run(connection -> {
          List<NotificationChannel> readyChannels =
              rows.findAll(connection).stream()
                  .filter(channel ->
                      !busyChannelIds.contains(channel.id()) && backoffExpired(channel, now))
                  .toList();
          if (readyChannels.isEmpty()) {
            return readyChannels;
          }
          NotificationPlanner notificationPlanner = createPlanner(connection, now);
          List<NotificationChannel> dueChannels = new ArrayList<>();
          for (NotificationChannel channel : readyChannels) {
            rows.closeDeliveries(connection, channel, notificationPlanner.silencedEnds(channel));
            List<Notification> pending = findPendingNotifications(notificationPlanner, channel);
            if (pending.stream()
                .anyMatch(notification -> awaitingRetry(channel, notification, now).isEmpty())) {
              dueChannels.add(channel);
            } else if (pending.isEmpty()
                && channel.failures() > 0
                && rows.readTargetOrRecordError(connection, channel, now).isPresent()) {
              // The failed notification is no longer pending, so the error is cleared.
              rows.resetFailures(connection, channel.id(), null);
            }
          }
          return dueChannels;
        })
        .forEach(this::startDelivery);
  }

  /** Renews the claims of running deliveries, so that no other instance sends duplicates. */
  void renewClaims() {
    if (!activeDeliveries.isEmpty()) {
      transactions.run(connection -> {
        int renewedCount = 0;
        for (UUID channelId : activeDeliveries) {
          renewedCount += Sql.update(connection, EXTEND_CLAIM_SQL, channelId);
        }
        return renewedCount;
      });
    }
  }

  /** Returns all pending notifications, including recently rejected ones. */
  private List<Notification> findPendingNotifications(
      NotificationPlanner notificationPlanner, NotificationChannel channel) {
    if (channel.failures() == 0) {
      // The channel may have been edited or tested successfully since the rejection.
      refusalsByChannel.remove(channel.id());
    }
    Map<UUID, Refusal> channelRefusals = refusalsFor(channel);
    Map<UUID, UUID> refusedAlerts = new HashMap<>();
    channelRefusals.forEach((notificationId, refusal) ->
        refusal.alerts().forEach(alert -> refusedAlerts.put(alert.id(), notificationId)));
    List<Notification> pending = notificationPlanner.due(channel, refusedAlerts);
    channelRefusals.keySet().retainAll(pending.stream().map(Notification::id).collect(toSet()));
    return pending;
  }

  private Map<UUID, Refusal> refusalsFor(NotificationChannel channel) {
    return refusalsByChannel.computeIfAbsent(channel.id(), _ -> new ConcurrentHashMap<>());
  }

  /** Returns the rejection if its retry is not yet due. */
  private Optional<Refusal> awaitingRetry(
      NotificationChannel channel, Notification notification, Instant now) {
    return Optional.ofNullable(refusalsFor(channel).get(notification.id()))
        .filter(refusal -> refusal.again().isAfter(now));
  }

  private static boolean backoffExpired(NotificationChannel channel, Instant now) {
    return channel.nextTryAt() == null || !channel.nextTryAt().isAfter(now);
  }

  private NotificationPlanner createPlanner(Connection connection, Instant now)
      throws SQLException {
    return new NotificationPlanner(
        // Includes older alerts, because a region failure suppresses alerts that outlast it.
        AlertRows.read(
            connection,
            AlertRows.PENDING_CLAUSE,
            now.minus(NotificationPlanner.MAX_DELIVERY_DELAY.multipliedBy(2))),
        AlertRouter.among(Set.copyOf(rows.names(connection)), rows.routes(connection)),
        NotificationPlanner.silences(
            rows.silences(connection, now.minus(NotificationPlanner.MAX_DELIVERY_DELAY)),
            inventory.clusters()),
        RegionAlerts.failingRegions(live.clusters()),
        now);
  }

  private void startDelivery(NotificationChannel channel) {
    activeDeliveries.add(channel.id());
    Thread thread =
        threads.newThread(() -> {
          try {
            deliverTo(channel);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } catch (ControlDatabaseException e) {
            LOG.log(Level.DEBUG, "Delivery to channel " + channel.name() + " is postponed", e);
          } finally {
            activeDeliveries.remove(channel.id());
          }
        });
    thread.setName("alerts-" + channel.name());
    thread.start();
  }

  private void deliverTo(NotificationChannel channel) throws InterruptedException {
    int claimedRows =
        transactions.run(connection ->
            Sql.update(
                connection, CLAIM_SQL, channel.id(), channel.failures(), channel.nextTryAt()));
    if (claimedRows == 0) {
      return;
    }
    // The previous claim holder may already have delivered everything.
    Instant now = time.now();
    List<Notification> dueNotifications =
        transactions.run(
            connection -> findPendingNotifications(createPlanner(connection, now), channel));
    Optional<ChannelTarget> decryptedTarget =
        transactions.run(connection -> rows.readTargetOrRecordError(connection, channel, now));
    if (decryptedTarget.isEmpty()) {
      return;
    }
    ChannelTarget target = decryptedTarget.get();
    Instant deliveredAt = null;
    int failureCount = 0;
    String errorMessage = null;
    for (Notification notification : dueNotifications) {
      Optional<Refusal> previousRefusal = awaitingRetry(channel, notification, now);
      if (previousRefusal.isPresent()) {
        failureCount = Math.max(failureCount, channel.failures());
        errorMessage = previousRefusal.get().why();
        continue;
      }
      switch (sender.send(notification, target, channel.name())) {
        case DeliveryResult.Delivered(_, String rejectedRecipients) -> {
          if (!transactions.run(
              connection -> recordDelivery(connection, channel, target, notification))) {
            return;
          }
          refusalsFor(channel).remove(notification.id());
          deliveredAt = time.now();
          errorMessage = rejectedRecipients == null ? errorMessage : rejectedRecipients;
        }
        case DeliveryResult.Refused(String reason) -> {
          if (transactions.run(connection -> Sql.update(connection, RENEW_CLAIM_SQL, channel.id()))
              == 0) {
            return;
          }
          recordRejection(channel, notification, reason);
          failureCount =
              Math.max(channel.failures(), Math.min(channel.failures() + 1, FAILURE_THRESHOLD));
          errorMessage = reason;
        }
        case DeliveryResult.RetryLater(String reason, Duration retryAfter) -> {
          LOG.log(
              Level.WARNING,
              "Delivery to channel {0} failed and will be retried: {1}",
              channel.name(),
              reason);
          Duration backoff = BACKOFF.delay(channel.failures() + 1);
          Instant nextAttemptAt =
              time.now().plus(retryAfter.compareTo(backoff) > 0 ? retryAfter : backoff);
          releaseClaim(channel, deliveredAt, channel.failures() + 1, reason, nextAttemptAt);
          return;
        }
      }
    }
    releaseClaim(channel, deliveredAt, failureCount, errorMessage, null);
  }

  /** Schedules a retry of a rejected notification. The channel may still accept others. */
  private void recordRejection(
      NotificationChannel channel, Notification notification, String reason) {
    LOG.log(Level.WARNING, "Channel {0} rejected a notification: {1}", channel.name(), reason);
    Map<UUID, Refusal> channelRefusals = refusalsFor(channel);
    Instant now = time.now();
    List<Notification> splitNotifications = NotificationPlanner.split(channel, notification);
    if (splitNotifications.size() > 1) {
      // Retries immediately, because none of these alerts has been sent on its own.
      splitNotifications.forEach(
          part -> channelRefusals.put(part.id(), new Refusal(part.alerts(), reason, 0, now)));
    } else {
      channelRefusals.compute(
          notification.id(),
          (_, before) -> {
            int attempts = before == null ? 1 : before.times() + 1;
            return new Refusal(
                notification.alerts(), reason, attempts, now.plus(BACKOFF.delay(attempts)));
          });
    }
  }

  /**
   * Records a delivery, unless the channel has gained recipients since it began.
   *
   * @return false if the channel was edited during the delivery
   */
  private boolean recordDelivery(
      Connection connection,
      NotificationChannel channel,
      ChannelTarget usedTarget,
      Notification notification)
      throws SQLException {
    Instant now = time.now();
    boolean claimRenewed = Sql.update(connection, RENEW_CLAIM_SQL, channel.id()) == 1;
    if (!claimRenewed
        && rows.readTargetOrRecordError(connection, channel, now)
            .filter(it -> it.addsNoRecipientsTo(usedTarget))
            .isEmpty()) {
      return false;
    }
    boolean isAlertmanager = channel.type() == ChannelType.ALERTMANAGER;
    rows.recordDelivery(
        connection,
        channel,
        notification,
        now,
        alert ->
            alert.resolvedAt() != null
                && (!isAlertmanager
                    || !alert.resolvedAt().plus(RESOLVED_RESEND_PERIOD).isAfter(now)));
    boolean hasNewAlerts =
        notification.alerts().stream()
            .anyMatch(alert -> alert.deliveryTo(channel.name()).isEmpty());
    if (hasNewAlerts
        || notification.isOver()
        || notification.occasion() == Notification.Occasion.UPDATED) {
      events.append(
          connection,
          "alert.told",
          instanceActor,
          "Notification sent to %s: %s".formatted(channel.name(), notification.headline()),
          Map.of(
              "channel",
              channel.name(),
              "notice",
              notification.id().toString(),
              "alerts",
              notification.alerts().stream().map(Alert::key).toList()));
    }
    return claimRenewed;
  }

  /**
   * @param deliveredAt null if nothing was delivered
   * @param nextAttemptAt the earliest retry, or null for no delay
   */
  private void releaseClaim(
      NotificationChannel channel,
      @Nullable Instant deliveredAt,
      int failures,
      @Nullable String errorMessage,
      @Nullable Instant nextAttemptAt) {
    transactions.run(connection ->
        Sql.update(
            connection,
            RELEASE_CLAIM_SQL,
            deliveredAt,
            failures,
            errorMessage,
            nextAttemptAt,
            channel.id()));
  }
}
