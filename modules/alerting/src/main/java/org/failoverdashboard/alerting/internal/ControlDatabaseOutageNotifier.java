package org.failoverdashboard.alerting.internal;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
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
 */
final class ControlDatabaseOutageNotifier {
  private static final Logger LOG = System.getLogger(ControlDatabaseOutageNotifier.class.getName());
  private static final Duration ONE_MINUTE = Duration.ofMinutes(1);

  /** How long the resolution is retried. */
  private static final Duration LATE = Duration.ofDays(1);

  /** How long other instances wait for the last leader to notify. */
  private static final Duration THREE_MINUTES = Duration.ofMinutes(3);

  /** Leadership can expire shortly before the outage is detected. */
  private static final Duration LATELY = Duration.ofSeconds(15);

  /** A channel that was notified of an outage but not yet of its end. */
  private record NotifiedChannel(String channel, Notification begun) {}

  private final Function<Boolean, Map<String, ChannelTarget>> channels;
  private final Supplier<List<Alert>> lasting;
  private final InstanceRegistry instanceRegistry;
  private final PeerViews peerViews;
  private final NotificationSender post;
  private final ThreadFactory threads;
  private final IdGenerator idGenerator;
  private final Time time;

  /** The channels as last read from the control database. */
  private Map<String, ChannelTarget> known = Map.of();

  private @Nullable Long readAt;
  private @Nullable Long ledAt;

  /** The name of the last leader instance. */
  private @Nullable String leader;

  private @Nullable Long unavailableSince;
  private @Nullable Long triedAt;
  private @Nullable Notification notification;
  private @Nullable Instant backAt;
  private @Nullable Long endTriedAt;
  private final Set<NotifiedChannel> notified = ConcurrentHashMap.newKeySet();

  /**
   * @param channels loads the targets by channel name, given whether this instance is the leader
   * @param lasting supplies the last known open alerts
   */
  ControlDatabaseOutageNotifier(
      Function<Boolean, Map<String, ChannelTarget>> channels,
      Supplier<List<Alert>> lasting,
      InstanceRegistry instanceRegistry,
      PeerViews peerViews,
      NotificationSender post,
      ThreadFactory threads,
      IdGenerator idGenerator,
      Time time) {
    this.channels = channels;
    this.lasting = lasting;
    this.instanceRegistry = instanceRegistry;
    this.peerViews = peerViews;
    this.post = post;
    this.threads = threads;
    this.idGenerator = idGenerator;
    this.time = time;
  }

  /** Records that the control database is available. */
  void onAvailable(boolean leading) {
    if (notification != null) {
      backAt = time.now();
      endTriedAt = null;
    }
    notification = null;
    unavailableSince = null;
    triedAt = null;
    sendResolution();
    if (leading) {
      ledAt = time.nanoTime();
    }
    instanceRegistry.all().stream()
        .filter(RunningInstance::leads)
        .forEach(observer -> leader = observer.name());
    if (hasPassed(readAt, ONE_MINUTE)) {
      known = channels.apply(leading);
      readAt = time.nanoTime();
    }
  }

  /** Retries the resolution until each channel accepts it, so that paging stops. */
  private void sendResolution() {
    Instant end = backAt;
    if (end == null || notified.isEmpty() || !hasPassed(endTriedAt, ONE_MINUTE)) {
      return;
    }
    endTriedAt = time.nanoTime();
    if (!end.plus(LATE).isAfter(time.now())) {
      notified.clear();
    }
    for (NotifiedChannel one : notified) {
      List<Alert> over = one.begun().alerts().stream().map(alert -> alert.endedAt(end)).toList();
      send(
          one.channel(),
          new Notification(one.begun().id(), Notification.Occasion.OVER, over),
          () -> notified.remove(one));
    }
  }

  /**
   * Records that the control database is unavailable.
   *
   * @param reason a complete sentence
   */
  void onUnavailable(String reason) {
    if (unavailableSince == null) {
      unavailableSince = time.nanoTime();
    }
    boolean mine = ledAt != null && unavailableSince - ledAt < LATELY.toNanos();
    if (!hasPassed(unavailableSince, mine ? ONE_MINUTE : THREE_MINUTES)
        || !hasPassed(triedAt, ONE_MINUTE)
        || (!mine && isLeaderAlive())) {
      return;
    }
    triedAt = time.nanoTime();
    if (notification == null) {
      String effect =
          mine
              ? "No failover can be started. "
              : "This instance cannot reach the control database or the leader instance."
                  + " Failover may be impossible. ";
      notification =
          new Notification(
              idGenerator.next(), Notification.Occasion.BEGUN, List.of(alert(effect + reason)));
    }
    Notification begun = notification;
    known.forEach((channel, target) -> {
      NotifiedChannel one = new NotifiedChannel(channel, begun);
      boolean mirror = target.type() == ChannelType.ALERTMANAGER;
      if (mirror || !notified.contains(one)) {
        send(channel, mirror ? mirrored(begun, channel) : begun, () -> notified.add(one));
      }
    });
  }

  private boolean isLeaderAlive() {
    return peerViews.all().stream().anyMatch(peerView -> peerView.observer().equals(leader));
  }

  /**
   * Adds the other open alerts, because Alertmanager resolves alerts that are not resent and
   * regular delivery has stopped.
   */
  private Notification mirrored(Notification begun, String channel) {
    Stream<Alert> others =
        lasting.get().stream()
            .filter(alert ->
                alert
                    .deliveryTo(channel)
                    .filter(deliveryRecord -> !deliveryRecord.over())
                    .isPresent());
    return new Notification(
        begun.id(), begun.occasion(), Stream.concat(begun.alerts().stream(), others).toList());
  }

  private boolean hasPassed(@Nullable Long since, Duration duration) {
    return since == null || time.nanoTime() - since >= duration.toNanos();
  }

  private Alert alert(String summary) {
    return new Alert(
        idGenerator.next(),
        "fleet",
        AlertRules.DATABASE_AWAY,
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

  private void send(String channel, Notification what, Runnable taken) {
    ChannelTarget target = known.get(channel);
    if (target == null) {
      return;
    }
    threads
        .newThread(() -> {
          try {
            if (post.send(what, target, channel) instanceof DeliveryResult.Delivered) {
              taken.run();
            } else {
              LOG.log(
                  Level.WARNING,
                  "Delivery to channel {0} failed for notification: {1}",
                  channel,
                  what.headline());
            }
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
          }
        })
        .start();
  }
}
