package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AffectedCluster;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;

/**
 * Formats a notification for each channel type. User text is never interpreted as markup.
 *
 * @param root the public URL of the dashboard; empty if not configured
 */
public record NotificationFormatter(String root) {
  private static final String PRODUCT_NAME = "Failover Dashboard";

  /** The maximum number of alerts listed in a message. */
  private static final int MAX_LINES = 20;

  private static final int MAX_PAGERDUTY_SUMMARY_LENGTH = 1_024;

  /** Alertmanager's end time for an alert that is still firing. */
  private static final String ZERO_TIMESTAMP = "0001-01-01T00:00:00Z";

  /** An alert expires after four missed resend intervals, as in Prometheus. */
  private static final Duration ALERT_TTL = Duration.ofMinutes(4);

  private static final String RED = "#c62828";
  private static final String AMBER = "#b26a00";
  private static final String GRAY = "#616161";
  private static final String GREEN = "#2e7d32";

  /**
   * @param channel the channel name
   * @return the JSON body; not available for email
   */
  public Object of(Notification notification, ChannelTarget target, String channel, Instant now) {
    return switch (target.type()) {
      case ALERTMANAGER ->
          latestPerLabelSet(notification).stream()
              .map(alert -> toAlertmanagerAlert(alert, now.plus(ALERT_TTL).toString()))
              .toList();
      case PAGERDUTY -> buildPagerDutyEvent(notification, target.secret());
      case SLACK -> buildSlackMessage(notification);
      case TEAMS -> buildTeamsCard(notification);
      case WEBHOOK -> buildWebhookBody(notification, channel);
      case EMAIL -> throw new IllegalArgumentException("Email notifications have no JSON body");
    };
  }

  /** Returns the URL of the incident, the cluster page or the alerts page. */
  public String link(Notification notification) {
    return root.isEmpty()
        ? ""
        : root
            + notification
                .incident()
                .map(NotificationFormatter::incidentPath)
                .or(() -> notification.cluster().map(NotificationFormatter::clusterPath))
                .orElse("/alerts");
  }

  private static String incidentPath(UUID incident) {
    return "/incidents/" + incident;
  }

  private static String clusterPath(String cluster) {
    return "/clusters/" + cluster;
  }

  /** Returns the alert summaries followed by the recommended actions. */
  public List<String> text(Notification notification) {
    List<String> lines = new ArrayList<>(notification.lines().stream().limit(MAX_LINES).toList());
    if (notification.alerts().size() > MAX_LINES) {
      lines.add("and " + (notification.alerts().size() - MAX_LINES) + " more");
    }
    notification.alerts().stream()
        .filter(Alert::isOpen)
        .flatMap(alert -> Stream.ofNullable(alert.remedy()))
        .distinct()
        .limit(3)
        .forEach(lines::add);
    if (root.isEmpty()) {
      notification.incident().ifPresent(id -> lines.add("Incident page: " + incidentPath(id)));
    }
    return lines;
  }

  /**
   * Alertmanager keeps whichever alert of a label set it processes last, so an earlier occurrence
   * could resolve a problem that has returned.
   */
  private static Collection<Alert> latestPerLabelSet(Notification notification) {
    Comparator<Alert> byRecency =
        Comparator.comparing(Alert::isOpen).thenComparing(Alert::openedAt);
    return notification.alerts().stream()
        .collect(
            Collectors.toMap(
                NotificationFormatter::labels,
                alert -> alert,
                BinaryOperator.maxBy(byRecency),
                LinkedHashMap::new))
        .values();
  }

  /** Formats an alert for Alertmanager, which deduplicates by labels across instances. */
  private Map<String, Object> toAlertmanagerAlert(Alert alert, String openUntil) {
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("labels", labels(alert));
    payload.put("annotations", annotations(alert));
    payload.put("startsAt", alert.openedAt().toString());
    Instant resolvedAt = alert.resolvedAt();
    payload.put("endsAt", resolvedAt == null ? openUntil : resolvedAt.toString());
    payload.put("generatorURL", generatorUrl(alert));
    return payload;
  }

  private Map<String, Object> toWebhookAlert(Alert alert) {
    Map<String, Object> webhookAlert = new LinkedHashMap<>();
    webhookAlert.put("status", formatStatus(!alert.isOpen()));
    webhookAlert.putAll(toAlertmanagerAlert(alert, ZERO_TIMESTAMP));
    webhookAlert.put("fingerprint", alert.id().toString());
    return webhookAlert;
  }

  private Map<String, Object> buildWebhookBody(Notification notification, String channel) {
    List<Map<String, Object>> alerts =
        notification.alerts().stream().map(this::toWebhookAlert).toList();
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("version", "4");
    body.put("groupKey", notification.id().toString());
    body.put("truncatedAlerts", 0);
    body.put("status", formatStatus(notification.isOver()));
    body.put("receiver", channel);
    body.put("groupLabels", Map.of());
    body.put(
        "commonLabels",
        commonEntries(notification.alerts().stream().map(NotificationFormatter::labels).toList()));
    body.put("commonAnnotations", Map.of("summary", notification.headline()));
    body.put("externalURL", root);
    body.put("alerts", alerts);
    return body;
  }

  private static String formatStatus(boolean resolved) {
    return resolved ? "resolved" : "firing";
  }

  private static Map<String, String> labels(Alert alert) {
    Map<String, String> labels = new LinkedHashMap<>();
    labels.put("alertname", alert.kind());
    labels.put("severity", alert.severity().name().toLowerCase(Locale.ROOT));
    labels.put("subject", alert.subject());
    if (alert.cluster() != null) {
      labels.put("cluster", alert.cluster());
    }
    if (alert.region() != null) {
      labels.put("region", alert.region());
    }
    return labels;
  }

