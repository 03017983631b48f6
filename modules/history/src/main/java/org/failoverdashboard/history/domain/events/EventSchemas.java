package org.failoverdashboard.history.domain.events;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.failoverdashboard.history.domain.playback.ViewEvents;

/**
 * Tracks the payload version of each event type and converts older payloads to the current version.
 *
 * <p>Stored events are immutable. To change a payload, add an upcaster here and a sample of the new
 * version to the tests.
 */
public final class EventSchemas {
  public static final EventSchemas CURRENT =
      new EventSchemas(
          List.of(
              new Upcaster(ViewEvents.TYPE, 1, EventSchemas::addEmptyTags),
              // The second version names the node; who it was before, only the sentence says.
              new Upcaster("cluster.primary_adopted", 1, UnaryOperator.identity()),
              // The second version lists what was closed beyond the fence, and what is still open.
              new Upcaster("cluster.stray_primary_fenced", 1, UnaryOperator.identity()),
              // The second version names the region that the primary was in.
              new Upcaster("incident.suspected", 1, UnaryOperator.identity()),
              new Upcaster("incident.suspected", 2, EventSchemas::addEvacuation),
              new Upcaster("incident.confirmed", 1, EventSchemas::addCause),
              new Upcaster("incident.blocked", 1, EventSchemas::addCause)));

  private static final int FIRST_VERSION = 1;

  /** The evidence of first versions, by failure kind. It must not follow later wording. */
  private static final Map<String, String> FAILURE_EVIDENCE =
      Map.of(
          "REFUSED", "refuses connections(?! but)",
          "BLOCKED", "refuses connections but",
          "RESET", "closes every connection",
          "TIMED_OUT", "is not responding",
          "UNROUTABLE", "has no network route",
          "UNRESOLVED", "has a host name that does not resolve");

  /**
   * One change of a payload's shape.
   *
   * @param from the version it makes the next one of
   * @param change gets the payload as it was and the event's reason, and returns another payload
   */
  public record Upcaster(
      String type, int from, BiFunction<Map<String, Object>, String, Map<String, Object>> change) {
    public Upcaster(String type, int from, UnaryOperator<Map<String, Object>> change) {
      this(type, from, (payload, _) -> change.apply(payload));
    }
  }

  private final Map<String, List<Upcaster>> upcasters;

  /**
   * @param upcasters those of a type in the order of its versions
   * @throws IllegalArgumentException when those of a type leave out a version
   */
  public EventSchemas(List<Upcaster> upcasters) {
    Map<String, List<Upcaster>> byType = new HashMap<>();
    for (Upcaster upcaster : upcasters) {
      List<Upcaster> before = byType.computeIfAbsent(upcaster.type(), _ -> new ArrayList<>());
      if (upcaster.from() != FIRST_VERSION + before.size()) {
        throw new IllegalArgumentException(
            "The upcaster of %s from version %d is out of sequence"
                .formatted(upcaster.type(), upcaster.from()));
      }
      before.add(upcaster);
    }
    this.upcasters = Map.copyOf(byType);
  }

  /** In which version an event of the type is written now. */
  public int current(String type) {
    return FIRST_VERSION + upcasters.getOrDefault(type, List.of()).size();
  }

  /**
   * Converts a payload to the current version. Payloads from newer releases are unchanged.
   *
   * @param version the stored version
   */
  public Map<String, Object> upcast(
      String type, int version, String reason, Map<String, Object> payload) {
    Map<String, Object> upcastPayload = payload;
    for (Upcaster upcaster : upcasters.getOrDefault(type, List.of())) {
      if (upcaster.from() >= version) {
        upcastPayload = upcaster.change().apply(upcastPayload, reason);
      }
    }
    return upcastPayload;
  }

  /** First versions state the cause of a failure only as text. */
  private static Map<String, Object> addCause(Map<String, Object> payload, String reason) {
    Map<String, Object> converted = new HashMap<>(payload);
    converted.put("shut_down", reason.contains("the primary was shut down normally"));
    if (payload.get("evidence") instanceof String evidence) {
      converted.put("automatic", reason.startsWith(evidence));
      FAILURE_EVIDENCE.forEach((kind, pattern) -> {
        if (evidence.matches("(?s)\\S+ " + pattern + ".*")) {
          converted.put("failure", kind);
        }
      });
    }
    return converted;
  }

  /** Earlier versions recommend an evacuation only in the text of a degradation's action. */
  private static Map<String, Object> addEvacuation(Map<String, Object> payload) {
    Map<String, Object> converted = new HashMap<>(payload);
    if (payload.get("action") instanceof String action) {
      converted.put("evacuate", action.startsWith("Evacuate"));
    }
    return converted;
  }

  /** Views of clusters from before these had tags. */
  private static Map<String, Object> addEmptyTags(Map<String, Object> payload) {
    Map<String, Object> taggedPayload = new HashMap<>(payload);
    taggedPayload.put("tags", List.of());
    return taggedPayload;
  }
}
