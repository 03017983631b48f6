package org.failoverdashboard.simulation.control;

/**
 * Thrown when a simulated control database request fails or times out. The request may still have
 * taken effect.
 */
public final class SimulatedDatabaseException extends Exception {
  private static final long serialVersionUID = 1;

  private final String reason;

  SimulatedDatabaseException(String reason) {
    super(reason, null, false, false);
    this.reason = reason;
  }

  public String reason() {
    return reason;
  }
}
