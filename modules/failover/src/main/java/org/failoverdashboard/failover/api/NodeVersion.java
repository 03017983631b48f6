package org.failoverdashboard.failover.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's PostgreSQL version and the settings that its next restart would change.
 *
 * @param version such as 15.18; null if the node could not be queried
 * @param error why the node could not be queried, or an error in its configuration files
 */
public record NodeVersion(
    String node,
    @Nullable String version,
    @Nullable Instant startedAt,
    List<PendingSetting> pendingRestart,
    @Nullable String error) {
  /**
   * A setting that needs a restart.
   *
   * @param newValue null if the monitoring role cannot read {@code pg_file_settings}
   */
  public record PendingSetting(String name, String value, @Nullable String newValue) {}

  public NodeVersion {
    pendingRestart = List.copyOf(pendingRestart);
  }
}
