package org.failoverdashboard.history.internal;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventReader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A real control database whose event store is empty at the beginning of each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StoredHistory {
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
}
