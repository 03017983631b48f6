package org.failoverdashboard.core.dependents;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.DependentReturn;
import org.failoverdashboard.core.api.DependentReturn.Outcome;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.core.api.TrackedDependent.Sighting;
import org.jspecify.annotations.Nullable;

/** Derives a cluster's next list of dependents from a change of primary or a survey. */
public final class DependentRules {

  /** Covers a weekly job. */
  public static final Duration RETENTION = Duration.ofDays(8);

  /** One kind must not displace another. */
  static final int MAX_PER_KIND = 200;

  /**
   * A load balancer that starts this close to the end of another one replaces it, as a pod does.
   */
  private static final Duration REPLACEMENT_WINDOW = Duration.ofMinutes(2);

  private DependentRules() {}

  /** Awaits all active dependents if the term has changed. */
  public static ClusterDependents enterTerm(ClusterDependents before, long term, Instant now) {
    if (term == before.term()) {
      return before;
    }
    List<TrackedDependent> entries =
        before.entries().stream()
            .map(it ->
                it.status() == DependentStatus.ACTIVE || it.status() == DependentStatus.AWAITED
                    ? new TrackedDependent(
                        it.last(), DependentStatus.AWAITED, now, it.firstSeenAt())
                    : it)
            .toList();
    return new ClusterDependents(
        term,
        now,
        entries,
        entries.stream()
            .filter(it -> it.status() == DependentStatus.AWAITED || it.status().hasFinding())
            .map(it -> new DependentReturn(it.dependent(), it.last().at(), Outcome.WAITING, now))
            .toList());
  }

  public static ClusterDependents apply(ClusterDependents before, Survey survey) {
    Map<String, Sighting> sightings = new LinkedHashMap<>();
    survey.sightings().forEach(it -> sightings.putIfAbsent(it.dependent().id(), it));
    List<TrackedDependent> entries = new ArrayList<>();
    for (TrackedDependent entry : before.entries()) {
      Sighting sighting =
          survey.covers(entry.dependent().kind()) ? sightings.remove(entry.dependent().id()) : null;
      (sighting == null ? absent(entry, survey) : Optional.of(present(entry, sighting)))
          .ifPresent(entries::add);
    }
    sightings
        .values()
        .forEach(it ->
            entries.add(
                present(new TrackedDependent(it, DependentStatus.NEW, it.at(), it.at()), it)));
    List<TrackedDependent> kept = bounded(withoutReplaced(entries));
    return new ClusterDependents(
        before.term(), before.termSince(), kept, returns(before, kept, survey.at()));
  }

  private static TrackedDependent present(TrackedDependent entry, Sighting sighting) {
    // The last poll of a load balancer that was lost with the primary is still recent.
    if (isLoadBalancer(entry, DependentStatus.AWAITED) && sighting.at().isBefore(entry.since())) {
      return entry;
    }
    boolean onProbation =
        entry.status() == DependentStatus.NEW
            && sighting.at().isBefore(entry.since().plus(sighting.probation()));
    return new TrackedDependent(sighting, entry.status(), entry.since(), entry.firstSeenAt())
        .withStatus(onProbation ? DependentStatus.NEW : DependentStatus.ACTIVE, sighting.at());
  }

  private static Optional<TrackedDependent> absent(TrackedDependent entry, Survey survey) {
    if (survey.at().isAfter(entry.last().at().plus(RETENTION))) {
      return Optional.empty();
    }
    if (!survey.covers(entry.dependent().kind())) {
      return Optional.of(entry);
    }
    return entry.status() == DependentStatus.NEW
        ? Optional.empty()
        : survey.statusIfAbsent(entry).map(status -> entry.withStatus(status, survey.at()));
  }

