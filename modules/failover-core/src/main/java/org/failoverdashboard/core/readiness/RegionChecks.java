package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofSeconds;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.domain.PromotionForecaster;
import org.failoverdashboard.core.domain.RegionFailure;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;

/** Checks what the loss of each single region would do, and whether the synchronous goal is met. */
final class RegionChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("region-loses-data", WORTH_KNOWING)
              .detect(RegionChecks::findDataLossRisk)
              .texts(
                  "the cluster spans regions, but a commit can be acknowledged before it has left the primary's region",
                  "The loss of region {name} can lose acknowledged commits, because they do not wait for another region.",
                  "Enable synchronous replication with the goal region or domain on the cluster's inventory page, which shows the expected commit latency. If it is enabled, restore a standby in another region. In a list that you manage, name only standbys in other regions."),
          check("region-prevents-failover", WORTH_KNOWING)
              .detect(RegionChecks::findRegionsPreventingFailover)
              .texts(
                  "a failed primary would be replaced, but not if its whole region failed",
                  "The loss of region {name} would prevent an automatic failover: {value}.",
                  "Keep a promotable standby in another region, and enable synchronous replication with the goal region on the cluster's inventory page. An instance and the control database must also survive that region; in a group, see failover group status."),
          check("region-blocks-commits", WORTH_KNOWING)
              .detect(RegionChecks::findRegionsBlockingCommits)
              .texts(
                  "too few synchronous standbys would remain after the loss of one region",
                  "Commits would block after the loss of any one of these regions: {name}.",
                  "Add a synchronous standby in a further region, or use managed synchronous replication with on_no_standby set to continue. That setting needs an instance and the control database to survive the region."),
          check("synchronous-goal-unmet", WORTH_KNOWING)
              .detect(RegionChecks::findUnmetQuorumGoal)
              .texts(
                  "the primary acknowledges commits without a standby that meets the synchronous goal",
                  "{node} acknowledges commits without {name}. No lossless failover is possible if {value} fails.",
                  "Restore an eligible standby. It must stream directly from the primary, with its node name as application_name. It becomes synchronous once it has caught up.")
              .traits(Trait.NEEDS_COMMITS, Trait.SYMPTOM_OF_LOST_REGION)
              .critical(
                  ofSeconds(10),
                  Evidence.CLUSTER_MANAGED,
                  "Commits meet the synchronous goal of the policy"),
          check("synchronous-list-unmanaged", WORTH_KNOWING)
              .detect(RegionChecks::findUnmanagedSettings)
              .texts(
                  "a node has a user's list despite a synchronous goal, or a managed list without one",
                  "The synchronous_standby_names of {node} is not maintained, because {name}.",
                  "To have it maintained, reset any list of your own and enable synchronous replication on the cluster's inventory page."));

  private RegionChecks() {}

  /** Returns the primary, if this installation would fail it over. */
  private static Stream<ServerInspection> managedPrimary(ReadinessContext context) {
    return context.primary().stream().filter(_ -> context.managesStandbys());
  }

  private static List<String> regions(ReadinessContext context) {
    return context.cluster().nodes().stream().map(Node::region).distinct().sorted().toList();
  }

  private static DecisionSnapshot simulateRegionLoss(ReadinessContext context, String region) {
    return RegionFailure.of(
        context.deployment().layout(),
        context.snapshot().ifLeading().ifAutomatic(),
        Site.ofRegion(region));
  }

  private static Stream<Hit> findDataLossRisk(ReadinessContext context) {
    return managedPrimary(context)
        .filter(primary -> regions(context).size() > 1 && confirmsLocally(context, primary))
        .map(primary -> Hit.clusterWide(primary.node().region(), ""));
  }

  private static boolean confirmsLocally(ReadinessContext context, ServerInspection primary) {
    SynchronousSetting setting = SynchronousCommitFindings.synchronousSetting(primary);
    long localStandbyCount =
        context.snapshot().observations().others().stream()
            .filter(it ->
                it.node().region().equals(primary.node().region())
                    && setting.counts(it.receiverName()))
            .count();
    return localStandbyCount >= ReadinessContext.requiredStandbyCount(primary);
  }

  /** Other checks report a failover that is refused even if only the primary fails. */
  private static Stream<Hit> findRegionsPreventingFailover(ReadinessContext context) {
    return managedPrimary(context)
        .filter(_ -> context.refusalReason().isEmpty())
        .map(primary -> primary.node().region())
        .flatMap(region ->
            Optional.of(
                PromotionForecaster.forecast(
                    simulateRegionLoss(context, region), Readiness.NO_FINDINGS))
                .filter(it -> it.mode() != PromotionMode.ON_APPROVAL)
                .flatMap(it -> ReadinessContext.refusalReason(it.decision()))
                .map(reason -> Hit.clusterWide(region, reason))
                .stream());
  }

  private static Stream<Hit> findRegionsBlockingCommits(ReadinessContext context) {
    return managedPrimary(context)
        .filter(
            primary -> SynchronousCommitFindings.findBlockedCommits(primary).findAny().isEmpty())
        .flatMap(_ -> regions(context).stream())
        .filter(region -> {
          DecisionSnapshot simulation = simulateRegionLoss(context, region);
          return SynchronousQuorumCheck.whyWritesWait(simulation, RuleTable.decide(simulation))
              .isPresent();
        })
        .map(region -> Hit.clusterWide(region, ""));
  }

  /** Uses the record too, because it changes first and its change triggers the checks. */
  private static Stream<Hit> findUnmetQuorumGoal(ReadinessContext context) {
    Cluster cluster = context.cluster();
    SynchronousQuorum quorum = cluster.quorum();
    return context.primary().stream()
        .filter(_ -> cluster.policy().managesSynchronousStandbys() && !context.isMonitorOnly())
        .filter(_ -> !hasWaitingCommits(context))
        .filter(primary ->
            ManagedStandbyNames.isReplaceable(
                primary.setting(SynchronousCommitFindings.STANDBY_NAMES_SETTING)))
        .flatMap(primary -> {
          if (!context.isSynchronous() || (quorum != null && quorum.standbys().isEmpty())) {
            return Stream.of(Hit.onServer(primary, "a standby that has caught up", "it"));
          }
          List<String> eligibleStandbys = cluster.eligibleStandbys(primary.node());
          List<String> listedNames =
              SynchronousCommitFindings.gatedList(primary)
                  .filter(_ -> cluster.policy().enforcesLossLimit())
                  .map(GatedList::distant)
                  .orElse(SynchronousCommitFindings.synchronousSetting(primary).names());
          return eligibleStandbys.containsAll(listedNames)
              ? Stream.empty()
              : Stream.of(
                  Hit.onServer(
                      primary,
                      "an eligible standby",
                      "its " + cluster.policy().synchronousGoal().unit()));
        });
  }

  /** A primary whose commits wait acknowledges none, whatever the recorded quorum is. */
  private static boolean hasWaitingCommits(ReadinessContext context) {
    return context.isSynchronous()
        && context.snapshot().primary().map(it -> it.writes().waitingSinceNanos()).isPresent();
  }

  private static Stream<Hit> findUnmanagedSettings(ReadinessContext context) {
    boolean managesStandbys = context.cluster().policy().managesSynchronousStandbys();
    return context
        .respondingServers()
        .filter(server -> {
          String standbyNames =
              FencingStandbyNames.withoutFence(
                  server.setting(SynchronousCommitFindings.STANDBY_NAMES_SETTING));
          return !context.isMonitorOnly()
              && !standbyNames.isBlank()
              && ManagedStandbyNames.isManaged(standbyNames) != managesStandbys;
        })
        .map(server ->
            Hit.onServer(
                server,
                managesStandbys ? "a user has set it" : "the policy has no synchronous goal",
                ""));
  }
}
