package org.failoverdashboard.web.operations;

import com.fasterxml.jackson.annotation.JsonProperty;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.CircuitBreakerState;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for the mass-failover circuit breaker. */
@Path("circuit-breaker")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class CircuitBreakerResource {
  /**
   * The state of the circuit breaker.
   *
   * @param on whether it blocks automatic failovers
   * @param instance the responding instance; each has its own breaker
   * @param leads whether that is the leader instance
   * @param failing how many clusters failed together; null unless tripped
   * @param monitored how many are monitored; null unless tripped
   * @param lastingMs the time since it tripped; null unless tripped
   * @param reason a description
   * @param previewDigest the precondition of a release
   */
  public record CircuitBreakerItem(
      boolean on,
      @JsonProperty("observer") String instance,
      boolean leads,
      @Nullable Integer failing,
      @JsonProperty("watched") @Nullable Integer monitored,
      @Nullable Long lastingMs,
      String reason,
      String previewDigest) {

    static CircuitBreakerItem from(CircuitBreakerState state, String previewDigest) {
      MassFailure massFailure = state.massFailure();
      return massFailure == null
          ? new CircuitBreakerItem(
              false,
              state.instance(),
              state.leads(),
              null,
              null,
              null,
              "the circuit breaker has not tripped",
              previewDigest)
          : new CircuitBreakerItem(
              true,
              state.instance(),
              state.leads(),
              massFailure.failing(),
              massFailure.monitored(),
              massFailure.lasting().toMillis(),
              massFailure.describe()
                  + ": automatic failover is blocked until the circuit breaker is released",
              previewDigest);
    }
  }

  @Inject private CircuitBreakerService circuitBreaker;
  @Inject private Caller caller;

  @GET
  @Operation(
      summary = "Get the state of the mass-failover circuit breaker",
      description =
          "It trips when a third of all clusters, and at least three, fail together and"
              + " no region or failure domain outage explains it. It resets when such an"
              + " outage does, or after all clusters have been healthy for a while. Each"
              + " instance has its own state.")
  @APIResponse(responseCode = "200", description = "The state and the number of failing clusters")
  public CircuitBreakerItem state() {
    return CircuitBreakerItem.from(circuitBreaker.state(), circuitBreaker.previewDigest());
  }

  @POST
  @Path("release")
  @Operation(
      summary = "Release the circuit breaker for the clusters that are failing now",
      description =
          "Takes effect on this instance at once, and on the others in about a second."
              + " Later failures can trip it again.")
  @APIResponse(responseCode = "200", description = "The released circuit breaker")
  @APIResponse(responseCode = "409", ref = "Problem")
  public CircuitBreakerItem release(
      @BeanParam PreviewQuery precondition, @Nullable ReasonForm form) {
    PreviewDigest.require(
        precondition.digest, circuitBreaker.previewDigest(), "The set of failing clusters");
    return CircuitBreakerItem.from(
        circuitBreaker.release(caller.actor(), ReasonForm.given(form)),
        circuitBreaker.previewDigest());
  }
}
