package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.archive.BackfillStatement;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;

/** Checks of the archiver, and of the gaps that promotions have left in the WAL archive. */
final class ArchiveChecks {
  /** A former primary that is still reachable usually closes the gap within this time. */
  private static final Duration REJOIN_TIME = ofSeconds(30);

  private static final ReadinessCheck FAILS =
      check("archiving-fails", WORTH_KNOWING)
          .needs(Input.ARCHIVER)
          .onServers(it -> it.hits(Kind.ARCHIVE_FAILURE))
          .texts(
              "a server's last attempt to archive WAL failed",
              "{node} failed to archive WAL at {value}: WAL accumulates until the disk is full and the server stops.",
              "Check the server log for archive_command errors.")
          .sql("SELECT * FROM pg_stat_archiver")
          .traits(Trait.BREAKS_ARCHIVE)
          .important("Archiving fails")
          .warning(ofMinutes(1), Evidence.CHECK_PASSES, "The archiver no longer fails");

  private static final ReadinessCheck GAP =
      check("archive-gap", WORTH_KNOWING)
          .detect(context -> findGaps(context, ArchiveGap::repairable, BackfillStatement::of))
          .texts(
              "WAL from before a promotion may be missing from the archive, and the primary still has it",
              "The WAL archive may lack {name}, which point-in-time recovery across the promotion needs. {node} still has this WAL.",
              "Failover Dashboard archives it if its role has the functions of roles.sql. If the finding stays, run this SQL as a superuser on {node}. Dismiss the gap if the archive already has the files.")
          .sql("{value}")
          .traits(Trait.BREAKS_ARCHIVE)
          .urgent("Possible archive gap")
          .fixedBy(Fix.DISMISS_GAP)
          .warning(REJOIN_TIME, Evidence.NONE, "The archive gap was filled or dismissed");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          FAILS,
          check("archiving-stalled", WORTH_KNOWING)
              .needs(Input.WAL_FILES)
              .onServers(
                  it -> it.hits(Kind.ARCHIVE_DELAY).filter(_ -> !it.has(Kind.ARCHIVE_FAILURE)))
              .texts(
                  "a WAL file has waited for the archiver for 10 minutes, or for one minute without any progress",
                  "{node} has not archived {name}, which has been ready since {value}. WAL accumulates, and a failover would leave a gap in the archive.",
                  "Check that archive_command is set, and whether it hangs, crashes or is too slow.")
              .sql(
                  "SELECT * FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready' ORDER BY name")
              .traits(Trait.BREAKS_ARCHIVE)
              .important("Archiving stalled")
              .opensAlertOf(FAILS),
          check("archive-gap-permanent", WORTH_KNOWING)
              .detect(context ->
                  findGaps(
                      context,
                      ArchiveGap::unrepairable,
                      gap ->
                          gap.method() == BackfillMethod.NONE
                              ? "does not archive WAL"
                              : "no longer has this WAL"))
              .texts(
                  "WAL from before a promotion may be missing from the archive, and the primary cannot archive it",
                  "The WAL archive may lack {name}, and {node} {value}. Earlier backups may not be recoverable past the promotion.",
                  "Check that archiving works, take a new full backup and dismiss the gap. Rejoining the former primary can also close it.")
              .traits(Trait.BREAKS_ARCHIVE)
              .important("Possible archive gap")
              .fixedBy(Fix.DISMISS_GAP)
              .opensAlertOf(GAP),
          GAP);

  private ArchiveChecks() {}

  /** Gaps are stored, so they are reported even if the primary does not respond. */
  private static Stream<Hit> findGaps(
      ReadinessContext context,
      Function<ArchiveGap, Optional<ArchiveGap>> selector,
      Function<ArchiveGap, String> value) {
    Optional<Node> primary = context.snapshot().primary().map(NodeObservations::node);
    return context.deployment().archiveGaps().stream()
        .flatMap(gap -> selector.apply(gap).stream())
        .map(gap -> new Hit(primary, gap.files(), value.apply(gap)));
  }
}
