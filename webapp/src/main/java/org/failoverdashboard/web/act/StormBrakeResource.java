package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.failover.api.BrakeState;
import org.failoverdashboard.failover.api.StormBrakeService;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** Many clusters failing together keep every failover back, until somebody says otherwise. */
@Path("storm-brake")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class StormBrakeResource {
  /**
   * The storm brake as REST tells it.
   *
   * @param on true while it keeps every automatic failover back
   * @param observer whose brake it is: each observer goes by what it sees itself
   * @param leads whether that observer is the one that acts
   * @param failing how many clusters failed together; null while the brake is off
   * @param watched of how many; null while the brake is off
   * @param lastingMs since the brake went on, in ms; null while it is off
   * @param reason a sentence
   */
  public record BrakeItem(
      boolean on,
      String observer,
      boolean leads,
      @Nullable Integer failing,
      @Nullable Integer watched,
      @Nullable Long lastingMs,
      String reason) {
    static BrakeItem of(BrakeState state) {
      Storm storm = state.storm();
      return storm == null
          ? new BrakeItem(
              false, state.observer(), state.leads(), null, null, null, "the storm brake is off")
          : new BrakeItem(
              true,
              state.observer(),
              state.leads(),
              storm.failing(),
              storm.watched(),
              storm.lasting().toMillis(),
              storm.sentence() + ": no failover until the storm brake is released");
    }
  }

  @Inject private StormBrakeService braking;
  @Inject private Caller caller;

  @GET
  @Operation(
      summary = "Whether the storm brake keeps failovers back",
      description =
          "It goes on when a third of the fleet, and at least three clusters, fail together and no"
              + " lost region or failure domain explains it, and off by itself when one does, or"
              + " when all have been well for a while. It is the observer's who is asked: each goes"
              + " by what it sees itself.")
  @APIResponse(responseCode = "200", description = "The brake, and how many fail together")
  public BrakeItem state() {
    return BrakeItem.of(braking.state());
  }

  @POST
  @Path("release")
  @Operation(
      summary = "Take the storm brake off: what fails now may be failed over",
      description =
          "Here at once, and at every other observer within a second or so. Clusters that fail"
              + " later may be another storm.")
  @APIResponse(responseCode = "200", description = "The brake, off")
  @APIResponse(responseCode = "409", ref = "Problem")
  public BrakeItem release(@Nullable ReasonForm form) {
    return BrakeItem.of(braking.release(caller.actor(), ReasonForm.given(form)));
  }
}
