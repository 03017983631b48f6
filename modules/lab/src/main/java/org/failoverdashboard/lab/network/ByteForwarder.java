package org.failoverdashboard.lab.network;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.network.LinkFault.Direction;
import org.jspecify.annotations.Nullable;

/**
 * Carries bytes one way. A link without delay is passed straight through; with one, every chunk
 * gets the instant at which it arrives and waits for it in a queue, so that a delay costs no
 * throughput.
 *
 * <p>The order of bytes never changes: nothing passes straight through while the queue holds
 * anything.
 */
final class ByteForwarder {
  private static final int CHUNK_BYTES = 1 << 16;

  /** What may be underway at once, in bytes; more than this stays with the sender, as in TCP. */
  private static final int MAX_IN_FLIGHT_BYTES = 4 << 20;

  private record Chunk(byte[] bytes, long arrival, boolean last) {}

  private final InputStream in;
  private final OutputStream out;
  private final String peer;
  private final Direction direction;
  private final ProxyLinks links;
  private final Time time;
  private final BlockingQueue<Chunk> queue = new LinkedBlockingQueue<>();
  private final Semaphore capacity = new Semaphore(MAX_IN_FLIGHT_BYTES);
  private final AtomicInteger queuedChunks = new AtomicInteger();
  private volatile @Nullable IOException failure;
  private @Nullable Thread deliveryThread;
  private long linkFreeNanos;
  private long lastArrivalNanos;

  ByteForwarder(
      InputStream in,
      OutputStream out,
      String peer,
      Direction direction,
      ProxyLinks links,
      Time time) {
    this.in = in;
    this.out = out;
    this.peer = peer;
    this.direction = direction;
    this.links = links;
    this.time = time;
    this.linkFreeNanos = time.nanoTime();
    this.lastArrivalNanos = linkFreeNanos;
  }

  /** Returns at the end of the stream, when all of it is delivered. */
  void run() throws IOException, InterruptedException {
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        LinkFault link = links.effectiveFault(peer);
        if (canForwardDirectly(link)) {
          links.awaitNotSilent(peer, direction);
          out.write(buffer, 0, n);
        } else {
          enqueue(Arrays.copyOf(buffer, n), link, false);
        }
      }
    } finally {
      // The end, too, travels no faster than the bytes before it.
      finish();
    }
  }

  private boolean canForwardDirectly(LinkFault link) {
    return link.delay(direction).isZero()
        && link.bytesPerSecond() == 0
        && links.jitter().isNone()
        && queuedChunks.get() == 0;
  }

  private void enqueue(byte[] bytes, LinkFault link, boolean last)
      throws IOException, InterruptedException {
    capacity.acquire(bytes.length);
    throwFailure();
    if (deliveryThread == null) {
      deliveryThread = Thread.ofVirtual().start(this::deliverAll);
    }
    queuedChunks.incrementAndGet();
    queue.add(new Chunk(bytes, scheduleArrival(bytes.length, link), last));
  }

  /**
   * First the chunk waits until the line is free and is put on it; then it travels, and never
   * overtakes the one before it.
   */
  private long scheduleArrival(int length, LinkFault link) {
    long bytesPerSecond = link.bytesPerSecond();
    long transmitNanos = bytesPerSecond == 0 ? 0 : length * 1_000_000_000L / bytesPerSecond;
    linkFreeNanos = Math.max(linkFreeNanos, time.nanoTime()) + transmitNanos;
    long arrivalNanos =
        linkFreeNanos + link.delay(direction).plus(links.jitter().nextDelay()).toNanos();
    lastArrivalNanos = Math.max(lastArrivalNanos, arrivalNanos);
    return lastArrivalNanos;
  }

  private void finish() throws IOException, InterruptedException {
    LinkFault link = links.effectiveFault(peer);
    if (canForwardDirectly(link) && deliveryThread == null) {
      links.awaitNotSilent(peer, direction);
      return;
    }
    enqueue(new byte[0], link, true);
    if (deliveryThread != null) {
      deliveryThread.join();
    }
    throwFailure();
  }

  private void throwFailure() throws IOException {
    IOException exception = failure;
    if (exception != null) {
      throw exception;
    }
  }

  private void deliverAll() {
    try {
      for (boolean last = false; !last; ) {
        Chunk chunk = queue.take();
        last = chunk.last();
        deliver(chunk);
      }
    } catch (IOException e) {
      failure = e;
      capacity.release(MAX_IN_FLIGHT_BYTES);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void deliver(Chunk chunk) throws IOException, InterruptedException {
    Duration remainingDelay = Duration.ofNanos(chunk.arrival() - time.nanoTime());
    if (remainingDelay.isPositive()) {
      time.sleep(remainingDelay);
    }
    links.awaitNotSilent(peer, direction);
    out.write(chunk.bytes());
    queuedChunks.decrementAndGet();
    capacity.release(chunk.bytes().length);
  }
}
