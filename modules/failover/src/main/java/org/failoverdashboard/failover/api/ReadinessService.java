package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.SettingComparison;
import org.failoverdashboard.core.api.WalCoverage;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Provides the results of the readiness checks. */
public interface ReadinessService {
  /** Returns the cached result; empty before the first check. */
  Optional<Readiness> latest(ClusterId cluster);

  /**
   * Checks the servers now. Returns the cached result if it is very recent or a failover may be
   * imminent.
   */
  Optional<Readiness> now(ClusterId cluster) throws InterruptedException;

  /** Like {@link #now}, but uses the latest host checks instead of logging in to the hosts. */
  Optional<Readiness> checkServers(ClusterId cluster) throws InterruptedException;

  /**
   * Returns what the last check would have found if this installation managed the cluster; empty
   * before the first check.
   */
  Optional<List<Finding>> preview(ClusterId cluster);

  /** Returns the latest result of every checked cluster. */
  List<Readiness> all();

  /** Returns whether any node had WAL archiving configured at the last check. */
  boolean archives(ClusterId cluster);

  /** Compares the settings of the last check; empty unless it read the primary and a standby. */
  Optional<SettingComparison> settings(ClusterId cluster);

  /**
   * Returns which outages the retained WAL covers, by the settings of the last check.
   *
   * @param bytesPerSecond the primary's WAL rate; null if unknown
   */
  List<WalCoverage> walCoverage(ClusterId cluster, @Nullable Long bytesPerSecond);
}
