package org.failoverdashboard.web.page;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Named;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.failoverdashboard.common.ProductVersion;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentReport;
import org.jspecify.annotations.Nullable;

/** Formats numbers, times and incident headlines for server-rendered pages. */
@Named("words")
@ApplicationScoped
public class DisplayFormat {
  private static final String NO_VALUE = "–";
  private static final int SECONDS_THRESHOLD_MS = 10_000;
  private static final String NARROW_SPACE = "\u202f";
  private static final DateTimeFormatter UTC_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS 'UTC'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** Labels of stored constants whose names differ from the terms on the live pages. */
  private static final Map<String, String> LABELS =
      Map.ofEntries(
          Map.entry("PRIMARY_DEAD", "Primary down"),
          Map.entry("RUNNING", "Active"),
          Map.entry("BLOCKED", "Waiting"),
          Map.entry("QUIESCED", "Writes stopped"),
          Map.entry("PUBLISHED", "Routing updated"),
          Map.entry("CUT", "Detach"),
          Map.entry("LIFT", "Unfence"),
          Map.entry("PROVE", "Verify"),
          Map.entry("QUIESCE", "Stop writes"),
          Map.entry("RESTORE", "Reattach"),
          Map.entry("RELEASE", "Resume writes"),
          Map.entry("PUBLISH", "Update routing"),
          Map.entry("access.origin.foreign", "Cross-site request rejected"),
          Map.entry("access.password.locked-out", "Sign-in throttled"),
          Map.entry("access.password.wrong", "Sign-in failed"),
          Map.entry("access.person.arrived", "First sign-in"),
          Map.entry("access.person.regrouped", "User permissions changed"),
          Map.entry("access.session.begun", "Session started"),
          Map.entry("cluster.switchover_called_off", "Scheduled switchover canceled"),
          Map.entry("cluster.switchover_set", "Switchover scheduled"),
          Map.entry("cluster.waits_for_standbys", "Synchronous replication enabled"),
          Map.entry("cluster.waits_no_more", "Synchronous replication disabled"),
          Map.entry("incident.ordered", "Operation started"),
          Map.entry("incident.taken", "Incident acknowledged"),
          Map.entry("operation.ordered", "Operation requested"));

  /** Returns the checks that the dialogs offer to override. */
  public List<Condition> getOverridableChecks() {
    return ReadinessTable.overridable();
  }

  /** Encodes text as a URL path segment. */
  public String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  public String utc(@Nullable Instant timestamp) {
    return timestamp == null ? NO_VALUE : UTC_FORMAT.format(timestamp);
  }

  /** Formats milliseconds, switching to larger units from 10 s: 2 480 ms, 12.5 s. */
  public String millis(@Nullable Number ms) {
    if (ms == null) {
      return NO_VALUE;
    }
    return ms.doubleValue() >= SECONDS_THRESHOLD_MS
        ? UnitFormat.time(Duration.ofMillis(Math.round(ms.doubleValue())))
        : String.format(Locale.ROOT, "%,d ms", Math.round(ms.doubleValue()))
            .replace(",", NARROW_SPACE);
  }

  /** 1 kB is 1024 bytes, as in PostgreSQL. */
  public String bytes(@Nullable Number bytes) {
    return bytes == null ? NO_VALUE : UnitFormat.bytes(bytes.longValue());
  }

  /** Formats the data loss. If loss could not be ruled out, the amount is a lower bound. */
  public String rpo(Incident incident) {
    if (incident.lossUnverified()) {
      return "loss not yet ruled out";
    }
    Long transactions = incident.lostTransactions();
    if (transactions != null && transactions > 0) {
      return "at least " + transactions + (transactions == 1 ? " transaction" : " transactions");
    }
    Long lostBytes = incident.rpoBytes();
    if (Boolean.FALSE.equals(incident.lossExcluded())) {
      if (incident.lossLimitBytes() != null) {
        return "at most " + bytes(incident.lossLimitBytes());
      }
      return lostBytes == null || lostBytes == 0 ? "loss possible" : "at least " + bytes(lostBytes);
    }
    return lostBytes == null && incident.newPrimary() != null ? "unknown" : bytes(lostBytes);
  }

