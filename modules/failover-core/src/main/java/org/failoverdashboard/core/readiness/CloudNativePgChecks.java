package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.readiness.ReadinessCheck.Hit;

/** Checks whether switchovers can be forwarded to CloudNativePG. */
final class CloudNativePgChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              FailoverManager.CLOUDNATIVEPG.id(),
              FORBIDS_FAILOVER,
              "the cluster names a CloudNativePG resource",
              context -> managerStatus(context).map(_ -> Hit.clusterWide("", "")),
              "CloudNativePG handles failover for this cluster, and switchovers requested here are forwarded to it.",
              "No action is needed."),
          new ReadinessCheck(
              "cloudnativepg-undeclared",
              WORTH_KNOWING,
              "CloudNativePG manages the cluster, and its resource is not configured",
              context ->
                  context
                      .ownership()
                      .otherManagers()
                      .filter(
                          fact -> fact.name().equals(FailoverManager.CLOUDNATIVEPG.displayName()))
                      .map(_ -> Hit.clusterWide(context.cluster().name(), "")),
              "A switchover cannot be requested here because the CloudNativePG resource is not configured.",
              "Set the cloudnativepg field of {name} in the inventory. See docs/operations/cloudnativepg.md."),
          new ReadinessCheck(
              "cloudnativepg-unavailable",
              FORBIDS_SWITCHOVER,
              "the CloudNativePG resource cannot be read or changed",
              context ->
                  managerStatus(context)
                      .flatMap(it -> Stream.ofNullable(it.silence()))
                      .map(reason -> Hit.clusterWide("", reason)),
              "The CloudNativePG resource is unavailable, so a switchover cannot be requested here.",
              "Check the Kubernetes connection and its permissions. Error: {value}."),
          new ReadinessCheck(
              "cloudnativepg-paused",
              FORBIDS_FAILOVER,
              "reconciliation of the CloudNativePG resource is disabled",
              context ->
                  managerStatus(context)
                      .filter(ManagerStatus::paused)
                      .map(_ -> Hit.clusterWide("", "")),
              "CloudNativePG does not reconcile this cluster and will not replace a failed primary.",
              "After the maintenance, remove the annotation cnpg.io/reconciliationLoop."));

  private CloudNativePgChecks() {}

  private static Stream<ManagerStatus> managerStatus(ReadinessContext context) {
    return Stream.ofNullable(context.ownership().patroni())
        .filter(it -> it.manager() == FailoverManager.CLOUDNATIVEPG);
  }
}
