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
import org.failoverdashboard.alerting.domain.AlertTable;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.domain.Notice;
import org.failoverdashboard.alerting.internal.NoticeSender.Receipt;
import org.failoverdashboard.failover.api.Observers;
import org.failoverdashboard.failover.api.RunningObserver;
import org.failoverdashboard.monitoring.api.sharing.Sights;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Notifies all channels of a control database outage and of its end. This alert cannot be stored,
 * so the last leader instance sends it from memory. Other instances send it if they lose contact
 * with the leader, because a duplicate is better than no notification.
 */
final class AwayNotice {
  private static final Logger LOG = System.getLogger(AwayNotice.class.getName());
  private static final Duration ONE_MINUTE = Duration.ofMinutes(1);

  /** How long the resolution is retried. */
  private static final Duration LATE = Duration.ofDays(1);

  /** How long other instances wait for the last leader to notify. */
  private static final Duration THREE_MINUTES = Duration.ofMinutes(3);

  /** Leadership can expire shortly before the outage is detected. */
  private static final Duration LATELY = Duration.ofSeconds(15);

  /** A channel that was notified of an outage but not yet of its end. */
  private record Heard(String channel, Notice begun) {}

  private final Function<Boolean, Map<String, ChannelTarget>> channels;
  private final Supplier<List<Alert>> lasting;
  private final Observers observers;
  private final Sights sights;
  private final NoticeSender post;
  private final ThreadFactory threads;
  private final Ids ids;
  private final Time time;

  /** The channels as last read from the control database. */
  private Map<String, ChannelTarget> known = Map.of();

  private @Nullable Long readAt;
  private @Nullable Long ledAt;

  /** The name of the last leader instance. */
  private @Nullable String leader;

  private @Nullable Long awaySince;
  private @Nullable Long triedAt;
  private @Nullable Notice notice;
  private @Nullable Instant backAt;
  private @Nullable Long endTriedAt;
  private final Set<Heard> heard = ConcurrentHashMap.newKeySet();

  /**
   * @param channels loads the targets by channel name, given whether this instance is the leader
   * @param lasting supplies the last known open alerts
   */
  AwayNotice(
      Function<Boolean, Map<String, ChannelTarget>> channels,
      Supplier<List<Alert>> lasting,
      Observers observers,
      Sights sights,
      NoticeSender post,
      ThreadFactory threads,
      Ids ids,
      Time time) {
    this.channels = channels;
    this.lasting = lasting;
    this.observers = observers;
    this.sights = sights;
    this.post = post;
    this.threads = threads;
    this.ids = ids;
    this.time = time;
  }

  /** Records that the control database is available. */
  void answered(boolean leading) {
    if (notice != null) {
      backAt = time.now();
      endTriedAt = null;
    }
    notice = null;
    awaySince = null;
    triedAt = null;
    tellEnd();
    if (leading) {
      ledAt = time.nanoTime();
    }
    observers.all().stream()
        .filter(RunningObserver::leads)
        .forEach(observer -> leader = observer.name());
    if (hasPassed(readAt, ONE_MINUTE)) {
      known = channels.apply(leading);
      readAt = time.nanoTime();
    }
  }

  /** Retries the resolution until each channel accepts it, so that paging stops. */
  private void tellEnd() {
    Instant end = backAt;
    if (end == null || heard.isEmpty() || !hasPassed(endTriedAt, ONE_MINUTE)) {
      return;
    }
    endTriedAt = time.nanoTime();
    if (!end.plus(LATE).isAfter(time.now())) {
      heard.clear();
    }
    for (Heard one : heard) {
      List<Alert> over = one.begun().alerts().stream().map(alert -> alert.endedAt(end)).toList();
      send(
          one.channel(),
          new Notice(one.begun().id(), Notice.Occasion.OVER, over),
          () -> heard.remove(one));
    }
  }

  /**
   * Records that the control database is unavailable.
   *
   * @param reason a complete sentence
   */
  void away(String reason) {
    if (awaySince == null) {
      awaySince = time.nanoTime();
    }
    boolean mine = ledAt != null && awaySince - ledAt < LATELY.toNanos();
    if (!hasPassed(awaySince, mine ? ONE_MINUTE : THREE_MINUTES)
        || !hasPassed(triedAt, ONE_MINUTE)
        || (!mine && isLeaderHeard())) {
      return;
    }
    triedAt = time.nanoTime();
    if (notice == null) {
      String effect =
          mine
              ? "No failover can be started. "
              : "This instance cannot reach the control database or the leader instance."
                  + " Failover may be impossible. ";
      notice = new Notice(ids.next(), Notice.Occasion.BEGUN, List.of(alert(effect + reason)));
    }
    Notice begun = notice;
    known.forEach((channel, target) -> {
      Heard one = new Heard(channel, begun);
      boolean mirror = target.type() == ChannelType.ALERTMANAGER;
      if (mirror || !heard.contains(one)) {
        send(channel, mirror ? mirrored(begun, channel) : begun, () -> heard.add(one));
      }
    });
  }

  private boolean isLeaderHeard() {
    return sights.all().stream().anyMatch(sight -> sight.observer().equals(leader));
  }

  /**
   * Adds the other open alerts, because Alertmanager resolves alerts that are not resent and
   * regular delivery has stopped.
   */
  private Notice mirrored(Notice begun, String channel) {
    Stream<Alert> others =
        lasting.get().stream()
            .filter(alert -> alert.toldTo(channel).filter(told -> !told.over()).isPresent());
    return new Notice(
        begun.id(), begun.occasion(), Stream.concat(begun.alerts().stream(), others).toList());
  }

  private boolean hasPassed(@Nullable Long since, Duration duration) {
    return since == null || time.nanoTime() - since >= duration.toNanos();
  }

  private Alert alert(String summary) {
    return new Alert(
        ids.next(),
        "fleet",
        AlertTable.DATABASE_AWAY,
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

  private void send(String channel, Notice what, Runnable taken) {
    ChannelTarget target = known.get(channel);
    if (target == null) {
      return;
    }
    threads
        .newThread(() -> {
          try {
            if (post.send(what, target, channel) instanceof Receipt.Taken) {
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
