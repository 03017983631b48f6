package org.failoverdashboard.history.domain.events;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.util.Map;

/** Converts event payloads to and from JSON. */
public final class PayloadJson {
  private static final TypeReference<Map<String, Object>> OBJECT = new TypeReference<>() {};

  /** What PostgreSQL's jsonb makes of U+0000: it refuses it. */
  private static final String ESCAPED_NUL = "\\u0000";

  static final ObjectMapper PLAIN_MAPPER =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .build();

  /**
   * One text for all texts that mean the same: names sorted, numbers exact and plain. What jsonb
   * gives back differs from what it was given in order, spaces and 1e3 for 1000, not in this text.
   */
  private static final ObjectMapper CANONICAL_MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
          .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
          .build();

  private PayloadJson() {}

  /**
   * @throws IllegalArgumentException when a value is no string, number, boolean, list or map
   */
  public static String write(Map<String, Object> payload) {
    try {
      return PLAIN_MAPPER.writeValueAsString(payload).replace(ESCAPED_NUL, "\\ufffd");
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "The payload is not valid JSON: " + e.getOriginalMessage(), e);
    }
  }

  public static Map<String, Object> read(String payload) {
    try {
      Map<String, Object> parsedPayload = PLAIN_MAPPER.readValue(payload, OBJECT);
      parsedPayload.values().removeIf(value -> value == null);
      return parsedPayload;
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "The payload is not valid JSON: " + e.getOriginalMessage(), e);
    }
  }

  public static JsonNode canonicalTree(String payload) {
    try {
      return CANONICAL_MAPPER.readTree(payload);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(
          "The payload is not valid JSON: " + e.getOriginalMessage(), e);
    }
  }

  public static String canonical(JsonNode tree) {
    try {
      return CANONICAL_MAPPER.writeValueAsString(tree);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("Cannot serialize the JSON tree", e);
    }
  }
}
