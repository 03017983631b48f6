package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.api.DependentReturn;
import org.failoverdashboard.core.api.DependentReturn.Outcome;
import org.failoverdashboard.history.api.incidents.Incident;

/** Describes which dependents have returned after the promotion of an incident. */
public record DependentReport(List<DependentReturn> returns) {

  public static final String EVENT_TYPE = "cluster.dependents_checked";

  private static final int MAX_LISTED = 50;
  private static final int MAX_NAMED = 3;

  /** A new leader instance may notice a promotion this long after its incident has ended. */
  private static final Duration MAX_DELAY = Duration.ofMinutes(2);

  public DependentReport {
    returns = returns.stream().sorted(Comparator.comparing(DependentReturn::outcome)).toList();
  }

  /** Whether the incident can have begun the term that was noticed at that time. */
  public static boolean belongsTo(Incident incident, Instant termSince) {
    return !termSince.isBefore(incident.startedAt())
        && (incident.endedAt() == null || termSince.isBefore(incident.endedAt().plus(MAX_DELAY)));
  }

  public String summary() {
    List<String> missing =
        returns.stream()
            .filter(it -> it.outcome() != Outcome.RETURNED)
            .map(it -> it.dependent().describe())
            .toList();
    String counts =
        "%d of %d dependents returned".formatted(returns.size() - missing.size(), returns.size());
    return missing.isEmpty()
        ? counts
        : counts
            + "; not confirmed: "
            + String.join(", ", missing.stream().limit(MAX_NAMED).toList())
            + (missing.size() > MAX_NAMED ? " and " + (missing.size() - MAX_NAMED) + " more" : "");
  }

  public Map<String, Object> payload() {
    return Map.of(
        "total",
        returns.size(),
        "dependents",
        returns.stream()
            .limit(MAX_LISTED)
            .map(it ->
                Map.of(
                    "id",
                    it.dependent().id(),
                    "kind",
                    it.dependent().kind().name(),
                    "description",
                    it.dependent().describe(),
                    "outcome",
                    it.outcome().name(),
                    "at",
                    it.at().toString()))
            .toList());
  }
}
