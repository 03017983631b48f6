package org.failoverdashboard.monitoring.domain;

import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.domain.NodeException.Exit;

/**
 * Remembers whether a server's processes were seen to end since it last served a session.
 *
 * <p>A firewall's REJECT rule refuses connections exactly as a host without a postmaster does. But
 * a firewall does not send a PostgreSQL error, and it does not close a session in an orderly way. A
 * refusal therefore proves that the server is down only after one of those.
 */
public final class ExitEvidence {
  private Exit exit = Exit.NOT_SEEN;
  private long exitObservedNanos;

  /**
   * Whether the port was closed after the exit, so that later errors come from a new postmaster.
   */
  private boolean portClosed;

  /** Records how an established session ended. */
  synchronized void recordSessionEnd(Exit exitKind, long atNanos) {
    if (exitKind != Exit.NOT_SEEN) {
      exit = exit == Exit.SHUTDOWN ? exit : exitKind;
      exitObservedNanos = atNanos;
    }
  }

  /** Discards the evidence if the server served a request that was sent after it. */
  synchronized void recordResponse(long sentNanos) {
    if (sentNanos - exitObservedNanos >= 0) {
      exit = Exit.NOT_SEEN;
    }
    portClosed = false;
  }

  /** Records a failed probe, and returns the failure as the evidence supports it. */
  synchronized ProbeResult.Failed classify(FailureKind kind, String detail, long atNanos) {
    switch (kind) {
      case REFUSED, RESET -> {
        if (exit == Exit.NOT_SEEN) {
          return new ProbeResult.Failed(FailureKind.BLOCKED, FailureKind.BLOCKED.description());
        }
        portClosed = true;
      }
      case SHUTTING_DOWN, STARTING_OR_STOPPING -> {
        if (exit != Exit.CRASH && !portClosed) {
          recordSessionEnd(Exit.SHUTDOWN, atNanos);
        }
      }
      case AUTHENTICATION, TOO_MANY_CONNECTIONS -> recordResponse(atNanos);
      default -> {}
    }
    return new ProbeResult.Failed(
        kind, detail, exit == Exit.SHUTDOWN ? Long.valueOf(exitObservedNanos) : null);
  }
}