  /** A successor inherits the first sighting, so that it replaces only one load balancer. */
  private static List<TrackedDependent> withoutReplaced(List<TrackedDependent> entries) {
    List<TrackedDependent> result = new ArrayList<>(entries);
    for (TrackedDependent lost : entries) {
      if (isLoadBalancer(lost, DependentStatus.LOST)) {
        result.stream()
            .filter(it -> replaces(it, lost))
            .findFirst()
            .ifPresent(successor -> {
              result.removeAll(List.of(lost, successor));
              result.add(
                  new TrackedDependent(
                      successor.last(), successor.status(), successor.since(), lost.firstSeenAt()));
            });
      }
    }
    return result;
  }

  private static boolean replaces(TrackedDependent successor, TrackedDependent lost) {
    Instant start = successor.firstSeenAt();
    boolean startedAsPeers =
        !start.isAfter(lost.firstSeenAt().plus(REPLACEMENT_WINDOW))
            && !start.isAfter(lost.last().at().plus(lost.last().timeout()));
    // While no instance runs, a loss is not detected and a successor cannot poll.
    return isLoadBalancer(successor, DependentStatus.ACTIVE)
        && !startedAsPeers
        && !start.isBefore(lost.last().at().minus(REPLACEMENT_WINDOW))
        && !start.isAfter(lost.since().plus(REPLACEMENT_WINDOW));
  }

  private static boolean isLoadBalancer(TrackedDependent entry, DependentStatus status) {
    return entry.dependent().kind() == DependentKind.LOAD_BALANCER && entry.status() == status;
  }

  /**
   * Keeps each user and database first, so that changing addresses do not displace a nightly job.
   */
  private static List<TrackedDependent> bounded(List<TrackedDependent> entries) {
    if (entries.size() <= MAX_PER_KIND) {
      return entries;
    }
    Set<List<String>> logins = new HashSet<>();
    List<TrackedDependent> first = new ArrayList<>();
    List<TrackedDependent> further = new ArrayList<>();
    entries.stream()
        .sorted(
            Comparator.comparing(TrackedDependent::status)
                .thenComparing(it -> it.last().at(), Comparator.reverseOrder()))
        .forEachOrdered(it ->
            (logins.add(List.of(it.dependent().user(), it.dependent().database()))
                    ? first
                    : further)
                .add(it));
    return Stream.of(DependentKind.values())
        .flatMap(kind ->
            Stream.concat(first.stream(), further.stream())
                .filter(it -> it.dependent().kind() == kind)
                .limit(MAX_PER_KIND))
        .toList();
  }

  private static List<DependentReturn> returns(
      ClusterDependents before, List<TrackedDependent> entries, Instant now) {
    if (before.returns().stream().allMatch(DependentRules::isFinal)) {
      return before.returns();
    }
    Map<String, TrackedDependent> byId =
        entries.stream().collect(Collectors.toMap(it -> it.dependent().id(), it -> it));
    return before.returns().stream()
        .map(it -> isFinal(it) ? it : nextReturn(it, byId.get(it.dependent().id()), now))
        .toList();
  }

  private static boolean isFinal(DependentReturn result) {
    return result.outcome() == Outcome.RETURNED || result.outcome() == Outcome.REMOVED;
  }

  private static DependentReturn nextReturn(
      DependentReturn before, @Nullable TrackedDependent entry, Instant now) {
    Outcome outcome = entry == null ? Outcome.REMOVED : outcome(before, entry);
    return outcome == before.outcome()
        ? before
        : new DependentReturn(before.dependent(), before.lastSeenAt(), outcome, now);
  }

  private static Outcome outcome(DependentReturn before, TrackedDependent entry) {
    return switch (entry.status()) {
      case ACTIVE, NEW ->
          entry.dependent().kind() != DependentKind.APPLICATION
                  || entry.last().connectedAt().isAfter(before.lastSeenAt())
              ? Outcome.RETURNED
              : Outcome.EARLIER_SESSION;
      case AWAITED, UNKNOWN -> Outcome.WAITING;
      case LOST, IDLE -> Outcome.NOT_RETURNED;
      case LOCKED_OUT -> Outcome.LOCKED_OUT;
    };
  }
}
