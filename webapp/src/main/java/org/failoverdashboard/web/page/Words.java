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
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.regions.api.text.Amounts;
import org.jspecify.annotations.Nullable;

/** Numbers and times on pages that the server draws, as people read them. */
@Named
@ApplicationScoped
public class Words {
  private static final String NONE = "–";
  private static final int MANY_MS = 10_000;
  private static final String NARROW_SPACE = "\u202f";
  private static final DateTimeFormatter UTC =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS 'UTC'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** As part of an address. */
  public String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  public String utc(@Nullable Instant at) {
    return at == null ? NONE : UTC.format(at);
  }

  /** Whole milliseconds, as long as somebody reads them: 2 480 ms, 12.5 s. */
  public String millis(@Nullable Number ms) {
    if (ms == null) {
      return NONE;
    }
    return ms.doubleValue() >= MANY_MS
        ? Amounts.time(Duration.ofMillis(Math.round(ms.doubleValue())))
        : String.format(Locale.ROOT, "%,d ms", Math.round(ms.doubleValue()))
            .replace(",", NARROW_SPACE);
  }

  /** 1 kB is 1024 bytes, as in PostgreSQL. */
  public String bytes(@Nullable Number bytes) {
    return bytes == null ? NONE : Amounts.bytes(bytes.longValue());
  }

  /** What the new primary may lack: nothing where that was proved, else what is known at least. */
  public String rpo(Incident incident) {
    Long lost = incident.rpoBytes();
    if (Boolean.FALSE.equals(incident.lossExcluded())) {
      return lost == null || lost == 0 ? "not proved" : "at least " + bytes(lost);
    }
    return lost == null && incident.newPrimary() != null ? "unknown" : bytes(lost);
  }

  /**
   * What an incident was, as a headline: only where somebody else leads now did a failover happen.
   */
  public String headline(Incident incident) {
    String from = incident.oldPrimary() == null ? "no primary" : incident.oldPrimary();
    String of = " of cluster " + incident.cluster() + ": " + from;
    if (incident.newPrimary() != null) {
      return constant(incident.kind()) + of + " → " + incident.newPrimary();
    }
    return switch (incident.kind()) {
      case SWITCHOVER, DRILL -> constant(incident.kind()) + of + " stays the primary";
      case STALL -> "Stall" + of + " did not get writes through";
      case FAILOVER -> {
        if (incident.state() == Incident.State.RECOVERED) {
          yield "False alarm" + of + " was suspected, and nothing was changed";
        }
        yield isLost(incident)
            ? "Outage" + of + " is lost, and nobody has taken over"
            : "Suspicion" + of + " cannot be used by the observer, and nothing is proved";
      }
    };
  }

  /** Before that it may merely be full, or out of one observer's reach. */
  private static boolean isLost(Incident incident) {
    return incident.phases().stream()
        .map(Incident.Phase::phase)
        .anyMatch(phase -> phase == IncidentPhase.CONFIRMED || phase == IncidentPhase.BLOCKED);
  }

  /** From one moment to another: 3 min 20 s. */
  public String lasting(@Nullable Instant from, @Nullable Instant to) {
    if (from == null || to == null) {
      return NONE;
    }
    return Amounts.time(Duration.between(from, to));
  }

  public String list(List<String> names) {
    return names.isEmpty() ? NONE : String.join(", ", names);
  }

  /** STREAMING_AGAIN as "Streaming again". */
  public String constant(@Nullable Object constant) {
    String text = String.valueOf(constant).toLowerCase(Locale.ROOT).replace('_', ' ');
    return constant == null || text.isEmpty()
        ? NONE
        : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }
}
