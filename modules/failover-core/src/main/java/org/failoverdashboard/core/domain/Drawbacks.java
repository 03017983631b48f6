package org.failoverdashboard.core.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.Drawback.Harm;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;

/** Derives the drawbacks of standbys from readiness findings. */
public final class Drawbacks {
  private static final Set<String> REDUCED_SERVICE_CHECKS =
      Set.of(
          "settings-differ",
          "less-kept-after",
          "less-protected-after",
          Drawback.COLLATION_CHECK,
          "no-fsync",
          "no-rewind-from",
          "consumer-refused",
          "standby-refused");

  private Drawbacks() {}

  /** Returns a copy in which these findings rank the standbys with the same data. */
  public static DecisionSnapshot rank(DecisionSnapshot snapshot, Readiness readiness) {
    return snapshot.withDrawbacks(of(readiness, snapshot));
  }

  /** Returns the drawbacks of all standbys, most harmful first. */
  public static List<Drawback> of(Readiness readiness, DecisionSnapshot snapshot) {
    List<Drawback> found =
        readiness.findings().stream()
            .flatMap(finding -> ofFinding(finding).stream())
            .filter(drawback -> !drawback.node().equals(readiness.primary()))
            .toList();
    if (found.isEmpty()) {
      return found;
    }
    // Readiness reports blocked commits only for the first candidate. Avoiding a lesser fault must
    // not lead to them.
    Stream<Drawback> blockedCommits =
        SynchronousQuorumCheck.standbysThatWouldWait(snapshot)
            .map(standby -> new Drawback(standby.name(), Harm.CLIENT_OUTAGE, "commits-would-wait"));
    return Stream.concat(found.stream(), blockedCommits)
        .sorted(Comparator.comparing(Drawback::harm).reversed())
        .toList();
  }

  private static Optional<Drawback> ofFinding(Finding finding) {
    String node = finding.node();
    return node == null
        ? Optional.empty()
        : harmOf(finding).map(harm -> new Drawback(node, harm, finding.check()));
  }

  private static Optional<Harm> harmOf(Finding finding) {
    if (finding.severity().forbidsFailover()) {
      return Optional.of(Harm.FAILED_PROMOTION);
    }
    if (finding.severity() == Finding.Severity.HOLDS_WRITES_UP
        || finding.check().equals("load-balancer-incomplete")) {
      return Optional.of(Harm.CLIENT_OUTAGE);
    }
    return REDUCED_SERVICE_CHECKS.contains(finding.check())
        ? Optional.of(Harm.REDUCED_SERVICE)
        : Optional.empty();
  }
}
