package org.failoverdashboard.history.internal.samples;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.internal.events.DiskJournal;

/**
 * Buffers sample batches in a file. Writes are not flushed, so a crash may lose the latest samples.
 */
public final class DiskSampleJournal implements SampleJournal, AutoCloseable {
  private static final Logger LOG = System.getLogger(DiskSampleJournal.class.getName());

  private final Path file;
  private final DiskJournal journal;
  private volatile long sampleCount;
  private volatile long lostCount;
  private int peekedCount;

  private DiskSampleJournal(Path file, long maxBytes) throws IOException {
    this.file = file;
    this.journal = new DiskJournal(file, maxBytes, false);
    // A record is nothing but whole samples.
    this.sampleCount =
        (journal.bytes() - (long) journal.records() * DiskJournal.HEADER_BYTES)
            / SampleCodec.SAMPLE_BYTES;
  }

  /** The journal in that directory; memory alone where it cannot be used, which is logged. */
  public static SampleJournal in(Path directory, long maxBytes) {
    Path file = directory.resolve("samples.journal");
    try {
      return new DiskSampleJournal(file, maxBytes);
    } catch (IOException e) {
      LOG.log(Level.ERROR, "Samples are buffered in memory only: " + file + " cannot be used", e);
      return NONE;
    }
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  public boolean append(List<NodeSample> batch) {
    try {
      boolean appended = journal.append(List.of(SampleCodec.write(batch)));
      sampleCount += appended ? batch.size() : 0;
      return appended;
    } catch (IOException e) {
      LOG.log(
          Level.ERROR, "Samples are buffered in memory only: " + file + " cannot be written", e);
      return false;
    }
  }

  @Override
  public List<NodeSample> oldest() {
    try {
      List<byte[]> records = journal.oldest(1);
      peekedCount =
          records.stream().mapToInt(record -> record.length / SampleCodec.SAMPLE_BYTES).sum();
      return records.isEmpty() ? List.of() : parseRecord(records.getFirst());
    } catch (IOException e) {
      throw new IllegalStateException("Cannot read buffered samples from " + file, e);
    }
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  public void removeOldest() {
    try {
      journal.removeOldest();
      sampleCount -= peekedCount;
      peekedCount = 0;
    } catch (IOException e) {
      throw new IllegalStateException("Cannot remove stored samples from " + file, e);
    }
  }

  @Override
  public long samples() {
    return sampleCount;
  }

  @Override
  public long lost() {
    return lostCount;
  }

  @Override
  public void close() throws IOException {
    journal.close();
  }

  @Override
  public String toString() {
    return file.toString();
  }

  /** Written by another version, say. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  private List<NodeSample> parseRecord(byte[] record) {
    try {
      return SampleCodec.read(record);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      lostCount += peekedCount;
      LOG.log(Level.ERROR, peekedCount + " samples in " + file + " cannot be read and are lost", e);
      removeOldest();
      return List.of();
    }
  }
}
