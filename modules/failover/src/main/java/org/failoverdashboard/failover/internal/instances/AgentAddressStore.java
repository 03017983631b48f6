package org.failoverdashboard.failover.internal.instances;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.network.LocalAddress;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.api.AgentAddresses;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** Shares the agent address of each instance through the control database. */
public record AgentAddressStore(
    DataSource database,
    InstanceRegistry instances,
    Inventory inventory,
    String listenHost,
    int port,
    Optional<String> configuredAddress)
    implements AgentAddresses {
  private static final Set<String> WILDCARDS = Set.of("*", "0.0.0.0", "::");

  /** Is separate from the heartbeat, because resolving a node's name can block. */
  public void publish() throws SQLException {
    String address = own().map(HostPort::toString).orElse("");
    for (RunningInstance instance : instances.all()) {
      if (instance.here()) {
        Sql.update(
            database,
            "update observer set agent_address = ? where run = ? and agent_address is distinct from ?",
            address,
            instance.run(),
            address);
      }
    }
  }

  @Override
  public List<HostPort> all() {
    List<HostPort> addresses = new ArrayList<>(own().stream().toList());
    Set<String> others =
        instances.all().stream()
            .map(RunningInstance::name)
            .collect(Collectors.toCollection(HashSet::new));
    instances.all().stream().filter(RunningInstance::here).forEach(it -> others.remove(it.name()));
    others.forEach(name -> addresses.addAll(stored(name)));
    return addresses.stream().distinct().sorted(Comparator.comparing(HostPort::toString)).toList();
  }

  private List<HostPort> stored(String instance) {
    try {
      return Sql.list(
          database,
          """
          select substring(agent_address from '^(.*):'), substring(agent_address from '[0-9]+$')
            from observer where name = ? and agent_address <> '' order by started_at desc limit 1
          """,
          row -> new HostPort(row.getString(1), row.getInt(2)),
          instance);
    } catch (SQLException failure) {
      throw new ControlDatabaseException(
          "Cannot read the addresses of the instances. Specify the agents, or try again.", failure);
    }
  }

  /** A load balancer is usually in the same network as the nodes. */
  private Optional<HostPort> own() {
    if (port == 0) {
      return Optional.empty();
    }
    if (configuredAddress.isPresent()) {
      return HostPort.parse(configuredAddress.get(), port);
    }
    String host =
        WILDCARDS.contains(listenHost)
            ? inventory.clusters().stream()
                .flatMap(cluster -> cluster.nodes().stream())
                .findFirst()
                .map(node -> LocalAddress.towards(node.address()))
                .orElseGet(LocalAddress::any)
            : listenHost;
    return Optional.of(new HostPort(host, port));
  }
}
