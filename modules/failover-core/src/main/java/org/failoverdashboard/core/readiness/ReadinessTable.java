package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;

/**
 * Runs all readiness checks for a cluster. docs/reference/rules-and-checks.md is generated from
 * them. A check that blocks a standby must come before {@code nobody-left}, which counts such
 * findings.
 */
public final class ReadinessTable {
  private static final Set<String> WHY_WATCHED =
      Set.of(
          OwnershipChecks.WATCHED,
          OwnershipChecks.MANAGED,
          OwnershipChecks.HELD,
          OwnershipChecks.TAKEN);

  static final List<ReadinessCheck> ROWS =
      Stream.of(
              OwnershipChecks.ROWS,
              CloudNativePgChecks.ROWS,
              ServerAccessChecks.ROWS,
              PromotionChecks.ROWS,
              WriteChecks.ROWS,
              SwitchoverChecks.ROWS,
              ClientChecks.ROWS,
              RecoveryChecks.ROWS,
              HostChecks.ROWS,
              RejoinChecks.ROWS,
              ProtectionChecks.ROWS,
              RegionChecks.ROWS,
              SynchronizedSlotChecks.ROWS,
              HookChecks.ROWS,
              ArchiveChecks.ROWS,
              MaintenanceChecks.ROWS)
          .flatMap(List::stream)
          .toList();

  private ReadinessTable() {}

  /** Returns the ids of all checks. */
  public static List<String> ids() {
    return ROWS.stream().map(ReadinessCheck::id).toList();
  }

  /**
   * Evaluates every check.
   *
   * @param snapshot the cluster's current state
   * @param acts the inspection of every node, including failed ones
   * @param askedAt wall-clock time of the inspection
   */
  public static Readiness of(
      DecisionSnapshot snapshot,
      DeploymentFacts deploymentFacts,
      OwnershipResolver acts,
      Instant askedAt) {
    ReadinessContext facts = ReadinessContext.of(snapshot, deploymentFacts, acts);
    for (ReadinessCheck row : ROWS) {
      if (!facts.acts().isMonitorOnly() || ofWatched(row)) {
        facts = facts.after(row.findings(facts).toList());
      }
    }
    return new Readiness(
        askedAt,
        snapshot.nowNanos(),
        snapshot.observations().primary().map(seen -> seen.node().name()).orElse(null),
        facts.acts().isMonitorOnly(),
        facts.found().stream().sorted(Comparator.comparing(Finding::severity)).toList(),
        unverified(facts));
  }

  private static List<Finding> unverified(ReadinessContext facts) {
    return facts.acts().isMonitorOnly()
        ? List.of()
        : UnverifiedChecks.ROWS.stream().flatMap(row -> row.findings(facts)).toList();
  }

  /** Returns whether the check also applies to a cluster that is only monitored. */
  private static boolean ofWatched(ReadinessCheck row) {
    return WHY_WATCHED.contains(row.id())
        || row.id().startsWith(OwnershipChecks.PATRONI)
        || CloudNativePgChecks.ROWS.contains(row)
        || ClientChecks.ROWS.contains(row)
        || row.severity() == WORTH_KNOWING;
  }
}
