package org.failoverdashboard.bench.browsers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** Many browsers with an open WebSocket each, in this JVM. */
public final class SimulatedBrowsers implements AutoCloseable {
  private static final int LOOP_COUNT = 2;
  private static final int OPEN_BATCH_SIZE = 16;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final BrowserSession session;
  private final CommandContext commandContext;
  private final List<SocketLoop> loops = new ArrayList<>();

  private final List<BrowserSocket> sockets = new ArrayList<>();
  private int nextLoopIndex;

  public SimulatedBrowsers(BrowserSession session, CommandContext commandContext) {
    this.session = session;
    this.commandContext = commandContext;
    for (int i = 0; i < LOOP_COUNT; i++) {
      loops.add(SocketLoop.start("browsers-" + i, commandContext.time()));
    }
  }

  /** Opens that many and waits until each got its snapshot. */
  public void open(int count) {
    List<CompletableFuture<BrowserSocket>> pendingSockets = new ArrayList<>();
    try (ExecutorService executor =
        Executors.newFixedThreadPool(OPEN_BATCH_SIZE, Thread.ofVirtual().factory())) {
      for (int i = 0; i < count; i++) {
        SocketLoop loop = loops.get(nextLoopIndex++ % LOOP_COUNT);
        pendingSockets.add(CompletableFuture.supplyAsync(() -> open(loop), executor));
      }
    }
    pendingSockets.forEach(future -> sockets.add(future.join()));
    awaitJoined();
  }

  /** What all that {@link #open} has opened received since the last call. */
  public FrameCounts restart() {
    List<CompletableFuture<FrameCounts>> loopCounts =
        loops.stream().map(SocketLoop::takeCounts).toList();
    FrameCounts totalCounts = new FrameCounts();
    loopCounts.forEach(future -> totalCounts.add(future.join()));
    return totalCounts;
  }

  /** How many the server has ended. */
  public long closed() {
    return sockets.stream().filter(BrowserSocket::isClosed).count();
  }

  private void awaitJoined() {
    BooleanSupplier allJoined =
        () -> sockets.stream().allMatch(it -> it.hasJoined() || it.isClosed());
    if (!commandContext.await(TIMEOUT, Duration.ofMillis(20), allJoined)) {
      throw new LauncherException("Not every WebSocket got its snapshot within 3 min.");
    }
    if (closed() > 0) {
      String closeReason =
          sockets.stream()
              .map(BrowserSocket::closeReason)
              .filter(Objects::nonNull)
              .distinct()
              .collect(Collectors.joining(", "));
      throw new LauncherException(
          closed() + " WebSockets were closed immediately by the server: " + closeReason);
    }
  }

  private BrowserSocket open(SocketLoop loop) {
    try {
      SocketChannel channel = SocketChannel.open();
      channel.connect(
          new InetSocketAddress(session.program().getHost(), session.program().getPort()));
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.write(ByteBuffer.wrap(handshakeRequest().getBytes(StandardCharsets.US_ASCII)));
      ByteBuffer leftoverBytes = readHandshakeResponse(channel);
      BrowserSocket socket = new BrowserSocket(loop, channel);
      loop.add(socket, leftoverBytes);
      return socket;
    } catch (IOException e) {
      throw new LauncherException("Cannot open a WebSocket: " + e.getMessage(), e);
    }
  }

  /** As a browser's: what comes with a cookie and names no origin is refused. */
  private String handshakeRequest() {
    return """
    GET /ws/v1/live HTTP/1.1\r
    Host: %s\r
    Upgrade: websocket\r
    Connection: Upgrade\r
    Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
    Sec-WebSocket-Version: 13\r
    Sec-WebSocket-Protocol: failover.packed.v1\r
    Origin: %s\r
    Cookie: %s\r
    \r
    """
        .formatted(session.program().getAuthority(), session.program(), session.cookie());
  }

  /** Reads the answer's head; returns what came behind it. */
  private static ByteBuffer readHandshakeResponse(SocketChannel channel) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(8_192);
    while (buffer.hasRemaining() && channel.read(buffer) >= 0) {
      String received =
          new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1);
      int headerEndIndex = received.indexOf("\r\n\r\n");
      if (headerEndIndex >= 0) {
        if (!received.startsWith("HTTP/1.1 101")) {
          throw new IOException("unexpected response: " + received.lines().findFirst().orElse(""));
        }
        return buffer.flip().position(headerEndIndex + 4);
      }
    }
    throw new IOException("the response is not HTTP");
  }

  @Override
  public void close() {
    loops.forEach(SocketLoop::close);
  }
}
