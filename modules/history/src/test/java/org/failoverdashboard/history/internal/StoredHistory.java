package org.failoverdashboard.history.internal;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.internal.charts.ChartReader;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.playback.ClusterViewReader;
import org.failoverdashboard.history.internal.playback.HistoryQueryLimiter;
import org.failoverdashboard.history.internal.playback.JdbcPointInTimeService;
import org.failoverdashboard.history.internal.playback.PastSampleReader;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A real control database whose event store is empty at the beginning of each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StoredHistory {
  static final Time TIME = new SystemTime();

  final TestEvents events = new TestEvents();
  final IdGenerator idGenerator = new UuidV7(TIME, new SecureRandom());
  HistoryDatabase controlDatabase;
  EventAppender appender;
  EventReader reader;

  @BeforeAll
  void startServer(@TempDir Path directory) {
    controlDatabase = new HistoryDatabase(directory);
    appender = new EventAppender(controlDatabase.dataSource());
    reader = new EventReader(controlDatabase.dataSource());
  }

  @AfterAll
  void stopServer() {
    controlDatabase.close();
  }

  @BeforeEach
  void clearHistory() throws SQLException {
    controlDatabase.clearHistory();
  }

  void append(DomainEvent... domainEvents) throws SQLException {
    appender.append(Stream.of(domainEvents).map(EventContent::of).toList());
  }

  List<StoredEvent> storedEvents() throws SQLException {
    return reader.after(0, Integer.MAX_VALUE);
  }

  HashChainReport verify(@Nullable Long maxPosition) throws SQLException {
    return StandaloneHistory.verify(controlDatabase.dataSource(), maxPosition);
  }

  DomainEvent event(Instant at, String stream, String type, Map<String, Object> payload) {
    return new DomainEvent(
        idGenerator.next(), stream, type, at, Actor.user("ann"), null, "It happened", payload);
  }

  JdbcPointInTimeService pointInTimeService(Inventory inventory) {
    DataSource source = controlDatabase.dataSource();
    return new JdbcPointInTimeService(
        reader,
        new ClusterViewReader(source),
        new PastSampleReader(source, SampleRetentionPolicy.DEFAULT),
        new ChartReader(source, "here", SampleRetentionPolicy.DEFAULT, TIME),
        inventory,
        new HistoryQueryLimiter(1, Duration.ZERO),
        "here",
        TIME);
  }
}
