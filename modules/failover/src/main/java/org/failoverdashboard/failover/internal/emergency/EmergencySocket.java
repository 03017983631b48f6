package org.failoverdashboard.failover.internal.emergency;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.network.UnixSockets;
import org.failoverdashboard.core.api.EmergencyRequest;
import org.failoverdashboard.core.api.EmergencyResponse;
import org.jspecify.annotations.Nullable;

/**
 * Receives emergency requests on a Unix-domain socket. Accounts cannot be checked without the
 * control database. Only root and the service's user can open the socket, and both can already read
 * the nodes' passwords.
 */
public final class EmergencySocket {
  private static final System.Logger LOG = System.getLogger(EmergencySocket.class.getName());
  private static final JsonMapper JSON = new JsonMapper();

  private final Path file;
  private final EmergencyFailoverService service;
  private final ThreadFactory threads;
  private @Nullable ServerSocketChannel server;

  public EmergencySocket(Path file, EmergencyFailoverService service, ThreadFactory threads) {
    this.file = file;
    this.service = service;
    this.threads = threads;
  }

  /** Opens the socket if necessary, and starts a thread for a waiting client. */
  public synchronized void accept() throws IOException {
    if (server == null || server.getLocalAddress() == null) {
      close();
      Path directory = Files.createDirectories(Objects.requireNonNull(file.getParent()));
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
      Files.deleteIfExists(file);
      server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      server.configureBlocking(false);
      UnixSockets.withAddress(file, server::bind);
    }
    SocketChannel client = server.accept();
    if (client != null) {
      threads.newThread(() -> serve(client)).start();
    }
  }

  /** A failover continues if its client disconnects. */
  private void serve(SocketChannel client) {
    try (client) {
      UnixSockets.send(client, JSON.writeValueAsString(respond(UnixSockets.receive(client))));
    } catch (IOException failure) {
      LOG.log(
          System.Logger.Level.INFO,
          "The emergency-failover command has disconnected: {0}",
          failure.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private EmergencyResponse respond(String message) throws InterruptedException {
    try {
      return service.handle(JSON.readValue(message, EmergencyRequest.class));
    } catch (IOException | RuntimeException failure) {
      LOG.log(System.Logger.Level.ERROR, "An emergency failover has failed", failure);
      return new EmergencyResponse(
          EmergencyResponse.Outcome.FAILED,
          "The instance could not complete the request: %s. See its log, then run the command again."
              .formatted(failure.getMessage()));
    }
  }

  public synchronized void close() throws IOException {
    if (server != null) {
      server.close();
      server = null;
      Files.deleteIfExists(file);
    }
  }
}
