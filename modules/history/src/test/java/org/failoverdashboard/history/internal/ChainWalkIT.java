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
import org.junit.jupiter.api.Test;

class ChainWalkIT extends StoredHistory {
  private final TestEvents events = new TestEvents();

  @BeforeEach
  void twoStreams() throws SQLException {
    // More than a page of one stream.
    append("cluster:orders", 2_300);
    append("system", 5);
  }

  @Test
  void anUntouchedHistoryHoldsWhateverIsAppended() throws SQLException {
    HashChainReport before = walk();
    assertThat(before.intact()).isTrue();
    assertThat(before.events()).isEqualTo(2_305);
    assertThat(before.streams()).isEqualTo(2);

    append("system", 3);
    assertThat(StandaloneHistory.verify(control.dataSource(), before.ends().position()).ends())
        .isEqualTo(before.ends());
    assertThat(walk().ends()).isNotEqualTo(before.ends());
  }

  @Test
  void anEmptyHistoryHolds() throws SQLException {
    control.forgetEverything();

    assertThat(walk().intact()).isTrue();
    assertThat(walk().ends().position()).isZero();
  }

  @Test
  void reportsEarliestOfTwoModifiedEvents() throws SQLException {
    control.tamper(
        "update event set reason = 'All was well' where stream = 'system' and version = 2",
        "update event set payload = '{\"number\": 7}'"
            + " where stream = 'cluster:orders' and version = 1700");

    HashChainReport report = walk();
    InvalidEvent first = report.first();
    assertThat(report.brokenStreams()).isEqualTo(2);
    assertThat(first).isNotNull();
    assertThat(first.stream()).isEqualTo("cluster:orders");
    assertThat(first.version()).isEqualTo(1_700);
    assertThat(first.reason()).contains(String.valueOf(first.event()), "its computed hash is");
  }

  @Test
  void aMissingEventShowsInTheOneAfterIt() throws SQLException {
    control.tamper("delete from event where stream = 'system' and version = 3");

    InvalidEvent first = walk().first();
    assertThat(first).isNotNull();
    assertThat(first.version()).isEqualTo(4);
    assertThat(first.reason()).contains("an event is missing before it");
  }

  @Test
  void whatIsMissingAtTheEndShowsAgainstEndsThatWereKeptElsewhere() throws SQLException {
    HashChainCheckpoint kept = walk().ends();
    control.tamper("delete from event where stream = 'cluster:orders' and version > 2200");

    assertThat(walk().intact()).isTrue();
    assertThat(StandaloneHistory.verify(control.dataSource(), kept.position()).ends())
        .isNotEqualTo(kept);
  }

  @Test
  void endsAreReadAsTheyWereWritten() throws SQLException {
    HashChainCheckpoint ends = walk().ends();

    assertThat(HashChainCheckpoint.parse(ends.toString())).contains(ends);
    assertThat(HashChainCheckpoint.parse("12:" + "g".repeat(64))).isEmpty();
    assertThat(HashChainCheckpoint.parse(ends.position() + "")).isEmpty();
  }

  private HashChainReport walk() throws SQLException {
    return StandaloneHistory.verify(control.dataSource(), null);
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