  /** Names an incident's kind, as the live pages do. */
  public String kind(Incident incident) {
    return switch (incident.kind()) {
      case FAILOVER ->
          incident.falseAlarm()
              ? "False alarm"
              : incident.newPrimary() == null ? "Primary unavailable" : "Failover";
      case STALL -> "Write stall";
      case SWITCHOVER, DRILL, DEGRADATION -> constant(incident.kind());
    };
  }

  /** Returns an incident's state, or what keeps it open after its end. */
  public String state(Incident incident) {
    if (incident.endedAt() == null || !incident.open()) {
      return incident.state() == Incident.State.RESTORED ? "Aborted" : constant(incident.state());
    }
    if (!incident.lossUnreviewed()) {
      return "Open: the cluster has not recovered fully";
    }
    return "Open: data loss not reviewed"
        + (incident.awaitingProtection() ? ", the cluster has not recovered fully" : "");
  }

  /** Returns an incident's headline, in the words of the live pages. */
  public String headline(Incident incident) {
    return incident.degradation() == null
        ? "%s in cluster %s: %s".formatted(kind(incident), incident.cluster(), course(incident))
        : "Degradation of " + incident.degradation().location().label();
  }

  private static String course(Incident incident) {
    String from = incident.oldPrimary();
    String to = incident.newPrimary();
    boolean running = incident.endedAt() == null;
    if (from == null || from.isEmpty()) {
      return to == null ? "no primary" : "no primary → " + to;
    }
    if (to != null && !to.equals(from)) {
      return from + " → " + to;
    }
    if (incident.planned()) {
      return "switchover from " + from;
    }
    if (incident.kind() == Incident.Kind.DRILL) {
      return "simulated failure of primary " + from;
    }
    if (incident.falseAlarm()) {
      return "primary %s was suspected of failure, but kept running".formatted(from);
    }
    if (incident.cause() != null) {
      return "primary %s failed%s"
          .formatted(from, incident.state() == Incident.State.RECOVERED ? " and recovered" : "");
    }
    return incident.kind() == Incident.Kind.STALL
        ? "writes %s stalled on %s".formatted(running ? "are" : "were", from)
        : "primary %s %s unavailable to this instance".formatted(from, running ? "is" : "was");
  }

  /** Without an acknowledged write, only the end of the incident limits the downtime. */
  public String downtime(IncidentReport report) {
    Incident incident = report.incident();
    String total = millis(report.downtime().toMillis());
    if (report.downtime().isZero()) {
      return "none";
    }
    return incident.rtoMs() != null
        ? total
        : "up to " + total + (incident.endedAt() == null ? " so far" : "");
  }

  /** Formats the duration between two instants: 3 min 20 s. */
  public String lasting(@Nullable Instant from, @Nullable Instant to) {
    if (from == null || to == null) {
      return NO_VALUE;
    }
    return UnitFormat.time(Duration.between(from, to));
  }

  /** Returns the label of a stored actor kind. */
  public String actorKind(String kind) {
    return switch (kind) {
      case "observer" -> "instance";
      case "person" -> "user";
      case "key" -> "API key";
      default -> kind;
    };
  }

  /** Names the subject of an event stream: {@code cluster:orders} as "Cluster orders". */
  public String resource(String stream) {
    return constant(stream.replace(':', ' '));
  }

  /** Names a stored event type: {@code access.person.created} as "User created". */
  public String eventType(String type) {
    String label = LABELS.get(type);
    return label != null
        ? label
        : constant(
            type.replaceFirst("^(inventory|fleet|access(?=\\..*\\.))\\.", "")
                .replaceFirst("^person", "user")
                .replace("storm_brake", "circuit_breaker")
                .replaceAll("[.-]", " "));
  }

  public String list(List<String> names) {
    return names.isEmpty() ? NO_VALUE : String.join(", ", names);
  }

  /** STREAMING_AGAIN as "Streaming again". */
  public String constant(@Nullable Object constant) {
    String text = String.valueOf(constant).toLowerCase(Locale.ROOT).replace('_', ' ');
    return constant == null || text.isEmpty()
        ? NO_VALUE
        : LABELS.getOrDefault(
            constant.toString(), text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1));
  }

  public String getVersion() {
    return ProductVersion.CURRENT;
  }
}
