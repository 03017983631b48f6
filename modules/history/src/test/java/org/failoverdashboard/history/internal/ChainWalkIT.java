package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.StandaloneHistory;
import org.failoverdashboard.history.api.events.HashChainCheckpoint;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.api.events.HashChainReport.InvalidEvent;
import org.failoverdashboard.history.domain.events.EventContent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("storage")
class ChainWalkIT extends StoredHistory {
  private final TestEvents events = new TestEvents();

  @BeforeEach
  void appendTwoStreams() throws SQLException {
    // More than a page of one stream.
    append("cluster:orders", 2_300);
    append("system", 5);
  }

  @Test
  void unmodifiedHistoryVerifiesAfterAppends() throws SQLException {
    HashChainReport before = verifyChains();
    assertThat(before.intact()).isTrue();
    assertThat(before.events()).isEqualTo(2_305);
    assertThat(before.streams()).isEqualTo(2);

    append("system", 3);
    assertThat(
            StandaloneHistory.verify(controlDatabase.dataSource(), before.ends().position()).ends())
        .isEqualTo(before.ends());
    assertThat(verifyChains().ends()).isNotEqualTo(before.ends());
  }

  @Test
  void emptyHistoryPassesVerification() throws SQLException {
    controlDatabase.clearHistory();

    assertThat(verifyChains().intact()).isTrue();
    assertThat(verifyChains().ends().position()).isZero();
  }

  @Test
  void reportsEarliestOfTwoModifiedEvents() throws SQLException {
    controlDatabase.tamper(
        "update event set reason = 'All was well' where stream = 'system' and version = 2",
        "update event set payload = '{\"number\": 7}'"
            + " where stream = 'cluster:orders' and version = 1700");

    HashChainReport report = verifyChains();
    InvalidEvent first = report.first();
    assertThat(report.brokenStreams()).isEqualTo(2);
    assertThat(first).isNotNull();
    assertThat(first.stream()).isEqualTo("cluster:orders");
    assertThat(first.version()).isEqualTo(1_700);
    assertThat(first.reason()).contains(String.valueOf(first.event()), "its computed hash is");
  }

  @Test
  void detectsMissingEventAtItsSuccessor() throws SQLException {
    controlDatabase.tamper("delete from event where stream = 'system' and version = 3");

    InvalidEvent first = verifyChains().first();
    assertThat(first).isNotNull();
    assertThat(first.version()).isEqualTo(4);
    assertThat(first.reason()).contains("an event is missing before it");
  }

  @Test
  void detectsTruncatedTailAgainstSavedCheckpoint() throws SQLException {
    HashChainCheckpoint savedCheckpoint = verifyChains().ends();
    controlDatabase.tamper("delete from event where stream = 'cluster:orders' and version > 2200");

    assertThat(verifyChains().intact()).isTrue();
    assertThat(
            StandaloneHistory.verify(controlDatabase.dataSource(), savedCheckpoint.position())
                .ends())
        .isNotEqualTo(savedCheckpoint);
  }

  @Test
  void checkpointIsUnchangedByFormattingAndParsing() throws SQLException {
    HashChainCheckpoint checkpoint = verifyChains().ends();

    assertThat(HashChainCheckpoint.parse(checkpoint.toString())).contains(checkpoint);
    assertThat(HashChainCheckpoint.parse("12:" + "g".repeat(64))).isEmpty();
    assertThat(HashChainCheckpoint.parse(checkpoint.position() + "")).isEmpty();
  }

  private HashChainReport verifyChains() throws SQLException {
    return StandaloneHistory.verify(controlDatabase.dataSource(), null);
  }

  private void append(String stream, int count) throws SQLException {
    List<EventContent> batch =
        IntStream.range(0, count)
            .mapToObj(i -> events.event(stream, "test.numbered", Map.of("number", i)))
            .map(EventContent::of)
            .toList();
    appender.append(batch);
  }
}
