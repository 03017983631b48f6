package org.failoverdashboard.faults;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;

/** The fault proxies between one instance and the nodes and control database. */
final class InstanceNetwork implements AutoCloseable {
  private final Map<String, FaultProxy> nodeProxies = new LinkedHashMap<>();
  private final FaultProxy controlProxy;

  InstanceNetwork(LabCluster cluster, LabControlDatabase controlDatabase, Time time) {
    for (LabNode node : cluster.nodes()) {
      nodeProxies.put(node.name(), FaultProxy.forClients(node.server().address(), time));
    }
    controlProxy = FaultProxy.forClients(controlDatabase.server().address(), time);
  }

  FaultProxy proxyTo(LabNode node) {
    return proxyTo(node.name());
  }

  FaultProxy proxyTo(String node) {
    FaultProxy proxy = nodeProxies.get(node);
    if (proxy == null) {
      throw new IllegalArgumentException("no node " + node);
    }
    return proxy;
  }

  FaultProxy controlProxy() {
    return controlProxy;
  }

  /** From now on this is wrong with every link to a node. */
  void setNodeLinkFaults(LinkFault fault) {
    nodeProxies.values().forEach(proxy -> proxy.fault(fault));
  }

  Map<String, HostPort> addresses() {
    return nodeProxies.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().address()));
  }

  HostPort controlAddress() {
    return controlProxy.address();
  }

  void heal() {
    nodeProxies.values().forEach(FaultProxy::heal);
    controlProxy.heal();
  }

  @Override
  public void close() {
    nodeProxies.values().forEach(FaultProxy::close);
    controlProxy.close();
  }
}
