package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Allocates free TCP ports below the ephemeral range, each only once.
 *
 * <p>A port looks free until its server starts, and again while the server is stopped. To keep
 * other JVMs from taking it, an allocator reserves blocks of ports: it binds the first port of a
 * block without listening on it.
 */
public final class PortAllocator {
  private static final int FIRST_PORT = 20_000;
  private static final int END_PORT = 32_000;
  private static final int BLOCK_SIZE = 50;
  private static final int BLOCK_COUNT = (END_PORT - FIRST_PORT) / BLOCK_SIZE;

  private static final PortAllocator SHARED_INSTANCE = new PortAllocator(new SplittableRandom());

  private final RandomGenerator random;
  private final List<Socket> reservations = new ArrayList<>();
  private int usedInBlock = BLOCK_SIZE;

  public PortAllocator(RandomGenerator random) {
    this.random = random;
  }

  /** Returns the allocator of this JVM. */
  public static PortAllocator shared() {
    return SHARED_INSTANCE;
  }

  /**
   * Returns a free port.
   *
   * @throws IllegalStateException if none is left
   */
  public synchronized int next() {
    while (true) {
      if (usedInBlock == BLOCK_SIZE) {
        reservations.add(reserveBlock());
        usedInBlock = 1;
      }
      int port = reservations.getLast().getLocalPort() + usedInBlock++;
      if (isFree(port)) {
        return port;
      }
    }
  }

  private Socket reserveBlock() {
    int startBlock = random.nextInt(BLOCK_COUNT);
    try {
      for (int i = 0; i < BLOCK_COUNT; i++) {
        Socket reservation = new Socket();
        try {
          reservation.bind(loopback(FIRST_PORT + ((startBlock + i) % BLOCK_COUNT) * BLOCK_SIZE));
          return reservation;
        } catch (BindException e) {
          reservation.close();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot reserve ports on the loopback address", e);
    }
    throw new IllegalStateException("No free port between " + FIRST_PORT + " and " + END_PORT);
  }

  /** Returns whether a server can listen on this port of the loopback address. */
  public static boolean isFree(int port) {
    try {
      checkFree(loopback(port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Throws if a server cannot listen on this address. The check only binds. A child process holds
   * copies of all open sockets while it starts, and a listening copy would block the port.
   */
  public static void checkFree(InetSocketAddress address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
    }
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
