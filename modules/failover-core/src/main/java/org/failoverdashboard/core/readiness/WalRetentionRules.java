package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.api.observations.WalLineage;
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
   * Returns the retention that keeps the WAL which the archive or another node still needs. It
   * doubles the policy's value until that is twice the backlog, up to {@code slot_limit_bytes}. A
   * larger backlog is given up.
   *
   * @param position the primary's WAL position
   * @param neededSegments the first segment of each range that is still needed
   */
  public static long desiredBytes(
      Policy policy, ServerInspection server, Lsn position, List<Long> neededSegments) {
    long policyBytes = policy.walRetentionBytes();
    if (!isRaisable(policy, server)) {
      return policyBytes;
    }
    long limit = maxBytes(policy);
    long segmentBytes = Math.max(1, server.numericValue("wal_segment_size"));
    long backlog =
        neededSegments.stream()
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

  static boolean isRaisable(Policy policy, ServerInspection server) {
    return policy.walRetentionBytes() > 0
        && !isSetByUser(server)
        && server.node().promotion().mayBecomePrimary();
  }

  /** Returns how far the managed value can be raised. */
  static long maxBytes(Policy policy) {
    return policy.slotLimitBytes() == 0
        ? Long.MAX_VALUE
        : Math.max(policy.slotLimitBytes(), policy.walRetentionBytes());
  }

  /**
   * Returns the first segment that each node needs to return without a copy, if it has missed a
   * promotion. A raised retention also lasts until the other nodes have caught up.
   */
  public static List<Long> segmentsForReturn(
      ClusterObservations observations, ServerInspection server) {
    TimelineHistory history =
        observations
            .primary()
            .flatMap(NodeObservations::lineage)
            .map(WalLineage::history)
            .orElse(null);
    if (history == null || history.ended().isEmpty()) {
      return List.of();
    }
    Policy policy = observations.cluster().policy();
    boolean raised = currentBytes(policy, server) > policy.walRetentionBytes();
    long oldestBytes = server.numericValue(Kind.OLDEST_WAL).orElse(0L);
    return observations.others().stream()
        .flatMap(node ->
            observations
                .fork(node)
                .map(WalLineage.Fork::at)
                .or(() -> neededFrom(node, history, raised))
                .stream())
        .filter(position -> position.bytes() >= oldestBytes)
        .map(position -> position.bytes() / Math.max(1, server.numericValue("wal_segment_size")))
        .toList();
  }

  /** A node that this instance has never seen may have missed the latest promotion. */
  private static Optional<Lsn> neededFrom(
      NodeObservations node, TimelineHistory history, boolean raised) {
    Lsn promotion = history.ended().getLast().at();
    ServerState state = node.lastKnown().orElse(null);
    if (state == null) {
      return Optional.of(promotion);
    }
    if (state.timeline() < history.timeline()) {
      return Optional.of(state.position().compareTo(promotion) < 0 ? state.position() : promotion);
    }
    return raised ? Optional.of(state.position()) : Optional.empty();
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
