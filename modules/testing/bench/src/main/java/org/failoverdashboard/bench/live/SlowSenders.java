package org.failoverdashboard.bench.live;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Connections that begin a request and then send one byte now and then, each just in time to be
 * waited for, and never come to its end.
 */
final class SlowSenders implements AutoCloseable {
  private static final byte[] BYTE = "a".getBytes(StandardCharsets.US_ASCII);

  private final List<SocketChannel> channels = new ArrayList<>();
  private final CountDownLatch stopSignal = new CountDownLatch(1);
  private final Thread senderThread;
  private volatile int closedCount;

  private SlowSenders(Duration interval) {
    senderThread =
        Thread.ofPlatform().daemon().name("slow-senders").unstarted(() -> sendSlowly(interval));
  }

  /**
   * Opens them all, then sends a byte by each of them again and again.
   *
   * @param requestPrefix what each sends at once
   * @param interval how long all take for a byte each
   */
  static SlowSenders open(URI baseUri, int count, String requestPrefix, Duration interval) {
    SlowSenders senders = new SlowSenders(interval);
    try {
      for (int i = 0; i < count; i++) {
        SocketChannel channel = SocketChannel.open();
        senders.channels.add(channel);
        channel.connect(new InetSocketAddress(baseUri.getHost(), baseUri.getPort()));
        channel.write(ByteBuffer.wrap(requestPrefix.getBytes(StandardCharsets.US_ASCII)));
        channel.configureBlocking(false);
      }
    } catch (IOException e) {
      senders.close();
      throw new LauncherException("Cannot open " + count + " connections: " + e.getMessage(), e);
    }
    senders.senderThread.start();
    return senders;
  }

  private void sendSlowly(Duration interval) {
    long pauseNanos = interval.toNanos() / channels.size();
    try {
      while (true) {
        int closedChannels = 0;
        for (SocketChannel channel : channels) {
          if (stopSignal.await(pauseNanos, TimeUnit.NANOSECONDS)) {
            return;
          }
          closedChannels += trySendByte(channel) ? 0 : 1;
        }
        closedCount = closedChannels;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** False where Failover Dashboard has ended the connection. */
  private static boolean trySendByte(SocketChannel channel) {
    try {
      if (channel.isOpen() && channel.read(ByteBuffer.allocate(1_024)) >= 0) {
        channel.write(ByteBuffer.wrap(BYTE));
        return true;
      }
      channel.close();
    } catch (IOException connectionReset) {
      return false;
    }
    return false;
  }

  /** How many of them Failover Dashboard had ended when they were last looked at. */
  int closedCount() {
    return closedCount;
  }

  @Override
  public void close() {
    stopSignal.countDown();
    for (SocketChannel channel : channels) {
      try {
        channel.close();
      } catch (IOException ignored) {
        // That is what is wanted.
      }
    }
  }
}
