package org.failoverdashboard.bench.servers;

import java.util.List;
import org.failoverdashboard.common.network.HostPort;

/**
 * The servers behind the nodes of a benchmark. Many nodes share a server, each with its own address
 * in 127.0.0.0/8.
 */
public interface NodeServers extends AutoCloseable {
  /** Of the user {@code postgres} on all of them. */
  String PASSWORD = "bench";

  /** The nodes behind one server: when it changes, all of them do. */
  interface Group {
    /** The number of its first node. */
    int from();

    /** How many nodes it has. */
    int count();

    int port();

    /** Its transactions are read-only from now on, or no more: each node's next probe sees it. */
    void readOnly(boolean enabled);
  }

  void start();

  List<Group> groups();

  /** The address of a node; no two have the same. */
  default HostPort address(int node) {
    Group group =
        groups().stream()
            .filter(it -> node >= it.from() && node < it.from() + it.count())
            .findFirst()
            .orElseThrow();
    return new HostPort(host(node), group.port());
  }

  static String host(int node) {
    return "127.0." + (1 + node / 250) + "." + (1 + node % 250);
  }

  @Override
  void close();
}
