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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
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

  /** How long the end of an alert waits for the next alert of the same outage. */
  private static final Duration SUCCESSOR_WINDOW = GROUP_WINDOW.multipliedBy(2);

  /** Clusters recover one by one, so their updates are collected for this long. */
  private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(15);

  /** How long node maintenance silences the cluster's warnings. */
  private static final Duration MAINTENANCE_SILENCE = Duration.ofDays(1);

  /** How long an alert that resolved before delivery is still sent. */
  public static final Duration MAX_DELIVERY_DELAY = Duration.ofDays(1);

  /** Alertmanager resolves alerts that are not resent. */
  private static final Duration RESEND_INTERVAL = Duration.ofMinutes(1);

  /** Returns the user-created silences plus one for the warnings of each node in maintenance. */
  public static List<AlertSilence> silences(
      List<AlertSilence> explicitSilences, List<Cluster> clusters) {
    return Stream.concat(
            explicitSilences.stream(),
            clusters.stream()
                .flatMap(cluster ->
                    cluster.nodes().stream()
                        .filter(Node::maintenance)
                        .map(node -> maintenanceSilence(cluster.name(), node))))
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
  private static AlertSilence maintenanceSilence(String cluster, Node node) {
    Suspension suspension = node.maintainedBy();
    Instant maintenanceStart = suspension == null ? Instant.EPOCH : suspension.since();
    return new AlertSilence(
        UUID.nameUUIDFromBytes(
            (node.id().value() + " " + maintenanceStart).getBytes(StandardCharsets.US_ASCII)),
        new AlertScope(
            List.of(cluster), List.of(), List.of(), List.of(), List.of(Severity.WARNING.name())),
        maintenanceStart,
        suspension == null ? Instant.MAX : maintenanceStart.plus(MAINTENANCE_SILENCE),
        suspension == null ? "" : suspension.by().name(),
        suspension == null ? "" : suspension.reason());
  }

  /**
   * @param rejectedAlerts maps rejected alerts to their notification ids; they are sent separately
   *     so that they do not block other alerts
   */
  public List<Notification> due(NotificationChannel channel, Map<UUID, UUID> rejectedAlerts) {
    List<Alert> newAlerts = findNewAlerts(channel);
    Map<UUID, List<Alert>> deliveredAlerts = findDeliveredAlerts(channel);
    boolean isAlertmanager = channel.type() == ChannelType.ALERTMANAGER;
    List<Alert> allAlerts = new ArrayList<>(newAlerts);
    if (isAlertmanager) {
      deliveredAlerts.values().forEach(allAlerts::addAll);
    }
    Map<UUID, List<Alert>> separateGroups = new LinkedHashMap<>();
    allAlerts.stream()
        .filter(alert -> rejectedAlerts.containsKey(alert.id()))
        .forEach(alert ->
            separateGroups
                .computeIfAbsent(rejectedAlerts.get(alert.id()), _ -> new ArrayList<>())
                .add(alert));
    Predicate<Alert> groupable = alert -> !rejectedAlerts.containsKey(alert.id());
    List<Notification> dueNotifications =
        isAlertmanager
            ? planFullSync(channel, allAlerts.stream().filter(groupable).toList())
            : planIncrementalNotifications(
                channel, newAlerts.stream().filter(groupable).toList(), deliveredAlerts, groupable);
    separateGroups.forEach((id, firingAlerts) ->
        dueNotifications.add(
            new Notification(
                id, isAlertmanager ? Occasion.STILL_OPEN : occasion(firingAlerts), firingAlerts)));
    return dueNotifications.stream()
        .map(it ->
            new Notification(
                it.id(), it.occasion(), it.alerts().stream().map(this::withLaterOutages).toList()))
        .toList();
  }

  /** Returns the alerts whose end the channel must never receive, because it was silenced. */
  public List<Alert> silencedEnds(NotificationChannel channel) {
    return alerts.stream()
        .filter(it -> !it.isOpen() && awaitsEnd(it, channel) && isWithheld(it, channel))
        .toList();
  }

  /**
   * Splits a rejected notification into one per alert, because a single alert may be the cause. A
   * group that was delivered before stays intact, because the receiver tracks it by id.
   */
  public static List<Notification> split(NotificationChannel channel, Notification rejected) {
    boolean alreadyDelivered =
        channel.type() != ChannelType.ALERTMANAGER
            && rejected.alerts().stream()
                .anyMatch(alert -> alert.deliveryTo(channel.name()).isPresent());
    return alreadyDelivered
        ? List.of(rejected)
        : rejected.alerts().stream()
            .map(List::of)
            .map(singleAlert ->
                new Notification(
                    deriveNotificationId(channel, singleAlert), rejected.occasion(), singleAlert))
            .toList();
  }

  private static Occasion occasion(List<Alert> firingAlerts) {
    return firingAlerts.stream().noneMatch(Alert::isOpen) ? Occasion.OVER : Occasion.BEGUN;
  }

  /**
   * Derives an id that is stable across retries. Otherwise a lost response would leave the receiver
   * with a duplicate that never resolves.
   */
  private static UUID deriveNotificationId(NotificationChannel channel, List<Alert> firingAlerts) {
    Alert oldestAlert =
        Collections.min(
            firingAlerts, Comparator.comparing(Alert::openedAt).thenComparing(alert -> alert.id()));
    return UUID.nameUUIDFromBytes(
        (channel.id() + " " + oldestAlert.id()).getBytes(StandardCharsets.US_ASCII));
  }

  private List<Notification> planIncrementalNotifications(
      NotificationChannel channel,
      List<Alert> newAlerts,
      Map<UUID, List<Alert>> deliveredAlerts,
      Predicate<Alert> groupable) {
    List<Notification> dueNotifications = new ArrayList<>();
    if (newAlerts.stream().anyMatch(alert -> !alert.openedAt().plus(GROUP_WINDOW).isAfter(now))
        || (hasGroupWindowPassed(channel)
            && newAlerts.stream().anyMatch(it -> isUrgent(it) && !awaitsPredecessor(it)))) {
      List<Alert> firingAlerts =
          firstGroup(channel, withUpcomingAlerts(channel, newAlerts, groupable));
      UUID id =
          findPredecessor(channel, deliveredAlerts, firingAlerts)
              .orElseGet(() -> deriveNotificationId(channel, firingAlerts));
      List<Alert> endedAlerts = Objects.requireNonNullElse(deliveredAlerts.remove(id), List.of());
      dueNotifications.add(
          new Notification(
              id,
              occasion(firingAlerts),
              Stream.concat(firingAlerts.stream(), endedAlerts.stream()).toList()));
    }
    deliveredAlerts.forEach((notificationId, groupAlerts) ->
        planFollowUp(channel, notificationId, groupAlerts).ifPresent(dueNotifications::add));
    return dueNotifications;
  }

  /**
   * A PagerDuty incident keeps its first severity, so a warning in it would prolong a critical
   * page. The warnings are due next.
   */
  private static List<Alert> firstGroup(NotificationChannel channel, List<Alert> newAlerts) {
    List<Alert> critical =
        newAlerts.stream().filter(it -> it.severity() == Severity.CRITICAL).toList();
    return channel.type() == ChannelType.PAGERDUTY && !critical.isEmpty() ? critical : newAlerts;
  }

  /**
   * Finds an ended notification that the new alerts continue, so that one message reports both.
   * This avoids a resolution in the middle of an incident.
   */
  private static Optional<UUID> findPredecessor(
      NotificationChannel channel,
      Map<UUID, List<Alert>> deliveredAlerts,
      List<Alert> firingAlerts) {
    Set<String> subjects =
        firingAlerts.stream().filter(Alert::isOpen).map(Alert::subject).collect(Collectors.toSet());
    return deliveredAlerts.entrySet().stream()
        .filter(group -> group.getValue().stream().noneMatch(Alert::isOpen))
        .filter(group ->
            group.getValue().stream()
                .anyMatch(it -> mayContinue(it, channel) && subjects.contains(it.subject())))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * PagerDuty needs the end of each alert, or it would keep paging with the first one's severity.
   */
  private static boolean mayContinue(Alert ended, NotificationChannel channel) {
    return channel.type() != ChannelType.PAGERDUTY
        && ended.incident() != null
        && (ended.severity() == Severity.CRITICAL || !ended.hasRecovered());
  }

  /** Whether an alert of the same incident is about to end. */
  private boolean awaitsPredecessor(Alert alert) {
    return alert.incident() != null
        && alerts.stream()
            .anyMatch(it ->
                it.isOpen() && !it.isCurrent() && Objects.equals(it.incident(), alert.incident()));
  }

  /** Adds alerts that are due shortly, so that escalated or suppressed groups stay together. */
  private List<Alert> withUpcomingAlerts(
      NotificationChannel channel, List<Alert> newAlerts, Predicate<Alert> groupable) {
    NotificationPlanner upcomingPlanner =
        new NotificationPlanner(alerts, routeTable, silences, doubtful, now.plus(GROUP_WINDOW));
    return Stream.concat(
            newAlerts.stream(), upcomingPlanner.findNewAlerts(channel).stream().filter(groupable))
        .distinct()
        .toList();
  }

  private Optional<Notification> planFollowUp(
      NotificationChannel channel, UUID notificationId, List<Alert> groupAlerts) {
    List<Alert> openAlerts = groupAlerts.stream().filter(Alert::isOpen).toList();
    if (openAlerts.isEmpty()) {
      return groupAlerts.stream()
              .anyMatch(it ->
                  (mayContinue(it, channel) && endTime(it).plus(SUCCESSOR_WINDOW).isAfter(now))
                      || precedesOutage(it, channel))
          ? Optional.empty()
          : Optional.of(new Notification(notificationId, Occasion.OVER, groupAlerts));
    }
    if (groupAlerts.stream().anyMatch(it -> isUpdateDue(it, channel) || isEndDue(it, channel))) {
      return Optional.of(new Notification(notificationId, Occasion.UPDATED, groupAlerts));
    }
    if (openAlerts.stream().allMatch(alert -> alert.acknowledged() != null)) {
      // PagerDuty keeps escalating until it receives the acknowledgment.
      return channel.type() == ChannelType.PAGERDUTY
              && !openAlerts.stream()
                  .allMatch(alert -> deliveryTo(alert, channel).acknowledgmentSent())
          ? Optional.of(new Notification(notificationId, Occasion.ACKNOWLEDGED, openAlerts))
          : Optional.empty();
    }
    List<Alert> unacknowledgedAlerts =
        openAlerts.stream()
            .filter(alert -> alert.acknowledged() == null && !isSilenced(alert, channel, _ -> true))
            .toList();
    return unacknowledgedAlerts.stream().anyMatch(alert -> isReminderDue(alert, channel))
        ? Optional.of(new Notification(notificationId, Occasion.STILL_OPEN, unacknowledgedAlerts))
        : Optional.empty();
  }

  /**
   * Whether writes have failed since this alert ended, so that a user could mistake its end for
   * that of the outage. A receiver that tracks state must not wait for the outage.
   */
  private boolean precedesOutage(Alert ended, NotificationChannel channel) {
    return !channel.type().tracksState() && !withLaterOutages(ended).equals(ended);
  }

  /** Keeps an ended alert from saying that writes work, although they have failed since. */
  private Alert withLaterOutages(Alert alert) {
    return alert.isOpen()
        ? alert
        : alert.withClusters(alert.clusters().stream().map(this::withLaterOutage).toList());
  }

  /** An outage can be between two alerts, so one that awaits proof of recovery counts too. */
  private AffectedCluster withLaterOutage(AffectedCluster cluster) {
    return cluster.writes().isInterrupted()
        ? cluster
        : alerts.stream()
            .filter(Alert::isOpen)
            .flatMap(it -> it.clusters().stream())
            .filter(it -> it.name().equals(cluster.name()) && it.writes().isInterrupted())
            .findFirst()
            .map(it -> cluster.withWrites(it.writes()))
            .orElse(cluster);
  }

  /** A webhook tracks each alert of a group. Ends within the window share one update. */
  private boolean isEndDue(Alert alert, NotificationChannel channel) {
    return channel.type() == ChannelType.WEBHOOK && !endTime(alert).plus(GROUP_WINDOW).isAfter(now);
  }

  /** Whether the channel was notified of an outage that has ended, although its alerts have not. */
  private boolean isUpdateDue(Alert alert, NotificationChannel channel) {
    Alert.DeliveryRecord delivery = deliveryTo(alert, channel);
    Instant since = Objects.requireNonNullElse(alert.resolvedAt(), delivery.lastAt());
    // PagerDuty would not show the update, and it would reopen an incident that a user has closed.
    return channel.type() != ChannelType.PAGERDUTY
        && alert.severity() == Severity.CRITICAL
        && (alert.isCurrent() || !alert.isOpen())
        && !since.plus(UPDATE_INTERVAL).isAfter(now)
        && !Set.copyOf(alert.clustersWithoutWrites()).containsAll(delivery.withoutWrites())
        && !isSilenced(alert, channel, _ -> true);
  }

  private static Alert.DeliveryRecord deliveryTo(Alert alert, NotificationChannel channel) {
    return alert.deliveryTo(channel.name()).orElseThrow();
  }

  /** Whether the grouping window after the last delivery has passed. */
  private boolean hasGroupWindowPassed(NotificationChannel channel) {
    Instant lastDeliveryAt = channel.lastDeliveryAt();
    return lastDeliveryAt == null || !lastDeliveryAt.plus(GROUP_WINDOW).isAfter(now);
  }

  private boolean isUrgent(Alert alert) {
    return alert.isCurrent()
        && AlertRules.of(alert).has(AlertRule.Trait.URGENT)
        && !isInFailingRegion(alert);
  }

  private boolean isInFailingRegion(Alert alert) {
    return alert.region() != null && doubtful.contains(alert.region());
  }

  /** Sends Alertmanager the full set of alerts, on every change and periodically. */
  private List<Notification> planFullSync(NotificationChannel channel, List<Alert> allAlerts) {
    List<Notification> dueNotifications = new ArrayList<>();
    if (allAlerts.stream().anyMatch(alert -> isResendDue(alert, channel))) {
      UUID id = deriveNotificationId(channel, allAlerts);
      dueNotifications.add(new Notification(id, Occasion.STILL_OPEN, allAlerts));
    }
    return dueNotifications;
  }

  private boolean isResendDue(Alert alert, NotificationChannel channel) {
    Instant last = alert.deliveryTo(channel.name()).map(Alert.DeliveryRecord::lastAt).orElse(null);
    return last == null
        || !last.plus(RESEND_INTERVAL).isAfter(now)
        || (alert.resolvedAt() != null && alert.resolvedAt().isAfter(last));
  }

  /** Returns the delivered alerts whose resolution has not been sent, by notification id. */
  private Map<UUID, List<Alert>> findDeliveredAlerts(NotificationChannel channel) {
    return alerts.stream()
        .filter(it -> awaitsEnd(it, channel) && !isWithheld(it, channel))
        .collect(
            Collectors.groupingBy(
                it -> deliveryTo(it, channel).notice(), LinkedHashMap::new, Collectors.toList()));
  }

  private static boolean awaitsEnd(Alert alert, NotificationChannel channel) {
    return alert.deliveryTo(channel.name()).filter(it -> !it.over()).isPresent();
  }

  /**
   * A receiver that tracks state would keep a silenced alert open forever without its end.
   * Maintenance withholds no end, because it closes the alerts of its node.
   */
  private boolean isWithheld(Alert alert, NotificationChannel channel) {
    return !channel.type().tracksState()
        && isSilenced(alert, channel, NotificationPlanner::isUserCreated);
  }

  private List<Alert> findNewAlerts(NotificationChannel channel) {
    AlertCoverage coverage =
        new AlertCoverage(
            alerts,
            it -> it.deliveryTo(channel.name()).isPresent() || needsFirstNotification(it, channel),
            now);
    List<Alert> unsent = alerts.stream().filter(it -> needsFirstNotification(it, channel)).toList();
    Predicate<Alert> isUncovered = it -> coverage.causeOf(it).isEmpty() && !awaitsRegionAlert(it);
    // A message about an incident takes its covered alerts along, or they would follow on their
    // own.
    Set<UUID> incidents =
        unsent.stream()
            .filter(it -> it.severity() == Severity.CRITICAL && isUncovered.test(it))
            .flatMap(it -> Stream.ofNullable(it.incident()))
            .collect(Collectors.toSet());
    return unsent.stream()
        .filter(it -> incidents.contains(it.incident()) || isUncovered.test(it))
        .toList();
  }

  /** The alert of a region opens a little later than those of its clusters. */
  private boolean awaitsRegionAlert(Alert alert) {
    return isInFailingRegion(alert)
        && AlertCoverage.isSymptomOfLostRegion(alert)
        && alert.openedAt().plus(GROUP_WINDOW).isAfter(now);
  }

  private boolean needsFirstNotification(Alert alert, NotificationChannel channel) {
    return alert.deliveryTo(channel.name()).isEmpty()
        && alert.acknowledged() == null
        && (alert.isOpen()
            ? alert.outcome() == null || !alert.outcome().recovered()
            : wasMissed(alert, channel) && !precedesOutage(alert, channel))
        && routedScopes(alert, channel).anyMatch(it -> !isSilenced(it, _ -> true))
        // A failing channel is not notified of its own failure.
        && !alert.subject().equals("channel " + channel.name());
  }

  /** Whether the alert became due for delivery but resolved before it was delivered. */
  private boolean wasMissed(Alert alert, NotificationChannel channel) {
    Instant endedAt = endTime(alert);
    return alert.openedAt().isAfter(channel.createdAt())
        && !alert.openedAt().plus(GROUP_WINDOW).isAfter(endedAt)
        && endedAt.plus(MAX_DELIVERY_DELAY).isAfter(now);
  }

  private boolean isReminderDue(Alert alert, NotificationChannel channel) {
    Duration reminderInterval =
        routedScopes(alert, channel)
            .map(it -> routeTable.reminderInterval(it, channel.name()))
            .min(Comparator.naturalOrder())
            .orElseGet(() -> routeTable.reminderInterval(alert, channel.name()));
    return !deliveryTo(alert, channel).lastAt().plus(reminderInterval).isAfter(now);
  }

  /** An alert that resolved before its escalation delay is not escalated. */
  private Stream<Alert> routedScopes(Alert alert, NotificationChannel channel) {
    return alert.perCluster().filter(it -> routeTable.routesTo(it, channel.name(), endTime(alert)));
  }

  /** A silence for one cluster does not mute a shared alert for the other clusters. */
  private boolean isSilenced(Alert alert, NotificationChannel channel, Predicate<AlertSilence> by) {
    List<Alert> scopes = routedScopes(alert, channel).toList();
    return scopes.isEmpty()
        ? isSilenced(alert, by)
        : scopes.stream().allMatch(it -> isSilenced(it, by));
  }

  private boolean isSilenced(Alert alert, Predicate<AlertSilence> by) {
    return silences.stream().filter(by).anyMatch(silence -> silence.covers(alert, endTime(alert)));
  }

  private Instant endTime(Alert alert) {
    return alert.resolvedAt() == null ? now : alert.resolvedAt();
  }
}
