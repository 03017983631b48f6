package org.failoverdashboard.regions.api.postgres;

import java.util.List;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.events.Actor;

/** Has the commits of a cluster wait for a standby, so that no failover loses any. */
public interface SynchronousCommits {
  /**
   * Lets each standby stream under its node's name, then has every server wait for one of the
   * others, the primary last, and lets no failover lose anything. Done again it brings the servers
   * in line with the nodes of today; else it changes nothing.
   *
   * @return {@code synchronous_standby_names} as all servers have it now
   * @throws NotInInventoryException when there is no such cluster
   * @throws InventoryConflictException when its servers are not as they have to be for that; no
   *     commit waits then that did not before
   * @throws InvalidInputException when one of them cannot be signed in to, or refuses a setting
   */
  String introduce(String cluster, Actor by) throws InterruptedException;

  /**
   * Gives back what {@link #introduce} replaced: the settings of the servers, the primary first,
   * and how much a failover may lose. What somebody changed since stays, and so do the names under
   * which standbys stream. Without such an order nothing is changed.
   *
   * @return what was changed, and what stays and why, a sentence each; none where there was nothing
   *     to give back, and no list that stays
   * @throws NotInInventoryException when there is no such cluster
   * @throws InvalidInputException when one of its servers cannot be signed in to: nothing is
   *     changed then
   */
  List<String> withdraw(String cluster, Actor by);
}
