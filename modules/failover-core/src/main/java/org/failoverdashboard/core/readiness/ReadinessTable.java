package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.Drawbacks;

/**
 * Runs all readiness checks for a cluster. docs/reference/rules-and-checks.md is generated from
 * them. A check that blocks a standby must come before {@code nobody-left}, which counts such
 * findings.
 */
public final class ReadinessTable {
  private static final Set<String> MONITOR_ONLY_CHECK_IDS =
      Set.of(
          OwnershipChecks.MONITOR_ONLY_ID,
          OwnershipChecks.MANAGED_ELSEWHERE_ID,
          OwnershipChecks.OWNED_ELSEWHERE_ID,
          OwnershipChecks.TAKEN_OVER_ID);

  public static final List<ReadinessCheck> CHECKS =
      Stream.of(
              OwnershipChecks.CHECKS,
              CloudNativePgChecks.CHECKS,
              ServerAccessChecks.CHECKS,
              PromotionChecks.CHECKS,
              WriteChecks.CHECKS,
              SwitchoverChecks.CHECKS,
              DataChecks.CHECKS,
              ReplayChecks.CHECKS,
              ClientChecks.CHECKS,
              DependentChecks.CHECKS,
              RecoveryChecks.CHECKS,
              HostChecks.CHECKS,
              LoginChecks.CHECKS,
              RejoinChecks.CHECKS,
              SafeguardChecks.CHECKS,
              SettingChecks.CHECKS,
              ProtectionChecks.CHECKS,
              RegionChecks.CHECKS,
              SynchronizedSlotChecks.CHECKS,
              HookChecks.CHECKS,
              ArchiveChecks.CHECKS,
              MaintenanceChecks.CHECKS)
          .flatMap(List::stream)
          .toList();

  private ReadinessTable() {}

  /** Returns the ids of all checks. */
  public static List<String> ids() {
    return CHECKS.stream().map(ReadinessCheck::id).toList();
  }

  /**
   * Evaluates every check.
   *
   * @param snapshot the cluster's current state
   * @param ownership the inspection of every node, including failed ones
   * @param checkedAt wall-clock time of the inspection
   */
  public static Readiness of(
      DecisionSnapshot snapshot,
      DeploymentFacts deploymentFacts,
      OwnershipResolver ownership,
      Instant checkedAt) {
    Readiness readiness = evaluate(snapshot, deploymentFacts, ownership, checkedAt);
    List<Drawback> drawbacks = Drawbacks.of(readiness, snapshot);
    // Some findings name the first candidate, and new drawbacks can change which standby that is.
    return drawbacks.equals(snapshot.drawbacks())
        ? readiness
        : evaluate(snapshot.withDrawbacks(drawbacks), deploymentFacts, ownership, checkedAt);
  }

  /**
   * Returns what the checks would find if this installation managed the cluster, leaving out those
   * about ownership.
   */
  public static List<Finding> preview(
      DecisionSnapshot snapshot, DeploymentFacts deploymentFacts, OwnershipResolver ownership) {
    return runChecks(
            ReadinessContext.create(snapshot, deploymentFacts, ownership),
            row -> !OwnershipChecks.CHECKS.contains(row))
        .found()
        .stream()
        .sorted(Comparator.comparing(Finding::severity))
        .toList();
  }

  private static ReadinessContext runChecks(
      ReadinessContext initial, Predicate<ReadinessCheck> selected) {
    List<String> skipped = UnverifiedChecks.withHiddenInput(initial);
    ReadinessContext context = initial;
    for (ReadinessCheck row : CHECKS) {
      if (!skipped.contains(row.id()) && selected.test(row)) {
        context = context.withFindings(row.findings(context).toList());
      }
    }
    return context;
  }

  private static Readiness evaluate(
      DecisionSnapshot snapshot,
      DeploymentFacts deploymentFacts,
      OwnershipResolver ownership,
      Instant checkedAt) {
    boolean monitorOnly = ownership.isMonitorOnly();
    ReadinessContext context =
        runChecks(
            ReadinessContext.create(snapshot, deploymentFacts, ownership),
            row -> !monitorOnly || appliesToMonitorOnly(row));
    return new Readiness(
        checkedAt,
        snapshot.nowNanos(),
        snapshot.primary().map(observations -> observations.node().name()).orElse(null),
        ownership.resolve(),
        context.found().stream().sorted(Comparator.comparing(Finding::severity)).toList(),
        UnverifiedChecks.CHECKS.stream().flatMap(row -> row.findings(context)).toList(),
        List.of());
  }

  /** Returns false for a check that is left out because the cluster is only monitored. */
  static boolean applies(String id, ReadinessContext context) {
    return !context.ownership().isMonitorOnly()
        || CHECKS.stream()
            .filter(row -> row.id().equals(id))
            .allMatch(ReadinessTable::appliesToMonitorOnly);
  }

  /** Returns whether the check also applies to a cluster that is only monitored. */
  private static boolean appliesToMonitorOnly(ReadinessCheck row) {
    return MONITOR_ONLY_CHECK_IDS.contains(row.id())
        || row.id().startsWith(OwnershipChecks.PATRONI_ID)
        || CloudNativePgChecks.CHECKS.contains(row)
        || DataChecks.MONITOR_ONLY_IDS.contains(row.id())
        || ClientChecks.CHECKS.contains(row)
        || DependentChecks.CHECKS.contains(row)
        || row.severity() == WORTH_KNOWING;
  }
}
