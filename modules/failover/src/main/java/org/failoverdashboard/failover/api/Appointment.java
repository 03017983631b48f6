package org.failoverdashboard.failover.api;

import java.time.Instant;
import java.util.UUID;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * A switchover at a set time.
 *
 * @param cluster its name
 * @param target the name of the standby that was named; null when the best one is meant
 * @param reason why, in the words of whoever set it
 * @param beginsAt it is begun at this moment, or as soon after as it can be
 * @param endsAt it is not begun after this moment
 * @param endedAt null while it is to come
 * @param outcome why it was called off; null otherwise
 * @param operation the order that was placed when its time came; null before
 * @param obstacle why it could not be carried out now; null when it could, and once it has ended
 */
public record Appointment(
    UUID id,
    String cluster,
    State state,
    @Nullable String target,
    String reason,
    Actor orderedBy,
    Instant orderedAt,
    Instant beginsAt,
    Instant endsAt,
    @Nullable Instant endedAt,
    @Nullable String outcome,
    @Nullable UUID operation,
    @Nullable String obstacle) {
  public enum State {
    TO_COME,
    /** It was ordered, and is under way or done; its operation tells which. */
    KEPT,
    /**
     * By a person, or because it could not be carried out: nothing was touched, or all was undone.
     */
    CALLED_OFF
  }

  /** This appointment, with what is in its way now. */
  public Appointment blocked(@Nullable String by) {
    return new Appointment(
        id, cluster, state, target, reason, orderedBy, orderedAt, beginsAt, endsAt, endedAt,
        outcome, operation, by);
  }
}
