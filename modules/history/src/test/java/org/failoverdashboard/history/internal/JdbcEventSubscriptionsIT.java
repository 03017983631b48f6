package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.events.EventSubscriptions;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.internal.events.JdbcEventSubscriptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JdbcEventSubscriptionsIT extends StoredHistory {
  private static final Set<String> NUMBERED = Set.of("test.numbered");

  private final TestEvents events = new TestEvents();
  private final List<Object> taken = new ArrayList<>();

  @BeforeEach
  void subscribe() throws SQLException {
    taken.clear();
    control.execute("truncate subscription");
    append(0, 3);
    assertThat(observer().deliver("test", NUMBERED, this::take)).isZero();
  }

  @Test
  void whoeverGoesOnBeginsWhereTheLastOneEnded() throws SQLException {
    append(3, 2);
    assertThat(observer().deliver("test", NUMBERED, this::take)).isEqualTo(2);
    assertThat(observer().deliver("test", NUMBERED, this::take)).isZero();
    append(5, 250);
    while (observer().deliver("test", NUMBERED, this::take) > 0) {}

    assertThat(taken).isEqualTo(IntStream.range(3, 255).boxed().toList());
  }

  @Test
  void whatCouldNotBeTakenComesAgainBeforeWhatFollows() throws SQLException {
    append(3, 4);

    assertThat(
            observer().deliver("test", NUMBERED, event -> !number(event).equals(5) && take(event)))
        .isEqualTo(2);
    observer().deliver("test", NUMBERED, this::take);

    assertThat(taken).containsExactly(3, 4, 5, 6);
  }

  @Test
  void oneObserverAtATimeHandsOver() throws SQLException {
    append(3, 1);

    observer()
        .deliver(
            "test",
            NUMBERED,
            event -> observer().deliver("test", NUMBERED, this::take) == 0 && take(event));

    assertThat(taken).containsExactly(3);
  }

  @Test
  void onlyWhatIsWantedIsHandedOver() throws SQLException {
    appender.append(List.of(EventContent.of(events.event("system", "test.other", Map.of()))));

    assertThat(observer().deliver("test", NUMBERED, this::take)).isZero();
  }

  private EventSubscriptions observer() {
    return new JdbcEventSubscriptions(control.dataSource());
  }

  private boolean take(RecordedEvent event) {
    return taken.add(number(event));
  }

  private static Object number(RecordedEvent event) {
    return event.event().payload().getOrDefault("number", -1);
  }

  private void append(int first, int count) throws SQLException {
    appender.append(
        IntStream.range(first, first + count)
            .mapToObj(number -> EventContent.of(events.numbered(number)))
            .toList());
  }
}
