package org.failoverdashboard.group.database;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.domain.DatabaseStatus.Fork;
import org.postgresql.replication.LogSequenceNumber;

/** Maintains the timelines in a member's pg_wal. */
record TimelineHistory(PostgresSettings settings) {
  private static final Pattern WAL_FILE = Pattern.compile("[0-9A-F]{8}(\\.history|[0-9A-F]{16})");
  private static final int PAGE_BYTES = 8_192;

  /**
   * The offset of xlp_pageaddr in a page header. That field distinguishes WAL from the old content
   * of a recycled file.
   */
  private static final int PAGE_ADDRESS_OFFSET = 8;

  static long forkLsn(String historyLine) {
    return LogSequenceNumber.valueOf(historyLine.split("\t", 3)[1]).asLong();
  }

  private static long parent(String historyLine) {
    return Long.parseLong(historyLine.split("\t", 2)[0]);
  }

  Fork read(long timeline) throws IOException {
    return new Fork(timeline, Files.readAllLines(file(timeline)).getLast());
  }

  /**
   * Announces a new timeline to a standby, which would otherwise stream its last segment twice. A
   * history file is that of the parent timeline with one more line. PostgreSQL checks the fork
   * itself.
   */
  void write(Fork fork) throws IOException {
    Path parent = file(parent(fork.historyLine()));
    if (Files.exists(parent) && Files.notExists(file(fork.timeline()))) {
      FileOperations.writeDurably(
          file(fork.timeline()), Files.readString(parent) + "\n" + fork.historyLine() + "\n");
      settings.user().chown(file(fork.timeline()));
    }
  }

  /**
   * Run this before each start. A standby receives the first segment of a timeline from its
   * beginning, into a new file. Recovery prefers that file, so a partial one would hide confirmed
   * WAL in the file of the parent timeline.
   */
  void repair() throws IOException {
    long newest = newest();
    // An interrupted promotion leaves a segment without a history file.
    setAsideAfter(newest);
    List<String> lines =
        newest == 1
            ? List.of()
            : Files.readAllLines(file(newest)).stream().filter(it -> !it.isBlank()).toList();
    for (int i = 0; i < lines.size(); i++) {
      completeFirstSegment(lines.get(i), i + 1 < lines.size() ? parent(lines.get(i + 1)) : newest);
    }
  }

  /** Whether WAL that ends here has no record on the newest timeline. */
  boolean hasUnreached(long lsn) throws IOException {
    long newest = newest();
    return newest > 1 && lsn <= forkLsn(read(newest).historyLine());
  }

  /**
   * Such a timeline would keep the stopped server from following another fork, and would enter its
   * history at a promotion.
   */
  void setAsideUnreached(long lsn) throws IOException {
    while (hasUnreached(lsn)) {
      setAsideAfter(newest() - 1);
    }
  }

  private void completeFirstSegment(String historyLine, long timeline) throws IOException {
    long fork = forkLsn(historyLine);
    int length = (int) (fork % segmentBytes());
    Path source = segment(parent(historyLine), fork);
    Path target = segment(timeline, fork);
    if (length == 0 || Files.notExists(source) || Files.notExists(target)) {
      return;
    }
    byte[] prefix = Arrays.copyOf(Files.readAllBytes(source), length);
    int lastPage = (length - 1) / PAGE_BYTES * PAGE_BYTES;
    long address =
        ByteBuffer.wrap(prefix)
            .order(ByteOrder.nativeOrder())
            .getLong(lastPage + PAGE_ADDRESS_OFFSET);
    if (address == fork - length + lastPage
        && !Arrays.equals(prefix, Arrays.copyOf(Files.readAllBytes(target), length))) {
      Files.write(target, prefix, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    }
  }

  private void setAsideAfter(long timeline) throws IOException {
    for (String name : names()) {
      if (timelineOf(name) > timeline) {
        Path aside =
            Files.createDirectories(settings.dataDirectory().resolveSibling("unreached-wal"));
        Files.move(
            directory().resolve(name), aside.resolve(name), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private long newest() throws IOException {
    return names().stream()
        .filter(it -> it.endsWith(".history"))
        .mapToLong(TimelineHistory::timelineOf)
        .max()
        .orElse(1);
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory())) {
      return files.map(it -> it.toFile().getName()).filter(WAL_FILE.asMatchPredicate()).toList();
    }
  }

  private static long timelineOf(String name) {
    return Long.parseLong(name, 0, 8, 16);
  }

  Path segment(long timeline, long lsn) {
    return directory()
        .resolve(
            "%08X%08X%08X".formatted(timeline, lsn >>> 32, (lsn & 0xFFFFFFFFL) / segmentBytes()));
  }

  private long segmentBytes() {
    return (long) settings.walSegmentMegabytes() << 20;
  }

  private Path directory() {
    return settings.dataDirectory().resolve("pg_wal");
  }

  private Path file(long timeline) {
    return directory().resolve("%08X.history".formatted(timeline));
  }
}
