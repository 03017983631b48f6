package org.failoverdashboard.core.api;

/**
 * A fault on the path from the applications to the primary.
 *
 * @param subject an address, a DNS name, or the node that a load balancer or the route command is
 *     wrong about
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
    LOAD_BALANCER_INCOMPLETE,
    LOAD_BALANCER_OUTDATED,
    LOAD_BALANCER_IGNORED,
    PRIMARY_UNROUTED,
    ADDRESS_MISROUTED,
    ADDRESS_UNVERIFIED,
    COMMAND_PENDING,
    COMMAND_FAILING
  }
}
