package org.failoverdashboard.web.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/** Makes documents that more or less follow a schema (OpenAPI 3.1), and breaks some of them. */
final class Documents {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int MAX_DEPTH = 6;
  private static final int EXCESSIVE_DEPTH = 2_000;

  private final JsonNode openApi;
  private final Chance chance;
  private final Values values;

  Documents(JsonNode openApi, Chance chance, Values values) {
    this.openApi = openApi;
    this.chance = chance;
    this.values = values;
  }

  /** As it is sent; not always JSON. */
  String generate(JsonNode schema) {
    String text = randomNode("", schema, 0).toString();
    return switch (chance.nextInt(24)) {
      case 0 -> text.substring(0, chance.nextInt(text.length() + 1));
      case 1 -> text + text;
      case 2 -> "[".repeat(EXCESSIVE_DEPTH);
      case 3 -> "{\"a\":".repeat(EXCESSIVE_DEPTH);
      case 4 -> values.text("");
      case 5 -> text.replace(':', ',');
      case 6 -> "";
      default -> text;
    };
  }

  private JsonNode randomNode(String name, JsonNode schemaOrRef, int depth) {
    JsonNode schema = resolve(schemaOrRef);
    if (depth > MAX_DEPTH || values.shouldBeInvalid(16)) {
      return wrongTypeValue(name);
    }
    return switch (type(schema)) {
      case "object" -> randomObject(schema, depth);
      case "array" -> randomArray(name, schema, depth);
      case "integer" -> JSON.numberNode(values.number());
      case "number" -> JSON.numberNode(values.number() / 1e3);
      case "boolean" -> JSON.booleanNode(chance.oneIn(2));
      default -> JSON.textNode(randomValue(name, schema));
    };
  }

  private String randomValue(String name, JsonNode schema) {
    List<String> enumValues = schema.path("enum").valueStream().map(JsonNode::asText).toList();
    return enumValues.isEmpty() || values.shouldBeInvalid(4)
        ? values.text(name)
        : chance.pick(enumValues);
  }

  private ObjectNode randomObject(JsonNode schema, int depth) {
    ObjectNode object = JSON.objectNode();
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      if (!values.shouldBeInvalid(5)) {
        object.set(
            property.getKey(), randomNode(property.getKey(), property.getValue(), depth + 1));
      }
    }
    if (values.shouldBeInvalid(12)) {
      object.set(values.text(""), wrongTypeValue(""));
    }
    return object;
  }

  private ArrayNode randomArray(String name, JsonNode schema, int depth) {
    ArrayNode array = JSON.arrayNode();
    int length = chance.nextInt(4);
    for (int i = 0; i < length; i++) {
      array.add(randomNode(name, schema.path("items"), depth + 1));
    }
    return array;
  }

  /** Of another type than what is wanted there. */
  private JsonNode wrongTypeValue(String name) {
    return switch (chance.nextInt(7)) {
      case 0 -> JSON.nullNode();
      case 1 -> JSON.numberNode(values.number());
      case 2 -> JSON.booleanNode(true);
      case 3 -> JSON.arrayNode().add(values.text(name));
      case 4 -> JSON.objectNode().put(name, values.number());
      case 5 -> JSON.numberNode(1e308);
      default -> JSON.textNode(values.text(name));
    };
  }

  private JsonNode resolve(JsonNode schema) {
    String reference = schema.path("$ref").asText();
    if (reference.isEmpty()) {
      JsonNode firstAlternative = schema.path("anyOf").path(0);
      return firstAlternative.isMissingNode() ? schema : resolve(firstAlternative);
    }
    return openApi.at(reference.substring(1));
  }

  /** OpenAPI 3.1 names several where null is allowed. */
  private static String type(JsonNode schema) {
    JsonNode type = schema.path("type");
    return type.isArray() ? type.path(0).asText() : type.asText();
  }
}
