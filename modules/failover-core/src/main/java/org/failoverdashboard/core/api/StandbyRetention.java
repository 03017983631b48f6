package org.failoverdashboard.core.api;

import java.time.Instant;
import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * How the WAL that one standby needs was retained at the last readiness check.
 *
 * @param neededFrom the oldest position that the standby needs; null if unknown
 * @param receiveBytesPerSecond how fast it received WAL since the previous check; null if unknown
 * @param limit null if the retention is unlimited or unknown
 * @param expiresAt when {@code idle_replication_slot_timeout} ends; null if it does not apply
 * @param loss what the standby has already lost; null if nothing
 */
public record StandbyRetention(
    String node,
    WalSource source,
    boolean streaming,
    @Nullable Lsn neededFrom,
    @Nullable Long receiveBytesPerSecond,
    @Nullable SizeLimit limit,
    @Nullable Instant expiresAt,
    @Nullable Loss loss) {

  /**
   * Where a standby gets its WAL. It is remembered while the standby is unavailable.
   *
   * @param server the name of the node that retains the WAL
   * @param slot null if the standby uses none
   * @param archive whether the standby has a {@code restore_command}
   */
  public record WalSource(String server, @Nullable String slot, boolean archive) {}

  /** How far a standby may fall behind, and the setting that determines it. */
  public record SizeLimit(String setting, long bytes) {}

  /** What a standby can lose. */
  public enum Loss {
    /** Its slot is missing or invalidated. The WAL may still exist. */
    SLOT,
    WAL
  }
}
