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
import org.failoverdashboard.alerting.api.Channel;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.AlertTable;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notice;
import org.failoverdashboard.alerting.domain.Notices;
import org.failoverdashboard.alerting.domain.RouteTable;
import org.failoverdashboard.alerting.internal.NoticeSender.Receipt;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.EventStore;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.failoverdashboard.regions.api.time.Backoff;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Delivers due notifications, with one thread per channel so that a slow receiver blocks no other.
 *
 * <p>Invariants: only one instance sends to a channel at a time, and each delivery is recorded
 * before the next begins. No control database connection is held while waiting for a receiver.
 */
final class Delivery {
  private static final Logger LOG = System.getLogger(Delivery.class.getName());

  /** Claims a channel. The claim expires unless this instance renews it. */
  private static final String CLAIM =
      """
      update alert_channel set busy_until = clock_timestamp() + interval '30 s'
       where id = ? and (busy_until is null or busy_until < clock_timestamp())\
      """;

  /** Renews the claim, unless the channel was edited during the delivery. */
  private static final String GO_ON =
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

  private final Transactions transactions;
  private final ChannelRows rows;
  private final NoticeSender post;
  private final LiveState live;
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
  Delivery(
      Transactions transactions,
      ChannelRows rows,
      NoticeSender post,
      LiveState live,
      Supplier<List<Cluster>> declared,
      EventStore history,
      Actor me,
      ThreadFactory threads,
      Ids ids,
      Time time) {
    this.transactions = transactions;
    this.rows = rows;
    this.post = post;
    this.live = live;
    this.declared = declared;
    this.history = history;
    this.events = new AlertEvents(ids, time);
    this.me = me;
    this.threads = threads;
    this.time = time;
  }

  /** Starts all due deliveries without waiting for them. */
  void deliver() {
    Instant now = time.now();
    transactions
        .run(connection -> {
          List<Channel> ready =
              rows.all(connection).stream().filter(channel -> isReady(channel, now)).toList();
          if (ready.isEmpty()) {
            return ready;
          }
          Notices notices = notices(connection, now);
          List<Channel> due = new ArrayList<>();
          for (Channel channel : ready) {
            List<Notice> waiting = waiting(notices, channel);
            if (waiting.stream().anyMatch(notice -> resting(channel, notice, now).isEmpty())) {
              due.add(channel);
            } else if (waiting.isEmpty()
                && channel.failures() > 0
                && rows.readable(connection, channel, now).isPresent()) {
              // The failed notification is no longer pending, so the error is cleared.
              rows.well(connection, channel.id(), null);
            }
          }
          return due;
        })
        .forEach(this::begin);
  }

