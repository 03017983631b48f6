package org.failoverdashboard.core.readiness;

import static org.failoverdashboard.core.api.FailoverManager.CLOUDNATIVEPG;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_FAILOVER;
import static org.failoverdashboard.core.api.Finding.Severity.FORBIDS_SWITCHOVER;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Fix;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.ManagerStatus;

/** Checks whether switchovers can be forwarded to CloudNativePG. */
final class CloudNativePgChecks {
  static final List<ReadinessCheck> CHECKS =
      List.of(
          check(CLOUDNATIVEPG.id(), FORBIDS_FAILOVER)
              .given(context -> status(context).findAny().isPresent())
              .texts(
                  "the cluster names a CloudNativePG resource",
                  "CloudNativePG handles failover for this cluster, and switchovers requested here are forwarded to it.",
                  "No action is needed.")
              .traits(Trait.MANAGER_FAILS_OVER),
          check("cloudnativepg-undeclared", WORTH_KNOWING)
              .inCluster(context -> OwnershipChecks.undeclared(context, CLOUDNATIVEPG))
              .texts(
                  "CloudNativePG manages the cluster, and its resource is not configured",
                  "A switchover cannot be requested here because the CloudNativePG resource is not configured.",
                  "Set the cloudnativepg field of {name} in the inventory. See docs/operations/cloudnativepg.md.")
              .fixedBy(Fix.EDIT_CLUSTER),
          check("cloudnativepg-unavailable", FORBIDS_SWITCHOVER)
              .inCluster(context -> status(context).flatMap(it -> Stream.ofNullable(it.silence())))
              .texts(
                  "the CloudNativePG resource cannot be read or changed",
                  "The CloudNativePG resource is unavailable, so a switchover cannot be requested here.",
                  "Check the Kubernetes connection and its permissions. Error: {value}."),
          check("cloudnativepg-paused", FORBIDS_FAILOVER)
              .given(context -> status(context).anyMatch(ManagerStatus::paused))
              .texts(
                  "reconciliation of the CloudNativePG resource is disabled",
                  "CloudNativePG does not reconcile this cluster and will not replace a failed primary.",
                  "After the maintenance, remove the annotation cnpg.io/reconciliationLoop.")
              .traits(Trait.MANAGER_PAUSED));

  private CloudNativePgChecks() {}

  private static Stream<ManagerStatus> status(ReadinessContext context) {
    return context.managerStatus(CLOUDNATIVEPG);
  }
}
