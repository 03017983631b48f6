package org.failoverdashboard.web.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DomainEventLoggerTest {
  private static final UUID ID = new UUID(1, 2);

  private static DomainEvent event(
      String stream, @Nullable UUID incident, Map<String, Object> payload) {
    Instant noon = Instant.parse("2026-05-04T12:00:00Z");
    Actor actor = Actor.instance("here");
    return new DomainEvent(ID, stream, "node.state_changed", noon, actor, incident, "why", payload);
  }

  @Test
  void logLineIdentifiesTheEventAndItsSubject() {
    UUID incident = new UUID(3, 4);

    assertThat(
            DomainEventLogger.fields(event("cluster:orders", incident, Map.of("node", "orders-1"))))
        .containsOnly(
            Map.entry("event", ID.toString()),
            Map.entry("incident", incident.toString()),
            Map.entry("cluster", "orders"),
            Map.entry("node", "orders-1"));
    assertThat(DomainEventLogger.fields(event("system", null, Map.of("node", 7))))
        .containsOnly(Map.entry("event", ID.toString()));
  }

  @Test
  void reasonCannotInjectLogLines() {
    String forgedReason = "new kernel\r\n[12:00] I access.person.deleted: admin\nand\u2028more";

    assertThat(DomainEventLogger.escapeLineBreaks(forgedReason))
        .isEqualTo("new kernel\\n[12:00] I access.person.deleted: admin\\nand\\nmore");
  }
}
