package org.failoverdashboard.group.network;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the log of a stopped Ratis. A segment has a header, entries and zeros as padding. An entry
 * has a length, a message and a checksum.
 */
public final class RaftLogFiles {
  private static final Logger LOG = System.getLogger(RaftLogFiles.class.getName());
  private static final int HEADER_BYTES = SegmentedRaftLogFormat.getHeaderLength();

  public enum Condition {
    USABLE,
    EMPTY,
    DAMAGED
  }

  private record Entry(long index, int end) {}

  private RaftLogFiles() {}

  /** Drops a partly written last entry, which this member cannot have confirmed. */
  public static Condition recover(Path directory, UUID group) throws IOException {
    Path current = directory.resolve(group.toString()).resolve("current");
    if (Files.notExists(current)) {
      return Condition.EMPTY;
    }
    List<Path> segments;
    try (Stream<Path> files = Files.list(current)) {
      segments = files.filter(it -> name(it).matches("log_(inprogress_|\\d+-)\\d+")).toList();
    }
    Condition result = Condition.EMPTY;
    for (Path segment : segments) {
      Condition condition = recoverSegment(segment);
      if (condition != Condition.EMPTY && result != Condition.DAMAGED) {
        result = condition;
      }
    }
    return result;
  }

  private static Condition recoverSegment(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    if (used <= HEADER_BYTES) {
      return Condition.EMPTY;
    }
    if (SegmentedRaftLogFormat.matchHeader(bytes, 0, HEADER_BYTES) < HEADER_BYTES) {
      return Condition.DAMAGED;
    }
    Entry last = new Entry(-1, HEADER_BYTES);
    for (Entry next = read(bytes, last.end()); next != null; next = read(bytes, last.end())) {
      last = next;
    }
    if (last.end() < used) {
      if (!name(segment).contains("inprogress") || hasEntryAfter(last, bytes, used)) {
        return Condition.DAMAGED;
      }
      try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
        file.truncate(last.end()).force(true);
      }
      LOG.log(Level.WARNING, "Dropped a partly written entry at the end of " + segment + ".");
    }
    return last.index() < 0 ? Condition.EMPTY : Condition.USABLE;
  }

  /** A torn write can expose old bytes, so only a higher index counts. */
  private static boolean hasEntryAfter(Entry last, byte[] bytes, int used) {
    for (int offset = last.end(); offset < used; offset++) {
      Entry entry = read(bytes, offset);
      if (entry != null && entry.index() > last.index()) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable Entry read(byte[] bytes, int offset) {
    try {
      CodedInputStream input = CodedInputStream.newInstance(bytes, offset, bytes.length - offset);
      int length = input.readRawVarint32();
      int start = offset + input.getTotalBytesRead();
      if (length <= 0 || length > bytes.length - start - Integer.BYTES) {
        return null;
      }
      int end = start + length;
      CRC32C checksum = new CRC32C();
      checksum.update(bytes, offset, end - offset);
      if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(end)) {
        return null;
      }
      long index = LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, start, length)).getIndex();
      return new Entry(index, end + Integer.BYTES);
    } catch (IOException _) {
      return null;
    }
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }
}
