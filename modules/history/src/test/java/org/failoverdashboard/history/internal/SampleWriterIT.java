package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.internal.samples.SampleJournal;
import org.failoverdashboard.history.internal.samples.SampleQueue;
import org.failoverdashboard.history.internal.samples.SampleStore;
import org.failoverdashboard.history.internal.samples.SampleWriter;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class SampleWriterIT {
  private static final Time TIME = new SystemTime();

  private final AtomicInteger pauseCount = new AtomicInteger();

  @TempDir Path directory;

  @Test
  void storesEachSampleOnceDespiteCrashAndRestart() throws Exception {
    Instant start = TIME.now().truncatedTo(ChronoUnit.HOURS);
    try (HistoryDatabase controlDatabase = new HistoryDatabase(directory)) {
      SampleJournal journal = openJournal();
      SampleQueue queue = new SampleQueue(5_000);
      SampleWriter writer = writer(controlDatabase, queue, journal);
      Thread thread = Thread.ofVirtual().start(writer);
      queue.offer(samples(start, 0, 1_000));
      RecordingInstance.await(() -> writer.status().waiting() == 0 && writer.status().storing());
      assertThat(pauseCount).as("although no partition had been created").hasValue(0);
      controlDatabase.kill();
      queue.offer(samples(start, 1_000, 2_000));
      RecordingInstance.await(() -> writer.status().journaled() == 2_000);
      thread.interrupt();
      thread.join();
      journal.close();

      controlDatabase.start();
      try (SampleJournal recoveredJournal = openJournal()) {
        assertThat(recoveredJournal.samples()).isEqualTo(2_000);
        SampleQueue nextQueue = new SampleQueue(5_000);
        SampleWriter next = writer(controlDatabase, nextQueue, recoveredJournal);
        nextQueue.offer(samples(start, 3_000, 5_001));
        Thread nextThread = Thread.ofVirtual().start(next);
        RecordingInstance.await(() -> next.status().waiting() == 0 && next.status().storing());
        assertThat(next.status().lost()).isEqualTo(1);
        next.stop();
        nextThread.join();
      }
      assertThat(SqlClient.on(controlDatabase.dataSource()).number("select count(*) from sample"))
          .isEqualTo(8_000);
    }
  }

  private SampleJournal openJournal() {
    return SampleJournal.in(directory.resolve("journal"), 1_000_000);
  }

  private SampleWriter writer(
      HistoryDatabase controlDatabase, SampleQueue queue, SampleJournal journal) {
    SampleStore store = new SampleStore(controlDatabase.dataSource(), "here");
    return new SampleWriter(queue, store, new ReadyDatabase(), journal, new Counting());
  }

  /** It pauses after what failed. */
  private final class Counting implements Time {
    @Override
    public Instant now() {
      return TIME.now();
    }

    @Override
    public long nanoTime() {
      return TIME.nanoTime();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      pauseCount.incrementAndGet();
      TIME.sleep(duration);
    }
  }

  private static List<NodeSample> samples(Instant start, int from, int count) {
    NodeId node = new NodeId(new UUID(1, 1));
    return IntStream.range(from, from + count)
        .mapToObj(i -> new NodeSample(node, start.plusSeconds(i), true, 1L, 2.0, 3.0, 4.0))
        .toList();
  }
}
