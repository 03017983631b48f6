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
  private final List<String> said = new ArrayList<>();
  private final Handler listener =
      new Handler() {
        @Override
        public void publish(LogRecord spoken) {
          said.add(spoken.getLevel() + " " + spoken.getParameters()[1]);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    LOG.addHandler(listener);
  }

  @AfterEach
  void goAway() {
    LOG.removeHandler(listener);
  }

  @Test
  void everyReasonForWhichThereAreNoTablesIsToldOnce() {
    state.waiting("no route");
    state.failed("no rights");
    state.failed("no rights");
    state.failed("no room");

    assertThat(said).containsExactly("WARNING no route", "SEVERE no rights", "SEVERE no room");
  }

  @Test
  void anOutageIsToldOnceWhateverEachQuestionMeets() {
    state.ready();
    said.clear();

    state.reportUnavailable("no answer");
    state.reportUnavailable("connection refused");

    assertThat(said).containsExactly("WARNING no answer");
  }
}
