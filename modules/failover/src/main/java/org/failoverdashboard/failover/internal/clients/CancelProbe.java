package org.failoverdashboard.failover.internal.clients;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.jdbc.PromptCloseSockets;
import org.postgresql.PGConnection;

/**
 * Tests whether a TCP route leads to a given server, without sending a password along it.
 *
 * <p>A direct session waits on the server, and its cancel request is sent through the route. Only
 * that server knows the session's key, and it applies no pg_hba.conf rule to the request
 * (PostgreSQL manual, "Canceling Requests in Progress"). Poolers do not forward such a request.
 */
record CancelProbe(HostPort address, ThreadFactory threads, Time time) {
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int SSL_REQUEST_CODE = 80_877_103;
  private static final String QUERY_CANCELED = "57014";

  /**
   * The handlers keep errors out of the server log. The server signals both the process and its
   * group.
   */
  private static final String WAIT_SQL =
      """
      do $$ begin
        begin
          raise info 'waiting';
          perform pg_sleep(20);
          raise exception 'the route check of Failover Dashboard sent no cancel request';
        exception when query_canceled then
          perform pg_sleep(0.01);
        end;
      exception when query_canceled then
      end $$
      """;

  /**
   * Returns whether a new connection reaches the server of this session.
   *
   * @param session must be used by nothing else, because a request can arrive late
   * @param timeout how long the server may take to react, in addition to a round trip
   */
  boolean reaches(Connection session, Duration timeout) throws SQLException, InterruptedException {
    PGConnection backend = session.unwrap(PGConnection.class);
    try (Statement statement = session.createStatement()) {
      FutureTask<Boolean> waiting = new FutureTask<>(() -> statement.execute(WAIT_SQL));
      long startNanos = time.nanoTime();
      threads.newThread(waiting).start();
      // The server ignores a request that arrives before the statement.
      while (statement.getWarnings() == null && !waiting.isDone()) {
        time.sleep(Duration.ofMillis(5));
      }
      Duration limit = timeout.plusNanos(time.nanoTime() - startNanos);
      if (sendCancel(backend) && wasCanceled(waiting, limit)) {
        return true;
      }
      backend.cancelQuery();
      if (!wasCanceled(waiting, Duration.ofMillis(TIMEOUT_MILLIS))) {
        throw new SQLException("the server did not react to a direct cancel request either");
      }
      return false;
    }
  }

  private boolean sendCancel(PGConnection backend) throws SQLException {
    try (Socket socket = new BoundedSocket()) {
      connect(socket);
      return PromptCloseSockets.using(
          socket,
          () -> {
            backend.cancelQuery();
            return true;
          });
    } catch (IOException unreachable) {
      return false;
    }
  }

  private static boolean wasCanceled(FutureTask<Boolean> waiting, Duration timeout)
      throws SQLException, InterruptedException {
    try {
      waiting.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException stillWaiting) {
      return false;
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof SQLException error
          && QUERY_CANCELED.equals(error.getSQLState())) {
        return true;
      }
      throw new SQLException(
          Objects.requireNonNullElse(failure.getCause(), failure).getMessage(), failure);
    }
  }

  /** Returns why nothing at the address speaks PostgreSQL's protocol; empty if something does. */
  Optional<String> connectionFailure() {
    try (Socket socket = new Socket()) {
      connect(socket);
      socket
          .getOutputStream()
          .write(ByteBuffer.allocate(8).putInt(8).putInt(SSL_REQUEST_CODE).array());
      int reply = socket.getInputStream().read();
      return reply == 'S' || reply == 'N'
          ? Optional.empty()
          : Optional.of("it accepts connections, but no PostgreSQL server responds");
    } catch (UnknownHostException unresolved) {
      return Optional.of("its host name cannot be resolved");
    } catch (IOException failure) {
      return Optional.of(
          "no PostgreSQL server responds (" + RoutingContext.describe(failure) + ")");
    }
  }

  /** Returns whether this instance can open a TCP connection to the address. */
  boolean isReachable() {
    try (Socket socket = new Socket()) {
      connect(socket);
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }

  private void connect(Socket socket) throws IOException {
    socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
    socket.setSoTimeout(TIMEOUT_MILLIS);
  }

  /** The driver would wait ten seconds for a proxy whose server is unreachable. */
  private static final class BoundedSocket extends Socket {
    @Override
    public void setSoTimeout(int timeout) throws SocketException {
      super.setSoTimeout(TIMEOUT_MILLIS);
    }
  }
}
