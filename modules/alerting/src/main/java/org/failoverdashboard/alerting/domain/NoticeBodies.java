package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Severity;

/**
 * Formats a notification for each channel type. User text is never interpreted as markup.
 *
 * @param root the public URL of the dashboard; empty if not configured
 */
public record NoticeBodies(String root) {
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
  public Object of(Notice notice, ChannelTarget target, String channel, Instant now) {
    return switch (target.type()) {
      case ALERTMANAGER -> notice.alerts().stream().map(alert -> posted(alert, now)).toList();
      case PAGERDUTY -> pagerduty(notice, target.secret());
      case SLACK -> slack(notice);
      case TEAMS -> teams(notice);
      case WEBHOOK -> webhook(notice, channel);
      case EMAIL -> throw new IllegalArgumentException("Email notifications have no JSON body");
    };
  }

  /** Returns the URL of the cluster page, or of the alerts page. */
  public String link(Notice notice) {
    return root.isEmpty()
        ? ""
        : root + notice.cluster().map(NoticeBodies::clusterPath).orElse("/alerts");
  }

  private static String clusterPath(String cluster) {
    return "/clusters/" + cluster;
  }

  /** Returns the alert summaries followed by the recommended actions. */
  public List<String> text(Notice notice) {
    List<String> lines = new ArrayList<>(notice.lines().stream().limit(MOST_LINES).toList());
    if (notice.alerts().size() > MOST_LINES) {
      lines.add("and " + (notice.alerts().size() - MOST_LINES) + " more");
    }
    if (!notice.isOver()) {
      notice.alerts().stream()
          .map(Alert::kind)
          .distinct()
          .flatMap(kind -> AlertTable.remedy(kind).stream())
          .limit(3)
          .forEach(lines::add);
    }
    return lines;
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

  private Map<String, Object> webhook(Notice notice, String channel) {
    List<Map<String, Object>> alerts =
        notice.alerts().stream()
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
    body.put("groupKey", notice.id().toString());
    body.put("truncatedAlerts", 0);
    body.put("status", status(notice.isOver()));
    body.put("receiver", channel);
    body.put("groupLabels", Map.of());
    body.put("commonLabels", common(notice.alerts().stream().map(NoticeBodies::labels).toList()));
    body.put("commonAnnotations", Map.of("summary", notice.headline()));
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
        Notice.sentence(alert),
        "description",
        AlertTable.remedy(alert.kind()).orElse(""));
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
  private static String action(Notice notice) {
    return switch (notice.occasion()) {
      case BEGUN, STILL_OPEN -> "trigger";
      case IN_HAND -> "acknowledge";
      case OVER -> "resolve";
    };
  }

  private Map<String, Object> pagerduty(Notice notice, String key) {
    Map<String, Object> event = new LinkedHashMap<>();
    event.put("routing_key", key);
    event.put("event_action", action(notice));
    event.put("dedup_key", notice.id().toString());
    event.put("client", NAME);
    String link = link(notice);
    if (!link.isEmpty()) {
      event.put("client_url", link);
    }
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("summary", cut(notice.headline(), PAGERDUTY_SUMMARY));
    payload.put("source", notice.cluster().orElse(NAME));
    payload.put("severity", notice.severity().name().toLowerCase(Locale.ROOT));
    payload.put("custom_details", Map.of("alerts", text(notice)));
    event.put("payload", payload);
    return event;
  }

  static String cut(String text, int most) {
    return text.length() <= most ? text : text.substring(0, most - 1) + "…";
  }

  /** Escapes angle brackets, which Slack uses for links and mentions. */
  private Map<String, Object> slack(Notice notice) {
    String link = link(notice);
    Map<String, Object> attachment = new LinkedHashMap<>();
    attachment.put("color", colour(notice));
    attachment.put("fallback", escaped(notice.headline()));
    attachment.put(
        "text", text(notice).stream().map(NoticeBodies::escaped).collect(Collectors.joining("\n")));
    attachment.put("mrkdwn_in", List.of());
    if (!link.isEmpty()) {
      attachment.put("title", "Open in the dashboard");
      attachment.put("title_link", link);
    }
    return Map.of(
        "text", escaped(notice.headline()), "mrkdwn", false, "attachments", List.of(attachment));
  }

  /** Escapes text for Slack and HTML. Slack supports only these three entities. */
  public static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }

  private static String colour(Notice notice) {
    return notice.isOver() ? GREEN : notice.severity() == Severity.CRITICAL ? RED : AMBER;
  }

  /** Uses text runs because, unlike text blocks, they do not interpret Markdown. */
  private Map<String, Object> teams(Notice notice) {
    Map<String, Object> card = new LinkedHashMap<>();
    card.put("$schema", "http://adaptivecards.io/schemas/adaptive-card.json");
    card.put("type", "AdaptiveCard");
    card.put("version", "1.2");
    String tone =
        notice.isOver() ? "Good" : notice.severity() == Severity.CRITICAL ? "Attention" : "Warning";
    Map<String, Object> headline =
        run(
            Map.of(
                "type", "TextRun", "text", notice.headline(), "weight", "Bolder", "color", tone));
    card.put(
        "body",
        Stream.concat(
                Stream.of(headline),
                text(notice).stream().map(line -> run(Map.of("type", "TextRun", "text", line))))
            .toList());
    String link = link(notice);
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
