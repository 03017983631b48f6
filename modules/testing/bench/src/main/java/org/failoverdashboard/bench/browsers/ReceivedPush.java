package org.failoverdashboard.bench.browsers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;

/**
 * One pushed message.
 *
 * @param atMicros when its content was committed in the instance, in µs since 1970
 * @param parts for a snapshot, the number of messages that complete it
 */
record ReceivedPush(String type, long seq, long atMicros, int parts) {
  private static final Set<String> UNNUMBERED_TYPES = Set.of("pulse", "numbers", "resumed", "part");
  private static final JsonMapper JSON = new JsonMapper();

  /** Whether it has a number of its own: what is sent without one is said again anyway. */
  boolean isNumbered() {
    return !UNNUMBERED_TYPES.contains(type);
  }

  /** The messages of one frame, in their order. */
  static List<ReceivedPush> parse(byte[] text, int from, int length) {
    try {
      JsonNode frame = JSON.readTree(text, from, length);
      return frame.isArray()
          ? frame.valueStream().map(ReceivedPush::parse).toList()
          : List.of(parse(frame));
    } catch (IOException e) {
      throw new UncheckedIOException("The pushed message is not valid JSON", e);
    }
  }

  private static ReceivedPush parse(JsonNode message) {
    return new ReceivedPush(
        message.path("type").asText(),
        message.path("seq").asLong(),
        toEpochMicros(message.path("at").asText()),
        message.path("parts").asInt());
  }

  static long toEpochMicros(String instant) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(instant));
  }
}
