package org.failoverdashboard.history.api.playback;

import java.util.List;

/**
 * How many recorded suspicions of a cluster's primary each timing profile would have turned into a
 * failover.
 *
 * @param suspicions the number of periods in which the primary was unreachable
 * @param complete false if records were unreadable, or older ones were left out because of the size
 *     limit
 */
public record ProfileComparison(int suspicions, boolean complete, List<ProfileOutcome> profiles) {
  public ProfileComparison {
    profiles = List.copyOf(profiles);
  }

  /**
   * The result for one profile. The counts add up to the number of suspicions.
   *
   * @param noFailover the primary returned in time, or the rules would have refused
   * @param undetermined history cannot decide, for example because the primary was replaced while
   *     this profile would still have waited
   */
  public record ProfileOutcome(String profile, int failovers, int noFailover, int undetermined) {}
}
