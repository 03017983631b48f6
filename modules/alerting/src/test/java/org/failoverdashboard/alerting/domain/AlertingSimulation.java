package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertSilence;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.domain.AlertEvaluator.AlertChange;
import org.failoverdashboard.failover.api.RunningInstance;

/**
 * Runs the rules, the evaluator and the planner on a virtual clock, and records what each channel
 * receives.
 */
final class AlertingSimulation {
  private record Message(String channel, Instant at, Notification notification) {}

  final List<AlertRoute> routes = new ArrayList<>();
  final List<AlertSilence> silences = new ArrayList<>();
  final Map<String, ChannelType> channels = new LinkedHashMap<>(Map.of("chat", ChannelType.SLACK));
  NetworkFacts network = NetworkFacts.NONE;
  List<RunningInstance> instances = List.of();
  private final List<ScriptedCluster> clusters = new ArrayList<>();
  private final Map<UUID, Alert> alerts = new LinkedHashMap<>();
  private final List<Message> messages = new ArrayList<>();
  private final AlertEvaluator evaluator = new AlertEvaluator(AlertRules.RULES);
  private Instant now = Fleets.START_TIME;

  ScriptedCluster cluster(String name) {
    clusters.add(new ScriptedCluster(name, () -> now));
    return clusters.getLast();
  }

  void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      var clusterFacts = clusters.stream().map(ScriptedCluster::facts).toList();
      var facts = Fleets.facts(now, Set.of(), clusterFacts, instances, network);
      evaluator
          .evaluate(
              facts,
              alerts.values().stream().filter(Alert::isOpen).toList(),
              Duration.between(Fleets.START_TIME, now).toNanos())
          .forEach(this::apply);
      Set<String> failing =
          RegionAlerts.failingRegions(
              facts.clusters().stream().map(ClusterAlertFacts::view).toList());
      channels.forEach((name, type) -> deliver(name, type, failing));
      now = now.plusSeconds(1);
    }
  }

  /** Returns the time and headline of every message. */
  String transcript(String channel) {
    return messagesTo(channel)
        .map(it -> it.at().toString().substring(11, 19) + " " + it.notification().headline() + "\n")
        .collect(Collectors.joining());
  }

  String remedy(String kind) {
    return alerts.values().stream()
        .filter(it -> it.kind().equals(kind))
        .findFirst()
        .orElseThrow()
        .remedy();
  }

  List<Notification> notifications(String channel) {
    return messagesTo(channel).map(Message::notification).toList();
  }

  private Stream<Message> messagesTo(String channel) {
    return messages.stream().filter(it -> it.channel().equals(channel));
  }

  private void apply(AlertChange change) {
    Alert alert =
        switch (change) {
          case AlertChange.Opened opened -> opened.toAlert(new UUID(0, alerts.size()), now);
          case AlertChange.Updated updated -> updated.alert();
          case AlertChange.Resolved resolved -> resolved.alert().endedAt(now);
          case AlertChange.IncidentAssigned _ -> throw new AssertionError(change);
        };
    alerts.put(alert.id(), alert);
  }

  private void deliver(String name, ChannelType type, Set<String> failingRegions) {
    Instant lastAt = messagesTo(name).map(Message::at).max(Comparator.naturalOrder()).orElse(null);
    var channel =
        new NotificationChannel(
            new UUID(0, 0), name, type, "", Instant.EPOCH, lastAt, 0, null, null);
    var planner =
        new NotificationPlanner(
            List.copyOf(alerts.values()), new AlertRouter(routes), silences, failingRegions, now);
    for (Notification notification : planner.due(channel, Map.of())) {
      messages.add(new Message(name, now, notification));
      for (Alert alert : notification.alerts()) {
        var delivery =
            new Alert.DeliveryRecord(
                name,
                notification.id(),
                now,
                now,
                false,
                !alert.isOpen(),
                alert.clustersWithoutWrites());
        alerts.put(
            alert.id(),
            alert.withDeliveries(
                Stream.concat(
                        alert.deliveries().stream().filter(it -> !it.channel().equals(name)),
                        Stream.of(delivery))
                    .toList()));
      }
    }
  }
}
