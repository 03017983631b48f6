package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.domain.AlertRule.ONE_MINUTE;
import static org.failoverdashboard.alerting.domain.AlertRule.warning;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.closed;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.recovered;
import static org.failoverdashboard.alerting.domain.RecoveryVerdict.unconfirmed;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;

/** Alerts about commits that wait for a distant standby despite the lease gate. */
final class GateAlerts {
  private static final String SLOWER =
      "Commits are slower, because they wait for a distant standby";

  /** Outlasts a change of the list, a handover between instances and most restarts of one. */
  static final AlertRule ABSENT =
      warning("gate-absent", Duration.ofSeconds(30))
          .inClusters(GateAlerts::matchAbsent)
          .texts(
              "the goal is bounded, and no lease gate confirms the primary's commits",
              "the lease gate confirms commits again",
              "The loss limit still holds, but commits stall if a listed standby fails too. Check that an instance runs in the primary's failure domain and reaches a distant standby. Its log says why the gate cannot connect.")
          .recovers(it -> assess(it, "The lease gate confirms commits again"));

  static final AlertRule AT_LIMIT =
      warning("gate-at-limit", ONE_MINUTE)
          .inClusters(GateAlerts::matchAtLimit)
          .texts(
              "the goal is bounded, and the distant standbys are behind by the whole loss limit",
              "a distant standby is within the limit again",
              "The primary writes WAL faster than a distant standby receives it. Check the link and that standby's disk, reduce the write load, or raise max_loss_bytes.")
          .recovers(it -> assess(it, "A distant standby is within the loss limit again"));

  static final List<AlertRule> RULES = List.of(ABSENT, AT_LIMIT);

  private GateAlerts() {}

  private static Optional<AlertMatch> matchAbsent(ClusterAlertFacts cluster) {
    return gateIn(cluster, GateState.ABSENT)
        .map(gate -> {
          if (gate.reason() != null) {
            return cluster.createMatch(SLOWER + ". The lease gate cannot help: " + gate.reason());
          }
          Finding cause =
              cluster
                  .findings()
                  .filter(it -> it.has(Condition.Trait.KEEPS_GATE_OUT))
                  .findFirst()
                  .orElse(null);
          return cause == null
              ? cluster.createMatch(SLOWER + ". The lease gate is not connected")
              : cluster
                  .createMatch(SLOWER + ". " + cause.consequence().replaceFirst("\\.$", ""))
                  .advising(cause.remedy());
        });
  }

  private static Optional<AlertMatch> matchAtLimit(ClusterAlertFacts cluster) {
    return gateIn(cluster, GateState.AT_LIMIT)
        .map(gate ->
            cluster.createMatch(
                "%s. That standby is behind by the loss limit of %s"
                    .formatted(SLOWER, UnitFormat.bytes(gate.limitBytes()))));
  }

  /** Commits that do not complete at all have their own alert. */
  private static Optional<GateStatus> gateIn(ClusterAlertFacts cluster, GateState state) {
    return Optional.ofNullable(cluster.view().gate())
        .filter(it -> it.state() == state && cluster.diagnosis().acceptsWrites());
  }

  private static RecoveryVerdict assess(ClusterRecovery recovery, String observation) {
    GateStatus gate = recovery.cluster().view().gate();
    if (gate == null) {
      return closed("Commits no longer use the lease gate");
    }
    return gate.state() == GateState.CONFIRMING
        ? recovered(observation)
        : unconfirmed("Commits still wait for a distant standby");
  }
}
