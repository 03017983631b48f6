package org.failoverdashboard.history.api.charts;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A chart annotation for a cluster event, such as a failover or a restart.
 *
 * @param incident the related incident, if any
 */
public record Mark(Instant at, Kind kind, String text, @Nullable UUID incident) {
  /** What people look for in a chart. */
  public enum Kind {
    FAILOVER,
    SWITCHOVER,
    /** A primary in trouble that was not replaced. */
    TROUBLE,
    PAUSE,
    MAINTENANCE,
    RESTART
  }
}
