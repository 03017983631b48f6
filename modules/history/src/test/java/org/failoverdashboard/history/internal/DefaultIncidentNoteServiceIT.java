package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.TestEvents;
import org.failoverdashboard.history.api.incidents.FollowUpForm;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.NoteEvents;
import org.failoverdashboard.history.internal.incidents.DefaultIncidentNoteService;
import org.failoverdashboard.regions.api.errors.StaleVersionException;
import org.junit.jupiter.api.Test;

/** What several people write on the same thing at the same time. */
class DefaultIncidentNoteServiceIT extends StoredHistory {
  private static final Time TIME = new SystemTime();

  private final TestEvents events = new TestEvents();

  @Test
  void whatSomebodyElseWroteMeanwhileIsAConflictAndNothingIsAppended() throws SQLException {
    appender.append(events.numbered(1), 0);
    assertThat(appender.version("system")).isEqualTo(1);

    assertThatThrownBy(() -> appender.append(events.numbered(2), 0))
        .isInstanceOf(StaleVersionException.class)
        .hasMessageContaining("you read version 0, but it is now version 1");

    assertThat(appender.version("system")).isEqualTo(1);
  }

  @Test
  void ofManyWhoEndAFollowUpAtOnceOneDoes() throws Exception {
    UUID incident = events.nextId();
    try (TestObserver observer = new TestObserver(control, 1_000);
        ExecutorService people = Executors.newVirtualThreadPerTaskExecutor()) {
      observer.record(events.phase(incident, IncidentPhase.SUSPECTED, 0, Map.of()));
      DefaultIncidentNoteService notes =
          new DefaultIncidentNoteService(
              observer.incidentService,
              id -> reader.ofIncident(id).stream().map(StoredEvent::recorded).toList(),
              observer::record,
              appender,
              new UuidV7(TIME, new SecureRandom()),
              TIME);
      UUID fibre =
          notes.addFollowUp(incident, new FollowUpForm("Order", null, null), Actor.person("ann"));
      observer.awaitWritten();

      List<Callable<Boolean>> work =
          IntStream.range(0, 8)
              .<Callable<Boolean>>mapToObj(i -> () -> ends(notes, incident, fibre, "person-" + i))
              .toList();
      assertThat(people.invokeAll(work)).extracting(Future::resultNow).containsOnlyOnce(true);
    }

    assertThat(reader.ofIncident(incident))
        .extracting(StoredEvent::content)
        .extracting(EventContent::type)
        .containsOnlyOnce(NoteEvents.DONE);
  }

  private static boolean ends(
      DefaultIncidentNoteService notes, UUID incident, UUID followUp, String who) {
    try {
      notes.completeFollowUp(incident, followUp, "It lies in the ground", Actor.person(who));
      return true;
    } catch (InvalidInputException done) {
      return false;
    }
  }
}
