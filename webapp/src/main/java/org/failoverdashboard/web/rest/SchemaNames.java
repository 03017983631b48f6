package org.failoverdashboard.web.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem.HttpMethod;
import org.eclipse.microprofile.openapi.models.media.Content;
import org.eclipse.microprofile.openapi.models.media.MediaType;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.parameters.RequestBody;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.jspecify.annotations.Nullable;

/**
 * Keeps published OpenAPI schema names stable, because generated clients use them as type names.
 *
 * <p>The generator derives names from Java class names and numbers duplicates in scan order. An
 * annotation cannot fix the name of a generic type, so {@code schema-names.properties} identifies
 * each published schema by one place that uses it.
 */
final class SchemaNames {
  private final OpenAPI document;
  private final Map<String, Schema> schemas;
  private final Properties usagesByName;

  SchemaNames(OpenAPI document, Properties usagesByName) {
    this.document = document;
    this.usagesByName = usagesByName;
    schemas = new TreeMap<>(document.getComponents().getSchemas());
  }

  /** Renames the schemas of the document, and the given references to them. */
  void apply(Set<Schema> references) {
    Map<String, String> publishedNames = new HashMap<>();
    usagesByName
        .stringPropertyNames()
        .forEach(publishedName -> publishedNames.put(generatedName(publishedName), publishedName));
    Map<String, Schema> renamedSchemas = new TreeMap<>();
    schemas.forEach((generatedName, schema) -> {
      publishedNames.putIfAbsent(generatedName, unusedName(generatedName, publishedNames));
      renamedSchemas.put(publishedNames.get(generatedName), schema);
    });
    references.forEach(reference -> reference.setRef(publishedNames.get(targetName(reference))));
    document.getComponents().setSchemas(renamedSchemas);
  }

  private static String unusedName(String generatedName, Map<String, String> publishedNames) {
    String candidateName = generatedName;
    for (int suffixNumber = 1; publishedNames.containsValue(candidateName); suffixNumber++) {
      candidateName = generatedName.replaceFirst("\\d+$", "") + suffixNumber;
    }
    return candidateName;
  }

  private String generatedName(String publishedName) {
    String usage = usagesByName.getProperty(publishedName);
    if (usage == null) {
      return publishedName;
    }
    return schemasAt(usage.split(" ", -1))
        .flatMap(SchemaNames::referencedNames)
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException(
                "The published schema %s is no longer used at '%s'."
                    .formatted(publishedName, usage)));
  }

  private Stream<Schema> schemasAt(String[] usage) {
    if (usage.length == 2) {
      return Stream.ofNullable(schemas.get(generatedName(usage[0])))
          .map(parent -> parent.getProperties().get(usage[1]));
    }
    return Optional.ofNullable(document.getPaths().getPathItem(OpenApiFilter.API_ROOT + usage[1]))
        .map(item -> item.getOperations().get(HttpMethod.valueOf(usage[0])))
        .flatMap(operation -> bodyContent(operation, usage[2]))
        .stream()
        .flatMap(content -> content.getMediaTypes().values().stream())
        .map(MediaType::getSchema);
  }

  private static Optional<Content> bodyContent(Operation operation, String part) {
    return part.equals("request")
        ? Optional.ofNullable(operation.getRequestBody()).map(RequestBody::getContent)
        : Optional.ofNullable(operation.getResponses().getAPIResponse(part))
            .map(APIResponse::getContent);
  }

  /** Looks through arrays, maps and nullable wrappers. */
  private static Stream<String> referencedNames(@Nullable Schema schema) {
    if (schema == null) {
      return Stream.empty();
    }
    if (schema.getRef() != null) {
      return Stream.of(targetName(schema));
    }
    return Stream.concat(
            Stream.of(schema.getItems(), schema.getAdditionalPropertiesSchema()),
            Stream.ofNullable(schema.getAnyOf()).flatMap(List::stream))
        .flatMap(SchemaNames::referencedNames);
  }

  private static String targetName(Schema reference) {
    return reference.getRef().substring(reference.getRef().lastIndexOf('/') + 1);
  }
}
