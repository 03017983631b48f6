package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/**
 * Decides on each node's {@code wal_keep_size}. Unlike a slot, that setting bounds the retained WAL
 * by itself, and also applies when a former primary boots.
 *
 * <p>The value is written in bytes, which distinguishes it from a user's. A user's value takes
 * precedence, except for the default of 0 in postgresql.conf.
 */
public final class WalRetentionRules {
  static final String PRIVILEGE = "set-wal-keep-size";

  /** rejoin.sh sets this during a shutdown. It would fill the disk if the script was killed. */
  private static final String SCRIPT_VALUE = "1000TB";

  private WalRetentionRules() {}

  /**
   * Returns the retention with which the server could fill the WAL archive after a promotion. It
   * doubles the policy's value until that is twice the backlog, up to {@code slot_limit_bytes}. A
   * larger backlog is given up.
   *
   * @param position the primary's WAL position
   * @param unarchivedSegments the first segment of each range that the archive may lack
   */
  public static long desiredBytes(
      Policy policy, ServerInspection server, Lsn position, List<Long> unarchivedSegments) {
    long policyBytes = policy.walRetentionBytes();
    if (policyBytes == 0 || isSetByUser(server) || !server.node().promotion().mayBecomePrimary()) {
      return policyBytes;
    }
    long limit =
        policy.slotLimitBytes() == 0
            ? Long.MAX_VALUE
            : Math.max(policy.slotLimitBytes(), policyBytes);
    long segmentBytes = Math.max(1, server.numericValue("wal_segment_size"));
    long backlog =
        unarchivedSegments.stream()
            .mapToLong(segment -> (position.bytes() / segmentBytes - segment) * segmentBytes)
            .filter(bytes -> bytes <= limit)
            .max()
            .orElse(0);
    // A raised value stays until the backlog is small, so that it does not change at every check.
    long bytes = backlog > policyBytes / 4 ? currentBytes(policy, server) : policyBytes;
    while (bytes / 2 < backlog) {
      bytes *= 2;
    }
    return Math.min(bytes, limit);
  }

  /** Returns the managed value, or the policy's if that is larger. */
  public static long currentBytes(Policy policy, ServerInspection server) {
    return server
        .all(Kind.WAL_KEEP_ENTRY)
        .filter(entry -> isManaged(entry) && entry.name().matches("\\d{1,18}B"))
        .mapToLong(entry -> Long.parseLong(entry.name().replace("B", "")))
        .reduce(policy.walRetentionBytes(), Math::max);
  }

  /**
   * Returns the statement that makes the server retain this much WAL; empty if none is needed or
   * allowed.
   *
   * @param bytes 0 removes the managed value
   */
  public static Optional<String> change(long bytes, ServerInspection server) {
    if (server
            .missingPrivileges(PRIVILEGE, PrivilegeQueries.READ_SETTINGS_FILES)
            .findAny()
            .isPresent()
        || server.firstFact(Kind.BROKEN_FILE).isPresent()) {
      return Optional.empty();
    }
    Optional<String> managedValue =
        server
            .all(Kind.WAL_KEEP_ENTRY)
            .filter(WalRetentionRules::isManaged)
            .map(Fact::name)
            .findFirst();
    if (bytes == 0 || isSetByUser(server)) {
      return managedValue.map(_ -> AlterSystem.statement("wal_keep_size", null));
    }
    String desiredValue = bytes + "B";
    return managedValue.filter(desiredValue::equals).isPresent()
        ? Optional.empty()
        : Optional.of(AlterSystem.statement("wal_keep_size", desiredValue));
  }

  static boolean isSetByUser(ServerInspection server) {
    return server
        .all(Kind.WAL_KEEP_ENTRY)
        .anyMatch(
            entry -> isAlterSystem(entry) ? !isManaged(entry) : !entry.name().matches("0\\D*"));
  }

  private static boolean isManaged(Fact entry) {
    return isAlterSystem(entry)
        && (entry.name().matches("\\d+B") || entry.name().equals(SCRIPT_VALUE));
  }

  private static boolean isAlterSystem(Fact entry) {
    return entry.value().equals("auto");
  }
}
