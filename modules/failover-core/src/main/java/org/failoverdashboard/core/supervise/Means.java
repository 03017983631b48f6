package org.failoverdashboard.core.supervise;

import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Counsel;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverReport;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.plan.SwitchoverReport;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.time.Time;

/** The dependencies through which a cluster's supervisor performs all I/O. */
public record Means(
    ClusterWatches watches,
    Records records,
    Leadership leadership,
    Servers servers,
    Together together,
    EventEmitter emitter,
    Time time,
    Patience patience,
    Patroni patroni,
    ErrorListener errors) {

  /** Receives errors that the supervisor handles by retrying, so that their cause is not lost. */
  @FunctionalInterface
  public interface ErrorListener {
    /** Ignores all errors. */
    ErrorListener NONE = (_, _) -> {};

    /**
     * Called from any thread, possibly many times a second.
     *
     * @param action a constant verb phrase, such as "store the open incident"
     */
    void failed(String action, Exception error);
  }

  /** Creates a context without Patroni or error reporting, for tests and the simulation. */
  public Means(
      ClusterWatches watches,
      Records records,
      Leadership leadership,
      Servers servers,
      Together together,
      EventEmitter emitter,
      Time time,
      Patience patience) {
    this(
        watches,
        records,
        leadership,
        servers,
        together,
        emitter,
        time,
        patience,
        Patroni.NONE,
        ErrorListener.NONE);
  }

  Failover failover(Claim claim, FailoverReport report, Counsel counsel) {
    return new Failover(claim, servers, records, together, report, counsel, time, patience);
  }

  Switchover switchover(Claim claim, Node target, SwitchoverReport report, Counsel counsel) {
    return new Switchover(claim, target, servers, report, failover(claim, report, counsel), time);
  }

  public Actor observer() {
    return Actor.observer(watches.observer());
  }
}
