package org.failoverdashboard.monitoring.api.observations;

/** The result of probing a node: its state or a failure. */
public sealed interface ProbeResult {

  /** The server answered. */
  record Answered(ServerState state) implements ProbeResult {}

  /**
   * The probe failed.
   *
   * @param detail the error message for users; contains no secrets
   */
  record Failed(FailureKind kind, String detail) implements ProbeResult {}
}
