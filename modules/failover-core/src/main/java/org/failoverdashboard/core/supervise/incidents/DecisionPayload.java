package org.failoverdashboard.core.supervise.incidents;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionCandidate;

/** Converts a decision, with its votes, vetoes and candidates, to an event payload. */
public final class DecisionPayload {
  private DecisionPayload() {}

  public static Map<String, Object> of(Decision decision) {
    Map<String, Object> payload = new HashMap<>();
    payload.put("rule", decision.rule());
    payload.put(
        "votes",
        decision.votes().stream()
            .map(vote -> Map.of("observer", vote.instance(), "diagnosis", vote.diagnosis().name()))
            .toList());
    payload.put("vetoes", decision.vetoes().stream().map(DecisionPayload::vetoPayload).toList());
    payload.put("lifted", decision.overridden().stream().map(GuardVeto::guard).toList());
    payload.put(
        "candidates",
        decision.candidates().stream().map(DecisionPayload::candidatePayload).toList());
    Optional.ofNullable(decision.expectedOutageMs())
        .ifPresent(millis -> payload.put("expected_outage_ms", millis));
    DataLoss loss = decision.loss();
    if (loss != null) {
      payload.put("loss_bytes", loss.bytes());
      payload.put("loss", loss.describe());
    }
    return payload;
  }

  private static Map<String, Object> vetoPayload(GuardVeto veto) {
    return Map.of("guard", veto.guard(), "reason", veto.reason(), "override", veto.override());
  }

  private static Map<String, Object> candidatePayload(PromotionCandidate candidate) {
    Map<String, Object> payload = new HashMap<>();
    payload.put("node", candidate.node().name());
    payload.put("position", candidate.position().toString());
    payload.put("timeline", candidate.timeline());
    payload.put("synchronous", candidate.synchronous());
    payload.put("eligible", candidate.eligible());
    String blockedBy = candidate.blockedBy();
    if (blockedBy != null) {
      payload.put("blocked_by", blockedBy);
    }
    String replayBlocker = candidate.heldUpBy();
    if (replayBlocker != null) {
      payload.put("held_up_by", replayBlocker);
    }
    return payload;
  }
}
