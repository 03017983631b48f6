package org.failoverdashboard.simulation.instance;

import java.time.Duration;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.postgres.ServerSession;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.jspecify.annotations.Nullable;

/** Runs write probes on a simulated primary over a persistent connection. */
final class SimulatedWriteProbe implements WriteProbe.Connection {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  private final SimulatedProcess process;
  private final Connections connections;
  private final String commitLabel;
  private @Nullable ServerSession session;
  private @Nullable Node connectedNode;

  SimulatedWriteProbe(SimulatedProcess process, Connections connections) {
    this.process = process;
    this.connections = connections;
    this.commitLabel = "write probe of " + process.name();
  }

  @Override
  public WriteProbe.Write write(Node primary) throws NodeException, InterruptedException {
    return new Write(primary, ensureConnected(primary).commit(commitLabel));
  }

  @Override
  public WriteCheck.Result checkDiskSpace(Node primary, Duration timeout)
      throws NodeException, InterruptedException {
    return ensureConnected(primary).call(timeout, SimulatedServer::full)
        ? new WriteCheck.Refused("53100", "No space left on device")
        : new WriteCheck.Accepted(Duration.ZERO);
  }

  private ServerSession ensureConnected(Node primary) throws NodeException, InterruptedException {
    ServerSession currentSession = session;
    if (currentSession == null || !currentSession.open() || !primary.equals(connectedNode)) {
      drop();
      currentSession = connections.open(primary);
      session = currentSession;
      connectedNode = primary;
    }
    return currentSession;
  }

  @Override
  public void drop() {
    if (session != null) {
      session.close();
      session = null;
    }
  }

  private final class Write implements WriteProbe.Write {
    private final long startNanos = process.time().nanoTime();
    private final Node primary;
    private final ServerSession.Commit commit;
    private boolean cancelled;
    private @Nullable NodeException failure;

    Write(Node primary, ServerSession.Commit commit) {
      this.primary = primary;
      this.commit = commit;
    }

    @Override
    public boolean endedWithin(Duration timeout) throws InterruptedException {
      try {
        return commit.await(timeout);
      } catch (NodeException error) {
        failure = error;
        return true;
      }
    }

    @Override
    public String waitsFor() throws NodeException, InterruptedException {
      return connections.withSession(
          primary,
          QUERY_TIMEOUT,
          querySession ->
              querySession.call(QUERY_TIMEOUT, server -> server.commits().waitEvent(commitLabel)));
    }

    @Override
    public void cancel() throws NodeException, InterruptedException {
      cancelled = true;
      ServerSession cancelSession = connections.open(primary);
      cancelSession.call(QUERY_TIMEOUT, server -> server.commits().cancel(commitLabel));
      cancelSession.close();
    }

    @Override
    public WriteCheck.Result result() throws NodeException {
      NodeException error = failure;
      if (error == null) {
        return new WriteCheck.Accepted(Duration.ofNanos(process.time().nanoTime() - startNanos));
      }
      if (error.kind() != FailureKind.ERROR) {
        throw error;
      }
      return cancelled
          ? new WriteCheck.Unconfirmed()
          : new WriteCheck.Refused("25006", error.detail());
    }
  }
}
