package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertConditions.matchFindings;

import java.time.Duration;
import java.util.List;

/** Alerts about WAL that does not reach the archive. */
final class ArchiveAlerts {
  static final String ARCHIVING_FAILS = "archiving-fails";
  static final String ARCHIVING_STOPPED = "archiving-stopped";
  static final String ARCHIVE_GAP = "archive-gap";

  /** A former primary that is still reachable usually closes the gap within this time. */
  private static final Duration REJOIN_TIME = Duration.ofSeconds(30);

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              ARCHIVING_FAILS,
              WARNING,
              ONE_MINUTE,
              "a server's archiver fails, hangs or is 10 minutes behind",
              "WAL is archived again",
              "WAL accumulates on the server, and backups cannot be recovered to the present. Check archive_command and the server log.",
              matchFindings("archiving-fails", "archiving-stalled")),
          new AlertRule(
              ARCHIVING_STOPPED,
              WARNING,
              Duration.ofSeconds(5),
              "a cluster has archived WAL before, and its primary is not configured to",
              "the primary archives again, or a user accepts the change",
              "Backups cannot be recovered to the present. Restore archive_mode and archive_command and take a new full backup, or accept the change on the cluster page.",
              matchFindings(ARCHIVING_STOPPED)),
          new AlertRule(
              ARCHIVE_GAP,
              WARNING,
              REJOIN_TIME,
              "WAL from before a promotion may be missing from the archive",
              "the WAL is archived, or a user dismisses the gap",
              "Check that archiving works, and run the SQL from the cluster page before the primary removes the WAL. If it is already gone, take a new full backup and dismiss the gap.",
              matchFindings("archive-gap-permanent", "archive-gap")));

  private ArchiveAlerts() {}
}
