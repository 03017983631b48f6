package org.failoverdashboard.history.internal.samples;

import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.internal.events.DiskJournal;
import org.failoverdashboard.history.internal.events.HistoryJournal;
import org.jspecify.annotations.Nullable;

/** Buffers sample batches. Writes are not flushed, so a crash may lose the latest samples. */
public final class SampleJournal extends HistoryJournal {
  /** A disabled journal. */
  public static final SampleJournal NONE = new SampleJournal(null, 0);

  private final AtomicLong sampleCount = new AtomicLong();
  private int peekedCount;

  private SampleJournal(@Nullable Path file, long maxBytes) {
    super("samples", file, maxBytes, false);
    // A record holds only whole samples.
    sampleCount.set(
        (bytes() - (long) size() * DiskJournal.HEADER_BYTES) / SampleCodec.SAMPLE_BYTES);
  }

  public static SampleJournal in(Path directory, long maxBytes) {
    return new SampleJournal(directory.resolve("samples.journal"), maxBytes);
  }

  /** Appends all samples; returns false if they cannot be stored. */
  public boolean append(List<NodeSample> batch) {
    boolean appended = appendRecords(Stream.of(batch).map(SampleCodec::write));
    sampleCount.addAndGet(appended ? batch.size() : 0);
    return appended;
  }

  public List<NodeSample> oldest() {
    List<byte[]> records = oldestRecords(1);
    peekedCount = records.isEmpty() ? 0 : records.getFirst().length / SampleCodec.SAMPLE_BYTES;
    try {
      return records.isEmpty() ? List.of() : SampleCodec.read(records.getFirst());
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      recordLoss(peekedCount, e);
      removeOldest();
      return List.of();
    }
  }

  @Override
  public void removeOldest() {
    super.removeOldest();
    sampleCount.addAndGet(-peekedCount);
    peekedCount = 0;
  }

  public long samples() {
    return sampleCount.get();
  }
}
