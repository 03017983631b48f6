package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is said of the control database where only warnings and errors are read. */
final class ControlDatabaseStateTest {
  private static final Logger LOG = Logger.getLogger(ControlDatabaseState.class.getName());

  private final ControlDatabaseState state = new ControlDatabaseState();
  private final List<String> messages = new ArrayList<>();
  private final Handler listener =
      new Handler() {
        @Override
        public void publish(LogRecord logRecord) {
          messages.add(logRecord.getLevel() + " " + logRecord.getParameters()[1]);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void addLogHandler() {
    LOG.addHandler(listener);
  }

  @AfterEach
  void removeLogHandler() {
    LOG.removeHandler(listener);
  }

  @Test
  void logsEachMigrationFailureReasonOnce() {
    state.markWaiting("no route");
    state.markFailed("no privileges");
    state.markFailed("no privileges");
    state.markFailed("no room");

    assertThat(messages)
        .containsExactly("WARNING no route", "SEVERE no privileges", "SEVERE no room");
  }

  @Test
  void logsOutageOnceDespiteDifferentErrors() {
    state.markReady();
    messages.clear();

    state.reportUnavailable("no answer");
    state.reportUnavailable("connection refused");

    assertThat(messages).containsExactly("WARNING no answer");
  }
}
