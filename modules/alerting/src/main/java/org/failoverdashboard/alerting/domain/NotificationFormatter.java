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
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;

/**
 * Formats a notification for each channel type. User text is never interpreted as markup.
 *
 * @param root the public URL of the dashboard; empty if not configured
 */
public record NotificationFormatter(String root) {
  private static final String NAME = "Failover Dashboard";

  /** The maximum number of alerts listed in a message. */
  private static final int MOST_LINES = 20;

  private static final int PAGERDUTY_SUMMARY = 1_024;

  /** Alertmanager's end time for an alert that is still firing. */
  private static final String NEVER = "0001-01-01T00:00:00Z";

  /** An alert expires after four missed resend intervals, as in Prometheus. */
  private static final Duration KEPT = Duration.ofMinutes(4);

  private static final String RED = "#c62828";
  private static final String AMBER = "#b26a00";
  private static final String GREEN = "#2e7d32";

  /**
   * @param channel the channel name
   * @return the JSON body; not available for email
   */
  public Object of(Notification notification, ChannelTarget target, String channel, Instant now) {
    return switch (target.type()) {
      case ALERTMANAGER ->
          latestPerLabelSet(notification).stream().map(alert -> posted(alert, now)).toList();
      case PAGERDUTY -> pagerduty(notification, target.secret());
      case SLACK -> slack(notification);
      case TEAMS -> teams(notification);
      case WEBHOOK -> webhook(notification, channel);
      case EMAIL -> throw new IllegalArgumentException("Email notifications have no JSON body");
    };
  }

  /** Returns the URL of the cluster page, or of the alerts page. */
  public String link(Notification notification) {
    return root.isEmpty()
        ? ""
        : root + notification.cluster().map(NotificationFormatter::clusterPath).orElse("/alerts");
  }

  private static String clusterPath(String cluster) {
    return "/clusters/" + cluster;
  }

  /** Returns the alert summaries followed by the recommended actions. */
  public List<String> text(Notification notification) {
    List<String> lines = new ArrayList<>(notification.lines().stream().limit(MOST_LINES).toList());
    if (notification.alerts().size() > MOST_LINES) {
      lines.add("and " + (notification.alerts().size() - MOST_LINES) + " more");
    }
    if (!notification.isOver()) {
      notification.alerts().stream()
          .map(Alert::kind)
          .distinct()
          .flatMap(kind -> AlertRules.remedy(kind).stream())
          .limit(3)
          .forEach(lines::add);
    }
    return lines;
  }

  /**
   * Alertmanager keeps whichever alert of a label set it processes last, so an earlier occurrence
   * could resolve a problem that has returned.
   */
  private static Collection<Alert> latestPerLabelSet(Notification notification) {
    Comparator<Alert> recency = Comparator.comparing(Alert::isOpen).thenComparing(Alert::openedAt);
    return notification.alerts().stream()
        .collect(
            Collectors.toMap(
                NotificationFormatter::labels,
                alert -> alert,
                BinaryOperator.maxBy(recency),
                LinkedHashMap::new))
        .values();
  }

  /** Formats an alert for Alertmanager, which deduplicates by labels across instances. */
  private Map<String, Object> posted(Alert alert, Instant now) {
    Map<String, Object> posted = new LinkedHashMap<>();
    posted.put("labels", labels(alert));
    posted.put("annotations", annotations(alert));
    posted.put("startsAt", alert.openedAt().toString());
    Instant end = alert.resolvedAt();
    posted.put("endsAt", (end == null ? now.plus(KEPT) : end).toString());
    posted.put("generatorURL", generator(alert));
    return posted;
  }

