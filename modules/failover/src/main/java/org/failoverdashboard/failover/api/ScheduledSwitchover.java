package org.failoverdashboard.failover.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * A switchover that is scheduled for a time window.
 *
 * @param cluster the cluster's name
 * @param target the standby's name; null for the best candidate
 * @param beginsAt the earliest start
 * @param endsAt the latest start
 * @param endedAt null while pending
 * @param outcome why it was canceled; otherwise null
 * @param operation the resulting operation; null until submitted
 * @param obstacle what would block it now; null if nothing, or once ended
 */
public record ScheduledSwitchover(
    UUID id,
    String cluster,
    State state,
    @Nullable String target,
    String reason,
    @JsonProperty("ordered_by") Actor requestedBy,
    @JsonProperty("ordered_at") Instant requestedAt,
    Instant beginsAt,
    Instant endsAt,
    @Nullable Instant endedAt,
    @Nullable String outcome,
    @Nullable UUID operation,
    @Nullable String obstacle) {
  public enum State {
    TO_COME,
    /** It was submitted. Its operation has the result. */
    KEPT,
    /** It was canceled by a user or could not be executed. The cluster is unchanged. */
    CALLED_OFF
  }

  /** Returns a copy with the current obstacle. */
  public ScheduledSwitchover blocked(@Nullable String blocker) {
    return new ScheduledSwitchover(
        id,
        cluster,
        state,
        target,
        reason,
        requestedBy,
        requestedAt,
        beginsAt,
        endsAt,
        endedAt,
        outcome,
        operation,
        blocker);
  }
}
