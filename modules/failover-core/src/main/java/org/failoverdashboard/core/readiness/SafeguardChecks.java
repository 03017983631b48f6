package org.failoverdashboard.core.readiness;

import static java.time.Duration.ofSeconds;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/** Reports a {@link Safeguard} that a cluster has lost without an operator's request. */
public final class SafeguardChecks {
  public static final ReadinessCheck ARCHIVING_STOPPED =
      check("archiving-stopped", WORTH_KNOWING)
          .detect(context ->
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
                          context.cluster().name())))
          .texts(
              "the cluster has archived WAL before, and its primary is not configured to",
              "WAL archiving has stopped: on {node}, {name}. Backups cannot be recovered to the present.",
              "Restore archive_mode and archive_command, then take a new full backup. If the change is intended, run failover accept-no-archiving {value}.")
          .traits(Trait.BREAKS_ARCHIVE)
          .hides(Input.ARCHIVER)
          .important("Archiving stopped")
          .fixedBy(Fix.ACCEPT_NO_ARCHIVING)
          .warning(
              ofSeconds(5),
              Evidence.NONE,
              "WAL archiving is configured again, or its end was accepted");

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("protection-lost", WORTH_KNOWING)
              .given(SafeguardChecks::expectsFailover)
              .inCluster(SafeguardChecks::monitorOnlyCauses)
              .texts(
                  "a cluster that had automatic failover has become monitored only",
                  "Automatic failover has stopped, and the cluster is monitored only: {name}.",
                  "Remove the cause. If the change is intended, turn off automatic_failover in the policy.")
              .urgent("Protection lost")
              .critical(
                  ofSeconds(5),
                  Evidence.CLUSTER_MANAGED,
                  "Failover Dashboard manages the cluster again"),
          ARCHIVING_STOPPED);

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
