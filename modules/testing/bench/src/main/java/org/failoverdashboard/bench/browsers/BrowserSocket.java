package org.failoverdashboard.bench.browsers;

import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One browser's WebSocket. It is used by the thread of its {@link SocketLoop} only. */
final class BrowserSocket implements FrameParser.Sink {
  private final SocketLoop loop;
  private final SocketChannel channel;
  private final FrameParser frameParser = new FrameParser(this);

  /** The last number heard; negative before the snapshot. */
  private long lastSequence = -1;

  /** Of its snapshot. */
  private int missingParts;

  private volatile boolean joined;
  private volatile @Nullable String closeReason;

  BrowserSocket(SocketLoop loop, SocketChannel channel) {
    this.loop = loop;
    this.channel = channel;
  }

  SocketChannel channel() {
    return channel;
  }

  /** Whether it got its snapshot, and all parts of it. */
  boolean hasJoined() {
    return joined;
  }

  /** Whether the server ended it. */
  boolean isClosed() {
    return closeReason != null;
  }

  /** Why the server ended it; null while it has not. */
  @Nullable String closeReason() {
    return closeReason;
  }

  void feed(ByteBuffer in) {
    frameParser.feed(in);
  }

  @Override
  public void text(byte[] bytes, int from, int length) {
    onFrame(loop.frameCache().parseText(bytes, from, length), length);
  }

  @Override
  public void binary(byte[] bytes, int from, int length) {
    onFrame(loop.frameCache().parseDeflated(bytes, from, length), length);
  }

  private void onFrame(List<ReceivedPush> messages, int length) {
    FrameCounts counts = loop.counts();
    counts.frames++;
    counts.bytes += length;
    for (ReceivedPush push : messages) {
      onMessage(push, counts);
    }
  }

  @Override
  public void closed(String reason) {
    closeReason = reason;
  }

  private void onMessage(ReceivedPush push, FrameCounts counts) {
    switch (push.type()) {
      case "snapshot" -> onSnapshot(push);
      case "part" -> joined |= --missingParts == 0;
      default -> {
        if (push.isNumbered()) {
          onChange(push, counts);
        } else {
          onUnnumberedPush(push, counts);
        }
      }
    }
  }

  /** It may replace all that waited; after the first one that is for the slow only. */
  private void onSnapshot(ReceivedPush push) {
    lastSequence = push.seq();
    missingParts = push.parts();
    joined |= missingParts == 0;
  }

  private void onUnnumberedPush(ReceivedPush push, FrameCounts counts) {
    counts.lost += Math.max(0, push.seq() - lastSequence);
    lastSequence = Math.max(lastSequence, push.seq());
  }

  private void onChange(ReceivedPush push, FrameCounts counts) {
    if (push.seq() <= lastSequence) {
      counts.disordered++;
      return;
    }
    counts.lost += push.seq() - lastSequence - 1;
    counts.changes++;
    counts.latency.recordValue(Math.max(0, loop.nowMicros() - push.atMicros()));
    lastSequence = push.seq();
  }
}
