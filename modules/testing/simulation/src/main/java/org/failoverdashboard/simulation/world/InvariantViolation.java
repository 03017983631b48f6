package org.failoverdashboard.simulation.world;

/** Signals that a simulation run violated an invariant. */
public final class InvariantViolation extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String invariantName;

  InvariantViolation(String invariantName, String detail) {
    super(invariantName + ": " + detail);
    this.invariantName = invariantName;
  }

  /** Its name. */
  public String invariant() {
    return invariantName;
  }
}
