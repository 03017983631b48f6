package org.failoverdashboard.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.network.LinkFault.Direction;
import org.failoverdashboard.lab.network.ProxyLinks.Jitter;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy for one server that can delay, throttle, stall or reset connections.
 *
 * <p>It connects to the server before serving the client, so a stopped server causes an immediate
 * reset. A close by the server is passed to the client.
 */
public final class FaultProxy implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 10_000;
  private static final int BIND_ATTEMPTS = 10;
  private static final int LISTEN_BACKLOG = 512;

  private final HostPort server;
  private final boolean identifiesPeers;
  private final Time time;
  private final ProxyLinks links = new ProxyLinks();
  private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
  private final ServerSocket listener;

  private FaultProxy(HostPort server, boolean identifiesPeers, Time time, ServerSocket listener) {
    this.server = server;
    this.identifiesPeers = identifiesPeers;
    this.time = time;
    this.listener = listener;
  }

  /** A proxy whose peers are all treated alike. */
  public static FaultProxy forClients(HostPort server, Time time) {
    return startServing(server, false, time, listen());
  }

  /**
   * A proxy for clients at that address: for those who know the server by a name that leads them
   * there.
   *
   * @param listenAddress a loopback address and a port; Linux has all of 127.0.0.0/8
   */
  public static FaultProxy forClientsAt(HostPort listenAddress, HostPort server, Time time) {
    try {
      InetAddress address = InetAddress.getByName(listenAddress.host());
      return startServing(
          server, false, time, new ServerSocket(listenAddress.port(), LISTEN_BACKLOG, address));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot open a proxy at " + listenAddress, e);
    }
  }

  /** A proxy that knows its peers by the {@code application_name} they start with. */
  public static FaultProxy forReplication(HostPort server, Time time) {
    return startServing(server, true, time, listen());
  }

  private static FaultProxy startServing(
      HostPort server, boolean identifiesPeers, Time time, ServerSocket listener) {
    FaultProxy proxy = new FaultProxy(server, identifiesPeers, time, listener);
    Thread.ofVirtual().name("proxy of " + server).start(proxy::acceptClients);
    return proxy;
  }

  private static ServerSocket listen() {
    for (int attempt = 1; ; attempt++) {
      try {
        return new ServerSocket(
            PortAllocator.shared().next(), LISTEN_BACKLOG, InetAddress.getLoopbackAddress());
      } catch (BindException e) {
        if (attempt == BIND_ATTEMPTS) {
          throw new UncheckedIOException("No free port for a proxy", e);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot open a proxy", e);
      }
    }
  }

  /** Where this proxy listens. */
  public HostPort address() {
    return new HostPort(listener.getInetAddress().getHostAddress(), listener.getLocalPort());
  }

  /** The latency of every peer without one of its own; kept by {@link #heal}. */
  public void latency(Duration oneWayDelay) {
    links.latency(oneWayDelay);
  }

  /** The latency of one peer. */
  public void latency(String peer, Duration oneWayDelay) {
    links.latency(peer, oneWayDelay);
  }

  /**
   * From now on every packet is late by a chance of its own, each way; kept by {@link #heal}. The
   * order of packets stays, as in TCP.
   *
   * @param maxJitter by which one packet is late; zero ends it
   */
  public void jitter(Duration maxJitter, RandomGenerator random) {
    links.jitter(new Jitter(maxJitter, random));
  }

  /** From now on this is wrong with every link. */
  public void fault(LinkFault fault) {
    links.fault(fault);
    resetCutConnections();
  }

  /** From now on this is wrong with one peer's link, on top of what is wrong with all. */
  public void fault(String peer, LinkFault fault) {
    links.fault(peer, fault);
    resetCutConnections();
  }

  /**
   * From now on this is wrong as well, until it is removed by the same id.
   *
   * @param peer whose link; null for every link
   */
  public void add(String id, @Nullable String peer, LinkFault fault) {
    links.add(id, peer, fault);
    resetCutConnections();
  }

  /** Ends all that was added under the id; nothing happens when there is nothing. */
  public void remove(String id) {
    links.remove(id);
  }

  /** Whether a new connection would get a response, if the server runs. */
  public boolean isPassable() {
    LinkFault fault = links.effectiveFault(ProxyLinks.UNKNOWN_PEER);
    return !fault.cut() && !fault.silentToServer() && !fault.silentFromServer();
  }

  /** Nothing is wrong any more; what was silent arrives. */
  public void heal() {
    links.heal();
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot close the proxy of " + server, e);
    }
    connections.forEach(ProxiedConnection::reset);
  }

  private void resetCutConnections() {
    connections.stream()
        .filter(connection -> links.effectiveFault(connection.peer()).cut())
        .forEach(ProxiedConnection::reset);
  }

  private void acceptClients() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Thread.ofVirtual().start(() -> serveClient(client));
      } catch (IOException e) {
        return; // closed
      }
    }
  }

  private void serveClient(Socket client) {
    ProxiedConnection connection = connectUpstream(client);
    if (connection == null) {
      return;
    }
    connections.add(connection);
    try {
      connection.pump();
    } finally {
      connections.remove(connection);
    }
  }

  private @Nullable ProxiedConnection connectUpstream(Socket client) {
    Socket upstream = new Socket();
    try {
      links.awaitNotSilent(ProxyLinks.UNKNOWN_PEER, Direction.TO_SERVER);
      links.awaitNotSilent(ProxyLinks.UNKNOWN_PEER, Direction.FROM_SERVER);
      if (links.effectiveFault(ProxyLinks.UNKNOWN_PEER).cut()) {
        throw new IOException("the link is cut");
      }
      upstream.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_TIMEOUT_MS);
      return ProxiedConnection.open(client, upstream, identifiesPeers, links, time);
    } catch (IOException e) {
      Sockets.reset(client);
      Sockets.reset(upstream);
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      Sockets.reset(client);
      return null;
    }
  }
}
