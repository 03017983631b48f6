package org.failoverdashboard.deployment;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Objects;

/** Validates manifests against the Kubernetes API types. */
final class Manifests {
  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
  private static final String PROMETHEUS_API_VERSION = "monitoring.coreos.com/v1";

  /**
   * These types accept unknown properties through an any-setter, so the mapper ignores that
   * annotation.
   */
  private static final ObjectMapper STRICT_MAPPER =
      new ObjectMapper()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .setAnnotationIntrospector(
              new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(Annotated annotated) {
                  return false;
                }
              });

  private Manifests() {}

  static List<JsonNode> parse(String yaml) throws IOException {
    try (var documents = YAML.readerFor(JsonNode.class).<JsonNode>readValues(yaml)) {
      return documents.readAll().stream().filter(JsonNode::isObject).toList();
    }
  }

  static JsonNode find(List<JsonNode> manifests, String kind) {
    return manifests.stream()
        .filter(manifest -> manifest.path("kind").asText().equals(kind))
        .findFirst()
        .orElseThrow(() -> new AssertionError("There is no " + kind));
  }

  /**
   * @throws AssertionError when a field is unknown, missing or of another type
   */
  static void check(JsonNode manifest) {
    String kind = manifest.path("kind").asText();
    try {
      if (manifest.path("apiVersion").asText().equals(PROMETHEUS_API_VERSION)) {
        STRICT_MAPPER.treeToValue(
            manifest, Class.forName("io.fabric8.openshift.api.model.monitoring.v1." + kind));
        return;
      }
      Class<?> type = Class.forName("io.kubernetes.client.openapi.models.V1" + kind);
      String json = manifest.toString();
      type.getMethod("validateJsonElement", JsonElement.class)
          .invoke(null, JsonParser.parseString(json));
      type.getMethod("fromJson", String.class).invoke(null, json);
    } catch (InvocationTargetException e) {
      throw new AssertionError(kind + ": " + Objects.requireNonNull(e.getCause()).getMessage(), e);
    } catch (ReflectiveOperationException | IOException e) {
      throw new AssertionError(kind + ": " + e.getMessage(), e);
    }
  }
}
