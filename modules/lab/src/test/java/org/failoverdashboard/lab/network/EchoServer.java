package org.failoverdashboard.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.PortAllocator;

/** Answers every byte with itself, until it is killed. */
final class EchoServer implements AutoCloseable {
  private final ServerSocket listener;
  private final Thread acceptorThread;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

  EchoServer() throws IOException {
    listener =
        new ServerSocket(PortAllocator.shared().next(), 50, InetAddress.getLoopbackAddress());
    acceptorThread = Thread.ofVirtual().start(this::accept);
  }

  HostPort address() {
    return new HostPort("127.0.0.1", listener.getLocalPort());
  }

  /** Stops listening and closes every connection. */
  @Override
  public void close() {
    try {
      listener.close();
      // The port stays open until the pending accept returns.
      acceptorThread.join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    clients.forEach(Sockets::close);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        client.setTcpNoDelay(true);
        clients.add(client);
        Thread.ofVirtual().start(() -> echo(client));
      } catch (IOException e) {
        return;
      }
    }
  }

  private static void echo(Socket client) {
    try (client) {
      client.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException e) {
      // its end
    }
  }
}
