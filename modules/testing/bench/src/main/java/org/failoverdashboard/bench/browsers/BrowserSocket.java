package org.failoverdashboard.bench.browsers;

import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One browser's WebSocket. It is used by the thread of its {@link SocketLoop} only. */
final class BrowserSocket implements FrameParser.Sink {
  private final SocketLoop loop;
  private final SocketChannel channel;
  private final FrameParser frameParser = new FrameParser(this);

  /** Is told of every message with the time it came, in µs since 1970; null for most. */
  private final @Nullable BiConsumer<ReceivedPush, Long> reader;

  /** The last number heard; negative before the snapshot. */
  private long seq = -1;

  /** Of its snapshot. */
  private int missingParts;

  private volatile boolean joined;
  private volatile @Nullable String closed;

  BrowserSocket(
      SocketLoop loop, SocketChannel channel, @Nullable BiConsumer<ReceivedPush, Long> reader) {
    this.loop = loop;
    this.channel = channel;
    this.reader = reader;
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
    return closed != null;
  }

  /** Why the server ended it; null while it has not. */
  @Nullable String whyClosed() {
    return closed;
  }

  void take(ByteBuffer in) {
    frameParser.take(in);
  }

  @Override
  public void text(byte[] bytes, int from, int length) {
    frame(loop.seen().of(bytes, from, length), length);
  }

  @Override
  public void binary(byte[] bytes, int from, int length) {
    frame(loop.seen().ofPacked(bytes, from, length), length);
  }

  private void frame(List<ReceivedPush> messages, int length) {
    FrameCounts tally = loop.tally();
    tally.frames++;
    tally.bytes += length;
    for (ReceivedPush pushed : messages) {
      heard(pushed, tally);
      if (reader != null) {
        reader.accept(pushed, loop.nowMicros());
      }
    }
  }

  @Override
  public void closed(String why) {
    closed = why;
  }

  private void heard(ReceivedPush pushed, FrameCounts tally) {
    switch (pushed.type()) {
      case "snapshot" -> snapshot(pushed);
      case "part" -> joined |= --missingParts == 0;
      default -> {
        if (pushed.numbered()) {
          change(pushed, tally);
        } else {
          unnumbered(pushed, tally);
        }
      }
    }
  }

  /** It may replace all that waited; after the first one that is for the slow only. */
  private void snapshot(ReceivedPush pushed) {
    seq = pushed.seq();
    missingParts = pushed.parts();
    joined |= missingParts == 0;
  }

  private void unnumbered(ReceivedPush pushed, FrameCounts tally) {
    tally.numbers++;
    tally.lost += Math.max(0, pushed.seq() - seq);
    seq = Math.max(seq, pushed.seq());
  }

  private void change(ReceivedPush pushed, FrameCounts tally) {
    if (pushed.seq() <= seq) {
      tally.disordered++;
      return;
    }
    tally.lost += pushed.seq() - seq - 1;
    tally.changes++;
    tally.latency.record(loop.nowMicros() - pushed.atMicros());
    seq = pushed.seq();
  }
}
