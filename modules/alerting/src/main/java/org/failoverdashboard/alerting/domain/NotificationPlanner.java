package org.failoverdashboard.alerting.domain;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.Notification.Occasion;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Suspension;

/**
 * Determines which notifications are due for each channel. The result depends on stored delivery
 * records, so a new leader instance continues where the last one stopped, and a retry sends the
 * current state.
 *
 * @param alerts open alerts, and resolved alerts that may still need a notification
 * @param silences includes expired silences and those for maintenance; see {@link #silences}
 * @param doubtful regions that may be failing; their alerts wait to be grouped
 */
public record NotificationPlanner(
    List<Alert> alerts,
    AlertRouter routeTable,
    List<AlertSilence> silences,
    Set<String> doubtful,
    Instant now) {

  /** The window for grouping alerts into one notification. */
  static final Duration GROUP_WINDOW = Duration.ofSeconds(5);

  /** How long a region failure, or the recovery from it, suppresses other alerts there. */
  static final Duration SUPPRESSION_PERIOD = Duration.ofMinutes(5);

  /** How long node maintenance silences the cluster's warnings. */
  private static final Duration MAINTENANCE_SILENCE = Duration.ofDays(1);

  /** How long an alert that resolved before delivery is still sent. */
  public static final Duration MAX_DELIVERY_DELAY = Duration.ofDays(1);

  /** Alertmanager resolves alerts that are not resent. */
  private static final Duration RESEND_INTERVAL = Duration.ofMinutes(1);

  /** Returns the user-created silences plus one for the warnings of each node in maintenance. */
  public static List<AlertSilence> silences(List<AlertSilence> ordered, List<Cluster> clusters) {
    return Stream.concat(
            ordered.stream(),
            clusters.stream()
                .flatMap(cluster ->
                    cluster.nodes().stream()
                        .filter(Node::maintenance)
                        .map(node -> maintenance(cluster.name(), node))))
        .toList();
  }

  /** Whether a user created the silence. Maintenance silences have name-based UUIDs. */
  public static boolean isUserCreated(AlertSilence silence) {
    return silence.id().version() != 3;
  }

  /**
   * The silence expires, so that forgotten maintenance does not hide warnings forever. Maintenance
   * that is declared in an inventory document has no expiry.
   */
  private static AlertSilence maintenance(String cluster, Node node) {
    Suspension said = node.maintainedBy();
    Instant since = said == null ? Instant.EPOCH : said.since();
    return new AlertSilence(
        UUID.nameUUIDFromBytes(
            (node.id().value() + " " + since).getBytes(StandardCharsets.US_ASCII)),
        new AlertScope(
            List.of(cluster), List.of(), List.of(), List.of(), List.of(Severity.WARNING.name())),
        since,
        said == null ? Instant.MAX : since.plus(MAINTENANCE_SILENCE),
        said == null ? "" : said.by().name(),
        said == null ? "" : said.reason());
  }

  /** Returns the due notifications for a channel that has rejected none. */
  public List<Notification> due(NotificationChannel channel) {
    return due(channel, Map.of());
  }

  /**
   * @param refused maps rejected alerts to their notification ids; they are sent separately so that
   *     they do not block other alerts
   */
  public List<Notification> due(NotificationChannel channel, Map<UUID, UUID> refused) {
    List<Alert> news =
        alerts.stream().filter(alert -> needsFirstNotification(alert, channel)).toList();
    Map<UUID, List<Alert>> told = delivered(channel);
    boolean mirror = channel.type() == ChannelType.ALERTMANAGER;
    List<Alert> all = new ArrayList<>(news);
    if (mirror) {
      told.values().forEach(all::addAll);
    }
    Map<UUID, List<Alert>> apart = new LinkedHashMap<>();
    all.stream()
        .filter(alert -> refused.containsKey(alert.id()))
        .forEach(alert ->
            apart.computeIfAbsent(refused.get(alert.id()), _ -> new ArrayList<>()).add(alert));
    Predicate<Alert> together = alert -> !refused.containsKey(alert.id());
    List<Notification> due =
        mirror
            ? mirrored(channel, all.stream().filter(together).toList())
            : incremental(channel, news.stream().filter(together).toList(), told, together);
    apart.forEach((id, begun) ->
        due.add(new Notification(id, mirror ? Occasion.STILL_OPEN : occasion(begun), begun)));
    return due;
  }

  /**
   * Splits a rejected notification into one per alert, because a single alert may be the cause. A
   * group that was delivered before stays intact, because the receiver tracks it by id.
   */
  public static List<Notification> split(NotificationChannel channel, Notification refused) {
    boolean heard =
        channel.type() != ChannelType.ALERTMANAGER
            && refused.alerts().stream()
                .anyMatch(alert -> alert.deliveryTo(channel.name()).isPresent());
    return heard
        ? List.of(refused)
        : refused.alerts().stream()
            .map(List::of)
            .map(alone -> new Notification(id(channel, alone), refused.occasion(), alone))
            .toList();
  }

  private static Occasion occasion(List<Alert> begun) {
    return begun.stream().noneMatch(Alert::isOpen) ? Occasion.OVER : Occasion.BEGUN;
  }

  /**
   * Derives an id that is stable across retries. Otherwise a lost response would leave the receiver
   * with a duplicate that never resolves.
   */
  private static UUID id(NotificationChannel channel, List<Alert> begun) {
    Alert oldest =
        Collections.min(
            begun, Comparator.comparing(Alert::openedAt).thenComparing(alert -> alert.id()));
    return UUID.nameUUIDFromBytes(
        (channel.id() + " " + oldest.id()).getBytes(StandardCharsets.US_ASCII));
  }

  private List<Notification> incremental(
      NotificationChannel channel,
      List<Alert> news,
      Map<UUID, List<Alert>> told,
      Predicate<Alert> together) {
    List<Notification> due = new ArrayList<>();
    if (news.stream().anyMatch(alert -> !alert.openedAt().plus(GROUP_WINDOW).isAfter(now))
        || (isQuiet(channel) && news.stream().anyMatch(this::isUrgent))) {
      List<Alert> begun = withNext(channel, news, together);
      due.add(new Notification(id(channel, begun), occasion(begun), begun));
    }
    told.forEach((notice, heard) -> next(channel, notice, heard).ifPresent(due::add));
    return due;
  }

  /** Adds alerts that are due shortly, so that escalated or suppressed groups stay together. */
  private List<Alert> withNext(
      NotificationChannel channel, List<Alert> news, Predicate<Alert> together) {
    NotificationPlanner soon =
        new NotificationPlanner(alerts, routeTable, silences, doubtful, now.plus(GROUP_WINDOW));
    return alerts.stream()
        .filter(together)
        .filter(alert -> news.contains(alert) || soon.needsFirstNotification(alert, channel))
        .toList();
  }

  private Optional<Notification> next(NotificationChannel channel, UUID notice, List<Alert> heard) {
    List<Alert> open = heard.stream().filter(Alert::isOpen).toList();
    if (open.isEmpty()) {
      return Optional.of(new Notification(notice, Occasion.OVER, heard));
    }
    if (open.stream().allMatch(alert -> alert.acknowledged() != null)) {
      // PagerDuty keeps escalating until it receives the acknowledgment.
      return channel.type() == ChannelType.PAGERDUTY
              && !open.stream().allMatch(alert -> deliveryTo(alert, channel).inHand())
          ? Optional.of(new Notification(notice, Occasion.IN_HAND, open))
          : Optional.empty();
    }
    List<Alert> waiting =
        open.stream().filter(alert -> alert.acknowledged() == null && !isSilenced(alert)).toList();
    return waiting.stream().anyMatch(alert -> isToBeReminded(alert, channel))
        ? Optional.of(new Notification(notice, Occasion.STILL_OPEN, waiting))
        : Optional.empty();
  }

  private static Alert.DeliveryRecord deliveryTo(Alert alert, NotificationChannel channel) {
    return alert.deliveryTo(channel.name()).orElseThrow();
  }

  /** Whether the grouping window after the last delivery has passed. */
  private boolean isQuiet(NotificationChannel channel) {
    Instant last = channel.toldAt();
    return last == null || !last.plus(GROUP_WINDOW).isAfter(now);
  }

  private boolean isUrgent(Alert alert) {
    return alert.isOpen()
        && AlertRules.URGENT.contains(alert.kind())
        && (alert.region() == null || !doubtful.contains(alert.region()));
  }

  /** Sends Alertmanager the full set of alerts, on every change and periodically. */
  private List<Notification> mirrored(NotificationChannel channel, List<Alert> all) {
    boolean due =
        all.stream()
            .anyMatch(alert -> {
              Instant last =
                  alert.deliveryTo(channel.name()).map(Alert.DeliveryRecord::lastAt).orElse(null);
              return last == null
                  || !last.plus(RESEND_INTERVAL).isAfter(now)
                  || (alert.resolvedAt() != null && alert.resolvedAt().isAfter(last));
            });
    return due
        ? new ArrayList<>(List.of(new Notification(id(channel, all), Occasion.STILL_OPEN, all)))
        : new ArrayList<>();
  }

  /** Returns the delivered alerts whose resolution has not been sent, by notification id. */
  private Map<UUID, List<Alert>> delivered(NotificationChannel channel) {
    Map<UUID, List<Alert>> told = new LinkedHashMap<>();
    for (Alert alert : alerts) {
      Optional<Alert.DeliveryRecord> heard =
          alert.deliveryTo(channel.name()).filter(it -> !it.over());
      heard.ifPresent(it -> told.computeIfAbsent(it.notice(), _ -> new ArrayList<>()).add(alert));
    }
    return told;
  }

  private boolean needsFirstNotification(Alert alert, NotificationChannel channel) {
    return alert.deliveryTo(channel.name()).isEmpty()
        && alert.acknowledged() == null
        && (alert.isOpen() || wasMissed(alert, channel))
        // An alert that resolved before its escalation delay is not escalated.
        && routeTable.routesTo(alert, channel.name(), end(alert))
        && !isSilenced(alert)
        && !isSuppressed(alert, channel)
        // A failing channel is not notified of its own failure.
        && !alert.subject().equals("channel " + channel.name());
  }

  /** Whether the alert became due for delivery but resolved before it was delivered. */
  private boolean wasMissed(Alert alert, NotificationChannel channel) {
    Instant end = end(alert);
    return alert.openedAt().isAfter(channel.createdAt())
        && !alert.openedAt().plus(GROUP_WINDOW).isAfter(end)
        && end.plus(MAX_DELIVERY_DELAY).isAfter(now);
  }

  private boolean isToBeReminded(Alert alert, NotificationChannel channel) {
    Duration pause = routeTable.reminderInterval(alert, channel.name());
    return !deliveryTo(alert, channel).lastAt().plus(pause).isAfter(now);
  }

  private boolean isSilenced(Alert alert) {
    return silences.stream().anyMatch(silence -> silence.covers(alert, end(alert)));
  }

  /**
   * Whether a region failure that this channel is notified of suppresses the alert. Alerts that
   * stay critical are sent after a delay.
   */
  private boolean isSuppressed(Alert alert, NotificationChannel channel) {
    return alert.region() != null
        && !alert.kind().equals(AlertRules.REGION_LOST)
        && alerts.stream()
            .filter(lost -> lost.kind().equals(AlertRules.REGION_LOST))
            .filter(lost -> alert.region().equals(lost.region()))
            .filter(lost -> suppresses(lost, alert))
            .anyMatch(lost ->
                lost.deliveryTo(channel.name()).isPresent()
                    || needsFirstNotification(lost, channel));
  }

  private boolean suppresses(Alert lost, Alert alert) {
    if (end(alert).isBefore(lost.openedAt())
        || alert.openedAt().isAfter(end(lost).plus(SUPPRESSION_PERIOD))) {
      return false;
    }
    if (!alert.isOpen()) {
      return true;
    }
    return lost.isOpen()
        ? alert.severity() != Severity.CRITICAL
            || alert.openedAt().plus(SUPPRESSION_PERIOD).isAfter(now)
        : end(lost).plus(SUPPRESSION_PERIOD).isAfter(now);
  }

  private Instant end(Alert alert) {
    return alert.resolvedAt() == null ? now : alert.resolvedAt();
  }
}
