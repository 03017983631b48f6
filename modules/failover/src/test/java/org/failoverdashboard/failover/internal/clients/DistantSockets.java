package org.failoverdashboard.failover.internal.clients;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.jdbc.PromptCloseSockets;

/**
 * Gives the TCP handshake a round trip of 50 ms. A proxy cannot, because the kernel completes the
 * handshake for it.
 */
public final class DistantSockets extends PromptCloseSockets {
  private static final int ROUND_TRIP_MILLIS = 50;

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public void connect(SocketAddress address, int timeoutMillis) throws IOException {
        if (timeoutMillis > 0 && timeoutMillis < ROUND_TRIP_MILLIS) {
          throw new SocketTimeoutException("Connect timed out");
        }
        LockSupport.parkNanos(ROUND_TRIP_MILLIS * 1_000_000L);
        super.connect(address, timeoutMillis);
      }
    };
  }
}
