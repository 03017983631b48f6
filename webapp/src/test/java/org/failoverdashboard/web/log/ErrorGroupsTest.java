package org.failoverdashboard.web.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Instant;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ErrorGroupsTest {
  private static final Instant NOON = Instant.parse("2026-05-04T12:00:00Z");

  private final ErrorGroups groups = new ErrorGroups();

  private static LogRecord logRecord(String pattern, @Nullable Throwable thrown, int second) {
    LogRecord line = new LogRecord(Level.SEVERE, pattern);
    line.setLoggerName("some.part");
    line.setThrown(thrown);
    line.setInstant(NOON.plusSeconds(second));
    return line;
  }

  private static Exception nestedException(String message) {
    return new IllegalStateException("it failed", new ArithmeticException(message));
  }

  @Test
  void groupsErrorsByCauseRegardlessOfMessage() {
    for (int i = 0; i < 5; i++) {
      groups.add(logRecord("Look " + i, nestedException("by " + i), i), "Look " + i);
    }

    ErrorGroups.Group group = groups.all().getFirst();
    assertThat(groups.all()).hasSize(1);
    assertThat(group.count()).isEqualTo(5);
    assertThat(group.message()).isEqualTo("Look 4");
    assertThat(group.cause()).isEqualTo("java.lang.ArithmeticException");
    assertThat(group.place()).isEqualTo("ErrorGroupsTest.nestedException");
    assertThat(group.firstAt()).isEqualTo(NOON);
    assertThat(group.lastAt()).isEqualTo(NOON.plusSeconds(4));
  }

  @Test
  void groupsErrorsWithoutExceptionByMessagePattern() {
    groups.add(logRecord("{0} is full", null, 0), "one is full");
    groups.add(logRecord("{0} is full", null, 1), "two is full");
    groups.add(logRecord("{0} is gone", null, 2), "two is gone");

    assertThat(groups.all())
        .extracting(ErrorGroups.Group::message, ErrorGroups.Group::count)
        .containsExactly(tuple("two is gone", 1L), tuple("two is full", 2L));
  }

  @Test
  void evictsLeastRecentlySeenGroup() {
    for (int i = 0; i <= ErrorGroups.MAX_GROUPS; i++) {
      groups.add(logRecord("Kind " + i, null, i), "Kind " + i);
    }

    assertThat(groups.all())
        .hasSize(ErrorGroups.MAX_GROUPS)
        .extracting(ErrorGroups.Group::message)
        .doesNotContain("Kind 0")
        .contains("Kind 1");
  }

  @Test
  void warningsCountAsErrorsOnlyWithException() {
    LogRecord warning = logRecord("Slow", null, 0);
    warning.setLevel(Level.WARNING);
    assertThat(ErrorGroups.isError(warning)).isFalse();

    warning.setThrown(nestedException("x"));
    assertThat(ErrorGroups.isError(warning)).isTrue();
  }
}
