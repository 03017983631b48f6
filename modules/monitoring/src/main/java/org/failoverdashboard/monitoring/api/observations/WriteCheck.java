package org.failoverdashboard.monitoring.api.observations;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import org.failoverdashboard.regions.api.policy.Policy;

/**
 * The result of the latest test write on a primary.
 *
 * @param recordedNanos when the result was recorded, on this instance's monotonic clock
 */
public record WriteCheck(@JsonProperty("toldNanos") long recordedNanos, Result result) {

  /** The outcome of a test write. */
  public sealed interface Result {}

  /**
   * The write was committed normally.
   *
   * @param took the response time
   */
  public record Accepted(Duration took) implements Result {}

  /** The write was flushed locally, but the synchronous standbys did not confirm it. */
  public record Unconfirmed() implements Result {}

  /**
   * The write did not finish within the policy's limit.
   *
   * @param doing its wait event, such as {@code IO/WALSync}
   */
  public record Stuck(String doing) implements Result {}

  /**
   * The server rejected the write.
   *
   * @param message the server's error message
   */
  public record Refused(String sqlState, String message) implements Result {}

  /**
   * The write was committed, but the data disk is full.
   *
   * @param message the operating system's error message
   */
  public record NoRoom(String message) implements Result {}

  /**
   * The write was attempted on a fenced server, overriding the read-only default.
   *
   * @param held whether the fence kept it from being acknowledged
   * @param writers the clients recently found writing there; empty if none
   */
  public record Fenced(boolean held, String writers) implements Result {}

  /** Whether a newer result is overdue. */
  public boolean isExpired(Policy policy, long nowNanos) {
    if (policy.writeProbeInterval().isZero()) {
      return true;
    }
    Duration maxCheckAge = policy.writeProbeInterval().plus(policy.writeStallLimit());
    return nowNanos - recordedNanos > 2 * maxCheckAge.toNanos();
  }
}
