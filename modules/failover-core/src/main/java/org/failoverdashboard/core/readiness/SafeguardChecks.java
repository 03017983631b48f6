package org.failoverdashboard.core.readiness;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/** Reports a {@link Safeguard} that a cluster has lost without an operator's request. */
final class SafeguardChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "protection-lost",
              Finding.Severity.WORTH_KNOWING,
              "a cluster that had automatic failover has become monitored only",
              context ->
                  expectsFailover(context)
                      ? monitorOnlyCauses(context).map(cause -> Hit.clusterWide(cause, ""))
                      : Stream.empty(),
              "Automatic failover has stopped, and the cluster is monitored only: {name}.",
              "Remove the cause. If the change is intended, turn off automatic_failover in the policy."),
          new ReadinessCheck(
              "archiving-stopped",
              Finding.Severity.WORTH_KNOWING,
              "the cluster has archived WAL before, and its primary is not configured to",
              context ->
                  Safeguard.runningPrimary(context.cluster(), context.ownership()).stream()
                      .filter(primary ->
                          context.deployment().safeguards().contains(Safeguard.ARCHIVING)
                              && !primary.archives())
                      .map(primary ->
                          Hit.onServer(
                              primary,
                              primary.setting("archive_mode").equals("off")
                                  ? "archive_mode is off"
                                  : "archive_command is empty or does nothing",
                              context.cluster().name())),
              "WAL archiving has stopped: on {node}, {name}. Backups cannot be recovered to the present.",
              "Restore archive_mode and archive_command, then take a new full backup. If the change is intended, run failover accept-no-archiving {value}."));

  private SafeguardChecks() {}

  private static boolean expectsFailover(ReadinessContext context) {
    return context.deployment().safeguards().contains(Safeguard.FAILOVER)
        && !Safeguard.FAILOVER.isWaived(context.cluster(), context.ownership())
        && !context.cluster().paused();
  }

  private static Stream<String> monitorOnlyCauses(ReadinessContext context) {
    List<String> causes = new ArrayList<>();
    context.ownership().otherManagers().forEach(it -> causes.add(it.name() + " was detected"));
    if (context.ownership().foreignMarker().isPresent()) {
      causes.add("another installation has taken it over");
    }
    if (context.ownership().lacksPrivileges()) {
      causes.add("the Failover Dashboard role has lost its privileges");
    }
    if (context.snapshot().diagnosis().kind() == Diagnosis.Kind.FOLLOWING
        && !context.snapshot().circumstances().failoverRunning()) {
      causes.add("its nodes follow a server that is not in the cluster");
    }
    return causes.stream();
  }
}
