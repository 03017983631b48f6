package org.failoverdashboard.alerting.internal;

import static java.util.stream.Collectors.toSet;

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
import java.util.function.Supplier;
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
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * Delivers due notifications, with one thread per channel so that a slow receiver blocks no other.
 *
 * <p>Invariants: only one instance sends to a channel at a time, and each delivery is recorded
 * before the next begins. No control database connection is held while waiting for a receiver.
 */
final class NotificationDispatcher {
  private static final Logger LOG = System.getLogger(NotificationDispatcher.class.getName());

  /**
   * Claims a channel, unless another attempt has changed its backoff since it was read. The claim
   * expires unless this instance renews it.
   */
  private static final String CLAIM =
      """
      update alert_channel set busy_until = clock_timestamp() + interval '30 s'
       where id = ? and (busy_until is null or busy_until < clock_timestamp())
         and failures = ? and next_try_at is not distinct from ?\
      """;

  /** Renews the claim, unless the channel was edited during the delivery. */
  private static final String RENEW_CLAIM =
      """
      update alert_channel set busy_until = clock_timestamp() + interval '30 s'
       where id = ? and busy_until is not null\
      """;

  private static final String HOLD =
      """
      update alert_channel set busy_until = clock_timestamp() + interval '30 s'
       where id = ? and busy_until < clock_timestamp() + interval '20 s'\
      """;

  private static final String END =
      """
      update alert_channel
         set busy_until = null, told_at = coalesce(?, told_at), failures = ?, trouble = ?,
             next_try_at = ?
       where id = ? and busy_until is not null\
      """;

  /** How long resolved alerts are resent to Alertmanager. */
  private static final Duration ENDED = Duration.ofMinutes(5);

