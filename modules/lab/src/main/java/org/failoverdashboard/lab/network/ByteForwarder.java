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
  private final String peerName;
  private final Direction direction;
  private final ProxyLinks links;
  private final Time time;
  private final BlockingQueue<Chunk> queue = new LinkedBlockingQueue<>();
  private final Semaphore inFlightPermits = new Semaphore(MAX_IN_FLIGHT_BYTES);
  private final AtomicInteger queuedChunks = new AtomicInteger();
  private volatile @Nullable IOException failure;
  private @Nullable Thread deliveryThread;
  private long linkFreeAtNanos;
  private long lastArrivalNanos;

  ByteForwarder(
      InputStream in,
      OutputStream out,
      String peerName,
      Direction direction,
      ProxyLinks links,
      Time time) {
    this.in = in;
    this.out = out;
    this.peerName = peerName;
    this.direction = direction;
    this.links = links;
    this.time = time;
    this.linkFreeAtNanos = time.nanoTime();
    this.lastArrivalNanos = linkFreeAtNanos;
  }

  /** Returns at the end of the stream, when all of it is delivered. */
  void run() throws IOException, InterruptedException {
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      for (int bytesRead = in.read(buffer); bytesRead >= 0; bytesRead = in.read(buffer)) {
        LinkFault link = links.effectiveFault(peerName);
        if (canForwardDirectly(link)) {
          links.awaitNotSilent(peerName, direction);
          out.write(buffer, 0, bytesRead);
        } else {
          enqueueChunk(Arrays.copyOf(buffer, bytesRead), link, false);
        }
      }
    } finally {
      // The end, too, travels no faster than the bytes before it.
      finishStream();
    }
  }

  private boolean canForwardDirectly(LinkFault link) {
    return link.delay(direction).isZero()
        && link.bytesPerSecond() == 0
        && links.jitter().isNone()
        && queuedChunks.get() == 0;
  }

  private void enqueueChunk(byte[] bytes, LinkFault link, boolean last)
      throws IOException, InterruptedException {
    inFlightPermits.acquire(bytes.length);
    throwIfFailed();
    if (deliveryThread == null) {
      deliveryThread = Thread.ofVirtual().start(this::deliverChunks);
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
    linkFreeAtNanos = Math.max(linkFreeAtNanos, time.nanoTime()) + transmitNanos;
    long arrivalNanos =
        linkFreeAtNanos + link.delay(direction).plus(links.jitter().nextDelay()).toNanos();
    lastArrivalNanos = Math.max(lastArrivalNanos, arrivalNanos);
    return lastArrivalNanos;
  }

  private void finishStream() throws IOException, InterruptedException {
    LinkFault link = links.effectiveFault(peerName);
    if (canForwardDirectly(link) && deliveryThread == null) {
      links.awaitNotSilent(peerName, direction);
      return;
    }
    enqueueChunk(new byte[0], link, true);
    if (deliveryThread != null) {
      deliveryThread.join();
    }
    throwIfFailed();
  }

  private void throwIfFailed() throws IOException {
    IOException exception = failure;
    if (exception != null) {
      throw exception;
    }
  }

  private void deliverChunks() {
    try {
      for (boolean lastChunk = false; !lastChunk; ) {
        Chunk chunk = queue.take();
        lastChunk = chunk.last();
        deliverChunk(chunk);
      }
    } catch (IOException e) {
      failure = e;
      inFlightPermits.release(MAX_IN_FLIGHT_BYTES);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void deliverChunk(Chunk chunk) throws IOException, InterruptedException {
    Duration remainingDelay = Duration.ofNanos(chunk.arrival() - time.nanoTime());
    if (remainingDelay.isPositive()) {
      time.sleep(remainingDelay);
    }
    links.awaitNotSilent(peerName, direction);
    out.write(chunk.bytes());
    queuedChunks.decrementAndGet();
    inFlightPermits.release(chunk.bytes().length);
  }
}
