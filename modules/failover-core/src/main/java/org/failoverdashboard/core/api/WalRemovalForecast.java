package org.failoverdashboard.core.api;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.StandbyRetention.SizeLimit;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * When an absent or lagging standby can lose the WAL that it needs. The limits come from the last
 * readiness check, and the positions from the latest probes.
 *
 * @param slot null if the standby uses none
 * @param limit the setting that is reached first; null after the loss
 * @param remainingBytes how much further it may fall behind; null without a size limit
 * @param remainingMs null if it is not falling behind, or the rate is not known yet
 * @param summary a sentence that starts with the node's name
 */
public record WalRemovalForecast(
    String node,
    @Nullable String slot,
    WalRetentionState state,
    @Nullable String limit,
    @Nullable Long remainingBytes,
    @Nullable Long remainingMs,
    String summary) {

  /** A streaming standby with less unreceived WAL is keeping up. */
  private static final long MIN_BACKLOG_BYTES = 50L << 20;

  private static final Duration WARNING_LEAD_TIME = Duration.ofHours(1);

  /** Applies to restarts and WAL bursts, which usually end by themselves. */
  private static final Duration SHORT_WARNING_LEAD_TIME = Duration.ofMinutes(10);

  private static final Duration RESTART_GRACE = Duration.ofMinutes(1);

  /** How urgent a forecast is. */
  public enum WalRetentionState {
    RETAINED,
    AT_RISK,
    LOST
  }

  /** Returns the forecasts of a cluster, earliest removal first. */
  public static List<WalRemovalForecast> of(
      ClusterView cluster, @Nullable Readiness readiness, Instant now) {
    if (readiness == null) {
      return List.of();
    }
    NodeView primary =
        findNode(cluster, readiness.primary())
            .filter(it -> it.id().equals(cluster.primary()))
            .orElse(null);
    if (primary == null) {
      return List.of();
    }
    return readiness.retention().stream()
        .flatMap(retention ->
            findNode(cluster, retention.node())
                .flatMap(standby -> forStandby(retention, primary, standby, now))
                .stream())
        .sorted(
            Comparator.comparingLong(
                it -> Objects.requireNonNullElse(it.remainingMs(), Long.MAX_VALUE)))
        .toList();
  }

  private static Optional<NodeView> findNode(ClusterView cluster, @Nullable String name) {
    return cluster.nodes().stream().filter(it -> it.name().equals(name)).findFirst();
  }

  private static Optional<WalRemovalForecast> forStandby(
      StandbyRetention retention, NodeView primary, NodeView standby, Instant now) {
    // The readiness check is older than the probes, and a small limit is reached before the next.
    boolean streaming =
        standby.state().isStreaming(standby.sender() != null)
            || (retention.streaming() && standby.state() != NodeState.DISCONNECTED);
    if (!streaming && retention.loss() != null) {
      return Optional.of(alreadyLost(retention));
    }
    Lsn neededLsn =
        streaming || retention.streaming() ? receivedLsn(standby) : retention.neededFrom();
    if (neededLsn == null || primary.position() == null) {
      return Optional.empty();
    }
    long backlogBytes = primary.position().bytesAheadOf(neededLsn);
    if (streaming && backlogBytes < MIN_BACKLOG_BYTES) {
      return Optional.empty();
    }
    SizeLimit size = retention.limit();
    String limitingSetting = null;
    Long bytes = null;
    Long remainingMillis = null;
    if (size != null) {
      limitingSetting = size.setting();
      bytes = Math.max(0, size.bytes() - backlogBytes);
      remainingMillis =
          millisUntilUsed(
              bytes,
              primary.walBytesPerSecond(),
              streaming ? retention.receiveBytesPerSecond() : Long.valueOf(0));
    }
    String cause = bytes == null ? "" : UnitFormat.bytes(bytes) + " left under " + limitingSetting;
    if (!streaming && retention.expiresAt() != null) {
      long idleMillis = Math.max(0, Duration.between(now, retention.expiresAt()).toMillis());
      if (remainingMillis == null || idleMillis < remainingMillis) {
        remainingMillis = idleMillis;
        limitingSetting = "idle_replication_slot_timeout";
        cause = "its slot reaches " + limitingSetting;
      }
    }
    if (limitingSetting == null) {
      return Optional.empty();
    }
    Duration warningLeadTime =
        streaming || standby.since().plus(RESTART_GRACE).isAfter(now)
            ? SHORT_WARNING_LEAD_TIME
            : WARNING_LEAD_TIME;
    boolean atRisk =
        (bytes != null && bytes <= backlogBytes)
            || (remainingMillis != null && remainingMillis <= warningLeadTime.toMillis());
    return Optional.of(
        new WalRemovalForecast(
            retention.node(),
            retention.source().slot(),
            atRisk ? WalRetentionState.AT_RISK : WalRetentionState.RETAINED,
            limitingSetting,
            bytes,
            remainingMillis,
            "%s can lose the WAL it needs %s: %s."
                .formatted(retention.node(), describeTimeLeft(remainingMillis), cause)));
  }

  /** The sender's position is from the same probe as the primary's, so it has no skew. */
  private static @Nullable Lsn receivedLsn(NodeView standby) {
    ServerState.Sender sender = standby.sender();
    return sender == null || sender.flushed().equals(Lsn.ZERO)
        ? standby.position()
        : sender.flushed();
  }

  private static @Nullable Long millisUntilUsed(
      long bytes, @Nullable Long writeRate, @Nullable Long receiveRate) {
    if (bytes == 0) {
      return 0L;
    }
    if (writeRate == null || receiveRate == null || writeRate <= receiveRate) {
      return null;
    }
    return Math.round(1000.0 * bytes / (writeRate - receiveRate));
  }

  private static String describeTimeLeft(@Nullable Long millis) {
    if (millis == null) {
      return "if it falls further behind";
    }
    return millis < 1000 ? "at any moment" : "in " + describeTime(millis);
  }

  /** Rounds an estimated time, as in "about 5 min". */
  public static String describeTime(long millis) {
    Duration time = Duration.ofMillis(millis);
    if (time.toDays() >= 30) {
      return "more than 30 days";
    }
    return "about "
        + UnitFormat.time(
            time.truncatedTo(time.toMinutes() < 2 ? ChronoUnit.SECONDS : ChronoUnit.MINUTES));
  }

  private static WalRemovalForecast alreadyLost(StandbyRetention retention) {
    StandbyRetention.WalSource source = retention.source();
    String summary =
        retention.loss() == StandbyRetention.Loss.WAL
            ? "%s needs WAL that %s has removed.".formatted(retention.node(), source.server())
            : "%s may need a rebuild: its slot %s on %s is missing or invalidated."
                .formatted(retention.node(), source.slot(), source.server());
    return new WalRemovalForecast(
        retention.node(), source.slot(), WalRetentionState.LOST, null, 0L, 0L, summary);
  }
}
