package org.failoverdashboard.failover.domain;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a scheduled switchover starts, waits or is canceled.
 *
 * @param callOff the reason to cancel, or null
 * @param order whether to submit it now
 */
public record ScheduleDecision(@Nullable String callOff, boolean order) {
  /** A grace period, because permissions are loaded only every few seconds. */
  public static final Duration PERMISSION_GRACE = Duration.ofSeconds(10);

  private static final ScheduleDecision NOTHING = new ScheduleDecision(null, false);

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
   * @param barred why the requester lacks permission, or null
   * @param since how long the permission has been missing
   */
  public static ScheduleDecision of(
      Window window, @Nullable String obstacle, @Nullable String barred, Duration since) {
    return switch (window) {
      case AHEAD -> NOTHING;
      case OPEN -> {
        if (barred != null) {
          yield since.compareTo(PERMISSION_GRACE) < 0
              ? NOTHING
              : new ScheduleDecision(barred, false);
        }
        yield obstacle == null ? new ScheduleDecision(null, true) : NOTHING;
      }
      case OVER -> {
        String why = barred == null ? obstacle : barred;
        yield new ScheduleDecision(
            why == null
                ? "no leader instance started it within its window"
                : "its window has ended: " + why,
            false);
      }
    };
  }
}
