package org.failoverdashboard.monitoring.api.links;

import java.time.Duration;

/**
 * A degraded part of the network, as shown to users.
 *
 * @param cause what was measured
 * @param effect the effect on commits
 * @param action the recommended action
 */
public record Degradation(FaultLocation location, String cause, String effect, String action) {
  /** A shorter suspicion or stall is a symptom of the degradation, and no incident of its own. */
  public static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  /** Begins the action if an evacuation is recommended. The pages test for it too. */
  public static final String EVACUATE = "Evacuate";

  public boolean recommendsEvacuation() {
    return action.startsWith(EVACUATE);
  }

  public String summary() {
    return cause + " " + effect + " " + action;
  }
}
