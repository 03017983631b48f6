package org.failoverdashboard.core.api;

/** The plan or the result of an {@link EmergencyRequest}, as text for the operator. */
public record EmergencyResponse(Outcome outcome, String text) {
  public enum Outcome {
    PLANNED,
    COMPLETED,
    INVALID,
    REFUSED,
    FAILED
  }
}
