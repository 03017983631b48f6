package org.failoverdashboard.web.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Serves each connection to a loopback port on its own thread. */
final class TcpServer {
  @FunctionalInterface
  interface Handler {
    void serve(Socket connection) throws IOException;
  }

  private TcpServer() {}

  /** Accepts connections until the returned socket is closed. Port 0 selects a free port. */
  static ServerSocket listen(int port, Handler handler) throws IOException {
    ServerSocket listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    Thread.startVirtualThread(() -> {
      while (!listener.isClosed()) {
        try {
          Socket connection = listener.accept();
          Thread.startVirtualThread(() -> serve(connection, handler));
        } catch (IOException closed) {
          // The loop ends with the listener.
        }
      }
    });
    return listener;
  }

  private static void serve(Socket connection, Handler handler) {
    try (connection) {
      handler.serve(connection);
    } catch (IOException disconnected) {
      // Clients and health checks hang up at any time.
    }
  }
}
