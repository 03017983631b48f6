package org.failoverdashboard.alerting.domain;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.FindingAlert;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.jspecify.annotations.Nullable;

/** Derives an alert rule from the readiness conditions that declare the alert. */
record FindingAlerts(FindingAlert alert, List<Condition> conditions) {
  private static final List<FindingAlerts> ALL =
      ReadinessTable.conditions().stream()
          .map(Condition::alert)
          .filter(Objects::nonNull)
          .distinct()
          .map(alert ->
              new FindingAlerts(
                  alert,
                  ReadinessTable.conditions().stream()
                      .filter(it -> alert.equals(it.alert()))
                      .toList()))
          .toList();

  static final List<AlertRule> RULES = ALL.stream().map(FindingAlerts::toRule).toList();

  /** Returns the rule of the first condition with this trait. */
  static AlertRule withTrait(Trait trait) {
    return RULES.get(ALL.stream().map(it -> it.has(trait)).toList().indexOf(true));
  }

  /** A dependent has its own alert, so that an acknowledged one does not hide the next. */
  static String subject(ClusterAlertFacts cluster, @Nullable String dependent) {
    return cluster.view().name() + (dependent == null ? "" : "/" + dependent);
  }

  private AlertRule toRule() {
    AlertRule rule =
        (alert.critical()
                ? AlertRule.critical(alert.id(), alert.delay())
                : AlertRule.warning(alert.id(), alert.delay()))
            .detect(facts -> facts.clusters().stream().flatMap(this::matches))
            .texts(
                conditions.stream().map(Condition::when).collect(joining("; or ")),
                switch (alert.evidence()) {
                  case CHECK_PASSES -> "the check passes again";
                  case CLUSTER_MANAGED ->
                      "the check passes again, or the cluster is only monitored";
                  case NODE_STREAMS -> "the node is streaming or in maintenance";
                  case ANY_STANDBY_STREAMS -> "a standby is streaming, or all are in maintenance";
                  case DEPENDENT_RETURNS ->
                      "the dependent returns, or is replaced, is dismissed or expires";
                  case NONE -> "the finding is corrected, is dismissed or expires";
                },
                "Follow the finding on the cluster page.")
            .recovers(this::evidence);
    if (has(Trait.SYMPTOM_OF_LOST_REGION)) {
      rule.coveredBy(RegionAlerts.REGION_LOST, alert.critical() ? AlertRule.FIVE_MINUTES : null);
    }
    return has(Trait.MISROUTES_CLIENTS) || has(Trait.LOCKS_OUT_CLIENTS) ? rule.rank(9) : rule;
  }

  private boolean has(Trait trait) {
    return conditions.stream().anyMatch(it -> it.has(trait));
  }

  private Stream<AlertMatch> matches(ClusterAlertFacts cluster) {
    return cluster
        .findings()
        .filter(it -> alert.equals(it.condition().alert()))
        .filter(it -> !it.has(Trait.NEEDS_COMMITS) || cluster.diagnosis().acceptsWrites())
        .map(it ->
            cluster
                .createMatchForNode(it.node(), it.consequence())
                .about(subject(cluster, it.dependent()))
                .advising(remedy(it)));
  }

  private static String remedy(Finding finding) {
    return finding.remedy()
        + (finding.statement() == null ? "" : " The cluster page shows the SQL.");
  }

  private RecoveryVerdict evidence(ClusterRecovery recovery) {
    String outcome = alert.outcome();
    Condition.Input[] inputs =
        conditions.stream().flatMap(it -> it.inputs().stream()).toArray(Condition.Input[]::new);
    return switch (alert.evidence()) {
      case CHECK_PASSES -> recovery.passed(outcome, inputs);
      case CLUSTER_MANAGED -> recovery.managed(outcome, inputs);
      case NODE_STREAMS -> recovery.restored(outcome);
      case ANY_STANDBY_STREAMS -> recovery.inspected(recovery.anyStreaming(_ -> outcome));
      case DEPENDENT_RETURNS -> recovery.dependent(outcome, inputs);
      case NONE -> recovery.inspected(RecoveryVerdict.closed(outcome));
    };
  }
}
