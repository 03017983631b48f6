package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;

/** Durations and matchers that several groups of alert rules share. */
final class AlertConditions {
  static final Duration NO_DELAY = Duration.ZERO;

  static final Duration ONE_MINUTE = Duration.ofMinutes(1);
  static final Duration FIVE_MINUTES = Duration.ofMinutes(5);

  private AlertConditions() {}

  static Function<AlertFacts, Stream<AlertMatch>> matchFindings(String... checks) {
    return matchFindings(_ -> true, checks);
  }

  static Function<AlertFacts, Stream<AlertMatch>> matchFindings(
      Predicate<ClusterAlertFacts> applies, String... checks) {
    return matchClusters(cluster ->
        Stream.ofNullable(cluster.readiness())
            .filter(_ -> applies.test(cluster))
            .flatMap(it -> it.findings().stream())
            .filter(finding -> List.of(checks).contains(finding.check()))
            .findFirst()
            .map(finding -> cluster.createMatchForNode(finding.node(), finding.consequence())));
  }

  static Function<AlertFacts, Stream<AlertMatch>> matchClusters(
      Function<ClusterAlertFacts, Optional<AlertMatch>> matcher) {
    return facts -> facts.clusters().stream().flatMap(cluster -> matcher.apply(cluster).stream());
  }
}
