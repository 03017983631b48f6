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
import org.failoverdashboard.alerting.api.Channel;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.Scope;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.api.Silence;
import org.failoverdashboard.alerting.domain.Notice.Occasion;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.HandsOff;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Determines which notifications are due for each channel. The result depends on stored delivery
 * records, so a new leader instance continues where the last one stopped, and a retry sends the
 * current state.
 *
 * @param alerts open alerts, and resolved alerts that may still need a notification
 * @param silences includes expired silences and those for maintenance; see {@link #silences}
 * @param doubtful regions that may be failing; their alerts wait to be grouped
 */
public record Notices(
    List<Alert> alerts,
    RouteTable routeTable,
    List<Silence> silences,
    Set<String> doubtful,
    Instant now) {

  /** The window for grouping alerts into one notification. */
  static final Duration GATHERED = Duration.ofSeconds(5);

  /** How long a region failure, or the recovery from it, suppresses other alerts there. */
  static final Duration EXPLAINED = Duration.ofMinutes(5);

  /** How long node maintenance silences the cluster's warnings. */
  private static final Duration WORK = Duration.ofDays(1);

  /** How long an alert that resolved before delivery is still sent. */
  public static final Duration LATE = Duration.ofDays(1);

  /** Alertmanager resolves alerts that are not resent. */
  private static final Duration AGAIN = Duration.ofMinutes(1);

  /** Returns the user-created silences plus one for the warnings of each node in maintenance. */
  public static List<Silence> silences(List<Silence> ordered, List<Cluster> clusters) {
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
  public static boolean isOrdered(Silence silence) {
    return silence.id().version() != 3;
  }

  /**
   * The silence expires, so that forgotten maintenance does not hide warnings forever. Maintenance
   * that is declared in an inventory document has no expiry.
   */
  private static Silence maintenance(String cluster, Node node) {
    HandsOff said = node.maintainedBy();
    Instant since = said == null ? Instant.EPOCH : said.since();
    return new Silence(
        UUID.nameUUIDFromBytes(
            (node.id().value() + " " + since).getBytes(StandardCharsets.US_ASCII)),
        new Scope(
            List.of(cluster), List.of(), List.of(), List.of(), List.of(Severity.WARNING.name())),
        since,
        said == null ? Instant.MAX : since.plus(WORK),
        said == null ? "" : said.by().name(),
        said == null ? "" : said.reason());
  }

  /** Returns the due notifications for a channel that has rejected none. */
  public List<Notice> due(Channel channel) {
    return due(channel, Map.of());
  }

  /**
   * @param refused maps rejected alerts to their notification ids; they are sent separately so that
   *     they do not block other alerts
   */
  public List<Notice> due(Channel channel, Map<UUID, UUID> refused) {
    List<Alert> news = alerts.stream().filter(alert -> isNews(alert, channel)).toList();
    Map<UUID, List<Alert>> told = told(channel);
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
    List<Notice> due =
        mirror
            ? mirrored(channel, all.stream().filter(together).toList())
            : spoken(channel, news.stream().filter(together).toList(), told, together);
    apart.forEach((id, begun) ->
        due.add(new Notice(id, mirror ? Occasion.STILL_OPEN : occasion(begun), begun)));
    return due;
  }

  /**
   * Splits a rejected notification into one per alert, because a single alert may be the cause. A
   * group that was delivered before stays intact, because the receiver tracks it by id.
   */
  public static List<Notice> apart(Channel channel, Notice refused) {
    boolean heard =
        channel.type() != ChannelType.ALERTMANAGER
            && refused.alerts().stream()
                .anyMatch(alert -> alert.toldTo(channel.name()).isPresent());
    return heard
        ? List.of(refused)
        : refused.alerts().stream()
            .map(List::of)
            .map(alone -> new Notice(id(channel, alone), refused.occasion(), alone))
            .toList();
  }

  private static Occasion occasion(List<Alert> begun) {
    return begun.stream().noneMatch(Alert::isOpen) ? Occasion.OVER : Occasion.BEGUN;
  }

  /**
   * Derives an id that is stable across retries. Otherwise a lost response would leave the receiver
   * with a duplicate that never resolves.
   */
  private static UUID id(Channel channel, List<Alert> begun) {
    Alert oldest =
        Collections.min(
            begun, Comparator.comparing(Alert::openedAt).thenComparing(alert -> alert.id()));
    return UUID.nameUUIDFromBytes(
        (channel.id() + " " + oldest.id()).getBytes(StandardCharsets.US_ASCII));
  }

  private List<Notice> spoken(
      Channel channel, List<Alert> news, Map<UUID, List<Alert>> told, Predicate<Alert> together) {
    List<Notice> due = new ArrayList<>();
    if (news.stream().anyMatch(alert -> !alert.openedAt().plus(GATHERED).isAfter(now))
        || (isQuiet(channel) && news.stream().anyMatch(this::isUrgent))) {
      List<Alert> begun = withNext(channel, news, together);
      due.add(new Notice(id(channel, begun), occasion(begun), begun));
    }
    told.forEach((notice, heard) -> next(channel, notice, heard).ifPresent(due::add));
    return due;
  }

  /** Adds alerts that are due shortly, so that escalated or suppressed groups stay together. */
  private List<Alert> withNext(Channel channel, List<Alert> news, Predicate<Alert> together) {
    Notices soon = new Notices(alerts, routeTable, silences, doubtful, now.plus(GATHERED));
    return alerts.stream()
        .filter(together)
        .filter(alert -> news.contains(alert) || soon.isNews(alert, channel))
        .toList();
  }

  private Optional<Notice> next(Channel channel, UUID notice, List<Alert> heard) {
    List<Alert> open = heard.stream().filter(Alert::isOpen).toList();
    if (open.isEmpty()) {
      return Optional.of(new Notice(notice, Occasion.OVER, heard));
    }
    if (open.stream().allMatch(alert -> alert.acknowledged() != null)) {
      // PagerDuty keeps escalating until it receives the acknowledgment.
      return channel.type() == ChannelType.PAGERDUTY
              && !open.stream().allMatch(alert -> toldTo(alert, channel).inHand())
          ? Optional.of(new Notice(notice, Occasion.IN_HAND, open))
          : Optional.empty();
    }
    List<Alert> waiting =
        open.stream().filter(alert -> alert.acknowledged() == null && !isSilent(alert)).toList();
    return waiting.stream().anyMatch(alert -> isToBeReminded(alert, channel))
        ? Optional.of(new Notice(notice, Occasion.STILL_OPEN, waiting))
        : Optional.empty();
  }

  private static Alert.Told toldTo(Alert alert, Channel channel) {
    return alert.toldTo(channel.name()).orElseThrow();
  }

  /** Whether the grouping window after the last delivery has passed. */
  private boolean isQuiet(Channel channel) {
    Instant last = channel.toldAt();
    return last == null || !last.plus(GATHERED).isAfter(now);
  }

  private boolean isUrgent(Alert alert) {
    return alert.isOpen()
        && AlertTable.URGENT.contains(alert.kind())
        && (alert.region() == null || !doubtful.contains(alert.region()));
  }

  /** Sends Alertmanager the full set of alerts, on every change and periodically. */
  private List<Notice> mirrored(Channel channel, List<Alert> all) {
    boolean due =
        all.stream()
            .anyMatch(alert -> {
              Instant last = alert.toldTo(channel.name()).map(Alert.Told::lastAt).orElse(null);
              return last == null
                  || !last.plus(AGAIN).isAfter(now)
                  || (alert.resolvedAt() != null && alert.resolvedAt().isAfter(last));
            });
    return due
        ? new ArrayList<>(List.of(new Notice(id(channel, all), Occasion.STILL_OPEN, all)))
        : new ArrayList<>();
  }

  /** Returns the delivered alerts whose resolution has not been sent, by notification id. */
  private Map<UUID, List<Alert>> told(Channel channel) {
    Map<UUID, List<Alert>> told = new LinkedHashMap<>();
    for (Alert alert : alerts) {
      Optional<Alert.Told> heard = alert.toldTo(channel.name()).filter(it -> !it.over());
      heard.ifPresent(it -> told.computeIfAbsent(it.notice(), _ -> new ArrayList<>()).add(alert));
    }
    return told;
  }

  private boolean isNews(Alert alert, Channel channel) {
    return alert.toldTo(channel.name()).isEmpty()
        && alert.acknowledged() == null
        && (alert.isOpen() || wasMissed(alert, channel))
        // An alert that resolved before its escalation delay is not escalated.
        && routeTable.leads(alert, channel.name(), end(alert))
        && !isSilent(alert)
        && !isExplained(alert, channel)
        // A failing channel is not notified of its own failure.
        && !alert.subject().equals("channel " + channel.name());
  }

  /** Whether the alert became due for delivery but resolved before it was delivered. */
  private boolean wasMissed(Alert alert, Channel channel) {
    Instant end = end(alert);
    return alert.openedAt().isAfter(channel.createdAt())
        && !alert.openedAt().plus(GATHERED).isAfter(end)
        && end.plus(LATE).isAfter(now);
  }

  private boolean isToBeReminded(Alert alert, Channel channel) {
    Duration pause = routeTable.reminder(alert, channel.name());
    return !toldTo(alert, channel).lastAt().plus(pause).isAfter(now);
  }

  private boolean isSilent(Alert alert) {
    return silences.stream().anyMatch(silence -> silence.covers(alert, end(alert)));
  }

  /**
   * Whether a region failure that this channel is notified of suppresses the alert. Alerts that
   * stay critical are sent after a delay.
   */
  private boolean isExplained(Alert alert, Channel channel) {
    return alert.region() != null
        && !alert.kind().equals(AlertTable.REGION_LOST)
        && alerts.stream()
            .filter(lost -> lost.kind().equals(AlertTable.REGION_LOST))
            .filter(lost -> alert.region().equals(lost.region()))
            .filter(lost -> explains(lost, alert))
            .anyMatch(lost -> lost.toldTo(channel.name()).isPresent() || isNews(lost, channel));
  }

  private boolean explains(Alert lost, Alert alert) {
    if (end(alert).isBefore(lost.openedAt())
        || alert.openedAt().isAfter(end(lost).plus(EXPLAINED))) {
      return false;
    }
    if (!alert.isOpen()) {
      return true;
    }
    return lost.isOpen()
        ? alert.severity() != Severity.CRITICAL || alert.openedAt().plus(EXPLAINED).isAfter(now)
        : end(lost).plus(EXPLAINED).isAfter(now);
  }

  private Instant end(Alert alert) {
    return alert.resolvedAt() == null ? now : alert.resolvedAt();
  }
}
