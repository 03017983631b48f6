package org.failoverdashboard.bench.browsers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.failoverdashboard.common.time.Time;

/** Reads many WebSockets on one thread, to keep the load generator's CPU usage low. */
final class SocketLoop implements AutoCloseable {
  private static final int BUFFER_SIZE = 1 << 18;

  /**
   * A browser is another machine. Here Failover Dashboard would pay for waking this thread with
   * each frame that it sends; so what comes within a moment is read together, and counts as
   * received then.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private final Selector selector;
  private final Time time;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_SIZE);
  private final ParsedFrameCache frameCache = new ParsedFrameCache();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private FrameCounts counts = new FrameCounts();
  private long nowMicros;

  private SocketLoop(Selector selector, Time time) {
    this.selector = selector;
    this.time = time;
  }

  static SocketLoop start(String name, Time time) {
    try {
      SocketLoop loop = new SocketLoop(Selector.open(), time);
      Thread.ofPlatform().daemon().name(name).start(loop::runLoop);
      return loop;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot listen", e);
    }
  }

  /** Where it counts; for the thread of this loop only. */
  FrameCounts counts() {
    return counts;
  }

  ParsedFrameCache frameCache() {
    return frameCache;
  }

  /** When what is being read was read, in µs since 1970. */
  long nowMicros() {
    return nowMicros;
  }

  /**
   * What was received since the last call. The thread that counts hands it over between two reads:
   * nothing is counted twice, and nothing falls between two tallies.
   */
  CompletableFuture<FrameCounts> takeCounts() {
    CompletableFuture<FrameCounts> countsFuture = new CompletableFuture<>();
    submit(() -> {
      FrameCounts previousCounts = counts;
      counts = new FrameCounts();
      countsFuture.complete(previousCounts);
    });
    return countsFuture;
  }

  void add(BrowserSocket socket, ByteBuffer leftover) {
    submit(() -> {
      try {
        socket.channel().configureBlocking(false);
        socket.channel().register(selector, SelectionKey.OP_READ, socket);
        nowMicros = currentMicros();
        socket.feed(leftover);
      } catch (IOException e) {
        socket.closed("not reachable: " + e.getMessage());
      }
    });
  }

  private void submit(Runnable task) {
    tasks.add(task);
    selector.wakeup();
  }

  private void runLoop() {
    try {
      while (selector.isOpen()) {
        time.sleep(POLL_INTERVAL);
        selector.select(this::readSocket);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          task.run();
        }
      }
    } catch (IOException | ClosedSelectorException failure) {
      // The end of the benchmark.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void readSocket(SelectionKey key) {
    BrowserSocket socket = (BrowserSocket) key.attachment();
    try {
      buffer.clear();
      int bytesRead = socket.channel().read(buffer);
      if (bytesRead < 0) {
        socket.closed("the connection ended");
        key.cancel();
        return;
      }
      nowMicros = currentMicros();
      socket.feed(buffer.flip());
    } catch (IOException readFailure) {
      socket.closed("the connection broke: " + readFailure.getMessage());
      key.cancel();
    }
  }

  private long currentMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time.now());
  }

  @Override
  public void close() {
    try {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