  /** Two failures open an alert. Counting more rejections would only increase the backoff. */
  private static final int TWICE = 2;

  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));

  /**
   * A rejected notification, which is retried without delaying others.
   *
   * @param times consecutive rejections; 0 if it was only rejected as part of a group
   */
  private record Refusal(List<Alert> alerts, String why, int times, Instant again) {}

  private final AlertTransactions transactions;
  private final ChannelRows rows;
  private final NotificationSender post;
  private final LiveClusterViews live;
  private final Supplier<List<Cluster>> declared;
  private final EventStore history;
  private final AlertEvents events;
  private final Actor me;
  private final ThreadFactory threads;
  private final Time time;
  private final Set<UUID> underWay = ConcurrentHashMap.newKeySet();

  /** Keyed by channel and notification. Not stored, so a new leader retries immediately. */
  private final Map<UUID, Map<UUID, Refusal>> refusals = new ConcurrentHashMap<>();

  /**
   * @param declared supplies all clusters in the inventory
   */
  NotificationDispatcher(
      AlertTransactions transactions,
      ChannelRows rows,
      NotificationSender post,
      LiveClusterViews live,
      Supplier<List<Cluster>> declared,
      EventStore history,
      Actor me,
      ThreadFactory threads,
      IdGenerator idGenerator,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.post = post;
    this.live = live;
    this.declared = declared;
    this.history = history;
    this.events = new AlertEvents(idGenerator, time);
    this.me = me;
    this.threads = threads;
    this.time = time;
  }

  /** Starts all due deliveries without waiting for them. */
  void deliver() {
    Instant now = time.now();
    // Copied first: the row of a delivery that ends during the query would be out of date.
    Set<UUID> busy = Set.copyOf(underWay);
    transactions
        .run(connection -> {
          List<NotificationChannel> ready =
              rows.all(connection).stream()
                  .filter(channel -> !busy.contains(channel.id()) && backoffExpired(channel, now))
                  .toList();
          if (ready.isEmpty()) {
            return ready;
          }
          NotificationPlanner notificationPlanner = notices(connection, now);
          List<NotificationChannel> due = new ArrayList<>();
          for (NotificationChannel channel : ready) {
            List<Notification> waiting = waiting(notificationPlanner, channel);
            if (waiting.stream()
                .anyMatch(notification -> awaitingRetry(channel, notification, now).isEmpty())) {
              due.add(channel);
            } else if (waiting.isEmpty()
                && channel.failures() > 0
                && rows.readable(connection, channel, now).isPresent()) {
              // The failed notification is no longer pending, so the error is cleared.
              rows.resetFailures(connection, channel.id(), null);
            }
          }
          return due;
        })
        .forEach(this::begin);
  }

  /** Renews the claims of running deliveries, so that no other instance sends duplicates. */
  void renewClaims() {
    if (!underWay.isEmpty()) {
      transactions.run(connection -> {
        int held = 0;
        for (UUID channel : underWay) {
          held += Sql.update(connection, HOLD, channel);
        }
        return held;
      });
    }
  }

  /** Returns all pending notifications, including recently rejected ones. */
  private List<Notification> waiting(
      NotificationPlanner notificationPlanner, NotificationChannel channel) {
    if (channel.failures() == 0) {
      // The channel may have been edited or tested successfully since the rejection.
      refusals.remove(channel.id());
    }
    Map<UUID, Refusal> refused = refused(channel);
    Map<UUID, UUID> alerts = new HashMap<>();
    refused.forEach(
        (notice, refusal) -> refusal.alerts().forEach(alert -> alerts.put(alert.id(), notice)));
    List<Notification> waiting = notificationPlanner.due(channel, alerts);
    refused.keySet().retainAll(waiting.stream().map(Notification::id).collect(toSet()));
    return waiting;
  }

  private Map<UUID, Refusal> refused(NotificationChannel channel) {
    return refusals.computeIfAbsent(channel.id(), _ -> new ConcurrentHashMap<>());
  }

  /** Returns the rejection if its retry is not yet due. */
  private Optional<Refusal> awaitingRetry(
      NotificationChannel channel, Notification notification, Instant now) {
    return Optional.ofNullable(refused(channel).get(notification.id()))
        .filter(refusal -> refusal.again().isAfter(now));
  }

  private static boolean backoffExpired(NotificationChannel channel, Instant now) {
    return channel.nextTryAt() == null || !channel.nextTryAt().isAfter(now);
  }

  private NotificationPlanner notices(Connection connection, Instant now) throws SQLException {
    return new NotificationPlanner(
        // Includes older alerts, because a region failure suppresses alerts that outlast it.
        AlertRows.read(
            connection,
            AlertRows.PENDING,
            now.minus(NotificationPlanner.MAX_DELIVERY_DELAY.multipliedBy(2))),
        AlertRouter.among(
            rows.all(connection).stream().map(NotificationChannel::name).collect(toSet()),
            rows.routes(connection)),
        NotificationPlanner.silences(
            rows.silences(connection, now.minus(NotificationPlanner.MAX_DELIVERY_DELAY)),
            declared.get()),
        RegionAlerts.failingRegions(live.clusters()),
        now);
  }

  private void begin(NotificationChannel channel) {
    underWay.add(channel.id());
    Thread thread =
        threads.newThread(() -> {
          try {
            deliverTo(channel);
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
          } catch (ControlDatabaseException away) {
            LOG.log(Level.DEBUG, "Delivery to channel " + channel.name() + " is postponed", away);
          } finally {
            underWay.remove(channel.id());
          }
        });
    thread.setName("alerts-" + channel.name());
    thread.start();
  }

  private void deliverTo(NotificationChannel channel) throws InterruptedException {
    int claimed =
        transactions.run(connection ->
            Sql.update(connection, CLAIM, channel.id(), channel.failures(), channel.nextTryAt()));
    if (claimed == 0) {
      return;
    }
    // The previous claim holder may already have delivered everything.
    Instant now = time.now();
    List<Notification> due =
        transactions.run(connection -> waiting(notices(connection, now), channel));
    Optional<ChannelTarget> readable =
        transactions.run(connection -> rows.readable(connection, channel, now));
    if (readable.isEmpty()) {
      return;
    }
    ChannelTarget target = readable.get();
    Instant toldAt = null;
    int failures = 0;
    String trouble = null;
    for (Notification notification : due) {
      Optional<Refusal> before = awaitingRetry(channel, notification, now);
      if (before.isPresent()) {
        failures = Math.max(failures, channel.failures());
        trouble = before.get().why();
        continue;
      }
      switch (post.send(notification, target, channel.name())) {
        case DeliveryResult.Delivered(_, String leftOut) -> {
          if (!transactions.run(connection -> record(connection, channel, target, notification))) {
            return;
          }
          refused(channel).remove(notification.id());
          toldAt = time.now();
          trouble = leftOut == null ? trouble : leftOut;
        }
        case DeliveryResult.Refused(String why) -> {
          if (transactions.run(connection -> Sql.update(connection, RENEW_CLAIM, channel.id()))
              == 0) {
            return;
          }
          refuse(channel, notification, why);
          failures = Math.max(channel.failures(), Math.min(channel.failures() + 1, TWICE));
          trouble = why;
        }
        case DeliveryResult.RetryLater(String why, Duration wanted) -> {
          LOG.log(
              Level.WARNING,
              "Delivery to channel {0} failed and will be retried: {1}",
              channel.name(),
              why);
          Duration pause = BACKOFF.delay(channel.failures() + 1);
          Instant again = time.now().plus(wanted.compareTo(pause) > 0 ? wanted : pause);
          end(channel, toldAt, channel.failures() + 1, why, again);
          return;
        }
      }
    }
    end(channel, toldAt, failures, trouble, null);
  }

  /** Schedules a retry of a rejected notification. The channel may still accept others. */
  private void refuse(NotificationChannel channel, Notification notification, String why) {
    LOG.log(Level.WARNING, "Channel {0} rejected a notification: {1}", channel.name(), why);
    Map<UUID, Refusal> refused = refused(channel);
    Instant now = time.now();
    List<Notification> apart = NotificationPlanner.split(channel, notification);
    if (apart.size() > 1) {
      // Retries immediately, because none of these alerts has been sent on its own.
      apart.forEach(one -> refused.put(one.id(), new Refusal(one.alerts(), why, 0, now)));
    } else {
      refused.compute(
          notification.id(),
          (_, before) -> {
            int times = before == null ? 1 : before.times() + 1;
            return new Refusal(notification.alerts(), why, times, now.plus(BACKOFF.delay(times)));
          });
    }
  }

  /**
   * Records a delivery, unless the channel has gained recipients since it began.
   *
   * @return false if the channel was edited during the delivery
   */
  private boolean record(
      Connection connection,
      NotificationChannel channel,
      ChannelTarget told,
      Notification notification)
      throws SQLException {
    Instant now = time.now();
    boolean same = Sql.update(connection, RENEW_CLAIM, channel.id()) == 1;
    if (!same
        && rows.readable(connection, channel, now)
            .filter(it -> it.addsNoRecipientsTo(told))
            .isEmpty()) {
      return false;
    }
    boolean mirror = channel.type() == ChannelType.ALERTMANAGER;
    for (Alert alert : notification.alerts()) {
      Instant end = alert.resolvedAt();
      boolean over = end != null && (!mirror || !end.plus(ENDED).isAfter(now));
      rows.recordDelivery(connection, channel, notification, alert, now, over);
    }
    boolean news =
        notification.alerts().stream()
            .anyMatch(alert -> alert.deliveryTo(channel.name()).isEmpty());
    if (news || notification.isOver()) {
      history.append(
          connection,
          List.of(
              events.of(
                  "alert.told",
                  me,
                  "Notification sent to %s: %s".formatted(channel.name(), notification.headline()),
                  Map.of(
                      "channel",
                      channel.name(),
                      "notice",
                      notification.id().toString(),
                      "alerts",
                      notification.alerts().stream().map(Alert::key).toList()))));
    }
    return same;
  }

  /**
   * @param toldAt null if nothing was delivered
   * @param again the earliest retry, or null for no delay
   */
  private void end(
      NotificationChannel channel,
      @Nullable Instant toldAt,
      int failures,
      @Nullable String trouble,
      @Nullable Instant again) {
    transactions.run(
        connection -> Sql.update(connection, END, toldAt, failures, trouble, again, channel.id()));
  }
}
