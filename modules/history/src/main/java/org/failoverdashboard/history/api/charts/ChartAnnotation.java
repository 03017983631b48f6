package org.failoverdashboard.history.api.charts;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A chart annotation for a cluster event, such as a failover or a restart.
 *
 * @param incident the related incident, if any
 */
public record ChartAnnotation(Instant at, Kind kind, String text, @Nullable UUID incident) {
  /** The type of the annotated event. */
  public enum Kind {
    FAILOVER,
    SWITCHOVER,
    /** An incident in which the primary was not replaced. */
    TROUBLE,
    PAUSE,
    MAINTENANCE,
    RESTART
  }
}
