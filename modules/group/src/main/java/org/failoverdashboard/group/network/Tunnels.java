package org.failoverdashboard.group.network;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Relays connections for as long as each is permitted. No byte that arrives later is passed on. */
public final class Tunnels {
  private static final Logger LOG = System.getLogger(Tunnels.class.getName());
  static final int BUFFER_BYTES = 32_768;

  @FunctionalInterface
  public interface Connector {
    Channel connect() throws IOException;
  }

  private final Map<Channel, BooleanSupplier> open = new ConcurrentHashMap<>();

  /** Returns when either side has closed. */
  public void relay(Channel client, Connector connector, BooleanSupplier permitted)
      throws IOException {
    if (!permitted.getAsBoolean()) {
      return;
    }
    // Registered first, so that a client does not wait for a connection to a replaced primary.
    open.put(client, permitted);
    try (Channel server = connector.connect()) {
      open.put(server, permitted);
      Thread.ofPlatform().daemon().name("relay").start(() -> copy(client, server, permitted));
      copy(server, client, permitted);
      open.remove(server);
    } finally {
      open.remove(client);
    }
  }

  public void closeForbidden() {
    open.forEach((channel, permitted) -> {
      if (!permitted.getAsBoolean()) {
        channel.close();
      }
    });
  }

  private static void copy(Channel from, Channel to, BooleanSupplier permitted) {
    try (from;
        to) {
      from.setTimeout(Duration.ZERO);
      InputStream input = from.input();
      OutputStream output = to.output();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = input.read(buffer);
          count >= 0 && permitted.getAsBoolean();
          count = input.read(buffer)) {
        output.write(buffer, 0, count);
        output.flush();
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "A tunnel ended", e);
    }
  }
}
