package org.failoverdashboard.core.api;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * What else a decision depends on, beside what was observed of the cluster.
 *
 * @param leading this observer holds the lease
 * @param controlDatabaseUp the control database answered lately
 * @param failoverRunning a failover of this cluster has begun and not ended
 * @param sinceStart how long this observer has been watching
 * @param sinceLastFailover since the cluster's last failover ended; null when there was none
 * @param storm while the storm brake is on; null when it is off or was released
 * @param order of an operator, to be carried out now; null when there is none
 * @param unfenced old primaries of this cluster that take writes and let nobody stop that
 * @param electors how many observers can be asked what they see, where others were lost together
 *     with the primary's region; null while nobody is excused
 */
public record Circumstances(
    boolean leading,
    boolean controlDatabaseUp,
    boolean failoverRunning,
    Duration sinceStart,
    @Nullable Duration sinceLastFailover,
    @Nullable Storm storm,
    @Nullable Order order,
    List<Unfenced> unfenced,
    @Nullable Integer electors) {
  public Circumstances {
    unfenced = List.copyOf(unfenced);
  }

  /** Where every old primary could be fenced. */
  public Circumstances(
      boolean leading,
      boolean controlDatabaseUp,
      boolean failoverRunning,
      Duration sinceStart,
      @Nullable Duration sinceLastFailover,
      @Nullable Storm storm,
      @Nullable Order order) {
    this(
        leading,
        controlDatabaseUp,
        failoverRunning,
        sinceStart,
        sinceLastFailover,
        storm,
        order,
        List.of(),
        null);
  }

  /** How many observers have to agree, where the policy asks for so many. */
  public int required(int observers) {
    return electors == null ? observers : Math.min(observers, electors);
  }

  /** These circumstances with an operator's order. */
  public Circumstances ordered(Order given) {
    return new Circumstances(
        leading,
        controlDatabaseUp,
        failoverRunning,
        sinceStart,
        sinceLastFailover,
        storm,
        given,
        unfenced,
        electors);
  }

  /** These circumstances after so long, if nothing else happens. */
  public Circumstances after(Duration time) {
    return new Circumstances(
        leading,
        controlDatabaseUp,
        failoverRunning,
        sinceStart.plus(time),
        sinceLastFailover == null ? null : sinceLastFailover.plus(time),
        storm,
        order,
        unfenced,
        electors);
  }

  /**
   * These circumstances, were this observer the one that leads: for what is asked without being
   * done.
   */
  public Circumstances ifLeading() {
    return new Circumstances(
        true,
        controlDatabaseUp,
        failoverRunning,
        sinceStart,
        sinceLastFailover,
        storm,
        order,
        unfenced,
        electors);
  }

  /** These circumstances, were the control database gone. */
  public Circumstances ifControlDatabaseLost() {
    return new Circumstances(
        leading,
        false,
        failoverRunning,
        sinceStart,
        sinceLastFailover,
        storm,
        order,
        unfenced,
        electors);
  }

  /** These circumstances, were so many clusters failing together; null for no storm. */
  public Circumstances inStorm(@Nullable Storm supposed) {
    return new Circumstances(
        leading,
        controlDatabaseUp,
        failoverRunning,
        sinceStart,
        sinceLastFailover,
        supposed,
        order,
        unfenced,
        electors);
  }

  /**
   * An old primary that takes writes and could not be fenced a moment ago.
   *
   * @param why in the words of its server
   */
  public record Unfenced(NodeId node, String why) {}
}
