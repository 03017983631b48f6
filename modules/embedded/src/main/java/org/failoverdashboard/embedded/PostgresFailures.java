package org.failoverdashboard.embedded;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates failures of an embedded PostgreSQL server into actionable error messages. */
final class PostgresFailures {
  /**
   * What a server says of data that another major version wrote (miscinit.c, ValidatePgVersion).
   */
  private static final Pattern VERSION_MISMATCH_PATTERN =
      Pattern.compile(
          "initialized by PostgreSQL version ([^,\\s]+), which is not compatible with this version"
              + " (\\d+)");

  private PostgresFailures() {}

  static EmbeddedServerException translate(
      String summary, PostgresSettings settings, IOException e) {
    String message = String.valueOf(e.getMessage());
    if (message.contains("Address already in use")) {
      return EmbeddedServerException.portTaken("PostgreSQL " + settings.name(), settings.port());
    }
    // PostgreSQL hints at it in as many words (sysv_shmem.c, sysv_sema.c).
    if (message.contains("shmget(") || message.contains("semget(")) {
      return new EmbeddedServerException(
          "%s: this machine has run out of shared memory or semaphores. Killed servers do not release them. List them with ipcs and remove them with ipcrm."
              .formatted(summary),
          e);
    }
    if (message.contains("No space left on device")) {
      return new EmbeddedServerException(
          "%s: the disk that holds %s is full. Free some space."
              .formatted(summary, settings.dataDirectory()),
          e);
    }
    Matcher version = VERSION_MISMATCH_PATTERN.matcher(message);
    if (version.find()) {
      return new EmbeddedServerException(
          "The data in %s was written by PostgreSQL %s. This release includes PostgreSQL %s, which cannot read it. Nothing was changed. Create a backup with the release that wrote the data (./failover backup FILE). Then use this release to restore it into a new directory with the same secrets.properties (./failover restore FILE --data DIR)."
              .formatted(settings.dataDirectory(), version.group(1), version.group(2)),
          e);
    }
    return new EmbeddedServerException(summary + ": " + message, e);
  }
}
