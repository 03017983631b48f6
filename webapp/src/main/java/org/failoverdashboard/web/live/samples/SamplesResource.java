package org.failoverdashboard.web.live.samples;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.web.live.samples.SampleRing.Samples;
import org.failoverdashboard.web.rest.TimestampParser;
import org.jspecify.annotations.Nullable;

/** REST resource for the recent samples that initialize live charts. */
@Path("clusters/{name}/samples")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Live state")
@ApplicationScoped
public class SamplesResource {
  @Inject private RecentSamples recent;

  @GET
  @Operation(
      summary = "Get per-second node samples for the last ten minutes",
      description =
          "Samples are kept in the responding instance's memory and start when it starts.")
  @APIResponse(responseCode = "200", description = "Time series, oldest first")
  public Samples samples(
      @PathParam("name") String name,
      @Parameter(description = "Only after this moment: ISO-8601 in UTC") @QueryParam("since")
          @Nullable String since) {
    return recent
        .samplesSince(name, since == null ? Instant.EPOCH : TimestampParser.read("since", since))
        .orElseThrow(() -> new NotFoundException("There is no cluster called " + name + "."));
  }
}
