package org.failoverdashboard.simulation.instance;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.domain.KeepaliveRequester;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.postgres.ServerSession;
import org.jspecify.annotations.Nullable;

/** Changes {@code wal_receiver_timeout} on simulated standbys. */
record SimulatedReceiverTimeouts(
    SimulatedProcess process, Connections connections, SimulatedMonitoringService monitors)
    implements KeepaliveRequester.Standbys {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  @Override
  public @Nullable String timeout(Node standby) throws NodeException, InterruptedException {
    return query(standby, server -> Optional.ofNullable(server.settings().receiverTimeout()))
        .orElse(null);
  }

  @Override
  public void timeout(Node standby, @Nullable String setting)
      throws NodeException, InterruptedException {
    query(
        standby,
        server -> {
          server.settings().receiverTimeout(setting);
          return true;
        });
  }

  @Override
  public void reload(Node standby) throws NodeException, InterruptedException {
    query(
        standby,
        server -> {
          server.receiver().reloaded();
          return true;
        });
  }

  @Override
  public Optional<ServerState> probe(ClusterId cluster, Node standby) throws InterruptedException {
    return monitors.probe(cluster, standby, QUERY_TIMEOUT);
  }

  @Override
  public void start(String name, KeepaliveRequester.Task task) {
    process.start(
        name,
        () -> {
          try {
            task.run();
          } catch (NodeException failure) {
            // the observations say what can be said without it
          }
        });
  }

  private <T> T query(Node standby, ServerSession.Statement<T> statement)
      throws NodeException, InterruptedException {
    return connections.withSession(
        standby, QUERY_TIMEOUT, session -> session.call(QUERY_TIMEOUT, statement));
  }
}