  /** Renews the claims of running deliveries, so that no other instance sends duplicates. */
  void goOn() {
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
  private List<Notice> waiting(Notices notices, Channel channel) {
    if (channel.failures() == 0) {
      // The channel may have been edited or tested successfully since the rejection.
      refusals.remove(channel.id());
    }
    Map<UUID, Refusal> refused = refused(channel);
    Map<UUID, UUID> alerts = new HashMap<>();
    refused.forEach(
        (notice, refusal) -> refusal.alerts().forEach(alert -> alerts.put(alert.id(), notice)));
    List<Notice> waiting = notices.due(channel, alerts);
    refused.keySet().retainAll(waiting.stream().map(Notice::id).collect(toSet()));
    return waiting;
  }

  private Map<UUID, Refusal> refused(Channel channel) {
    return refusals.computeIfAbsent(channel.id(), _ -> new ConcurrentHashMap<>());
  }

  /** Returns the rejection if its retry is not yet due. */
  private Optional<Refusal> resting(Channel channel, Notice notice, Instant now) {
    return Optional.ofNullable(refused(channel).get(notice.id()))
        .filter(refusal -> refusal.again().isAfter(now));
  }

  private boolean isReady(Channel channel, Instant now) {
    return !underWay.contains(channel.id())
        && (channel.nextTryAt() == null || !channel.nextTryAt().isAfter(now));
  }

  private Notices notices(Connection connection, Instant now) throws SQLException {
    return new Notices(
        // Includes older alerts, because a region failure suppresses alerts that outlast it.
        AlertRows.read(connection, AlertRows.PENDING, now.minus(Notices.LATE.multipliedBy(2))),
        RouteTable.among(
            rows.all(connection).stream().map(Channel::name).collect(toSet()),
            rows.routes(connection)),
        Notices.silences(rows.silences(connection, now.minus(Notices.LATE)), declared.get()),
        AlertTable.doubtful(live.clusters()),
        now);
  }

  private void begin(Channel channel) {
    underWay.add(channel.id());
    Thread thread =
        threads.newThread(() -> {
          try {
            tell(channel);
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

  private void tell(Channel channel) throws InterruptedException {
    if (transactions.run(connection -> Sql.update(connection, CLAIM, channel.id())) == 0) {
      return;
    }
    // The previous claim holder may already have delivered everything.
    Instant now = time.now();
    List<Notice> due = transactions.run(connection -> waiting(notices(connection, now), channel));
    Optional<ChannelTarget> readable =
        transactions.run(connection -> rows.readable(connection, channel, now));
    if (readable.isEmpty()) {
      return;
    }
    ChannelTarget target = readable.get();
    Instant toldAt = null;
    int failures = 0;
    String trouble = null;
    for (Notice notice : due) {
      Optional<Refusal> before = resting(channel, notice, now);
      if (before.isPresent()) {
        failures = Math.max(failures, channel.failures());
        trouble = before.get().why();
        continue;
      }
      switch (post.send(notice, target, channel.name())) {
        case Receipt.Taken(_, String leftOut) -> {
          if (!transactions.run(connection -> record(connection, channel, target, notice))) {
            return;
          }
          refused(channel).remove(notice.id());
          toldAt = time.now();
          trouble = leftOut == null ? trouble : leftOut;
        }
        case Receipt.Refused(String why) -> {
          if (transactions.run(connection -> Sql.update(connection, GO_ON, channel.id())) == 0) {
            return;
          }
          refuse(channel, notice, why);
          failures = Math.max(channel.failures(), Math.min(channel.failures() + 1, TWICE));
          trouble = why;
        }
        case Receipt.Later(String why, Duration wanted) -> {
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
  private void refuse(Channel channel, Notice notice, String why) {
    LOG.log(Level.WARNING, "Channel {0} rejected a notification: {1}", channel.name(), why);
    Map<UUID, Refusal> refused = refused(channel);
    Instant now = time.now();
    List<Notice> apart = Notices.apart(channel, notice);
    if (apart.size() > 1) {
      // Retries immediately, because none of these alerts has been sent on its own.
      apart.forEach(one -> refused.put(one.id(), new Refusal(one.alerts(), why, 0, now)));
    } else {
      refused.compute(
          notice.id(),
          (_, before) -> {
            int times = before == null ? 1 : before.times() + 1;
            return new Refusal(notice.alerts(), why, times, now.plus(BACKOFF.delay(times)));
          });
    }
  }

  /**
   * Records a delivery, unless the channel has gained recipients since it began.
   *
   * @return false if the channel was edited during the delivery
   */
  private boolean record(Connection connection, Channel channel, ChannelTarget told, Notice notice)
      throws SQLException {
    Instant now = time.now();
    boolean same = Sql.update(connection, GO_ON, channel.id()) == 1;
    if (!same
        && rows.readable(connection, channel, now).filter(it -> it.isHeardBySame(told)).isEmpty()) {
      return false;
    }
    boolean mirror = channel.type() == ChannelType.ALERTMANAGER;
    for (Alert alert : notice.alerts()) {
      Instant end = alert.resolvedAt();
      boolean over = end != null && (!mirror || !end.plus(ENDED).isAfter(now));
      rows.told(connection, channel, notice, alert, now, over);
    }
    boolean news =
        notice.alerts().stream().anyMatch(alert -> alert.toldTo(channel.name()).isEmpty());
    if (news || notice.isOver()) {
      history.append(
          connection,
          List.of(
              events.of(
                  "alert.told",
                  me,
                  "Notification sent to %s: %s".formatted(channel.name(), notice.headline()),
                  Map.of(
                      "channel",
                      channel.name(),
                      "notice",
                      notice.id().toString(),
                      "alerts",
                      notice.alerts().stream().map(Alert::key).toList()))));
    }
    return same;
  }

  /**
   * @param toldAt null if nothing was delivered
   * @param again the earliest retry, or null for no delay
   */
  private void end(
      Channel channel,
      @Nullable Instant toldAt,
      int failures,
      @Nullable String trouble,
      @Nullable Instant again) {
    transactions.run(
        connection -> Sql.update(connection, END, toldAt, failures, trouble, again, channel.id()));
  }
}
