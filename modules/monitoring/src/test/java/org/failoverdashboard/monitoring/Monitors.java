package org.failoverdashboard.monitoring;

import java.util.UUID;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.StateChangeEvents;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/** Creates cluster monitors that have no listener, and passes probe results to them. */
public final class Monitors {
  private Monitors() {}

  public static ClusterMonitor of(Cluster cluster, Time time) {
    var changes = new StateChangeEvents("test", UUID::randomUUID, time);
    return new ClusterMonitor(
        cluster, new ClusterMonitor.Events(_ -> {}, _ -> {}, _ -> {}, changes), time);
  }

  public static void observe(ClusterMonitor monitor, Node node, ProbeResult result, Time time) {
    monitor.observed(new Observation(node.id(), "test", time.now(), time.nanoTime(), result));
  }
}
