package org.failoverdashboard.core.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.Drawback.Harm;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.WriteChecks;

/** Derives the drawbacks of standbys from readiness findings. */
public final class Drawbacks {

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
            .map(standby ->
                new Drawback(
                    standby.name(), Harm.CLIENT_OUTAGE, WriteChecks.COMMITS_WOULD_WAIT.id()));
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
    if (finding.severity() == Finding.Severity.HOLDS_WRITES_UP || !finding.candidates().isEmpty()) {
      return Optional.of(Harm.CLIENT_OUTAGE);
    }
    return finding.has(Trait.REDUCES_SERVICE)
        ? Optional.of(Harm.REDUCED_SERVICE)
        : Optional.empty();
  }
}
