package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.failoverdashboard.history.api.events.EventSubscriptions;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.internal.events.JdbcEventSubscriptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("storage")
class JdbcEventSubscriptionsIT extends StoredHistory {
  private static final Set<String> NUMBERED_TYPES = Set.of("test.numbered");

  private final List<Object> receivedNumbers = new ArrayList<>();

  @BeforeEach
  void subscribe() throws SQLException {
    receivedNumbers.clear();
    controlDatabase.execute("truncate subscription");
    append(0, 3);
    assertThat(newSubscriptions().deliver("test", NUMBERED_TYPES, this::receive)).isZero();
  }

  @Test
  void nextInstanceResumesFromSavedPosition() throws SQLException {
    append(3, 2);
    assertThat(newSubscriptions().deliver("test", NUMBERED_TYPES, this::receive)).isEqualTo(2);
    assertThat(newSubscriptions().deliver("test", NUMBERED_TYPES, this::receive)).isZero();
    append(5, 250);
    while (newSubscriptions().deliver("test", NUMBERED_TYPES, this::receive) > 0) {}

    assertThat(receivedNumbers).isEqualTo(IntStream.range(3, 255).boxed().toList());
  }

  @Test
  void redeliversRejectedEventBeforeLaterEvents() throws SQLException {
    append(3, 4);

    assertThat(
            newSubscriptions()
                .deliver(
                    "test",
                    NUMBERED_TYPES,
                    event -> !eventNumber(event).equals(5) && receive(event)))
        .isEqualTo(2);
    newSubscriptions().deliver("test", NUMBERED_TYPES, this::receive);

    assertThat(receivedNumbers).containsExactly(3, 4, 5, 6);
  }

  @Test
  void onlyOneInstanceDeliversEventsAtATime() throws SQLException {
    append(3, 1);

    newSubscriptions()
        .deliver(
            "test",
            NUMBERED_TYPES,
            event ->
                newSubscriptions().deliver("test", NUMBERED_TYPES, this::receive) == 0
                    && receive(event));

    assertThat(receivedNumbers).containsExactly(3);
  }

  @Test
  void deliversOnlySubscribedTypes() throws SQLException {
    append(events.event("system", "test.other", Map.of()));

    assertThat(newSubscriptions().deliver("test", NUMBERED_TYPES, this::receive)).isZero();
  }

  private EventSubscriptions newSubscriptions() {
    return new JdbcEventSubscriptions(controlDatabase.dataSource());
  }

  private boolean receive(RecordedEvent event) {
    return receivedNumbers.add(eventNumber(event));
  }

  private static Object eventNumber(RecordedEvent event) {
    return event.event().payload().getOrDefault("number", -1);
  }

  private void append(int first, int count) throws SQLException {
    appender.append(
        IntStream.range(first, first + count)
            .mapToObj(number -> EventContent.of(events.numberedEvent(number)))
            .toList());
  }
}
