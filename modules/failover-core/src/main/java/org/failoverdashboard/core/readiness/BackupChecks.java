package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofMinutes;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.FindingAlert;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** Applies {@code max_backup_age_ms}. A recent backup on any host is enough. */
final class BackupChecks {
  /** One alert, so that a check that stops working does not end it. */
  private static final FindingAlert BACKUP_OVERDUE =
      new FindingAlert(
          "backup-overdue", false, ofMinutes(3), Evidence.NONE, "The backup is no longer overdue");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("backup-too-old", WORTH_KNOWING)
              .detect(context ->
                  hasNo(context, Status.PASSED) ? hits(context, Status.FAILED) : Stream.empty())
              .texts(
                  "the last backup is older than max_backup_age_ms, or none exists",
                  "The cluster has no recent backup: {value}.",
                  "Take a backup, and check the schedule of your backup tool. It must follow the primary after a failover.")
              .important("Backup too old")
              .opens(BACKUP_OVERDUE),
          check("backup-unverified", WORTH_KNOWING)
              .given(context -> hasNo(context, Status.PASSED) && hasNo(context, Status.FAILED))
              .detect(context -> hits(context, Status.UNVERIFIED))
              .texts(
                  "max_backup_age_ms is set, and no host can give the time of the last backup",
                  "The age of the last backup is not verified on {name}: {value}.",
                  "Run failover setup {address}, and set or correct BACKUP_TIME in /etc/failover-host/PORT.conf on a host.")
              .important("Backup not verified")
              .opens(BACKUP_OVERDUE));

  private BackupChecks() {}

  private static boolean hasNo(ReadinessContext context, Status status) {
    return hits(context, status).findAny().isEmpty();
  }

  private static Stream<Hit> hits(ReadinessContext context, Status status) {
    return context.deployment().hostChecks().stream()
        .filter(it -> it.subject() == Subject.BACKUP && it.status() == status)
        .map(it -> Hit.clusterWide(it.node(), it.detail()));
  }
}
