package org.failoverdashboard.simulation.instance;

import java.util.Objects;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.monitoring.domain.gate.GateConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.postgres.SimulatedGateStream;

/** Connects the production lease gate to simulated servers. */
record SimulatedGateConnections(
    SimulatedProcess process, Connections connections, InstanceEnvironment environment)
    implements GateConnections {

  @Override
  public WalStream openStream(GateAssignment assignment)
      throws NodeException, InterruptedException {
    WalStream stream =
        new SimulatedGateStream(
            process,
            environment.network(),
            Objects.requireNonNull(environment.servers().get(assignment.primary().name())),
            assignment,
            environment.sabotage() != DisabledSafeguard.GATE_MUTEX_SKIPPED);
    return environment.sabotage() == DisabledSafeguard.GATE_CEILING_IGNORED
        ? new WithoutCeiling(stream)
        : stream;
  }

  @Override
  public NodeMonitor.Session openSession(Node standby) throws NodeException, InterruptedException {
    return connections.open(standby);
  }

  @Override
  public void start(String name, Task task) {
    process.start(name, task::run);
  }

  @Override
  public void failed(NodeException failure) {
    // The invariants judge the gate by its effect on commits.
  }

  /** Shows the gate no WAL, so that it never waits, and confirms all WAL while its lease lasts. */
  private record WithoutCeiling(WalStream stream) implements WalStream {
    @Override
    public Lsn received() {
      return Lsn.ZERO;
    }

    @Override
    public void receive() throws NodeException, InterruptedException {
      stream.receive();
    }

    @Override
    public void confirm(Lsn position) throws NodeException, InterruptedException {
      stream.confirm(stream.received());
    }

    @Override
    public void close() {
      stream.close();
    }
  }
}
