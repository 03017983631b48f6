package org.failoverdashboard.core.readiness;

import java.util.UUID;

/**
 * What this installation's own records say of its right to act on a cluster.
 *
 * @param installation its id
 * @param taken the number of its last order to take the cluster over; 0 without one
 * @param fresh that order is so young that whoever acted before may not have heard of it
 * @param acted it has begun a failover or a switchover there, or is about to
 * @param acting one of these is under way, whichever of its observers is at it
 */
public record Title(UUID installation, int taken, boolean fresh, boolean acted, boolean acting) {
  /** Of an installation that never acted there, nor was ordered to take the cluster over. */
  public static Title of(UUID installation) {
    return new Title(installation, 0, false, false, false);
  }

  /** This title, when something ordered is about to be done. */
  public Title aboutToAct() {
    return new Title(installation, taken, fresh, true, true);
  }
}
