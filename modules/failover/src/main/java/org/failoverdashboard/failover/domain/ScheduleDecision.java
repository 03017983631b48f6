package org.failoverdashboard.failover.domain;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a scheduled switchover starts, waits or is canceled.
 *
 * @param callOff the reason to cancel, or null
 * @param submit whether to submit it now
 */
public record ScheduleDecision(@Nullable String callOff, boolean submit) {
  /** A grace period, because permissions are loaded only every few seconds. */
  public static final Duration PERMISSION_GRACE = Duration.ofSeconds(10);

  private static final ScheduleDecision NO_ACTION = new ScheduleDecision(null, false);

  /** Where its window stands. */
  public enum Window {
    AHEAD,
    OPEN,
    OVER
  }

  /**
   * Waits for an obstacle to clear until the window ends, but not for a lost permission.
   *
   * @param obstacle what blocks the switchover, or null
   * @param denialReason why the requester lacks permission, or null
   * @param elapsed how long the permission has been missing
   */
  public static ScheduleDecision of(
      Window window, @Nullable String obstacle, @Nullable String denialReason, Duration elapsed) {
    return switch (window) {
      case AHEAD -> NO_ACTION;
      case OPEN -> {
        if (denialReason != null) {
          yield elapsed.compareTo(PERMISSION_GRACE) < 0
              ? NO_ACTION
              : new ScheduleDecision(denialReason, false);
        }
        yield obstacle == null ? new ScheduleDecision(null, true) : NO_ACTION;
      }
      case OVER -> {
        String reason = denialReason == null ? obstacle : denialReason;
        yield new ScheduleDecision(
            reason == null
                ? "no leader instance started it within its window"
                : "its window has ended: " + reason,
            false);
      }
    };
  }
}
