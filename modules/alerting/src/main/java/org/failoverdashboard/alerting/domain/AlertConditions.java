package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.alerting.api.Severity.CRITICAL;
import static org.failoverdashboard.alerting.api.Severity.WARNING;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Durations and matchers that several groups of alert rules share. */
final class AlertConditions {
  static final Duration AT_ONCE = Duration.ZERO;

  static final Duration ONE_MINUTE = Duration.ofMinutes(1);
  static final Duration FIVE_MINUTES = Duration.ofMinutes(5);

  private static final int MAX_NAMES = 12;

  private AlertConditions() {}

  static Function<AlertFacts, Stream<AlertMatch>> finding(String check) {
    return clusters(watched ->
        Stream.ofNullable(watched.readiness())
            .flatMap(it -> it.findings().stream())
            .filter(finding -> finding.check().equals(check))
            .findFirst()
            .map(finding -> watched.at(finding.node(), finding.consequence())));
  }

  static Function<AlertFacts, Stream<AlertMatch>> clusters(
      Function<ClusterAlertFacts, Optional<AlertMatch>> found) {
    return seen -> seen.clusters().stream().flatMap(watched -> found.apply(watched).stream());
  }

  /** Joins names, truncated to fit a phone notification. */
  static String abbreviate(List<String> names) {
    String first = names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
    return names.size() > MAX_NAMES
        ? first + " and " + (names.size() - MAX_NAMES) + " more"
        : first;
  }
}
