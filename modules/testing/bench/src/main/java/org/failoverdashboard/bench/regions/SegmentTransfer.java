package org.failoverdashboard.bench.regions;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Holds the transfer of a new timeline's first segment, so that a near and a distant standby are
 * both in the middle of it. Heartbeats use older connections, and pass.
 */
final class SegmentTransfer {
  static final int SEGMENT_BYTES = 1 << 20;
  private static final int PAGE_BYTES = 8_192;
  private static final int BULK_BYTES = 50_000;

  /** Keeps the rest of the segment out of the standby's socket buffers. */
  private static final long PACKET_INTERVAL_NANOS = 600_000;

  private record Flow(long addresses, int ports) {}

  private final Map<Flow, Integer> newFlowBytes = new HashMap<>();
  private final Set<Integer> heldRegions = ConcurrentHashMap.newKeySet();

  void hold(int region) {
    heldRegions.add(region);
  }

  /** Expects TCP after an IPv4 header without options. */
  boolean admits(byte[] packet) {
    if (packet[9] != 6) {
      return true;
    }
    ByteBuffer header = ByteBuffer.wrap(packet);
    Flow flow = new Flow(header.getLong(12), header.getInt(20));
    boolean syn = (packet[33] & 2) != 0;
    if (syn) {
      newFlowBytes.put(flow, 0);
    }
    Integer bytes = newFlowBytes.computeIfPresent(flow, (_, sum) -> sum + packet.length);
    if (bytes == null || bytes < BULK_BYTES) {
      return true;
    }
    LockSupport.parkNanos(PACKET_INTERVAL_NANOS);
    return !heldRegions.contains((int) packet[18]);
  }

  /** Returns the name of the newest history file in pg_wal, without its extension. */
  static String newestTimeline(Path wal) throws IOException {
    try (Stream<Path> files = Files.list(wal)) {
      return files
          .map(it -> String.valueOf(it.getFileName()))
          .filter(it -> it.endsWith(".history"))
          .map(it -> it.substring(0, 8))
          .max(String::compareTo)
          .orElse("");
    }
  }

  /** Whether the timeline's first segment has its first page, but not the page before the fork. */
  static boolean isPartial(Path wal, String timeline, long fork) {
    String name =
        "%s%08X%08X".formatted(timeline, fork >>> 32, (fork & 0xFFFFFFFFL) / SEGMENT_BYTES);
    try (RandomAccessFile file = new RandomAccessFile(wal.resolve(name).toFile(), "r")) {
      return hasPage(file, fork - fork % SEGMENT_BYTES)
          && !hasPage(file, fork - fork % PAGE_BYTES - PAGE_BYTES);
    } catch (IOException _) {
      return false;
    }
  }

  /** Compares xlp_pageaddr, because a recycled segment has old pages instead of zeros. */
  private static boolean hasPage(RandomAccessFile file, long address) throws IOException {
    file.seek(address % SEGMENT_BYTES + 8);
    return Long.reverseBytes(file.readLong()) == address;
  }
}
