package org.failoverdashboard.monitoring.api.links;

import java.time.Duration;

/**
 * A degraded part of the network, as shown to users.
 *
 * @param cause what was measured
 * @param effect the effect on commits
 * @param action the recommended action
 * @param evacuate whether that action is to evacuate the region
 */
public record Degradation(
    FaultLocation location, String cause, String effect, String action, boolean evacuate) {
  /** A shorter suspicion or stall is a symptom of the degradation, and no incident of its own. */
  public static final Duration MAX_PAUSE = Duration.ofSeconds(10);

  /** Creates a degradation for which no evacuation is recommended. */
  public Degradation(FaultLocation location, String cause, String effect, String action) {
    this(location, cause, effect, action, false);
  }

  public String summary() {
    return cause + " " + effect + " " + action;
  }
}
