package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.failoverdashboard.history.api.events.HashChainCheckpoint;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.api.events.HashChainReport.InvalidEvent;
import org.failoverdashboard.history.domain.events.EventContent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("storage")
class ChainWalkIT extends StoredHistory {
  @BeforeEach
  void appendTwoStreams() throws SQLException {
    // More than a page of one stream.
    append("cluster:orders", 2_300);
    append("system", 5);
  }

  @Test
  void unmodifiedHistoryVerifiesAfterAppends() throws SQLException {
    HashChainReport before = verify(null);
    assertThat(before.intact()).isTrue();
    assertThat(before.events()).isEqualTo(2_305);
    assertThat(before.streams()).isEqualTo(2);

    append("system", 3);
    assertThat(verify(before.ends().position()).ends()).isEqualTo(before.ends());
    assertThat(verify(null).ends()).isNotEqualTo(before.ends());
  }

  @Test
  void emptyHistoryPassesVerification() throws SQLException {
    controlDatabase.clearHistory();

    assertThat(verify(null).intact()).isTrue();
    assertThat(verify(null).ends().position()).isZero();
  }

  @Test
  void reportsEarliestOfTwoModifiedEvents() throws SQLException {
    controlDatabase.tamper(
        "update event set reason = 'All was well' where stream = 'system' and version = 2",
        "update event set payload = '{\"number\": 7}'"
            + " where stream = 'cluster:orders' and version = 1700");

    HashChainReport report = verify(null);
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

    InvalidEvent first = verify(null).first();
    assertThat(first).isNotNull();
    assertThat(first.version()).isEqualTo(4);
    assertThat(first.reason()).contains("an event is missing before it");
  }

  @Test
  void detectsTruncatedTailAgainstSavedCheckpoint() throws SQLException {
    HashChainCheckpoint savedCheckpoint = verify(null).ends();
    controlDatabase.tamper("delete from event where stream = 'cluster:orders' and version > 2200");

    assertThat(verify(null).intact()).isTrue();
    assertThat(verify(savedCheckpoint.position()).ends()).isNotEqualTo(savedCheckpoint);
  }

  @Test
  void checkpointIsUnchangedByFormattingAndParsing() throws SQLException {
    HashChainCheckpoint checkpoint = verify(null).ends();

    assertThat(HashChainCheckpoint.parse(checkpoint.toString())).contains(checkpoint);
    assertThat(HashChainCheckpoint.parse("12:" + "g".repeat(64))).isEmpty();
    assertThat(HashChainCheckpoint.parse(checkpoint.position() + "")).isEmpty();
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
