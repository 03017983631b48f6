package org.failoverdashboard.web.rest;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.media.Schema;

/**
 * Completes the generated OpenAPI document with error responses, stable schema names and
 * descriptions. The build runs it; see {@code openapi.properties}.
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
}
