package org.failoverdashboard.history.api.incidents;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A failover's wait for WAL replay, as of its latest report.
 *
 * @param waiting false once the failover has continued or ended
 * @param remainingMs null if the replay speed is unknown
 * @param reason the remaining WAL and time, for display
 * @param backlogBytes the largest backlog that was reported
 * @param waitedMs the duration of all waits, to about a second
 */
public record ReplayWait(
    boolean waiting,
    String node,
    long remainingBytes,
    @Nullable Long remainingMs,
    String reason,
    Instant reportedAt,
    long backlogBytes,
    long waitedMs) {
  /** The leader instance reports at least every 30 s. */
  private static final Duration MAX_REPORT_AGE = Duration.ofSeconds(75);

  /** An old report must not hide that no instance continues the failover. */
  public boolean continuesAt(Instant now) {
    return waiting && now.isBefore(reportedAt.plus(MAX_REPORT_AGE));
  }
}
