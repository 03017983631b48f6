package org.failoverdashboard.failover.internal.emergency;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.core.api.RecordMaps;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Keeps emergency failovers on the local disk until the control database has them. The file is
 * encrypted, because an upstream can contain a password.
 */
public final class EmergencyJournal {
  private static final UUID FORMAT_ID = UUID.fromString("6c0f6f0e-5d1b-4b53-9a57-1f0c3b7e0101");
  private static final JsonMapper JSON = new JsonMapper();

  private final Path directory;
  private final Path file;
  private final SecretCipher cipher;
  private final Map<ClusterId, Lock> locks = new ConcurrentHashMap<>();
  private @Nullable List<EmergencyRecord> cached;

  public EmergencyJournal(Path directory, SecretCipher cipher) {
    this.directory = directory;
    this.file = directory.resolve("journal");
    this.cipher = cipher;
  }

  /** Returns the lock that a thread holds while it acts on the cluster's records. */
  Lock lockOf(ClusterId cluster) {
    return locks.computeIfAbsent(cluster, _ -> new ReentrantLock());
  }

  /** Returns the records, oldest first. */
  synchronized List<EmergencyRecord> all() throws IOException {
    if (cached == null) {
      cached = Files.exists(file) ? read() : List.of();
    }
    return cached;
  }

  /**
   * Whether the control database still lacks an emergency failover of the cluster. Performs no I/O.
   */
  public synchronized boolean isPending(ClusterId cluster) {
    return cached != null && cached.stream().anyMatch(it -> it.cluster().equals(cluster));
  }

  List<EmergencyRecord> of(ClusterId cluster) throws IOException {
    return all().stream().filter(it -> it.cluster().equals(cluster)).toList();
  }

  synchronized void save(EmergencyRecord entry) throws IOException {
    write(Stream.concat(without(entry), Stream.of(entry)).toList());
  }

  synchronized void remove(EmergencyRecord entry) throws IOException {
    write(without(entry).toList());
  }

  private Stream<EmergencyRecord> without(EmergencyRecord entry) throws IOException {
    return all().stream().filter(it -> !it.id().equals(entry.id()));
  }

  private List<EmergencyRecord> read() throws IOException {
    try {
      List<?> maps =
          JSON.readValue(cipher.decrypt(FORMAT_ID, Files.readAllBytes(file)), List.class);
      return maps.stream()
          .map(it -> RecordMaps.read((Map<?, ?>) it, EmergencyRecord.class))
          .toList();
    } catch (MissingSecretException failure) {
      throw new IOException(
          file
              + " is damaged, or was written with another FAILOVER_SECRET_KEY. Restore the key, or delete the file and check each cluster's primary",
          failure);
    }
  }

  private void write(List<EmergencyRecord> records) throws IOException {
    Files.createDirectories(directory);
    if (records.isEmpty()) {
      Files.deleteIfExists(file);
    } else {
      Path next = directory.resolve("journal.new");
      Files.write(
          next,
          cipher.encrypt(
              FORMAT_ID,
              JSON.writeValueAsString(records.stream().map(RecordMaps::write).toList())));
      flush(next);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
    cached = records;
    flush(directory);
  }

  private static void flush(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
