package org.failoverdashboard.monitoring.internal;

import java.lang.System.Logger;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.tasks.RateLimitedErrorLog;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.monitoring.domain.gate.GateConnections;
import org.failoverdashboard.monitoring.domain.gate.LeaseGate;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/** Runs a {@link LeaseGate} for each cluster that enforces a loss limit. */
final class LeaseGates {
  private static final Logger LOG = System.getLogger(LeaseGates.class.getName());

  private final Inventory inventory;
  private final NodeConnector connector;
  private final String instanceRegion;
  private final ThreadFactory threads;
  private final Time time;
  private final ConnectLimiter limiter = new ConnectLimiter();
  private final NodeProbe probe;
  private final RateLimitedErrorLog errors;
  private final Map<ClusterMonitor, Thread> gates = new HashMap<>();

  /**
   * @param instanceRegion empty if it is not set; the instance then serves any primary
   * @param threads should create platform threads. A virtual thread is not preempted, so a busy
   *     gate would delay probes, and commits would queue behind them
   */
  LeaseGates(
      Inventory inventory,
      NodeConnector connector,
      String instanceRegion,
      ThreadFactory threads,
      Time time) {
    this.inventory = inventory;
    this.connector = connector;
    this.instanceRegion = instanceRegion;
    this.threads = threads;
    this.time = time;
    this.probe = new NodeProbe(time);
    this.errors = new RateLimitedErrorLog(LOG::log, time);
  }

  /** Starts and stops gates to match these clusters. */
  synchronized void reconcile(Collection<ClusterMonitor> monitors) {
    List<ClusterMonitor> bounded =
        monitors.stream()
            .filter(it -> it.observations().cluster().policy().enforcesLossLimit())
            .toList();
    gates.entrySet().stream()
        .filter(it -> !bounded.contains(it.getKey()))
        .forEach(it -> it.getValue().interrupt());
    gates.keySet().retainAll(bounded);
    bounded.forEach(monitor -> gates.computeIfAbsent(monitor, this::start));
  }

  private Thread start(ClusterMonitor monitor) {
    LeaseGate gate =
        new LeaseGate(monitor::observations, this::isNear, new Connections(monitor), time);
    String name = "gate-" + monitor.observations().cluster().name();
    PeriodicTask task = new PeriodicTask(name, Duration.ofMillis(500), gate::run).atStartup();
    return new PeriodicTaskRunner(task, time).startLoop(threads);
  }

  /** A gate elsewhere would be as safe, but no faster than the distant standby. */
  private boolean isNear(Node primary) {
    return instanceRegion.isEmpty()
        || inventory.regions().stream()
            .anyMatch(it ->
                it.code().equals(instanceRegion)
                    && it.failureDomain().equals(primary.failureDomain()));
  }

  private final class Connections implements GateConnections {
    private final ClusterMonitor monitor;

    Connections(ClusterMonitor monitor) {
      this.monitor = monitor;
    }

    @Override
    public WalStream openStream(GateAssignment assignment)
        throws NodeException, InterruptedException {
      return JdbcWalStream.open(connector, assignment, time);
    }

    @Override
    public NodeMonitor.Session openSession(Node standby)
        throws NodeException, InterruptedException {
      return new JdbcProbeSessions(standby, connector, limiter, probe).openInBackground();
    }

    @Override
    public void start(String name, Task task) {
      Thread thread =
          threads.newThread(() -> {
            try {
              task.run();
            } catch (InterruptedException stopped) {
              Thread.currentThread().interrupt();
            }
          });
      thread.setName(name);
      thread.start();
    }

    @Override
    public void failed(NodeException failure) {
      errors.failed("run the lease gate", monitor.observations().cluster().name(), failure);
    }
  }
}
