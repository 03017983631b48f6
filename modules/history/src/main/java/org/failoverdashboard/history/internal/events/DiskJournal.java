package org.failoverdashboard.history.internal.events;

import java.io.EOFException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A size-limited FIFO queue of checksummed records in a local file. One thread uses it; any thread
 * may read its counters.
 *
 * <p>A partial record left by a crash is truncated on opening. Space is reclaimed when the queue
 * becomes empty. The read position is not persisted, so consumers must handle duplicates after a
 * crash.
 */
@SuppressWarnings(
    "NonAtomicVolatileUpdate") // The numbers are written by the one thread that uses it.
public final class DiskJournal implements AutoCloseable {
  private static final Logger LOG = System.getLogger(DiskJournal.class.getName());

  public static final int HEADER_BYTES = Integer.BYTES + Integer.BYTES;

  private final Path file;
  private final long maxBytes;
  private final boolean fsyncEnabled;
  private final FileChannel channel;
  private final List<Integer> peekedSizes = new ArrayList<>();
  private long headOffset;
  private volatile long endOffset;
  private volatile int recordCount;

  /**
   * Opens the file, or makes it, and cuts off what a crash left half-written.
   *
   * @param maxBytes how large it may become
   * @param fsyncEnabled whether every append is on the disk when it returns
   * @throws IOException also when another process has it
   */
  public DiskJournal(Path file, long maxBytes, boolean fsyncEnabled) throws IOException {
    this.file = file;
    this.maxBytes = maxBytes;
    this.fsyncEnabled = fsyncEnabled;
    Files.createDirectories(file.toAbsolutePath().getParent());
    this.channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() == null) {
        throw new IOException("another process has locked " + file);
      }
      recoverRecords();
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  public int records() {
    return recordCount;
  }

  public long bytes() {
    return endOffset;
  }

  /**
   * Appends all of them or, where there is no room, none.
   *
   * @return whether they are kept
   */
  public boolean append(List<byte[]> newRecords) throws IOException {
    int totalBytes = newRecords.stream().mapToInt(record -> HEADER_BYTES + record.length).sum();
    if (endOffset + totalBytes > maxBytes) {
      return false;
    }
    ByteBuffer buffer = ByteBuffer.allocate(totalBytes);
    for (byte[] record : newRecords) {
      buffer.putInt(record.length).putInt(checksum(record)).put(record);
    }
    writeFully(buffer.flip(), endOffset);
    if (fsyncEnabled) {
      channel.force(false);
    }
    endOffset += totalBytes;
    recordCount += newRecords.size();
    return true;
  }

  /** The oldest records, at most so many; they stay until {@link #removeOldest}. */
  public List<byte[]> oldest(int limit) throws IOException {
    List<byte[]> oldestRecords = new ArrayList<>();
    peekedSizes.clear();
    long readOffset = headOffset;
    while (oldestRecords.size() < limit && readOffset < endOffset) {
      byte[] record = readRecord(readOffset);
      oldestRecords.add(record);
      peekedSizes.add(record.length);
      readOffset += HEADER_BYTES + record.length;
    }
    return oldestRecords;
  }

  /** Removes the entries last returned by {@link #oldest}. */
  public void removeOldest() throws IOException {
    for (int recordLength : peekedSizes) {
      headOffset += HEADER_BYTES + recordLength;
      recordCount--;
    }
    peekedSizes.clear();
    if (headOffset == endOffset) {
      channel.truncate(0);
      headOffset = 0;
      endOffset = 0;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  private void recoverRecords() throws IOException {
    long fileSize = channel.size();
    long scanOffset = 0;
    while (scanOffset < fileSize && isIntactRecord(scanOffset, fileSize)) {
      scanOffset += HEADER_BYTES + readRecordLength(scanOffset);
      recordCount++;
    }
    if (scanOffset < fileSize) {
      Path damagedFile = file.resolveSibling(file.getFileName() + ".damaged");
      Files.copy(file, damagedFile, StandardCopyOption.REPLACE_EXISTING);
      LOG.log(
          Level.WARNING,
          "{0} ends with {1} bytes that are not a valid record. The file is truncated;"
              + " the original is saved as {2}.",
          file,
          fileSize - scanOffset,
          damagedFile);
      channel.truncate(scanOffset);
    }
    endOffset = scanOffset;
  }

  private boolean isIntactRecord(long position, long size) throws IOException {
    if (position + HEADER_BYTES > size) {
      return false;
    }
    int recordLength = readRecordLength(position);
    if (recordLength < 0 || position + HEADER_BYTES + recordLength > size) {
      return false;
    }
    try {
      readRecord(position);
      return true;
    } catch (IOException corruption) {
      return false;
    }
  }

  private int readRecordLength(long position) throws IOException {
    return readFully(ByteBuffer.allocate(Integer.BYTES), position).getInt();
  }

  private byte[] readRecord(long position) throws IOException {
    ByteBuffer header = readFully(ByteBuffer.allocate(HEADER_BYTES), position);
    byte[] record = new byte[header.getInt()];
    int checksum = header.getInt();
    readFully(ByteBuffer.wrap(record), position + HEADER_BYTES);
    if (checksum(record) != checksum) {
      throw new IOException(file + " is damaged at byte " + position);
    }
    return record;
  }

  private ByteBuffer readFully(ByteBuffer buffer, long position) throws IOException {
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, position + buffer.position()) < 0) {
        throw new EOFException(file + " ends at byte " + channel.size());
      }
    }
    return buffer.flip();
  }

  private void writeFully(ByteBuffer buffer, long position) throws IOException {
    while (buffer.hasRemaining()) {
      channel.write(buffer, position + buffer.position());
    }
  }

  private static int checksum(byte[] record) {
    CRC32C crc = new CRC32C();
    crc.update(record);
    return (int) crc.getValue();
  }
}
