package org.failoverdashboard.core.api;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The dependents of a cluster. This is the format of the column {@code cluster_dependents.state}.
 *
 * @param termSince when the leader instance noticed that term
 * @param returns of those that were active at the end of the previous term
 */
public record ClusterDependents(
    long term, Instant termSince, List<TrackedDependent> entries, List<DependentReturn> returns) {

  public static final ClusterDependents NONE =
      new ClusterDependents(0, Instant.EPOCH, List.of(), List.of());

  public ClusterDependents {
    entries = List.copyOf(entries);
    returns = List.copyOf(returns);
  }

  public ClusterDependents without(String id) {
    return new ClusterDependents(
        term,
        termSince,
        entries.stream().filter(it -> !it.dependent().id().equals(id)).toList(),
        returns);
  }

  /** Whether they differ in more than the times of their sightings. */
  public boolean differsFrom(ClusterDependents other) {
    return !returns.equals(other.returns)
        || !statuses(_ -> true).equals(other.statuses(_ -> true))
        || (term != other.term && !entries.isEmpty());
  }

  /** Returns the dependents with a matching status. */
  public Map<Dependent, TrackedDependent.DependentStatus> statuses(
      Predicate<TrackedDependent.DependentStatus> filter) {
    return entries.stream()
        .filter(it -> filter.test(it.status()))
        .collect(Collectors.toMap(TrackedDependent::dependent, TrackedDependent::status));
  }

  public boolean awaitsAny() {
    return entries.stream().anyMatch(it -> it.status() == TrackedDependent.DependentStatus.AWAITED);
  }

  public boolean hasSameFindings(ClusterDependents other) {
    return statuses(TrackedDependent.DependentStatus::hasFinding)
        .equals(other.statuses(TrackedDependent.DependentStatus::hasFinding));
  }
}
