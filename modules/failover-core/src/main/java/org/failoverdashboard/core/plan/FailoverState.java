package org.failoverdashboard.core.plan;

import java.util.Map;

/**
 * The state of one attempt to execute a failover or switchover.
 *
 * <p>The state is held in memory only. A suspended attempt stops in its current state. The next
 * attempt starts at {@link #CLAIMED} with the recorded {@link FailoverProgress}.
 *
 * <p>Invariant: no transition leads from a possibly recorded promotion to a rollback. Only a later
 * attempt can roll back, after the servers have shown that the promotion did not happen.
 */
enum FailoverState {
  /** The claim is recorded. This attempt has not changed any standby. */
  CLAIMED,
  /** The standbys are being detached or replay their WAL, and a candidate is being selected. */
  DETACHING,
  /** The intent to promote was sent to the control database, which has not confirmed it. */
  RECORDING_PROMOTION,
  /** The intent to promote is recorded. The candidate may have left recovery. */
  PROMOTING,
  /** The candidate died, and the selection is being repeated. */
  RESELECTING,
  /** The new primary is published. The other standbys are still being repointed. */
  PUBLISHED,
  /** The standbys are being reattached to the former primary. */
  ROLLING_BACK,
  COMPLETED,
  ABANDONED;

  /** An action that changes the state. */
  enum Trigger {
    DETACH,
    RECORD_PROMOTION,
    PROMOTE,
    PUBLISH,
    COMPLETE,
    ROLL_BACK,
    ABANDON
  }

  /** The transition table. */
  Map<Trigger, FailoverState> transitions() {
    return switch (this) {
      case CLAIMED ->
          Map.of(
              Trigger.DETACH,
              DETACHING,
              Trigger.RECORD_PROMOTION,
              RECORDING_PROMOTION,
              Trigger.ROLL_BACK,
              ROLLING_BACK,
              Trigger.ABANDON,
              ABANDONED);
      case DETACHING ->
          Map.of(Trigger.RECORD_PROMOTION, RECORDING_PROMOTION, Trigger.ROLL_BACK, ROLLING_BACK);
      case RECORDING_PROMOTION -> Map.of(Trigger.PROMOTE, PROMOTING);
      case PROMOTING -> Map.of(Trigger.PUBLISH, PUBLISHED, Trigger.DETACH, RESELECTING);
      case RESELECTING -> Map.of(Trigger.RECORD_PROMOTION, RESELECTING, Trigger.PROMOTE, PROMOTING);
      case PUBLISHED -> Map.of(Trigger.COMPLETE, COMPLETED);
      case ROLLING_BACK -> Map.of(Trigger.ABANDON, ABANDONED);
      case COMPLETED, ABANDONED -> Map.of();
    };
  }

  /** Returns the next state, or throws if the table has no such transition. */
  FailoverState nextState(Trigger trigger) {
    FailoverState targetState = transitions().get(trigger);
    if (targetState == null) {
      throw new IllegalStateException(trigger + " is not allowed in failover state " + this);
    }
    return targetState;
  }

  /** Whether the control database has confirmed an intent to promote during this attempt. */
  boolean isPromotionRecorded() {
    return this == PROMOTING || this == RESELECTING || this == PUBLISHED || this == COMPLETED;
  }
}
