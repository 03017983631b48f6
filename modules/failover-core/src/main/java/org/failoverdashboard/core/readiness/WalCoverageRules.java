package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.StandbyRetention;
import org.failoverdashboard.core.api.StandbyRetention.SizeLimit;
import org.failoverdashboard.core.api.WalCoverage;
import org.failoverdashboard.core.api.WalCoverage.CoveredOutage;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Estimates in advance which outages the retained WAL covers. {@link WalRemovalForecast} takes over
 * once a standby is absent.
 */
public final class WalCoverageRules {
  private final Policy policy;
  private final List<ServerInspection> servers;
  private final Readiness readiness;
  private final long bytesPerSecond;

  /**
   * @param bytesPerSecond the primary's WAL rate; null if unknown
   */
  public WalCoverageRules(
      Policy policy,
      List<ServerInspection> servers,
      Readiness readiness,
      @Nullable Long bytesPerSecond) {
    this.policy = policy;
    this.servers = servers.stream().filter(ServerInspection::hasResponded).toList();
    this.readiness = readiness;
    this.bytesPerSecond = bytesPerSecond == null ? 0 : bytesPerSecond;
  }

  /** Returns the absence of each streaming standby, and then the failover to each. */
  public List<WalCoverage> evaluate() {
    List<StandbyRetention> standbys =
        readiness.retention().stream().filter(StandbyRetention::streaming).toList();
    return Stream.concat(
            standbys.stream()
                .flatMap(it ->
                    findServer(it.source().server())
                        .map(upstream -> absence(it, upstream))
                        .stream()),
            standbys.stream()
                .flatMap(it -> findServer(it.node()).stream())
                .filter(it -> it.node().promotion().mayBecomePrimary())
                .map(this::returnAfterFailover))
        .toList();
  }

  private WalCoverage absence(StandbyRetention standby, ServerInspection upstream) {
    String start = standby.node() + " can be absent ";
    boolean hasSlot = standby.source().slot() != null;
    if (standby.source().archive()) {
      return absence(standby, null, null, null, start + "while the archive keeps the WAL.");
    }
    SizeLimit size = hasSlot ? slotLimit(upstream) : keepSize(upstream);
    Long bytes = size == null ? null : size.bytes();
    Long millis = bytes == null ? null : millisToWrite(bytes);
    String timeout = "idle_replication_slot_timeout";
    long idleMillis = hasSlot ? upstream.numericValue(timeout) * 1000 : 0;
    if (idleMillis > 0 && (millis == null || idleMillis < millis)) {
      String time = WalRemovalForecast.describeTime(idleMillis);
      return absence(
          standby, timeout, bytes, idleMillis, start + "for %s (%s).".formatted(time, timeout));
    }
    return size == null
        ? absence(
            standby,
            null,
            null,
            null,
            start + "until its slot fills the disk of " + upstream.node().name() + ".")
        : absence(standby, size.setting(), bytes, millis, start + describe(size) + ".");
  }

  private static WalCoverage absence(
      StandbyRetention standby,
      @Nullable String limit,
      @Nullable Long bytes,
      @Nullable Long millis,
      String summary) {
    return new WalCoverage(
        CoveredOutage.STANDBY_ABSENT, standby.node(), limit, bytes, millis, null, summary);
  }

  /** Returns null if nothing limits the slot of an absent standby. */
  private @Nullable SizeLimit slotLimit(ServerInspection upstream) {
    long bytes = upstream.numericValue("max_slot_wal_keep_size") << 20;
    SizeLimit limit = bytes < 0 ? null : new SizeLimit("max_slot_wal_keep_size", bytes);
    if (StandbyRetentionRules.dropsInactiveSlots(policy, readiness, upstream)
        && (limit == null || policy.slotLimitBytes() <= limit.bytes())) {
      limit = new SizeLimit("slot_limit_bytes", policy.slotLimitBytes());
    }
    SizeLimit keepSize = keepSize(upstream);
    return limit != null && limit.bytes() < keepSize.bytes() ? keepSize : limit;
  }

  /** Slots do not count, because a former primary may have none. */
  private WalCoverage returnAfterFailover(ServerInspection promoted) {
    SizeLimit size = keepSize(promoted);
    long maxBytes = WalRetentionRules.maxBytes(policy);
    boolean raised =
        !readiness.monitorOnly()
            && WalRetentionRules.isRaisable(policy, promoted)
            && maxBytes > size.bytes();
    boolean unlimited = maxBytes == Long.MAX_VALUE;
    String extension =
        unlimited
            ? ", or while its disk has room"
            : ", or %s if its disk has room"
                .formatted(describe(new SizeLimit("slot_limit_bytes", maxBytes)));
    return new WalCoverage(
        CoveredOutage.RETURN_AFTER_FAILOVER,
        promoted.node().name(),
        size.setting(),
        size.bytes(),
        millisToWrite(size.bytes()),
        raised && !unlimited ? maxBytes : null,
        "After a failover to %s, the other nodes can be absent %s%s."
            .formatted(promoted.node().name(), describe(size), raised ? extension : ""));
  }

  private static SizeLimit keepSize(ServerInspection server) {
    return new SizeLimit("wal_keep_size", server.numericValue("wal_keep_size") << 20);
  }

  private String describe(SizeLimit size) {
    if (size.bytes() == 0) {
      return "only until the next checkpoint (%s is 0)".formatted(size.setting());
    }
    Long millis = millisToWrite(size.bytes());
    String amount = UnitFormat.bytes(size.bytes());
    return millis == null
        ? "for %s of WAL (%s)".formatted(amount, size.setting())
        : "for %s (%s, %s)"
            .formatted(WalRemovalForecast.describeTime(millis), amount, size.setting());
  }

  private @Nullable Long millisToWrite(long bytes) {
    return bytesPerSecond <= 0 ? null : Long.valueOf(Math.round(1000.0 * bytes / bytesPerSecond));
  }

  private Optional<ServerInspection> findServer(String name) {
    return servers.stream().filter(it -> it.node().name().equals(name)).findFirst();
  }
}
