package org.failoverdashboard.web.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;

/**
 * The network links of one instance. Each instance resolves the inventory's host names to its own
 * proxies, so a fault can affect one instance alone.
 */
final class FleetNetwork implements AutoCloseable {
  private final String address;
  private final Map<String, FaultProxy> nodeProxies = new LinkedHashMap<>();
  private final FaultProxy database;
  private final FaultProxy redis;
  private final FaultProxy unresponsiveProxy;

  /**
   * @param number the instance's number, which determines its loopback address
   */
  FleetNetwork(int number, LabCluster cluster, HostPort database, HostPort redis, Time time) {
    this.address = "127.0." + number + ".1";
    this.database = FaultProxy.forClients(database, time);
    this.unresponsiveProxy = FaultProxy.forClients(database, time);
    unresponsiveProxy.fault(LinkFault.SILENT);
    this.redis = FaultProxy.forClients(redis, time);
    for (LabNode node : cluster.nodes()) {
      HostPort proxyAddress = new HostPort(address, node.address().port());
      nodeProxies.put(
          node.name(), FaultProxy.forClientsAt(proxyAddress, node.server().address(), time));
    }
  }

  /** Returns the host name that every instance uses for the node. */
  static String hostOf(String node) {
    return node + ".lab";
  }

  /** Writes the hosts file with which the instance's JVM resolves names. */
  void writeHosts(Path file) {
    List<String> lines = new ArrayList<>();
    lines.add("127.0.0.1 localhost");
    nodeProxies.keySet().forEach(node -> lines.add(address + " " + hostOf(node)));
    try {
      lines.add("127.0.0.1 " + InetAddress.getLocalHost().getHostName());
      Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }

  /** The way to that node. */
  FaultProxy proxyTo(LabNode node) {
    return Objects.requireNonNull(nodeProxies.get(node.name()), node.name());
  }

  FaultProxy databaseProxy() {
    return database;
  }

  /** A control database host that accepts connections and never responds. */
  HostPort unresponsiveHost() {
    return unresponsiveProxy.address();
  }

  FaultProxy redisProxy() {
    return redis;
  }

  void heal() {
    allProxies().forEach(FaultProxy::heal);
  }

  @Override
  public void close() {
    allProxies().forEach(FaultProxy::close);
    unresponsiveProxy.close();
  }

  private List<FaultProxy> allProxies() {
    List<FaultProxy> proxies = new ArrayList<>(nodeProxies.values());
    proxies.add(database);
    proxies.add(redis);
    return proxies;
  }
}
