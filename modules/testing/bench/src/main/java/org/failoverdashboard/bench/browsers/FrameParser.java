package org.failoverdashboard.bench.browsers;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Incrementally parses unmasked WebSocket frames from a server (RFC 6455, 5.2). Fragmentation and
 * extensions are not supported.
 */
final class FrameParser {
  private static final int OPCODE_TEXT = 1;
  private static final int OPCODE_BINARY = 2;
  private static final int OPCODE_CLOSE = 8;

  /** Receives each parsed frame. */
  interface Sink {
    /** The bytes are valid during the call only. */
    void text(byte[] bytes, int from, int length);

    /** The bytes are valid during the call only. */
    void binary(byte[] bytes, int from, int length);

    /**
     * Called when the peer closes the connection.
     *
     * @param reason the close code and reason, if present
     */
    void closed(String reason);
  }

  private final Sink sink;
  private final byte[] header = new byte[10];
  private int headerLength;
  private int opcode;

  /** Of the frame's payload; negative while its head is read. */
  private long remainingBytes = -1;

  private byte[] partialPayload = {};
  private int partialLength;

  FrameParser(Sink sink) {
    this.sink = sink;
  }

  /** Takes all that there is from a buffer that an array stands behind. */
  void feed(ByteBuffer in) {
    while (in.hasRemaining()) {
      if (remainingBytes < 0) {
        readHeaderByte(in.get());
      } else {
        readPayload(in);
      }
      if (remainingBytes == 0) {
        finishFrame(partialPayload, 0, partialLength);
      }
    }
  }

  private void readHeaderByte(byte next) {
    header[headerLength++] = next;
    if (headerLength < 2) {
      return;
    }
    int lengthField = header[1] & 0x7f;
    int lengthBytes = lengthField == 126 ? 2 : lengthField == 127 ? 8 : 0;
    if (headerLength == 2 + lengthBytes) {
      opcode = header[0] & 0x0f;
      remainingBytes = lengthBytes == 0 ? lengthField : extendedLength(lengthBytes);
      partialPayload = new byte[0];
      partialLength = 0;
    }
  }

  private long extendedLength(int bytes) {
    long payloadLength = 0;
    for (int i = 0; i < bytes; i++) {
      payloadLength = (payloadLength << 8) | (header[2 + i] & 0xff);
    }
    return payloadLength;
  }

  private void readPayload(ByteBuffer in) {
    if (partialLength == 0 && in.remaining() >= remainingBytes) {
      int payloadLength = (int) remainingBytes;
      int payloadOffset = in.arrayOffset() + in.position();
      in.position(in.position() + payloadLength);
      finishFrame(in.array(), payloadOffset, payloadLength);
      return;
    }
    if (partialLength == 0) {
      partialPayload = new byte[Math.toIntExact(remainingBytes)];
    }
    int chunkLength = (int) Math.min(remainingBytes, in.remaining());
    in.get(partialPayload, partialLength, chunkLength);
    partialLength += chunkLength;
    remainingBytes -= chunkLength;
  }

  private static String parseCloseReason(byte[] bytes, int from, int length) {
    if (length < 2) {
      return "no reason";
    }
    int closeCode = ((bytes[from] & 0xff) << 8) | (bytes[from + 1] & 0xff);
    return closeCode + " " + new String(bytes, from + 2, length - 2, StandardCharsets.UTF_8);
  }

  private void finishFrame(byte[] bytes, int from, int length) {
    remainingBytes = -1;
    headerLength = 0;
    if (opcode == OPCODE_TEXT) {
      sink.text(bytes, from, length);
    } else if (opcode == OPCODE_BINARY) {
      sink.binary(bytes, from, length);
    } else if (opcode == OPCODE_CLOSE) {
      sink.closed(parseCloseReason(bytes, from, length));
    }
    partialPayload = new byte[0];
    partialLength = 0;
  }
}
