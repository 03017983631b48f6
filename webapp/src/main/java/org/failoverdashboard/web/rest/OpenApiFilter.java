package org.failoverdashboard.web.rest;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.Paths;
import org.eclipse.microprofile.openapi.models.media.Schema;

/**
 * Completes the generated OpenAPI document with error responses, stable schema names, descriptions
 * and path aliases. The build runs it; see {@code openapi.properties}.
 */
public final class OpenApiFilter implements OASFilter {
  static final String API_ROOT = "/api/v1";

  private final Set<Schema> schemaReferences = Collections.newSetFromMap(new IdentityHashMap<>());

  @Override
  public Schema filterSchema(Schema schema) {
    if (schema.getRef() != null) {
      schemaReferences.add(schema);
    }
    return schema;
  }

  @Override
  public void filterOpenAPI(OpenAPI document) {
    document.getPaths().getPathItems().forEach(ProblemResponses::addTo);
    new SchemaNames(document, load("schema-names.properties")).apply(schemaReferences);
    var descriptions = new SchemaDescriptions(load("schema-descriptions.properties"));
    document.getComponents().getSchemas().forEach(descriptions::apply);
    addAliases(document.getPaths());
  }

  static Properties load(String resource) {
    try (InputStream resourceStream = OpenApiFilter.class.getResourceAsStream(resource)) {
      Properties properties = new Properties();
      properties.load(Objects.requireNonNull(resourceStream, resource));
      return properties;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void addAliases(Paths paths) {
    Map<String, PathItem> itemsByPath = new TreeMap<>();
    paths
        .getPathItems()
        .forEach((path, item) -> {
          String standardPath =
              API_ROOT + PathAliases.toStandard(path.substring(API_ROOT.length()));
          itemsByPath.put(standardPath, item);
          if (!standardPath.equals(path)) {
            itemsByPath.put(path, deprecatedCopy(item, standardPath));
          }
        });
    paths.setPathItems(itemsByPath);
  }

  private static PathItem deprecatedCopy(PathItem item, String standardPath) {
    PathItem copy = OASFactory.createPathItem().parameters(item.getParameters());
    item.getOperations()
        .forEach((method, operation) ->
            copy.setOperation(
                method,
                OASFactory.createOperation()
                    .deprecated(true)
                    .summary(operation.getSummary())
                    .description("Use `" + standardPath + "`, which behaves identically.")
                    .tags(operation.getTags())
                    .security(operation.getSecurity())
                    .parameters(operation.getParameters())
                    .requestBody(operation.getRequestBody())
                    .responses(operation.getResponses())));
    return copy;
  }
}
