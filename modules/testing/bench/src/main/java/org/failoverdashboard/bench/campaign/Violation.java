package org.failoverdashboard.bench.campaign;

/** A claim that was untrue. */
record Violation(Claim claim, String detail) {
  enum Claim {
    NO_DATA_LOST,
    LOSS_REPORTED,
    ONE_WRITER,
    HEALTHY,
    WRITES_WORK,
    READ_POOL,
    PROTECTED,
    PREDICTION,
    OUTAGE,
    OPEN_SESSIONS,
    RESOLVED,
    NOTIFICATION,
    NO_NEEDLESS_FAILOVER,
    NO_NEEDLESS_COPY,
    NO_UNAPPROVED_PROMOTION,
    APPROVAL_WORKS,
    EDIT_KEEPS_COMMITS,
    EDIT_KEEPS_SAFEGUARDS,
    EDIT_RESPONSE,
    HEALS
  }

  @Override
  public String toString() {
    return claim + ": " + detail;
  }
}
