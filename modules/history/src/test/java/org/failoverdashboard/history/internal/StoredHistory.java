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
  HistoryDatabase control;
  EventAppender appender;
  EventReader reader;

  @BeforeAll
  void startServer(@TempDir Path directory) {
    control = new HistoryDatabase(directory);
    appender = new EventAppender(control.dataSource());
    reader = new EventReader(control.dataSource());
  }

  @AfterAll
  void stopServer() {
    control.close();
  }

  @BeforeEach
  void forget() throws SQLException {
    control.forgetEverything();
  }

  void append(DomainEvent... happened) throws SQLException {
    appender.append(Stream.of(happened).map(EventContent::of).toList());
  }
}
