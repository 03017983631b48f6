package org.failoverdashboard.regions.api.inventory;

/** Whether a standby may become the primary. See also {@link Cluster#needsApproval}. */
public enum Promotion {
  /** May be promoted automatically. */
  ALLOWED,
  /** Is never promoted, neither automatically nor by a switchover. */
  NEVER,
  /** {@link #ALLOWED}, but the node's region is closed. Used only in decisions. */
  CLOSED,
  /** Is promoted only as the named target of a user's request. */
  MANUAL,
  /** {@link #MANUAL}, and the node's region is closed. Used only in decisions. */
  MANUAL_CLOSED;

  /** Whether the node must be kept fit for a promotion. */
  public boolean mayBecomePrimary() {
    return this == ALLOWED || this == MANUAL;
  }

  public boolean isClosed() {
    return this == CLOSED || this == MANUAL_CLOSED;
  }

  boolean isManual() {
    return this == MANUAL || this == MANUAL_CLOSED;
  }

  Promotion inRegion(boolean closed) {
    return switch (this) {
      case NEVER -> NEVER;
      case ALLOWED, CLOSED -> closed ? CLOSED : ALLOWED;
      case MANUAL, MANUAL_CLOSED -> closed ? MANUAL_CLOSED : MANUAL;
    };
  }
}
