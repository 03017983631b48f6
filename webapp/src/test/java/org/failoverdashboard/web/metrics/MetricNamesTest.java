package org.failoverdashboard.web.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.web.releases.ReleaseFixture;
import org.junit.jupiter.api.Test;

/** Pins the metric names, label names and label values that users' queries depend on. */
final class MetricNamesTest {
  private static final Path SOURCES = Path.of("src/main/java/org/failoverdashboard/web/metrics");
  private static final Pattern NAME = Pattern.compile("(?<=\")failover_\\w+|(?<=new Tag\\(\")\\w+");
  private static final Map<String, Enum<?>[]> LABEL_VALUES =
      Map.of(
          "failover_clusters diagnosis", Diagnosis.Kind.values(),
          "failover_nodes state", NodeState.values(),
          "failover_probe_failures_total kind", FailureKind.values(),
          "failover_incidents_open state", Incident.State.values(),
          "failover_incidents_total kind", Incident.Kind.values(),
          "failover_incidents_total outcome", OutageMetrics.Outcome.values(),
          "failover_access_denied_total kind", AccessDeniedMetrics.Kind.values());

  @Test
  void keepsEveryPreviouslyReleasedMetricName() throws IOException {
    Set<String> names = new TreeSet<>();
    LABEL_VALUES.forEach((label, values) ->
        Stream.of(values)
            .forEach(value -> names.add(label + "=" + value.name().toLowerCase(Locale.ROOT))));
    try (Stream<Path> files = Files.list(SOURCES)) {
      for (Path file : files.toList()) {
        NAME.matcher(Files.readString(file)).results().forEach(name -> names.add(name.group()));
      }
    }

    assertThat(Files.readAllLines(ReleaseFixture.SECOND.file("metric-names.txt")))
        .isNotEmpty()
        .isSubsetOf(names);
  }
}
