package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.events.EventDurability;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventJournal;
import org.failoverdashboard.history.internal.events.EventQueue;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.EventStorePoller;
import org.failoverdashboard.history.internal.events.EventWriter;
import org.failoverdashboard.history.internal.events.JdbcEventLog;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.incidents.JdbcIncidentService;

/** The history components of one instance, wired as in the container. */
final class RecordingInstance implements AutoCloseable {
  static final JsonMapper JSON = JsonMapper.builder().addModule(new JavaTimeModule()).build();

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Time TIME = new SystemTime();

  final List<RecordedEvent> notifiedEvents = Collections.synchronizedList(new ArrayList<>());
  final RecentHistory recent = new RecentHistory(new Ear());
  final EventLog log;
  final IncidentService incidentService;
  final EventBacklog backlog;
  final EventDurability durability;
  private final EventRecorder recorder;
  private final EventWriter writer;
  private final Thread thread;

  RecordingInstance(HistoryDatabase controlDatabase, int capacity) {
    this(controlDatabase, capacity, EventJournal.NONE);
  }

  RecordingInstance(HistoryDatabase controlDatabase, int capacity, EventJournal journal) {
    EventReader reader = new EventReader(controlDatabase.dataSource());
    EventQueue queue = new EventQueue(capacity);
    writer =
        new EventWriter(
            queue,
            new EventAppender(controlDatabase.dataSource()),
            new EventStorePoller(reader, recent),
            new ReadyDatabase(),
            journal,
            TIME);
    recorder = new EventRecorder(recent, queue);
    log = new JdbcEventLog(reader, recent);
    incidentService = new JdbcIncidentService(reader, recent);
    backlog = writer;
    durability = writer;
    thread = Thread.ofVirtual().start(writer);
  }

  void record(DomainEvent event) {
    recorder.record(event);
  }

  void awaitWritten() throws InterruptedException {
    await(() -> backlog.status().storing() && backlog.status().waiting() == 0);
  }

  /** Every incident as bytes, those in memory and those that only the store holds. */
  Map<UUID, String> incidentsAsJson() throws JsonProcessingException {
    Map<UUID, String> jsonById = new TreeMap<>();
    for (Incident incident : incidentService.page(null, 500)) {
      jsonById.put(incident.id(), JSON.writeValueAsString(incident));
    }
    for (Incident incident : incidentService.recent(500)) {
      assertThat(JSON.writeValueAsString(incident)).isEqualTo(jsonById.get(incident.id()));
    }
    return jsonById;
  }

  static void await(BooleanSupplier condition) {
    Eventually.holds("what the test asks for", TIMEOUT, condition::getAsBoolean);
  }

  /** The program ends at once: what is not on disk is gone. */
  void kill() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }

  @Override
  public void close() throws InterruptedException {
    writer.stop();
    if (!thread.join(TIMEOUT)) {
      thread.interrupt();
    }
  }

  private final class Ear implements RecentHistory.Listener {
    @Override
    public void recorded(RecordedEvent event) {
      notifiedEvents.add(event);
    }

    @Override
    public void changed(Incident incident) {}
  }
}
