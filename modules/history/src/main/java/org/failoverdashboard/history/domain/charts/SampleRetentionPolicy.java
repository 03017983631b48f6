package org.failoverdashboard.history.domain.charts;

import static org.failoverdashboard.history.api.charts.SampleResolution.HOUR;
import static org.failoverdashboard.history.api.charts.SampleResolution.MINUTE;
import static org.failoverdashboard.history.api.charts.SampleResolution.RAW;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.history.api.charts.SampleResolution;

/**
 * Defines the retention period of each sample resolution and selects the resolution for a query.
 */
public record SampleRetentionPolicy(Map<SampleResolution, Duration> kept) {
  /** Raw samples for a week, minutes for three months, hours for two years. */
  public static final SampleRetentionPolicy DEFAULT =
      of(Duration.ofDays(7), Duration.ofDays(90), Duration.ofDays(731));

  /** One answer reads about so many rows at most: tens of milliseconds. */
  private static final long MAX_ROWS = 25_000;

  public SampleRetentionPolicy {
    kept = Map.copyOf(kept);
  }

  public static SampleRetentionPolicy of(Duration raw, Duration minutes, Duration hours) {
    return new SampleRetentionPolicy(Map.of(RAW, raw, MINUTE, minutes, HOUR, hours));
  }

  /** How long each level is kept for a cluster whose policy, in days, may ask for longer. */
  public SampleRetentionPolicy orLonger(int rawDays, int minutesDays, int hoursDays) {
    Map<SampleResolution, Duration> extendedRetention = new EnumMap<>(kept);
    of(Duration.ofDays(rawDays), Duration.ofDays(minutesDays), Duration.ofDays(hoursDays))
        .kept()
        .forEach((resolution, requested) ->
            extendedRetention.merge(resolution, requested, SampleRetentionPolicy::max));
    return new SampleRetentionPolicy(extendedRetention);
  }

  private static Duration max(Duration first, Duration other) {
    return first.compareTo(other) > 0 ? first : other;
  }

  /** Rows of the level that lie wholly before this moment are dropped. */
  public Instant keptSince(SampleResolution resolution, Instant now) {
    return now.minus(kept.getOrDefault(resolution, Duration.ZERO));
  }

  /**
   * The coarsest level that has a row for every point asked for; a coarser one where finer rows
   * would be too many to read, or are kept no longer.
   */
  public SampleResolution resolutionFor(Instant from, Instant to, int points, Instant now) {
    Duration rangeDuration = Duration.between(from, to);
    for (SampleResolution resolution : List.of(HOUR, MINUTE)) {
      SampleResolution finerResolution = resolution == HOUR ? MINUTE : RAW;
      boolean hasEnoughPoints = rangeDuration.dividedBy(resolution.width()) >= points;
      boolean finerExceedsLimit = rangeDuration.dividedBy(finerResolution.width()) > MAX_ROWS;
      if (hasEnoughPoints || finerExceedsLimit || from.isBefore(keptSince(finerResolution, now))) {
        return resolution;
      }
    }
    return RAW;
  }
}
