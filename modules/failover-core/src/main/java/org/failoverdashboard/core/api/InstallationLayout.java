package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.common.GroupStatus.GroupMemberStatus;
import org.jspecify.annotations.Nullable;

/**
 * Where the installation itself runs. It does not name the local instance, so all instances predict
 * the same.
 *
 * @param instanceRegions by name, for the running and stopped instances that have a region
 * @param controlRegion the region of a control database that cannot move; otherwise null
 * @param group null without a group
 */
public record InstallationLayout(
    Map<String, String> instanceRegions,
    @Nullable String controlRegion,
    @Nullable GroupStatus group) {
  public static final InstallationLayout UNKNOWN = new InstallationLayout(Map.of(), null, null);

  /** Returns whether the control database could not commit without the region. */
  public boolean losesControlDatabase(String region) {
    if (group == null) {
      return region.equals(controlRegion);
    }
    List<GroupMemberStatus> lost =
        group.members().stream().filter(it -> it.region().equals(region)).toList();
    return !group.available()
        || lost.size() > 1
        || !lost.stream().allMatch(GroupMemberStatus::dispensable);
  }

  /**
   * Returns the snapshot after the loss of a region's instances and group members.
   *
   * @param snapshot with one vote for each running instance
   */
  public DecisionSnapshot withoutRegion(DecisionSnapshot snapshot, String region) {
    List<InstanceVote> votes =
        snapshot.votes().stream()
            .filter(it -> !region.equals(instanceRegions.get(it.instance())))
            .toList();
    DecisionContext context = snapshot.circumstances();
    if (instanceRegions.containsValue(region)
        && snapshot.primary().filter(it -> it.node().region().equals(region)).isPresent()) {
      // A real failover does not wait for instances that were lost with the primary's region.
      context = context.withVoters(Math.max(1, votes.size()));
    }
    DecisionSnapshot remaining =
        new DecisionSnapshot(
            snapshot.observations(),
            snapshot.diagnosis(),
            votes,
            context,
            snapshot.nowNanos(),
            snapshot.drawbacks(),
            snapshot.caughtUp());
    return losesControlDatabase(region) ? remaining.ifControlDatabaseLost() : remaining;
  }
}
