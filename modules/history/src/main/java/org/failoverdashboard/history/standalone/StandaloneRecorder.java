package org.failoverdashboard.history.standalone;

import java.nio.file.Path;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.events.EventDurability;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventJournal;
import org.failoverdashboard.history.internal.events.EventQueue;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.EventStorePoller;
import org.failoverdashboard.history.internal.events.EventWriter;
import org.failoverdashboard.history.internal.events.RecentHistory;

/** Runs the event recording pipeline without an application server, for benchmarks. */
public final class StandaloneRecorder implements AutoCloseable {
  private static final int QUEUE_CAPACITY = 20_000;
  private static final long MAX_JOURNAL_BYTES = 64_000_000;

  private final EventRecorder recorder;
  private final EventWriter writer;
  private final Thread thread;

  private StandaloneRecorder(EventRecorder recorder, EventWriter writer) {
    this.recorder = recorder;
    this.writer = writer;
    this.thread = Thread.ofVirtual().start(writer);
  }

  /**
   * Starts the recorder, which first drains the journal.
   *
   * @param dataSource a migrated control database
   */
  public static StandaloneRecorder start(DataSource dataSource, Path journal, Time time) {
    EventReader reader = new EventReader(dataSource);
    RecentHistory recent = new RecentHistory(RecentHistory.Listener.NONE);
    EventQueue queue = new EventQueue(QUEUE_CAPACITY);
    EventWriter writer =
        new EventWriter(
            queue,
            new EventAppender(dataSource),
            new EventStorePoller(reader, recent),
            new Migrated(),
            EventJournal.in(journal, MAX_JOURNAL_BYTES),
            time);
    return new StandaloneRecorder(new EventRecorder(recent, queue), writer);
  }

  public void record(DomainEvent event) {
    recorder.record(event);
  }

  public EventDurability durability() {
    return writer;
  }

  public EventBacklog backlog() {
    return writer;
  }

  /** Waits until all pending events are stored or journaled, then stops. */
  @Override
  public void close() throws InterruptedException {
    writer.stop();
    thread.join();
  }

  private static final class Migrated implements ControlDatabase {
    @Override
    public Status status() {
      return new Status(State.READY, "the schema is migrated");
    }

    @Override
    public void reportAvailable() {}

    @Override
    public void reportUnavailable(String reason) {}
  }
}
