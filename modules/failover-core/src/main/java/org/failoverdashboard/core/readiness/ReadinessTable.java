package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;

/**
 * The checks that tell whether the program could act now. Every row is tried; docs/readiness.md is
 * drawn from them. Another check is another row in the class of its subject; one that bars a
 * standby stands above {@code nobody-left}, which counts those.
 */
public final class ReadinessTable {
  private static final Set<String> WHY_WATCHED =
      Set.of(
          ManagementChecks.WATCHED,
          ManagementChecks.MANAGED,
          ManagementChecks.HELD,
          ManagementChecks.TAKEN);

  static final List<ReadinessCheck> ROWS =
      Stream.of(
              ManagementChecks.ROWS,
              ControlChecks.ROWS,
              PromotionChecks.ROWS,
              WriteChecks.ROWS,
              SwitchoverChecks.ROWS,
              RejoinChecks.ROWS,
              ProtectionChecks.ROWS,
              UpkeepChecks.ROWS)
          .flatMap(List::stream)
          .toList();

  private ReadinessTable() {}

  /** The id of every check there is. */
  public static List<String> ids() {
    return ROWS.stream().map(ReadinessCheck::id).toList();
  }

  /**
   * What stands in the way now.
   *
   * @param snapshot of the cluster as it is
   * @param acts each node of the cluster, whether or not it answered
   * @param askedAt by the wall clock
   */
  public static Readiness of(
      Snapshot snapshot, Equipment equipment, WhoActs acts, Instant askedAt) {
    ClusterFacts facts = ClusterFacts.of(snapshot, equipment, acts);
    for (ReadinessCheck row : ROWS) {
      if (!facts.acts().notUs() || ofWatched(row)) {
        facts = facts.after(row.findings(facts).toList());
      }
    }
    return new Readiness(
        askedAt,
        snapshot.nowNanos(),
        snapshot.observations().primary().map(seen -> seen.node().name()).orElse(null),
        facts.acts().notUs(),
        facts.found().stream().sorted(Comparator.comparing(Finding::severity)).toList());
  }

  /** What would hinder the program means nothing where it does nothing. */
  private static boolean ofWatched(ReadinessCheck row) {
    return WHY_WATCHED.contains(row.id())
        || row.id().startsWith(ManagementChecks.PATRONI)
        || row.severity() == WORTH_KNOWING;
  }
}
