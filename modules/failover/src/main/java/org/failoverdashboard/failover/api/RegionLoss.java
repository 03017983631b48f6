package org.failoverdashboard.failover.api;

import java.util.List;
import org.failoverdashboard.core.api.Veto;

/**
 * The predicted impact of a region failure.
 *
 * @param losing how many clusters would lose their primary
 * @param replaced how many of those would fail over automatically and accept writes
 * @param needSomebody the names of the others, and of clusters whose commits would block
 */
public record RegionLoss(String region, long losing, long replaced, List<String> needSomebody) {
  public RegionLoss {
    needSomebody = List.copyOf(needSomebody);
  }

  public static RegionLoss of(String region, List<Explanation> touched) {
    List<Explanation> losing = touched.stream().filter(Explanation::losesPrimary).toList();
    return new RegionLoss(
        region,
        losing.size(),
        losing.stream().filter(explanation -> !isStuck(explanation)).count(),
        touched.stream()
            .filter(RegionLoss::isStuck)
            .map(explanation -> explanation.cluster().name())
            .sorted()
            .toList());
  }

  private static boolean isStuck(Explanation explanation) {
    boolean led = !explanation.losesPrimary() || explanation.failsOver() || isManaged(explanation);
    return !led || explanation.writesWait() != null;
  }

  /** An external manager replaces a failed primary, unless Patroni is paused or unresponsive. */
  private static boolean isManaged(Explanation explanation) {
    List<String> guards = explanation.decision().vetoes().stream().map(Veto::guard).toList();
    return (guards.contains("managed-elsewhere") || guards.contains("patroni"))
        && guards.stream().noneMatch(guard -> guard.startsWith("patroni-"));
  }
}
