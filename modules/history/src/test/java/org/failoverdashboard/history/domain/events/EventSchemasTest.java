package org.failoverdashboard.history.domain.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.history.domain.events.EventSchemas.Upcaster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventSchemasTest {
  private final EventSchemas schemas =
      new EventSchemas(
          List.of(
              new Upcaster(
                  "lag.seen",
                  1,
                  oldPayload ->
                      replaceField(
                          oldPayload,
                          "lag_bytes",
                          Objects.requireNonNull(oldPayload.get("lag")),
                          "lag")),
              new Upcaster("other.seen", 1, oldPayload -> Map.of()),
              new Upcaster(
                  "lag.seen", 2, oldPayload -> replaceField(oldPayload, "unit", "bytes", ""))));

  @Test
  void upcastsFirstVersionToCurrent() {
    assertThat(schemas.current("lag.seen")).isEqualTo(3);
    assertThat(schemas.upcast("lag.seen", 1, "", Map.of("node", "a", "lag", 7)))
        .isEqualTo(Map.of("node", "a", "lag_bytes", 7, "unit", "bytes"));
  }

  @Test
  void appliesOnlyRemainingUpcasters() {
    assertThat(schemas.upcast("lag.seen", 2, "", Map.of("lag_bytes", 7)))
        .isEqualTo(Map.of("lag_bytes", 7, "unit", "bytes"));
    Map<String, Object> currentPayload = Map.of("lag_bytes", 7, "unit", "bytes");
    assertThat(schemas.upcast("lag.seen", 3, "", currentPayload)).isSameAs(currentPayload);
    assertThat(schemas.upcast("lag.seen", 9, "", currentPayload)).isSameAs(currentPayload);
  }

  @Test
  void typeWithoutUpcastersStaysAtFirstVersion() {
    Map<String, Object> payload = Map.of("a", 1);
    assertThat(schemas.current("nothing.changed")).isEqualTo(1);
    assertThat(schemas.upcast("nothing.changed", 1, "", payload)).isSameAs(payload);
  }

  @Test
  void rejectsGapInUpcasterVersions() {
    assertThatThrownBy(
            () -> new EventSchemas(List.of(new Upcaster("lag.seen", 2, oldPayload -> oldPayload))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("lag.seen from version 2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a refuses connections; confirmed by b         | %s; b is the candidate                 | REFUSED    | false | true
          a refuses connections                         | %s; the primary was shut down normally | REFUSED    | true  | true
          a refuses connections but was not seen to stop | %s                                    | BLOCKED    | false | true
          a is not responding (for 3 s)                 | requested by ann: test; %s             | TIMED_OUT  | false | false
          a has no network route                        | emergency failover %s                  | UNROUTABLE | false | false
          commits wait, because b is not responding     | %s                                     |            | false | true
          """)
  void convertsTheTextOfAnOldConfirmationToItsCause(
      String evidence,
      String reason,
      @Nullable String failure,
      boolean shutDown,
      boolean automatic) {
    Map<String, Object> payload =
        EventSchemas.CURRENT.upcast(
            "incident.confirmed", 1, reason.formatted(evidence), Map.of("evidence", evidence));

    assertThat(payload.get("failure")).isEqualTo(failure);
    assertThat(payload).containsEntry("shut_down", shutDown).containsEntry("automatic", automatic);
  }

  @ParameterizedTest
  @CsvSource({"Evacuate eu., true", "An evacuation would not make commits faster., false"})
  void convertsTheActionOfAnOldDegradation(String action, boolean evacuate) {
    assertThat(EventSchemas.CURRENT.upcast("incident.suspected", 2, "", Map.of("action", action)))
        .containsEntry("evacuate", evacuate);
  }

  private static Map<String, Object> replaceField(
      Map<String, Object> oldPayload, String name, Object value, String removedField) {
    Map<String, Object> newPayload = new HashMap<>(oldPayload);
    newPayload.remove(removedField);
    newPayload.put(name, value);
    return newPayload;
  }
}