  private Map<String, String> annotations(Alert alert) {
    Map<String, String> annotations = new LinkedHashMap<>();
    annotations.put("summary", Notification.formatSummary(alert));
    annotations.put("description", Objects.requireNonNullElse(alert.remedy(), ""));
    if (alert.incident() != null) {
      annotations.put("incident_url", root + incidentPath(alert.incident()));
    }
    if (alert.cluster() == null && !alert.clusters().isEmpty()) {
      annotations.put(
          "clusters",
          alert.clusters().stream().map(AffectedCluster::name).collect(Collectors.joining(",")));
      annotations.put(
          "tags",
          alert.clusters().stream()
              .flatMap(it -> it.tags().stream())
              .distinct()
              .sorted()
              .collect(Collectors.joining(",")));
    }
    // The format has only one status for an alert that has ended.
    if (!alert.isOpen()) {
      annotations.put("recovered", String.valueOf(alert.hasRecovered()));
    }
    return annotations;
  }

  private static Map<String, String> commonEntries(List<Map<String, String>> labelSets) {
    Map<String, String> commonLabels = new LinkedHashMap<>(labelSets.getFirst());
    labelSets.forEach(labels -> commonLabels.entrySet().retainAll(labels.entrySet()));
    return commonLabels;
  }

  private String generatorUrl(Alert alert) {
    return root.isEmpty()
        ? ""
        : root + (alert.cluster() == null ? "/alerts" : clusterPath(alert.cluster()));
  }

  /** Returns the PagerDuty Events API v2 action. */
  private static String pagerDutyAction(Notification notification) {
    return switch (notification.occasion()) {
      case BEGUN, UPDATED, STILL_OPEN -> "trigger";
      case ACKNOWLEDGED -> "acknowledge";
      case OVER -> "resolve";
    };
  }

  private Map<String, Object> buildPagerDutyEvent(Notification notification, String key) {
    Map<String, Object> event = new LinkedHashMap<>();
    event.put("routing_key", key);
    event.put("event_action", pagerDutyAction(notification));
    event.put("dedup_key", notification.id().toString());
    event.put("client", PRODUCT_NAME);
    String link = link(notification);
    if (!link.isEmpty()) {
      event.put("client_url", link);
    }
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("summary", truncate(notification.headline(), MAX_PAGERDUTY_SUMMARY_LENGTH));
    payload.put("source", notification.cluster().orElse(PRODUCT_NAME));
    payload.put("severity", notification.severity().name().toLowerCase(Locale.ROOT));
    payload.put("custom_details", Map.of("alerts", text(notification)));
    event.put("payload", payload);
    return event;
  }

  static String truncate(String text, int maxLength) {
    return text.length() <= maxLength ? text : text.substring(0, maxLength - 1) + "…";
  }

  /** Escapes angle brackets, which Slack uses for links and mentions. */
  private Map<String, Object> buildSlackMessage(Notification notification) {
    String link = link(notification);
    Map<String, Object> attachment = new LinkedHashMap<>();
    attachment.put("color", slackColor(notification));
    attachment.put("fallback", escaped(notification.headline()));
    attachment.put(
        "text",
        text(notification).stream()
            .map(NotificationFormatter::escaped)
            .collect(Collectors.joining("\n")));
    attachment.put("mrkdwn_in", List.of());
    if (!link.isEmpty()) {
      attachment.put("title", "Open in the dashboard");
      attachment.put("title_link", link);
    }
    return Map.of(
        "text",
        escaped(notification.headline()),
        "mrkdwn",
        false,
        "attachments",
        List.of(attachment));
  }

  /** Escapes text for Slack and HTML. Slack supports only these three entities. */
  public static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }

  private static String slackColor(Notification notification) {
    return notification.isOver()
        ? (notification.isRecovery() ? GREEN : GRAY)
        : notification.severity() == Severity.CRITICAL ? RED : AMBER;
  }

  /** Uses text runs because, unlike text blocks, they do not interpret Markdown. */
  private Map<String, Object> buildTeamsCard(Notification notification) {
    Map<String, Object> card = new LinkedHashMap<>();
    card.put("$schema", "http://adaptivecards.io/schemas/adaptive-card.json");
    card.put("type", "AdaptiveCard");
    card.put("version", "1.2");
    String color =
        notification.isOver()
            ? (notification.isRecovery() ? "Good" : "Default")
            : notification.severity() == Severity.CRITICAL ? "Attention" : "Warning";
    Map<String, Object> headline =
        richTextBlock(
            Map.of(
                "type",
                "TextRun",
                "text",
                notification.headline(),
                "weight",
                "Bolder",
                "color",
                color));
    card.put(
        "body",
        Stream.concat(
                Stream.of(headline),
                text(notification).stream()
                    .map(line -> richTextBlock(Map.of("type", "TextRun", "text", line))))
            .toList());
    String link = link(notification);
    if (!link.isEmpty()) {
      card.put(
          "actions",
          List.of(Map.of("type", "Action.OpenUrl", "title", "Open in the dashboard", "url", link)));
    }
    return Map.of(
        "type",
        "message",
        "attachments",
        List.of(Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card)));
  }

  private static Map<String, Object> richTextBlock(Map<String, Object> textRun) {
    return Map.of("type", "RichTextBlock", "inlines", List.of(textRun));
  }
}
