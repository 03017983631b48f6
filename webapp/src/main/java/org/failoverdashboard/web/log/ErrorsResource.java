package org.failoverdashboard.web.log;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.web.metrics.Metrics;

/** The REST endpoint for the errors that this instance has logged since startup. */
@Path("errors")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Live state")
@Named("errors")
@ApplicationScoped
public class ErrorsResource {
  @Inject private ErrorListener listener;

  void onStartup(@Observes Startup startup, MetricRegistry registry) {
    listener.countBy(
        registry.counter(
            Metrics.metadata("failover_errors_total", "Errors logged by this instance")));
  }

  @GET
  @Operation(
      summary = "List the errors of this instance since startup, grouped by cause",
      description =
          "Returns at most 200 groups, most recent first. Each instance reports only its"
              + " own errors.")
  @APIResponse(responseCode = "200", description = "The error groups")
  public List<ErrorGroups.Group> getAll() {
    return listener.groups();
  }
}
