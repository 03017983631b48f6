package org.failoverdashboard.regions.api.edits;

import java.util.Set;

/**
 * Work on a cluster that an inventory edit could disturb.
 *
 * @param name names it for the user, such as {@code The switchover 0198c7e2-...}
 * @param nodes the nodes that a job holds in maintenance, or the node that rejoins
 */
public record RunningOperation(Type type, String name, Set<String> nodes) {
  public RunningOperation {
    nodes = Set.copyOf(nodes);
  }

  public enum Type {
    /** A failover, a switchover or another requested operation. */
    ROLE_CHANGE,
    /** A rolling restart or a rebuild. */
    JOB,
    REJOIN
  }
}
