package org.failoverdashboard.group.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.domain.DatabaseStatus.Fork;

/**
 * Passes a new timeline to the standbys. Otherwise each streams its last segment twice: on the old
 * timeline, and on the new one.
 */
record TimelineHistory(PostgresSettings settings) {
  Fork read(long timeline) throws IOException {
    return new Fork(timeline, Files.readAllLines(file(timeline)).getLast());
  }

  /**
   * A history file is that of the parent timeline with one more line. PostgreSQL checks the fork
   * itself.
   */
  void write(Fork fork) throws IOException {
    Path parent = file(Long.parseLong(fork.historyLine().split("\t", 2)[0]));
    if (Files.exists(parent) && Files.notExists(file(fork.timeline()))) {
      FileOperations.writeDurably(
          file(fork.timeline()), Files.readString(parent) + "\n" + fork.historyLine() + "\n");
      settings.user().chown(file(fork.timeline()));
    }
  }

  private Path file(long timeline) {
    return settings.dataDirectory().resolve("pg_wal/%08X.history".formatted(timeline));
  }
}
