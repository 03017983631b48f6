package org.failoverdashboard.group.database;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.group.domain.KnownWal;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.TimedCheck;
import org.failoverdashboard.group.network.Json;
import org.jspecify.annotations.Nullable;

/**
 * Stores the known WAL positions, and judges the member's disk by these writes and its free space.
 */
public final class MemberDisk {
  private static final Logger LOG = System.getLogger(MemberDisk.class.getName());
  private static final long MIN_FREE_MEGABYTES = 100;

  private final Path file;
  private final MemberState shared;
  private final TimedCheck writes;
  private volatile @Nullable Long freeBytes;
  private volatile boolean rejectsWrites;

  public MemberDisk(Path directory, MemberState shared, Time time) {
    this.file = directory.resolve("positions.json");
    this.shared = shared;
    // Fails before the test commits do, so that slow disks on all members start no election.
    this.writes = new TimedCheck(Duration.ofSeconds(1), Duration.ofSeconds(4), time);
  }

  public void restorePositions() {
    try {
      if (Files.exists(file)) {
        shared.restore(Json.read(Files.readString(file), KnownWal.class));
      }
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "Cannot read {0}, so the positions that the other members know are used: {1}",
          file,
          e.getMessage());
    }
  }

  public synchronized void storePositions() throws IOException {
    boolean stored = false;
    writes.begin();
    try {
      freeBytes = file.resolveSibling(".").toFile().getUsableSpace() >> 20 << 20;
      FileOperations.writeDurably(file, Json.write(shared.knownWal()));
      stored = true;
    } finally {
      rejectsWrites = !stored;
      writes.end(stored);
    }
  }

  public @Nullable Long freeBytes() {
    return freeBytes;
  }

  /** Recycled WAL still takes test commits on such a disk, but tables cannot grow. */
  boolean isFull() {
    return isShortOfSpace() || (rejectsWrites && writes.result() == TimedCheck.Result.FAILING);
  }

  /** Completes the sentence "The disk of NAME". */
  public Optional<String> problem() {
    if (isShortOfSpace()) {
      return Optional.of("has less than %d MB left; free some space".formatted(MIN_FREE_MEGABYTES));
    }
    return Optional.of(
            rejectsWrites
                ? "rejects writes; see the log there"
                : "takes over a second for a write; check its load")
        .filter(_ -> writes.result() == TimedCheck.Result.FAILING);
  }

  private boolean isShortOfSpace() {
    Long free = freeBytes;
    return free != null && free < MIN_FREE_MEGABYTES << 20;
  }
}
