package org.failoverdashboard.web.playback;

import com.fasterxml.jackson.annotation.JsonProperty;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.playback.DecisionReplay;
import org.failoverdashboard.history.api.playback.DecisionReplayService;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.failoverdashboard.regions.domain.PolicyValidator;
import org.failoverdashboard.web.operations.DecisionItem;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST resource that replays recorded decisions under a different policy. */
@Path("clusters/{name}/redecide")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "History")
@ApplicationScoped
public class DecisionReplayResource {
  /**
   * The request body of a replay.
   *
   * @param from ISO-8601, required
   * @param to ISO-8601, required
   * @param policy the values to change in the policy of that time
   */
  public record RedecideForm(
      @Nullable String from, @Nullable String to, @Nullable PolicyForm policy) {}

  private static final Duration MAX_RANGE = Duration.ofDays(31);

  @Inject private DecisionReplayService replayService;
  @Inject private Inventory inventory;
  @Inject private Time time;

  @POST
  @Operation(
      summary = "Replay recorded decisions under a different policy",
      description =
          "Changes nothing. Replays the snapshots that the leader instance recorded"
              + " during primary problems: one per change of decision, and up to one per"
              + " second in between. Once only one policy would have acted, the rest of that"
              + " incident is skipped. Probe timing and other instances' votes stay as"
              + " recorded. Limited to 31 days.")
  @APIResponse(
      responseCode = "200",
      description = "The original and the replayed decision at each change")
  public RedecisionItem redecide(@PathParam("name") String name, @Nullable RedecideForm form) {
    RedecideForm replayForm = RequestBodies.require(form, "from, to and policy");
    Cluster cluster =
        inventory
            .cluster(name)
            .orElseThrow(() -> new NotFoundException("There is no cluster called " + name + "."));
    PolicyForm policy = replayForm.policy();
    if (policy == null || policy.equals(PolicyForm.EMPTY)) {
      throw new InvalidInputException("policy", "is empty; name at least one value to change");
    }
    // Validate the policy even if there is nothing to replay.
    PolicyValidator.apply(policy, cluster.policy());
    PastTimeRange pastTimeRange =
        PastTimeRange.parse(replayForm.from(), replayForm.to(), MAX_RANGE, time.now());
    DecisionReplay decisionReplay =
        replayService.redecide(
            name,
            pastTimeRange.from(),
            pastTimeRange.to(),
            pastPolicy -> PolicyValidator.apply(policy, pastPolicy));
    return RedecisionItem.of(name, decisionReplay);
  }

  /**
   * The REST representation of a {@link DecisionReplay}.
   *
   * @param differs whether any step differs
   */
  record RedecisionItem(
      String cluster,
      Instant from,
      Instant to,
      int considered,
      int beyond,
      int unreadable,
      boolean complete,
      boolean differs,
      List<Step> steps) {

    /** What the observations of a moment mean. */
    record Seen(Diagnosis.Kind kind, String evidence) {
      static Seen of(Diagnosis diagnosis) {
        return new Seen(diagnosis.kind(), diagnosis.evidence());
      }
    }

    /** A moment, decided about twice. */
    record Step(
        Instant at,
        @JsonProperty("observer") String instance,
        String recordedRule,
        Seen seen,
        DecisionItem decided,
        Seen otherwiseSeen,
        DecisionItem otherwise,
        boolean differs) {
      static Step of(DecisionReplay.Step step) {
        return new Step(
            step.at(),
            step.instance(),
            step.recordedRule(),
            Seen.of(step.seen()),
            DecisionItem.of(step.decided()),
            Seen.of(step.otherwiseSeen()),
            DecisionItem.of(step.otherwise()),
            step.differs());
      }
    }

    static RedecisionItem of(String cluster, DecisionReplay decisionReplay) {
      return new RedecisionItem(
          cluster,
          decisionReplay.from(),
          decisionReplay.to(),
          decisionReplay.considered(),
          decisionReplay.beyond(),
          decisionReplay.unreadable(),
          decisionReplay.complete(),
          decisionReplay.steps().stream().anyMatch(DecisionReplay.Step::differs),
          decisionReplay.steps().stream().map(Step::of).toList());
    }
  }
}
