package org.failoverdashboard.web.live;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A WebSocket frame holding one JSON message or an array of them. Batching pays because the cost is
 * mostly per send.
 */
final class WebSocketFrame {
  /**
   * In characters. Each browser takes the memory of what is on its way to it, so a burst goes to a
   * thousand of them piece by piece.
   */
  static final int MAX_LENGTH = 65_536;

  /** The subprotocol of browsers that unpack: plain text comes in text frames, packed in binary. */
  static final String PACKED_PROTOCOL = "failover.packed.v1";

  /** In characters: what is shorter is not worth the work of either side. */
  private static final int MIN_COMPRESSION_LENGTH = 512;

  private final List<SerializedPush> messages;
  private final String text;

  /** Whether it goes to many: only then packing it pays. */
  private final boolean shared;

  private volatile @Nullable ByteBuffer compressedPayload;

  /** Caches the last merged frame, which many browsers share. */
  private volatile @Nullable WebSocketFrame mergedFrame;

  private WebSocketFrame(List<SerializedPush> messages, boolean shared) {
    this.messages = List.copyOf(messages);
    this.text =
        messages.size() == 1
            ? messages.getFirst().text()
            : messages.stream()
                .map(SerializedPush::text)
                .collect(Collectors.joining(",", "[", "]"));
    this.shared = shared;
  }

  static WebSocketFrame of(SerializedPush serializedPush) {
    return new WebSocketFrame(List.of(serializedPush), true);
  }

  /**
   * @param messages at least one, in the order of their numbers
   */
  static WebSocketFrame of(List<SerializedPush> messages) {
    return new WebSocketFrame(messages, true);
  }

  /** For one browser only, whose messages waited. */
  static WebSocketFrame unshared(List<SerializedPush> messages) {
    return new WebSocketFrame(messages, false);
  }

  /** All of them, in frames that are no longer than they must be where one message is long. */
  static List<WebSocketFrame> split(List<SerializedPush> messages) {
    return split(messages, true);
  }

  /** Like {@link #split(List)}, for one browser only: these are never packed. */
  static List<WebSocketFrame> splitUnshared(List<SerializedPush> messages) {
    return split(messages, false);
  }

  private static List<WebSocketFrame> split(List<SerializedPush> messages, boolean shared) {
    List<WebSocketFrame> frames = new ArrayList<>();
    List<SerializedPush> batch = new ArrayList<>();
    int batchLength = 0;
    for (SerializedPush serializedPush : messages) {
      int addedLength = serializedPush.text().length() + 1;
      if (!batch.isEmpty() && batchLength + addedLength > MAX_LENGTH) {
        frames.add(new WebSocketFrame(batch, shared));
        batch.clear();
        batchLength = 0;
      }
      batch.add(serializedPush);
      batchLength += addedLength;
    }
    if (!batch.isEmpty()) {
      frames.add(new WebSocketFrame(batch, shared));
    }
    return frames;
  }

  /**
   * Takes as many as fit into one, at least the first, and makes one of them. Many browsers take
   * the same, and get the same.
   *
   * @param pendingFrames not empty; what is taken is left there no more
   */
  static WebSocketFrame takeMerged(Queue<WebSocketFrame> pendingFrames) {
    WebSocketFrame firstFrame = pendingFrames.remove();
    if (pendingFrames.isEmpty()) {
      return firstFrame;
    }
    List<SerializedPush> mergedMessages = new ArrayList<>(firstFrame.messages);
    int mergedLength = firstFrame.text.length();
    for (WebSocketFrame next = pendingFrames.peek(); next != null; next = pendingFrames.peek()) {
      mergedLength += next.text.length();
      if (mergedLength > MAX_LENGTH) {
        break;
      }
      mergedMessages.addAll(next.messages);
      pendingFrames.remove();
    }
    return mergedMessages.size() == firstFrame.messages.size()
        ? firstFrame
        : firstFrame.mergedFrame(mergedMessages);
  }

  private WebSocketFrame mergedFrame(List<SerializedPush> mergedMessages) {
    WebSocketFrame cachedFrame = mergedFrame;
    if (cachedFrame != null && cachedFrame.messages.getLast() == mergedMessages.getLast()) {
      return cachedFrame;
    }
    WebSocketFrame frame = new WebSocketFrame(mergedMessages, shared);
    mergedFrame = frame;
    return frame;
  }

  List<SerializedPush> messages() {
    return messages;
  }

  /** What goes over the wire. */
  String text() {
    return text;
  }

  /**
   * The text deflated (RFC 1951, no header), once for all browsers that unpack: what a change costs
   * is its way to a thousand of them, byte by byte. Empty where the text is the better way.
   */
  Optional<ByteBuffer> compressed() {
    if (!shared || text.length() < MIN_COMPRESSION_LENGTH) {
      return Optional.empty();
    }
    ByteBuffer cachedPayload = compressedPayload;
    if (cachedPayload == null) {
      cachedPayload = deflate(text);
      compressedPayload = cachedPayload;
    }
    return Optional.of(cachedPayload.duplicate());
  }

  /** When the oldest of the changes in it became known, by the monotonic clock. */
  long sinceNanos() {
    return messages.getFirst().sinceNanos();
  }

  /**
   * Outside the heap, from where it is sent: the container would copy it there for each browser.
   */
  private static ByteBuffer deflate(String text) {
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED, true)) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length() / 4);
      try (DeflaterOutputStream deflaterStream = new DeflaterOutputStream(bytes, deflater)) {
        deflaterStream.write(text.getBytes(StandardCharsets.UTF_8));
      }
      return ByteBuffer.allocateDirect(bytes.size()).put(bytes.toByteArray()).flip();
    } catch (IOException failure) {
      throw new UncheckedIOException("Could not compress a frame in memory", failure);
    }
  }
}