  private Map<String, Object> webhook(Notification notification, String channel) {
    List<Map<String, Object>> alerts =
        notification.alerts().stream()
            .map(alert -> {
              Map<String, Object> one = new LinkedHashMap<>();
              one.put("status", status(!alert.isOpen()));
              one.put("labels", labels(alert));
              one.put("annotations", annotations(alert));
              one.put("startsAt", alert.openedAt().toString());
              one.put("endsAt", alert.resolvedAt() == null ? NEVER : alert.resolvedAt().toString());
              one.put("generatorURL", generator(alert));
              one.put("fingerprint", alert.id().toString());
              return one;
            })
            .toList();
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("version", "4");
    body.put("groupKey", notification.id().toString());
    body.put("truncatedAlerts", 0);
    body.put("status", status(notification.isOver()));
    body.put("receiver", channel);
    body.put("groupLabels", Map.of());
    body.put(
        "commonLabels",
        common(notification.alerts().stream().map(NotificationFormatter::labels).toList()));
    body.put("commonAnnotations", Map.of("summary", notification.headline()));
    body.put("externalURL", root);
    body.put("alerts", alerts);
    return body;
  }

  private static String status(boolean over) {
    return over ? "resolved" : "firing";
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

  private static Map<String, String> annotations(Alert alert) {
    return Map.of(
        "summary",
        Notification.sentence(alert),
        "description",
        AlertRules.remedy(alert.kind()).orElse(""));
  }

  private static Map<String, String> common(List<Map<String, String>> all) {
    Map<String, String> common = new LinkedHashMap<>(all.getFirst());
    all.forEach(labels -> common.entrySet().retainAll(labels.entrySet()));
    return common;
  }

  private String generator(Alert alert) {
    return root.isEmpty()
        ? ""
        : root + (alert.cluster() == null ? "/alerts" : clusterPath(alert.cluster()));
  }

  /** Returns the PagerDuty Events API v2 action. */
  private static String action(Notification notification) {
    return switch (notification.occasion()) {
      case BEGUN, STILL_OPEN -> "trigger";
      case IN_HAND -> "acknowledge";
      case OVER -> "resolve";
    };
  }

  private Map<String, Object> pagerduty(Notification notification, String key) {
    Map<String, Object> event = new LinkedHashMap<>();
    event.put("routing_key", key);
    event.put("event_action", action(notification));
    event.put("dedup_key", notification.id().toString());
    event.put("client", NAME);
    String link = link(notification);
    if (!link.isEmpty()) {
      event.put("client_url", link);
    }
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("summary", truncate(notification.headline(), PAGERDUTY_SUMMARY));
    payload.put("source", notification.cluster().orElse(NAME));
    payload.put("severity", notification.severity().name().toLowerCase(Locale.ROOT));
    payload.put("custom_details", Map.of("alerts", text(notification)));
    event.put("payload", payload);
    return event;
  }

  static String truncate(String text, int most) {
    return text.length() <= most ? text : text.substring(0, most - 1) + "…";
  }

  /** Escapes angle brackets, which Slack uses for links and mentions. */
  private Map<String, Object> slack(Notification notification) {
    String link = link(notification);
    Map<String, Object> attachment = new LinkedHashMap<>();
    attachment.put("color", colour(notification));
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

  private static String colour(Notification notification) {
    return notification.isOver()
        ? GREEN
        : notification.severity() == Severity.CRITICAL ? RED : AMBER;
  }

  /** Uses text runs because, unlike text blocks, they do not interpret Markdown. */
  private Map<String, Object> teams(Notification notification) {
    Map<String, Object> card = new LinkedHashMap<>();
    card.put("$schema", "http://adaptivecards.io/schemas/adaptive-card.json");
    card.put("type", "AdaptiveCard");
    card.put("version", "1.2");
    String tone =
        notification.isOver()
            ? "Good"
            : notification.severity() == Severity.CRITICAL ? "Attention" : "Warning";
    Map<String, Object> headline =
        run(
            Map.of(
                "type",
                "TextRun",
                "text",
                notification.headline(),
                "weight",
                "Bolder",
                "color",
                tone));
    card.put(
        "body",
        Stream.concat(
                Stream.of(headline),
                text(notification).stream()
                    .map(line -> run(Map.of("type", "TextRun", "text", line))))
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

  private static Map<String, Object> run(Map<String, Object> run) {
    return Map.of("type", "RichTextBlock", "inlines", List.of(run));
  }
}
