package org.failoverdashboard.bench.crashes;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.history.api.events.EventDurability;
import org.failoverdashboard.history.standalone.StandaloneRecorder;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A process that records events concurrently and prints each ID once it is durable. It drains its
 * queue and exits when its input closes.
 */
public final class RecorderProcess {
  private static final int THREAD_COUNT = 8;
  private static final Duration DURABILITY_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int DATABASE_TIMEOUT_SECONDS = 5;

  private final StandaloneRecorder recorder;
  private final Time time;
  private final PrintStream output = new PrintStream(System.out, true, StandardCharsets.US_ASCII);
  private final AtomicBoolean stopping = new AtomicBoolean();

  private RecorderProcess(StandaloneRecorder recorder, Time time) {
    this.recorder = recorder;
    this.time = time;
  }

  /** Wants the URL of the control database, its password, and the journal's directory. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Time time = new SystemTime();
    PGSimpleDataSource dataSource = new PGSimpleDataSource();
    dataSource.setUrl(arguments[0]);
    dataSource.setUser("postgres");
    dataSource.setPassword(arguments[1]);
    dataSource.setConnectTimeout(DATABASE_TIMEOUT_SECONDS);
    dataSource.setSocketTimeout(DATABASE_TIMEOUT_SECONDS);
    try (StandaloneRecorder recorder =
        StandaloneRecorder.start(dataSource, Path.of(arguments[2]), time)) {
      new RecorderProcess(recorder, time).recordUntilInputCloses();
    }
  }

  private void recordUntilInputCloses() throws IOException, InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < THREAD_COUNT; i++) {
      String streamName = "cluster:killed-" + i % 3;
      threads.add(Thread.ofPlatform().start(() -> recordEvents(streamName)));
    }
    while (System.in.read() >= 0) {
      // Nothing is said to it: only the end counts.
    }
    stopping.set(true);
    for (Thread thread : threads) {
      thread.join();
    }
    // A stopping process may leave events in the journal. Drain it so that all are counted.
    while (recorder.backlog().status().waiting() > 0) {
      time.sleep(POLL_INTERVAL);
    }
  }

  private void recordEvents(String stream) {
    EventDurability durability = recorder.durability();
    IdGenerator idGenerator = new UuidV7(time, new SecureRandom());
    try {
      while (!stopping.get()) {
        long lostCountBefore = durability.lost();
        DomainEvent event = createEvent(stream, idGenerator);
        recorder.record(event);
        if (durability.awaitDurable(lostCountBefore, DURABILITY_TIMEOUT)) {
          output.println(event.id());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private DomainEvent createEvent(String stream, IdGenerator idGenerator) {
    return new DomainEvent(
        idGenerator.next(),
        stream,
        "test.answered",
        time.now(),
        Actor.user("bench"),
        null,
        "Durability benchmark",
        Map.of("thread", Thread.currentThread().threadId()));
  }
}
