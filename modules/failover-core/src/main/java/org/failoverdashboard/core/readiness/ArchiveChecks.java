package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.archive.BackfillMethod;
import org.failoverdashboard.core.archive.BackfillStatement;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Node;

/** Checks of the archiver, and of the gaps that promotions have left in the WAL archive. */
final class ArchiveChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "archiving-fails",
              WORTH_KNOWING,
              "a server's last attempt to archive WAL failed",
              ReadinessCheck.hitsOnAllServers(Kind.ARCHIVE_FAILURE),
              "{node} failed to archive WAL at {value}: WAL accumulates until the disk is full and the server stops.",
              "Check the server log for archive_command errors.",
              "SELECT * FROM pg_stat_archiver"),
          new ReadinessCheck(
              "archiving-stalled",
              WORTH_KNOWING,
              "a WAL file has waited for the archiver for 10 minutes, or for one minute without any progress",
              context ->
                  context
                      .respondingServers()
                      .filter(server -> server.firstFact(Kind.ARCHIVE_FAILURE).isEmpty())
                      .flatMap(server -> ReadinessCheck.hitsOn(server, Kind.ARCHIVE_DELAY)),
              "{node} has not archived {name}, which has been ready since {value}. WAL accumulates, and a failover would leave a gap in the archive.",
              "Check that archive_command is set, and whether it hangs, crashes or is too slow.",
              "SELECT * FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready' ORDER BY name"),
          new ReadinessCheck(
              "archive-gap-permanent",
              WORTH_KNOWING,
              "WAL from before a promotion may be missing from the archive, and the primary cannot archive it",
              context ->
                  findGaps(
                      context,
                      ArchiveGap::unrepairable,
                      gap ->
                          gap.method() == BackfillMethod.NONE
                              ? "does not archive WAL"
                              : "no longer has this WAL"),
              "The WAL archive may lack {name}, and {node} {value}. Earlier backups may not be recoverable past the promotion.",
              "Check that archiving works, take a new full backup and dismiss the gap. Rejoining the former primary can also close it."),
          new ReadinessCheck(
              "archive-gap",
              WORTH_KNOWING,
              "WAL from before a promotion may be missing from the archive, and the primary still has it",
              context -> findGaps(context, ArchiveGap::repairable, BackfillStatement::of),
              "The WAL archive may lack {name}, which point-in-time recovery across the promotion needs. {node} still has this WAL.",
              "Failover Dashboard archives it if its role has the functions of roles.sql. If the finding stays, run this SQL as a superuser on {node}. Dismiss the gap if the archive already has the files.",
              "{value}"));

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
