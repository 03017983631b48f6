package org.failoverdashboard.group.domain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of a member's own checks.
 *
 * @param fit whether its disk and its PostgreSQL have worked for long enough to prefer it as the
 *     primary
 * @param problems sentences that name the member; each one ends the group's protection
 * @param warnings sentences about what does not end it yet
 */
public record Health(
    boolean fit,
    Commits commits,
    @Nullable Long freeBytes,
    List<String> problems,
    List<String> warnings) {
  static final Health UNKNOWN =
      new Health(
          true, new Commits(0, TimedCheck.Result.UNKNOWN, null, false), null, List.of(), List.of());

  /**
   * The member's test commits on the primary of one epoch.
   *
   * @param millis the duration of the last one; null if it failed
   * @param bulkLoad whether so much WAL arrives that another primary would be no faster
   */
  public record Commits(
      long epoch, TimedCheck.Result result, @Nullable Long millis, boolean bulkLoad) {
    boolean are(TimedCheck.Result expected, Epoch current) {
      return epoch == current.number() && result == expected;
    }
  }
}
