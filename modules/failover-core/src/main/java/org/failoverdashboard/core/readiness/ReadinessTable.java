package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.Drawbacks;

/**
 * Runs all readiness checks for a cluster. docs/reference/rules-and-checks.md is generated from
 * them. A check that blocks a standby must come before the one that counts such findings.
 */
public final class ReadinessTable {
  /** These and all advice also apply to a cluster that is only monitored. */
  private static final Set<ReadinessCheck> MONITOR_ONLY_CHECKS =
      Stream.of(
              OwnershipChecks.CHECKS,
              CloudNativePgChecks.CHECKS,
              ClientChecks.CHECKS,
              DependentChecks.CHECKS)
          .flatMap(List::stream)
          .collect(Collectors.toSet());

  static final List<ReadinessCheck> CHECKS =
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
              GateChecks.CHECKS,
              SynchronizedSlotChecks.CHECKS,
              HookChecks.CHECKS,
              ArchiveChecks.CHECKS,
              BackupChecks.CHECKS,
              MaintenanceChecks.CHECKS)
          .flatMap(List::stream)
          .toList();

  private ReadinessTable() {}

  /** Returns the conditions that can be findings. */
  public static List<Condition> conditions() {
    return List.copyOf(CHECKS);
  }

  /** Resolves an ID from a request, a response or stored data. */
  public static Optional<Condition> find(String id) {
    return Stream.<Condition>concat(CHECKS.stream(), UnverifiedChecks.CHECKS.stream())
        .filter(it -> it.id().equals(id))
        .findFirst();
  }

  /** Returns false for an ID that this version does not know. */
  public static boolean hasTrait(String id, Trait trait) {
    return find(id).filter(it -> it.has(trait)).isPresent();
  }

  /** Returns the conditions that a switchover can override with their IDs. */
  public static List<Condition> overridable() {
    return conditions().stream().filter(it -> it.risk() != null).toList();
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

    ReadinessContext context = initial;
    for (ReadinessCheck row : CHECKS) {
      if (selected.test(row) && !UnverifiedChecks.isSkipped(row, initial)) {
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
    ReadinessContext initial = ReadinessContext.create(snapshot, deploymentFacts, ownership);
    ReadinessContext context = runChecks(initial, row -> applies(row, initial));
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
  static boolean applies(ReadinessCheck check, ReadinessContext context) {
    return check.severity() == WORTH_KNOWING
        || check.has(Trait.ADVICE_WHEN_MONITORED)
        || MONITOR_ONLY_CHECKS.contains(check)
        || !context.ownership().isMonitorOnly();
  }
}
