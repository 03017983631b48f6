package org.failoverdashboard.web.rest;

import java.util.Map;
import java.util.Properties;
import org.eclipse.microprofile.openapi.models.media.Schema;

/**
 * Adds the texts of {@code schema-descriptions.properties} to the OpenAPI schemas. Annotations
 * would make the domain modules depend on OpenAPI, and cannot distinguish the uses of a generic
 * type.
 */
record SchemaDescriptions(Properties texts) {

  void apply(String publishedName, Schema schema) {
    if (texts.containsKey(publishedName)) {
      String[] parts = texts.getProperty(publishedName).split(" \\| ", 2);
      schema.title(parts[0]).description(parts.length > 1 ? parts[1] : schema.getDescription());
    }
    Map<String, Schema> properties = schema.getProperties();
    if (properties != null) {
      properties.forEach((name, property) ->
          property.setDescription(
              texts.getProperty(publishedName + "." + name, property.getDescription())));
    }
  }
}
