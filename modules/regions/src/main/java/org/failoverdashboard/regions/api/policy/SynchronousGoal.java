package org.failoverdashboard.regions.api.policy;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The failure that every acknowledged commit must survive. */
public enum SynchronousGoal {
  /** Failover Dashboard does not choose the synchronous standbys. */
  NONE,
  /** Any promotable standby can confirm a commit. */
  NODE,
  /** Only a standby in another region can confirm a commit, if the cluster has one. */
  REGION;

  /** Parses the name used in documents. Returns null for an unknown name. */
  public static @Nullable SynchronousGoal of(@Nullable String text) {
    return Arrays.stream(values()).filter(it -> it.word().equals(text)).findFirst().orElse(null);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the sorted names of the standbys that meet this goal.
   *
   * @param regionsByStandby the promotable standbys
   */
  public List<String> eligible(String primaryRegion, Map<String, String> regionsByStandby) {
    List<String> all = regionsByStandby.keySet().stream().sorted().toList();
    List<String> remote =
        all.stream().filter(it -> !primaryRegion.equals(regionsByStandby.get(it))).toList();
    return this == REGION && !remote.isEmpty() ? remote : all;
  }
}
