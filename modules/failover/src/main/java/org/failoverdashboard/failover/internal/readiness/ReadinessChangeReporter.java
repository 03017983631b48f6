package org.failoverdashboard.failover.internal.readiness;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.FindingResolutions;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Records the findings that begin or end as events. */
record ReadinessChangeReporter(Leadership leadership, EventEmitter emitter, Actor actor) {
  /**
   * Records a change only after two consecutive checks agree, to ignore short-lived sessions. The
   * initial findings are not recorded. Only the leader instance writes, to avoid duplicates.
   *
   * @return the findings that are reported after this check
   */
  List<Finding> report(Cluster cluster, ReadinessCache.@Nullable Entry before, Readiness now) {
    if (before == null) {
      return now.findings();
    }
    List<Finding> last = before.readiness().findings();
    List<Finding> began =
        now.findings().stream()
            .filter(it -> contains(last, it) && !contains(before.reported(), it))
            .toList();
    List<Finding> ended =
        before.reported().stream()
            .filter(it -> !contains(last, it) && !contains(now.findings(), it))
            .toList();
    if ((!began.isEmpty() || !ended.isEmpty()) && leadership.leading()) {
      String reason =
          Stream.concat(
                  began.stream().map(Finding::consequence),
                  ended.stream().map(it -> FindingResolutions.describe(it, now)).distinct())
              .collect(Collectors.joining(" "));
      Map<String, Object> payload =
          Map.of("ready", now.ready(), "began", names(began), "ended", names(ended));
      emitter.write(cluster.name(), "cluster.readiness_changed", actor, null, reason, payload);
    }
    return Stream.concat(
            before.reported().stream().filter(it -> !ended.contains(it)), began.stream())
        .toList();
  }

  private static boolean contains(List<Finding> findings, Finding finding) {
    return findings.stream().anyMatch(finding::sameAs);
  }

  private static List<String> names(List<Finding> findings) {
    return findings.stream()
        .map(finding -> finding.check() + (finding.node() == null ? "" : " " + finding.node()))
        .toList();
  }
}
