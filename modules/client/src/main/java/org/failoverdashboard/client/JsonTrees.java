package org.failoverdashboard.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;

/**
 * Builds JSON trees without an {@code ObjectMapper}, which takes longer to load than a command
 * takes to run.
 */
public final class JsonTrees {
  private static final JsonFactory JSON_FACTORY = new JsonFactory();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private JsonTrees() {}

  public static ObjectNode object() {
    return NODES.objectNode();
  }

  /** Returns the first element of an array that has this {@code name}. */
  public static Optional<JsonNode> findByName(JsonNode array, String name) {
    return array.valueStream().filter(it -> it.path("name").asText().equals(name)).findFirst();
  }

  /** Returns a missing node if the text is not a JSON object or array. */
  static JsonNode parse(String text) {
    try (JsonParser parser = JSON_FACTORY.createParser(text)) {
      JsonToken first = parser.nextToken();
      return first != null && first.isStructStart() ? readNode(parser) : NODES.missingNode();
    } catch (IOException e) {
      return NODES.missingNode();
    }
  }

  private static JsonNode readNode(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = object();
        while (parser.nextValue() != JsonToken.END_OBJECT) {
          object.set(parser.currentName(), readNode(parser));
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(readNode(parser));
        }
        yield array;
      }
      case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      case VALUE_NULL -> NODES.nullNode();
      default -> NODES.textNode(parser.getText());
    };
  }
}
