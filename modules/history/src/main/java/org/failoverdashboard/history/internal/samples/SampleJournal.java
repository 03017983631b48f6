package org.failoverdashboard.history.internal.samples;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.internal.events.DiskJournal;
import org.jspecify.annotations.Nullable;

/**
 * Buffers sample batches in a file while the control database is unavailable. Writes are not
 * flushed, so a crash may lose the latest samples. One thread uses it; any thread may read its
 * counters.
 */
public final class SampleJournal implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SampleJournal.class.getName());

  /** A disabled journal, which leaves pending entries in memory. */
  public static final SampleJournal NONE = new SampleJournal("memory", null);

  private final String location;
  private final @Nullable DiskJournal journal;
  private volatile long sampleCount;
  private volatile long lostCount;
  private int peekedCount;

  private SampleJournal(String location, @Nullable DiskJournal journal) {
    this.location = location;
    this.journal = journal;
    if (journal != null) {
      // A record is nothing but whole samples.
      this.sampleCount =
          (journal.bytes() - (long) journal.records() * DiskJournal.HEADER_BYTES)
              / SampleCodec.SAMPLE_BYTES;
    }
  }

  /** The journal in that directory; memory alone where it cannot be used, which is logged. */
  public static SampleJournal in(Path directory, long maxBytes) {
    Path file = directory.resolve("samples.journal");
    try {
      return new SampleJournal(file.toString(), new DiskJournal(file, maxBytes, false));
    } catch (IOException e) {
      LOG.log(Level.ERROR, "Samples are buffered in memory only: " + file + " cannot be used", e);
      return NONE;
    }
  }

  /** Appends all samples; returns false if they cannot be stored. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  public boolean append(List<NodeSample> batch) {
    if (journal == null) {
      return false;
    }
    try {
      boolean appended = journal.append(List.of(SampleCodec.write(batch)));
      sampleCount += appended ? batch.size() : 0;
      return appended;
    } catch (IOException e) {
      LOG.log(
          Level.ERROR,
          "Samples are buffered in memory only: " + location + " cannot be written",
          e);
      return false;
    }
  }

  public List<NodeSample> oldest() {
    if (journal == null) {
      return List.of();
    }
    try {
      List<byte[]> records = journal.oldest(1);
      peekedCount =
          records.stream().mapToInt(record -> record.length / SampleCodec.SAMPLE_BYTES).sum();
      return records.isEmpty() ? List.of() : parseRecord(records.getFirst());
    } catch (IOException e) {
      throw new IllegalStateException("Cannot read buffered samples from " + location, e);
    }
  }

  /** Removes the entries last returned by {@link #oldest}, which must have returned some. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  public void removeOldest() {
    try {
      Objects.requireNonNull(journal).removeOldest();
      sampleCount -= peekedCount;
      peekedCount = 0;
    } catch (IOException e) {
      throw new IllegalStateException("Cannot remove stored samples from " + location, e);
    }
  }

  public long samples() {
    return sampleCount;
  }

  /** Returns the number of buffered samples that could not be read back. */
  public long lost() {
    return lostCount;
  }

  @Override
  public void close() throws IOException {
    if (journal != null) {
      journal.close();
    }
  }

  @Override
  public String toString() {
    return location;
  }

  /** Written by another version, say. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  private List<NodeSample> parseRecord(byte[] record) {
    try {
      return SampleCodec.read(record);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      lostCount += peekedCount;
      LOG.log(
          Level.ERROR, peekedCount + " samples in " + location + " cannot be read and are lost", e);
      removeOldest();
      return List.of();
    }
  }
}
