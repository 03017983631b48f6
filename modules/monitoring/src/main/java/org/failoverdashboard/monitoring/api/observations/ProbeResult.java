package org.failoverdashboard.monitoring.api.observations;

import org.jspecify.annotations.Nullable;

/** The result of probing a node: its state or a failure. */
public sealed interface ProbeResult {

  /** The server answered. */
  record Answered(ServerState state) implements ProbeResult {}

  /**
   * The probe failed.
   *
   * @param detail the error message for users; contains no secrets
   * @param shutdownNanos when an orderly shutdown was last seen in progress, on the monotonic
   *     clock; null if the outage did not begin with one
   */
  record Failed(FailureKind kind, String detail, @Nullable Long shutdownNanos)
      implements ProbeResult {
    public Failed(FailureKind kind, String detail) {
      this(kind, detail, null);
    }
  }
}
