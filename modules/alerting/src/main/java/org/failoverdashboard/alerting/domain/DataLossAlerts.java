package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.WARNING;
import static org.failoverdashboard.alerting.domain.AlertConditions.NO_DELAY;
import static org.failoverdashboard.alerting.domain.AlertConditions.matchClusters;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.history.api.incidents.Incident;

/** Keeps an alert open until the data loss of every incident is reviewed. */
final class DataLossAlerts {
  static final String LOSS_UNREVIEWED = "loss-unreviewed";

  static final List<AlertRule> RULES =
      List.of(
          new AlertRule(
              LOSS_UNREVIEWED,
              WARNING,
              NO_DELAY,
              "a failover lost acknowledged commits, or a loss cannot be ruled out",
              "a user has reviewed the loss",
              "Open the incident and check its lost transactions. Restore the data that you"
                  + " need, then select Mark as reviewed.",
              matchClusters(DataLossAlerts::matchDataLoss)));

  private DataLossAlerts() {}

  private static Optional<AlertMatch> matchDataLoss(ClusterAlertFacts cluster) {
    List<Incident> losses = cluster.unreviewedLosses();
    if (losses.isEmpty()) {
      return Optional.empty();
    }
    Incident latestLoss = losses.getFirst();
    String cause =
        losses.size() == 1
            ? "The failover to " + latestLoss.newPrimary()
            : losses.size() + " failovers";
    String effect =
        IncidentAlerts.lostTransactions(latestLoss)
            .map(amount -> " lost " + amount + " that may have been acknowledged")
            .orElse(" may have lost acknowledged commits");
    return Optional.of(
        cluster
            .createMatchForNode(latestLoss.oldPrimary(), cause + effect + ". Review the loss")
            .inIncident(latestLoss.id(), latestLoss.startedAt()));
  }
}
