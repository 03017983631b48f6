package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;

/** Checks what the loss of each single region would do, and whether the synchronous goal is met. */
final class RegionChecks {
  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "region-loses-data",
              WORTH_KNOWING,
              "the cluster spans regions, but a commit can be acknowledged before it has left the primary's region",
              RegionChecks::losesData,
              "The loss of region {name} can lose acknowledged commits, because they do not wait for another region.",
              "Enable synchronous replication with the goal region on the cluster's inventory page, which shows the expected commit latency. If it is enabled, restore a standby in another region. In a list that you manage, name only standbys in other regions.",
              null),
          new ReadinessCheck(
              "region-prevents-failover",
              WORTH_KNOWING,
              "a failed primary would be replaced, but not if its whole region failed",
              RegionChecks::preventsFailover,
              "The loss of region {name} would prevent an automatic failover: {value}.",
              "Keep a promotable standby in another region, and enable synchronous replication with the goal region on the cluster's inventory page.",
              null),
          new ReadinessCheck(
              "region-blocks-commits",
              WORTH_KNOWING,
              "too few synchronous standbys would remain after the loss of one region",
              RegionChecks::blocksCommits,
              "Commits would block after the loss of any one of these regions: {name}.",
              "Add a synchronous standby in a further region, or use managed synchronous replication with on_no_standby set to continue.",
              null),
          new ReadinessCheck(
              "synchronous-goal-unmet",
              WORTH_KNOWING,
              "the primary acknowledges commits without a standby that meets the synchronous goal",
              RegionChecks::goalUnmet,
              "{node} acknowledges commits without {name}. No lossless failover is possible if {value} fails.",
              "Restore an eligible standby. It must stream directly from the primary, with its node name as application_name. It becomes synchronous once it has caught up.",
              null),
          new ReadinessCheck(
              "synchronous-list-unmanaged",
              WORTH_KNOWING,
              "a node has a user's list despite a synchronous goal, or a managed list without one",
              RegionChecks::unmanaged,
              "The synchronous_standby_names of {node} is not maintained, because {name}.",
              "To have it maintained, reset any list of your own and enable synchronous replication on the cluster's inventory page.",
              null));

  private RegionChecks() {}

  /** Returns the primary, if this installation would fail it over. */
  private static Stream<ServerInspection> primary(ReadinessContext facts) {
    return facts.primary().stream()
        .filter(_ -> !facts.acts().isMonitorOnly() && facts.cluster().nodes().size() > 1);
  }

  private static List<String> regions(ReadinessContext facts) {
    return facts.cluster().nodes().stream().map(Node::region).distinct().sorted().toList();
  }

  private static DecisionSnapshot without(ReadinessContext facts, String region) {
    return facts.snapshot().ifLeading().ifAutomatic().ifRegionLost(region);
  }

  private static Stream<Hit> losesData(ReadinessContext facts) {
    return primary(facts)
        .filter(primary -> regions(facts).size() > 1 && confirmsLocally(facts, primary))
        .map(primary -> Hit.everywhere(primary.node().region(), ""));
  }

  private static boolean confirmsLocally(ReadinessContext facts, ServerInspection primary) {
    SynchronousSetting setting = SynchronousCommitFindings.awaited(primary);
    long local =
        facts.snapshot().observations().others().stream()
            .filter(it ->
                it.node().region().equals(primary.node().region())
                    && setting.counts(it.receiverName()))
            .count();
    return local >= ReadinessContext.waitsFor(primary);
  }

  /** Other checks report a failover that is refused even if only the primary fails. */
  private static Stream<Hit> preventsFailover(ReadinessContext facts) {
    return primary(facts)
        .filter(_ -> facts.refusal().isEmpty())
        .map(primary -> primary.node().region())
        .flatMap(region ->
            ReadinessContext.refusal(without(facts, region).decide())
                .map(why -> Hit.everywhere(region, why))
                .stream());
  }

  private static Stream<Hit> blocksCommits(ReadinessContext facts) {
    return primary(facts)
        .filter(primary -> SynchronousCommitFindings.commitsWait(primary).findAny().isEmpty())
        .flatMap(_ -> regions(facts).stream())
        .filter(region -> {
          DecisionSnapshot supposed = without(facts, region);
          return SynchronousQuorumCheck.whyWritesWait(supposed, supposed.decide()).isPresent();
        })
        .map(region -> Hit.everywhere(region, ""));
  }

  /** Uses the record too, because it changes first and its change triggers the checks. */
  private static Stream<Hit> goalUnmet(ReadinessContext facts) {
    Cluster cluster = facts.cluster();
    SynchronousQuorum quorum = cluster.quorum();
    return facts.primary().stream()
        .filter(_ -> cluster.policy().managesSynchronousStandbys() && !facts.acts().isMonitorOnly())
        .filter(_ -> !commitsWait(facts))
        .filter(primary ->
            ManagedStandbyNames.isReplaceable(primary.setting(SynchronousCommitFindings.NAMES)))
        .flatMap(primary -> {
          if (!facts.synchronous() || (quorum != null && quorum.standbys().isEmpty())) {
            return Stream.of(Hit.on(primary, "a standby that has caught up", "it"));
          }
          List<String> eligible = cluster.eligibleStandbys(primary.node());
          return SynchronousCommitFindings.awaited(primary).names().stream()
                  .allMatch(eligible::contains)
              ? Stream.empty()
              : Stream.of(Hit.on(primary, "an eligible standby", "its region"));
        });
  }

  /** A primary whose commits wait acknowledges none, whatever the recorded quorum is. */
  private static boolean commitsWait(ReadinessContext facts) {
    return facts.synchronous()
        && facts
            .snapshot()
            .observations()
            .primary()
            .map(it -> it.writes().waitingSinceNanos())
            .isPresent();
  }

  private static Stream<Hit> unmanaged(ReadinessContext facts) {
    boolean manages = facts.cluster().policy().managesSynchronousStandbys();
    return facts
        .answered()
        .filter(server -> {
          String names =
              FencingStandbyNames.withoutFence(server.setting(SynchronousCommitFindings.NAMES));
          return !facts.acts().isMonitorOnly()
              && !names.isBlank()
              && ManagedStandbyNames.isManaged(names) != manages;
        })
        .map(server ->
            Hit.on(
                server, manages ? "a user has set it" : "the policy has no synchronous goal", ""));
  }
}
