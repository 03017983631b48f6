package org.failoverdashboard.web.json;

import com.fasterxml.jackson.jakarta.rs.json.JacksonJsonProvider;
import jakarta.annotation.Priority;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.ext.Provider;

/**
 * Makes JAX-RS use the mapper from {@link JsonMapperProducer} instead of JSON-B. Liberty creates it
 * before CDI is ready, so it cannot use constructor injection. The priority places it before
 * Jackson's own provider.
 */
@Provider
@Priority(1)
@Consumes({MediaType.APPLICATION_JSON, "application/*+json"})
@Produces({MediaType.APPLICATION_JSON, "application/*+json"})
public class JsonProvider extends JacksonJsonProvider {
  public JsonProvider() {
    super(new JsonMapperProducer().mapper());
  }
}
