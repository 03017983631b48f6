package org.failoverdashboard.failover.internal;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.tasks.RateLimitedErrorLog;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** Logs the errors of actions on a cluster that are retried. */
@SingletonBean
public final class FailoverErrorLog {
  private static final Logger LOG = System.getLogger(FailoverErrorLog.class.getName());

  private final RateLimitedErrorLog log;
  private final Inventory inventory;

  @Inject
  FailoverErrorLog(Inventory inventory, Time time) {
    this.log = new RateLimitedErrorLog(LOG::log, time);
    this.inventory = inventory;
  }

  /** A refusal after a leader change is expected, so it is not a warning. */
  public void failed(String action, String cluster, Exception error) {
    if (error instanceof FailoverLogException refusal
        && refusal.kind() == FailoverLogException.Kind.NOT_LEADING) {
      log.failed(Level.INFO, action, cluster, error);
    } else {
      log.failed(action, cluster, error);
    }
  }

  public SupervisorContext.ErrorListener forCluster(ClusterId id) {
    return (action, error) ->
        failed(action, inventory.cluster(id).map(Cluster::name).orElseGet(id::toString), error);
  }
}
