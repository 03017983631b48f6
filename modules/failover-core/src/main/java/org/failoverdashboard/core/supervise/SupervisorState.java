package org.failoverdashboard.core.supervise;

/** The state of one cluster's supervisor. {@link #nextState} is the only transition table. */
enum SupervisorState {
  /** No failure is suspected. */
  MONITORING,
  /** The primary is unusable, and no action has been refused. */
  SUSPECTED,
  /** A failover starts when its timed vetoes expire, unless the primary returns. */
  WAITING,
  /** A required action was refused or has failed. */
  BLOCKED,
  /** This supervisor is executing a failover or switchover. */
  ACTING,
  /** A failover has finished. Stalled commits are expected until a synchronous standby connects. */
  AWAITING_STANDBY;

  /** The events that change the state. */
  enum Trigger {
    SUSPECT,
    DELAY,
    BLOCK,
    START,
    COMPLETE,
    COMPLETE_WITHOUT_STANDBY,
    RECOVER
  }

  /**
   * Returns the next state. Every trigger is valid in every state, because another instance or a
   * user can change the cluster at any time.
   */
  SupervisorState nextState(Trigger trigger) {
    return switch (trigger) {
      case SUSPECT ->
          switch (this) {
            case MONITORING, ACTING -> SUSPECTED;
            case SUSPECTED, WAITING, BLOCKED, AWAITING_STANDBY -> this;
          };
      case DELAY -> WAITING;
      case BLOCK -> BLOCKED;
      case START -> ACTING;
      case COMPLETE_WITHOUT_STANDBY -> AWAITING_STANDBY;
      case COMPLETE, RECOVER -> MONITORING;
    };
  }
}
