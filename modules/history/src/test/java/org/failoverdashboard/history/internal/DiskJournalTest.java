package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.internal.events.DiskJournal;
import org.failoverdashboard.history.internal.samples.SampleCodec;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskJournalTest {
  private static final long LARGE_CAPACITY = 1_000_000;

  @TempDir Path directory;

  @Test
  void returnsRecordsInOrderUntilRemoved() throws IOException {
    try (DiskJournal journal = open(LARGE_CAPACITY)) {
      append(journal, "a", "b");
      append(journal, "c");

      assertThat(readOldest(journal, 2)).containsExactly("a", "b");
      assertThat(readOldest(journal, 2)).containsExactly("a", "b");
      journal.removeOldest();
      assertThat(readOldest(journal, 2)).containsExactly("c");
      assertThat(journal.records()).isEqualTo(1);
      journal.removeOldest();
      assertThat(journal.bytes()).isZero();
      assertThat(readOldest(journal, 2)).isEmpty();
    }
  }

  @Test
  void recordsSurviveReopening() throws IOException {
    try (DiskJournal journal = open(LARGE_CAPACITY)) {
      append(journal, "a", "b");
    }
    try (DiskJournal journal = open(LARGE_CAPACITY)) {
      assertThat(journal.records()).isEqualTo(2);
      append(journal, "c");
      assertThat(readOldest(journal, 9)).containsExactly("a", "b", "c");
    }
  }

  @Test
  void rejectsWholeBatchThatExceedsCapacity() throws IOException {
    try (DiskJournal journal = open(2 * (DiskJournal.HEADER_BYTES + 1))) {
      assertThat(append(journal, "a")).isTrue();
      assertThat(append(journal, "b", "c")).isFalse();
      assertThat(append(journal, "b")).isTrue();
      assertThat(readOldest(journal, 9)).containsExactly("a", "b");
      journal.removeOldest();
      assertThat(append(journal, "b", "c")).isTrue();
    }
  }

  @Test
  void keepsEarlierRecordsAfterTruncatedAppend() throws IOException {
    try (DiskJournal journal = open(LARGE_CAPACITY)) {
      append(journal, "first");
      append(journal, "second");
    }
    byte[] fileBytes = Files.readAllBytes(file());
    int first = DiskJournal.HEADER_BYTES + 5;
    for (int length = first; length < fileBytes.length; length++) {
      Files.write(file(), Arrays.copyOf(fileBytes, length));
      try (DiskJournal journal = open(LARGE_CAPACITY)) {
        append(journal, "third");
        assertThat(readOldest(journal, 9))
            .as("cut at %d", length)
            .containsExactly("first", "third");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 9})
  void movesDamagedRecordAndLaterRecordsToSeparateFile(int damagedOffset) throws IOException {
    try (DiskJournal journal = open(LARGE_CAPACITY)) {
      append(journal, "first", "second");
    }
    byte[] bytes = Files.readAllBytes(file());
    bytes[DiskJournal.HEADER_BYTES + 5 + damagedOffset] ^= 0x55;
    Files.write(file(), bytes, StandardOpenOption.TRUNCATE_EXISTING);

    try (DiskJournal journal = open(LARGE_CAPACITY)) {
      assertThat(readOldest(journal, 9)).containsExactly("first");
    }
    assertThat(directory.resolve("test.journal.damaged")).hasBinaryContent(bytes);
  }

  @Test
  void secondProcessCannotOpenFile() throws IOException {
    try (DiskJournal journal = open(LARGE_CAPACITY)) {
      append(journal, "a");
      // Within one JVM, locking the same file twice fails with a different exception.
      assertThatThrownBy(() -> open(LARGE_CAPACITY)).isInstanceOf(Exception.class);
    }
  }

  @Test
  void eventSurvivesRoundTrip() {
    TestEvents events = new TestEvents();
    EventContent event = EventContent.of(events.numberedEvent(7));

    assertThat(EventContent.fromJson(event.toJson())).isEqualTo(event);
  }

  @Test
  void samplesSurviveRoundTrip() {
    NodeId node = new NodeId(new UUID(-1, 5));
    Instant sampledAt = Instant.parse("2026-11-24T12:00:00.123456Z");
    List<NodeSample> samples =
        List.of(
            new NodeSample(node, sampledAt, true, 5L, 0.25, 1e3, 1e9),
            new NodeSample(
                node, sampledAt.minusSeconds(4_000_000_000L), false, null, null, null, null),
            new NodeSample(node, sampledAt, true, null, 0.0, null, 1.0));

    assertThat(SampleCodec.read(SampleCodec.write(samples))).isEqualTo(samples);
    assertThatThrownBy(() -> SampleCodec.read(new byte[3]))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private DiskJournal open(long maxBytes) throws IOException {
    return new DiskJournal(file(), maxBytes, true);
  }

  private Path file() {
    return directory.resolve("test.journal");
  }

  private static boolean append(DiskJournal journal, String... records) throws IOException {
    return journal.append(
        Arrays.stream(records).map(record -> record.getBytes(StandardCharsets.UTF_8)).toList());
  }

  private static List<String> readOldest(DiskJournal journal, int limit) throws IOException {
    return journal.oldest(limit).stream()
        .map(record -> new String(record, StandardCharsets.UTF_8))
        .toList();
  }
}
