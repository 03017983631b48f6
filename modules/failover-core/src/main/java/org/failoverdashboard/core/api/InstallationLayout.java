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

  /** Returns whether the control database could not commit without the site. */
  public boolean losesControlDatabase(Site site) {
    if (group == null) {
      return site.contains(controlRegion);
    }
    List<GroupMemberStatus> lost =
        group.members().stream().filter(it -> site.contains(it.region())).toList();
    return !group.available()
        || lost.size() > 1
        || !lost.stream().allMatch(GroupMemberStatus::dispensable);
  }

  /**
   * Returns the snapshot after the loss of a site's instances and group members.
   *
   * @param snapshot with one vote for each running instance
   */
  public DecisionSnapshot without(DecisionSnapshot snapshot, Site site) {
    List<InstanceVote> votes =
        snapshot.votes().stream()
            .filter(it -> !site.contains(instanceRegions.get(it.instance())))
            .toList();
    DecisionContext context = snapshot.circumstances();
    if (site.holdsPrimaryOf(snapshot.cluster())
        && site.regionsWithNodes().stream().anyMatch(instanceRegions::containsValue)) {
      // A real failover does not wait for instances that were lost with the primary's site.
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
    return losesControlDatabase(site) ? remaining.ifControlDatabaseLost() : remaining;
  }
}
