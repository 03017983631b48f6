package org.failoverdashboard.history.domain.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.domain.events.HashChain.Break;
import org.failoverdashboard.history.domain.events.HashChain.Link;
import org.junit.jupiter.api.Test;

class HashChainTest {
  private final TestEvents events = new TestEvents();
  private final Map<String, Link> lastLinks = new HashMap<>();
  private final List<StoredEvent> stored = new ArrayList<>();

  @Test
  void unmodifiedEventStreamsPassVerification() {
    store("cluster:orders", Map.of("node", "a"));
    store("cluster:catalog", Map.of("node", "b"));
    store("cluster:orders", Map.of("node", "c"));

    assertThat(HashChains.firstBreak(stored)).isEmpty();
  }

  @Test
  void detectsModifiedEvent() {
    store("system", Map.of("bytes", 1));
    store("system", Map.of("bytes", 2));
    store("system", Map.of("bytes", 3));
    StoredEvent tamperedEvent = stored.get(1);
    stored.set(1, withPayload(tamperedEvent, "{\"bytes\":0}"));

    assertThat(HashChains.firstBreak(stored))
        .get()
        .extracting(Break::event)
        .isEqualTo(stored.get(1));
  }

  @Test
  void detectsMissingEventAtItsSuccessor() {
    store("system", Map.of());
    store("system", Map.of());
    store("system", Map.of());
    StoredEvent next = stored.get(2);
    stored.remove(1);

    Break chainBreak = HashChains.firstBreak(stored).orElseThrow();
    assertThat(chainBreak.event()).isEqualTo(next);
    assertThat(chainBreak.reason()).contains("version 3, but 2 was expected");
  }

  @Test
  void jsonFormattingDoesNotAffectHash() {
    store("system", Map.of("a", 1000.0, "b", List.of(0.10, 1e-7), "c", Map.of("y", 1, "x", 2)));
    StoredEvent event = stored.getFirst();
    String jsonbFormatted =
        "{\"b\": [0.1, 0.00000010], \"c\": {\"x\": 2, \"y\": 1}, \"a\": 1000.0}";
    stored.set(0, withPayload(event, jsonbFormatted));

    assertThat(HashChains.firstBreak(stored)).isEmpty();
  }

  private void store(String stream, Map<String, Object> payload) {
    EventContent content = EventContent.of(events.event(stream, "test.happened", payload));
    Link link = lastLinks.getOrDefault(stream, HashChain.START).next(content);
    lastLinks.put(stream, link);
    stored.add(new StoredEvent(stored.size() + 1, link.version(), content, link.hash()));
  }

  private static StoredEvent withPayload(StoredEvent event, String payload) {
    EventContent original = event.content();
    EventContent modified = with(original, EventContent::payload, payload);
    return new StoredEvent(event.position(), event.version(), modified, event.hash());
  }
}
