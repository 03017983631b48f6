package org.failoverdashboard.core.api;

/**
 * A fault on the path from the applications to the primary.
 *
 * @param subject the pooler's address, the DNS name, or the node that a load balancer lacks
 */
public record ClientProblem(Cause cause, String subject, String detail) {
  /** Each cause has one readiness check. */
  public enum Cause {
    POOLER_UNAVAILABLE,
    POOLER_NOT_SWITCHABLE,
    POOLER_PAUSED,
    POOLER_MISROUTED,
    POOLER_UNVERIFIED,
    POOLER_SESSION_MODE,
    POOLER_AUTH_QUERY,
    DNS_NOT_UPDATED,
    DNS_PORTS,
    LOAD_BALANCER_INCOMPLETE
  }
}
