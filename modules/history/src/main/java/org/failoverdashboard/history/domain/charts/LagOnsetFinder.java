package org.failoverdashboard.history.domain.charts;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.history.api.charts.Chart.Point;
import org.failoverdashboard.history.api.charts.ChartService.LagOnset;

/**
 * Finds when a standby began to lag: after the last minute that stayed entirely within the limit.
 * Intermittent lag therefore counts as continuous.
 */
public final class LagOnsetFinder {
  /** What is looked through first: most lag is younger. */
  private static final Duration INITIAL_SPAN = Duration.ofHours(3);

  /** As many minutes as a chart has points. */
  private static final Duration SUBSEQUENT_SPAN = Duration.ofDays(3);

  /** A node without samples for this long is no longer monitored. */
  private static final Duration RECENT_WINDOW = Duration.ofMinutes(3);

  private LagOnsetFinder() {}

  /** The minutes of a node between two moments. */
  public interface Minutes {
    List<Point> between(Instant from, Instant to, int points);
  }

  /**
   * @param oldest from when on there are minutes
   */
  public static Optional<LagOnset> of(
      Minutes minutes, Instant now, Instant oldest, Duration limit) {
    Instant spanEnd = now;
    Duration searchSpan = INITIAL_SPAN;
    Instant onsetAt = null;
    boolean beganEarlier = true;
    while (spanEnd.isAfter(oldest)) {
      Instant from = spanEnd.minus(searchSpan).truncatedTo(ChronoUnit.MINUTES);
      int points = Math.toIntExact(Math.ceilDiv(Duration.between(from, spanEnd).toSeconds(), 60));
      // Whole minutes, because shorter steps would start up to a minute before the lag.
      Instant to = from.plus(Duration.ofMinutes(points));
      for (Point minutePoint : minutes.between(from, to, points).reversed()) {
        if (onsetAt == null && minutePoint.at().isBefore(now.minus(RECENT_WINDOW))) {
          return Optional.empty();
        }
        if (isWithinLagLimit(minutePoint, limit)) {
          return Optional.ofNullable(onsetAt).map(onset -> new LagOnset(onset, false));
        }
        if (minutePoint.lagMs() != null) {
          onsetAt = minutePoint.at();
          beganEarlier = minutePoint.lagMs().min() > limit.toMillis();
        }
      }
      if (onsetAt == null) {
        return Optional.empty();
      }
      spanEnd = from;
      searchSpan = SUBSEQUENT_SPAN;
    }
    return onsetAt == null ? Optional.empty() : Optional.of(new LagOnset(onsetAt, beganEarlier));
  }

  private static boolean isWithinLagLimit(Point minutePoint, Duration limit) {
    return minutePoint.lagMs() != null && minutePoint.lagMs().max() <= limit.toMillis();
  }
}
