package org.failoverdashboard.core.supervise.incidents;

import java.util.HashMap;
import java.util.Map;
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
            .map(vote -> Map.of("observer", vote.observer(), "diagnosis", vote.diagnosis().name()))
            .toList());
    payload.put("vetoes", decision.vetoes().stream().map(DecisionPayload::veto).toList());
    payload.put("lifted", decision.lifted().stream().map(GuardVeto::guard).toList());
    payload.put(
        "candidates", decision.candidates().stream().map(DecisionPayload::candidate).toList());
    DataLoss loss = decision.loss();
    if (loss != null) {
      payload.put("loss_bytes", loss.bytes());
      payload.put("loss", loss.describe());
    }
    return payload;
  }

  private static Map<String, Object> veto(GuardVeto veto) {
    return Map.of("guard", veto.guard(), "reason", veto.reason(), "override", veto.override());
  }

  private static Map<String, Object> candidate(PromotionCandidate candidate) {
    Map<String, Object> told = new HashMap<>();
    told.put("node", candidate.node().name());
    told.put("position", candidate.position().toString());
    told.put("timeline", candidate.timeline());
    told.put("synchronous", candidate.synchronous());
    told.put("eligible", candidate.eligible());
    String blockedBy = candidate.blockedBy();
    if (blockedBy != null) {
      told.put("blocked_by", blockedBy);
    }
    String heldUpBy = candidate.heldUpBy();
    if (heldUpBy != null) {
      told.put("held_up_by", heldUpBy);
    }
    return told;
  }
}
