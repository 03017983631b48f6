package org.failoverdashboard.group.network;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.group.domain.GroupException;

/**
 * Accepts TCP connections and serves each on a thread. Virtual threads are not preempted, so a copy
 * could delay heartbeats.
 */
public final class Listener implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Listener.class.getName());

  /** More than an instance's pools. One address cannot take the places of the others. */
  private static final int MAX_CONNECTIONS_PER_ADDRESS = 300;

  @FunctionalInterface
  public interface Handler {
    void serve(Socket socket) throws IOException, InterruptedException;
  }

  private final ServerSocket server = new ServerSocket();
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();

  public Listener(InetSocketAddress address) throws IOException {
    try {
      server.bind(address, MAX_CONNECTIONS_PER_ADDRESS);
    } catch (IOException e) {
      server.close();
      throw cannotListen(address, e);
    }
  }

  /** Throws as the constructor would, and leaves the port free. */
  public static void checkFree(InetSocketAddress address) {
    try {
      PortAllocator.checkFree(address);
    } catch (IOException e) {
      throw cannotListen(address, e);
    }
  }

  private static GroupException cannotListen(InetSocketAddress address, IOException cause) {
    return new GroupException(
        "Cannot listen on %s:%d: %s. Stop the process that uses this port, or choose another with --address."
            .formatted(address.getHostString(), address.getPort(), cause.getMessage()),
        cause);
  }

  public static Listener onLoopback() throws IOException {
    return new Listener(new InetSocketAddress("127.0.0.1", PortAllocator.shared().next()));
  }

  /**
   * Listens on the published address alone if the host has it. A name or a translated address needs
   * all interfaces.
   */
  public static InetSocketAddress bindAddress(HostPort published) {
    try {
      InetAddress address = InetAddress.ofLiteral(published.host());
      if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
        return new InetSocketAddress(address, published.port());
      }
    } catch (IllegalArgumentException | SocketException _) {
      // A host often resolves its own name to a loopback address.
    }
    return new InetSocketAddress(published.port());
  }

  public int port() {
    return server.getLocalPort();
  }

  public void start(Handler handler) {
    Thread.ofPlatform()
        .daemon()
        .name("listen-" + port())
        .start(() -> {
          while (!server.isClosed()) {
            acceptOne(handler);
          }
        });
  }

  private void acceptOne(Handler handler) {
    try {
      Socket socket = server.accept();
      if (connections.stream()
              .filter(it -> it.getInetAddress().equals(socket.getInetAddress()))
              .count()
          >= MAX_CONNECTIONS_PER_ADDRESS) {
        socket.close();
        return;
      }
      connections.add(socket);
      Thread.ofPlatform().daemon().name("serve-" + port()).start(() -> serve(socket, handler));
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot accept a connection", e);
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }

  private void serve(Socket socket, Handler handler) {
    try (socket) {
      if (!server.isClosed()) {
        handler.serve(socket);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.log(Level.DEBUG, "A connection ended", e);
    } finally {
      connections.remove(socket);
    }
  }

  static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot close a socket", e);
    }
  }

  @Override
  public void close() {
    closeQuietly(server);
    connections.forEach(Listener::closeQuietly);
  }
}
