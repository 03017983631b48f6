package org.failoverdashboard.bench.browsers;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/**
 * Caches parsed frames by prefix, suffix and length. All clients receive the same frames, and
 * parsing each copy would saturate the CPU. Not thread-safe.
 */
final class ParsedFrameCache {
  private static final int MAX_ENTRIES = 512;
  private static final int KEY_PREFIX_BYTES = 120;

  private record Key(String beginning, String end, int length) {}

  private final SequencedMap<Key, List<ReceivedPush>> cache = new LinkedHashMap<>();

  /** A text frame. */
  List<ReceivedPush> parseText(byte[] bytes, int from, int length) {
    Key key = cacheKey(bytes, from, length);
    List<ReceivedPush> cached = cache.get(key);
    return cached != null ? cached : cacheMessages(key, ReceivedPush.parse(bytes, from, length));
  }

  /** A binary frame: deflated text. */
  List<ReceivedPush> parseDeflated(byte[] bytes, int from, int length) {
    Key key = cacheKey(bytes, from, length);
    List<ReceivedPush> cached = cache.get(key);
    if (cached != null) {
      return cached;
    }
    byte[] inflatedBytes = inflate(bytes, from, length);
    return cacheMessages(key, ReceivedPush.parse(inflatedBytes, 0, inflatedBytes.length));
  }

  private static byte[] inflate(byte[] bytes, int from, int length) {
    try (Inflater inflater = new Inflater(true);
        InflaterInputStream inflaterStream =
            new InflaterInputStream(new ByteArrayInputStream(bytes, from, length), inflater)) {
      return inflaterStream.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot decompress the pushed message", e);
    }
  }

  private static Key cacheKey(byte[] bytes, int from, int length) {
    int prefixLength = Math.min(KEY_PREFIX_BYTES, length);
    return new Key(
        new String(bytes, from, prefixLength, StandardCharsets.ISO_8859_1),
        new String(bytes, from + length - prefixLength, prefixLength, StandardCharsets.ISO_8859_1),
        length);
  }

  private List<ReceivedPush> cacheMessages(Key key, List<ReceivedPush> messages) {
    cache.put(key, messages);
    if (cache.size() > MAX_ENTRIES) {
      cache.pollFirstEntry();
    }
    return messages;
  }
}
