package org.failoverdashboard.web.operations;

import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Cluster;

/** Decides which earlier incidents show that a kind of failure is handled automatically. */
final class CoverageEvidence {
  private CoverageEvidence() {}

  /** A lost host stands for its region only if the cluster has no other node there. */
  static boolean proves(Incident incident, FailureScope scope, Cluster cluster) {
    Incident.FailureCause cause = incident.cause();
    if (cause == null
        || !cause.automatic()
        || incident.newPrimary() == null
        || incident.rtoMs() == null) {
      return false;
    }
    FailureKind failure = cause.failure();
    return switch (scope) {
      case PROCESS ->
          (failure == FailureKind.REFUSED || failure == FailureKind.RESET) && !cause.shutDown();
      case HOST ->
          failure == FailureKind.TIMED_OUT
              || failure == FailureKind.UNROUTABLE
              || failure == FailureKind.UNRESOLVED;
      case REGION ->
          proves(incident, FailureScope.HOST, cluster)
              && cluster.nodes().stream()
                      .filter(it -> it.region().equals(incident.region()))
                      .count()
                  == 1;
      // An incident does not record whether the rest of its failure domain was lost.
      case DOMAIN -> false;
    };
  }
}
