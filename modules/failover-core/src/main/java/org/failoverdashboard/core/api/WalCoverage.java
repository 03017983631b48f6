package org.failoverdashboard.core.api;

import org.jspecify.annotations.Nullable;

/**
 * How long an outage may last at the current WAL rate, before a node needs a full copy.
 *
 * @param node the standby that is absent, or that is promoted
 * @param limit the setting that is reached first; null if there is no limit
 * @param bytes how much WAL is retained; null without a size limit
 * @param durationMs null without a limit, or while no WAL rate is measured
 * @param maxBytes how far the retention is raised if the disk has room; null if it is not raised,
 *     or without a limit
 */
public record WalCoverage(
    CoveredOutage outage,
    String node,
    @Nullable String limit,
    @Nullable Long bytes,
    @Nullable Long durationMs,
    @Nullable Long maxBytes,
    String summary) {
  public enum CoveredOutage {
    STANDBY_ABSENT,
    /** The former primary and any other node that missed the failover return later. */
    RETURN_AFTER_FAILOVER
  }
}
