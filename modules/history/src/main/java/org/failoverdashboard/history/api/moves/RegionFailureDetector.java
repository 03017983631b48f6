package org.failoverdashboard.history.api.moves;

import static java.util.stream.Collectors.toMap;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * Detects region failures by grouping incidents whose primaries failed together in one failure
 * domain. The result is derived and not stored, because incidents are recorded even across leader
 * changes and control database outages.
 */
public final class RegionFailureDetector {
  /** Failures this close together belong to one group, as for the circuit breaker. */
  static final Duration GROUPING_WINDOW = Duration.ofSeconds(10);

  /** A single failure is covered by its incident report. */
  private static final int MIN_CLUSTERS = 2;

  /** How long a suspicion may wait for confirmation or in the failover queue. */
  private static final Duration CONFIRMATION_WINDOW = Duration.ofMinutes(1);

  private static final Actor RULE_ACTOR = Actor.rule("primary-dead");

  private final Map<String, String> failureDomains;
  private final Map<String, String> nodeRegions = new HashMap<>();

  /**
   * @param clusters supply the primary's region for incidents that did not record it
   */
  public RegionFailureDetector(Collection<Region> regions, Collection<Cluster> clusters) {
    failureDomains = regions.stream().collect(toMap(Region::code, Region::failureDomain));
    for (Cluster cluster : clusters) {
      for (Node node : cluster.nodes()) {
        nodeRegions.put(cluster.name() + "/" + node.name(), node.region());
      }
    }
  }

  private record Lost(Incident incident, String region) {}

  /**
   * One region failure.
   *
   * @param incidents all related incidents; in earlier releases an isolated instance kept its own
   */
  public record Loss(RegionMove move, List<Incident> incidents) {
    public Loss {
      incidents = List.copyOf(incidents);
    }
  }

  /** The newest first. */
  public List<Loss> detect(Collection<Incident> incidents, Instant now) {
    Map<String, List<Lost>> failuresByDomain = new HashMap<>();
    incidents.stream()
        .filter(RegionFailureDetector::isPrimaryFailure)
        .flatMap(incident -> region(incident).map(region -> new Lost(incident, region)).stream())
        .sorted(Comparator.comparing(lost -> lost.incident().startedAt()))
        .forEach(lost ->
            failuresByDomain
                .computeIfAbsent(
                    failureDomains.getOrDefault(lost.region(), lost.region()),
                    _ -> new ArrayList<>())
                .add(lost));
    List<Loss> regionLosses = new ArrayList<>();
    failuresByDomain.forEach((domain, lost) ->
        groupByTime(lost).stream()
            .filter(RegionFailureDetector::isRegionFailure)
            .map(group -> createLoss(domain, group, now))
            .forEach(regionLosses::add));
    regionLosses.sort(Comparator.comparing((Loss loss) -> loss.move().requestedAt()).reversed());
    return regionLosses;
  }

  /** Returns whether the primary failed, which includes drills with an injected fault. */
  static boolean isPrimaryFailure(Incident incident) {
    return switch (incident.kind()) {
      case FAILOVER -> true;
      case DRILL -> !incident.planned();
      case STALL, SWITCHOVER, DEGRADATION -> false;
    };
  }

  private Optional<String> region(Incident incident) {
    return Optional.ofNullable(incident.region())
        .or(() ->
            Optional.ofNullable(nodeRegions.get(incident.cluster() + "/" + incident.oldPrimary())));
  }

  /**
   * @param lost in the order in which they were
   */
  private static List<List<Lost>> groupByTime(List<Lost> lost) {
    List<List<Lost>> failureGroups = new ArrayList<>();
    Instant lastStartedAt = Instant.MIN;
    for (Lost lostPrimary : lost) {
      Instant startedAt = lostPrimary.incident().startedAt();
      if (failureGroups.isEmpty() || lastStartedAt.plus(GROUPING_WINDOW).isBefore(startedAt)) {
        failureGroups.add(new ArrayList<>());
      }
      failureGroups.getLast().add(lostPrimary);
      lastStartedAt = startedAt;
    }
    return failureGroups;
  }

  /** Several clusters, and more than a suspicion that passed by itself. */
  private static boolean isRegionFailure(List<Lost> group) {
    return group.stream().map(lost -> lost.incident().cluster()).distinct().count() >= MIN_CLUSTERS
        && group.stream()
            .flatMap(lost -> lost.incident().phases().stream())
            .anyMatch(phase ->
                phase.phase() != IncidentPhase.SUSPECTED
                    && phase.phase() != IncidentPhase.RECOVERED);
  }

  private static Loss createLoss(String domain, List<Lost> group, Instant now) {
    List<Incident> incidents = group.stream().map(Lost::incident).toList();
    Incident firstIncident = incidents.getFirst();
    List<String> regions = group.stream().map(Lost::region).distinct().sorted().toList();
    List<Member> members =
        incidents.stream()
            .collect(
                toMap(
                    Incident::cluster,
                    Function.identity(),
                    RegionFailureDetector::selectIncident,
                    LinkedHashMap::new))
            .values()
            .stream()
            .map(incident -> toMember(incident, now))
            .toList();
    Instant endedAt =
        members.stream().anyMatch(member -> member.endedAt() == null)
            ? null
            : members.stream()
                .map(Member::endedAt)
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElse(firstIncident.startedAt());
    return new Loss(
        new RegionMove(
            firstIncident.id(),
            Kind.LOSS,
            incidents.stream().allMatch(incident -> incident.kind() == Incident.Kind.DRILL),
            regions.size() == 1 ? regions.getFirst() : domain,
            regions,
            firstIncident.phases().isEmpty() ? "" : firstIncident.phases().getFirst().reason(),
            RULE_ACTOR,
            firstIncident.startedAt(),
            Progress.of(endedAt != null, false, members),
            false,
            false,
            endedAt,
            members),
        incidents);
  }

  /**
   * Picks the later of a cluster's two incidents, unless only the earlier one saw the promotion.
   */
  private static Incident selectIncident(Incident before, Incident laterIncident) {
    boolean samePrimary = Objects.equals(before.oldPrimary(), laterIncident.oldPrimary());
    return samePrimary && writablePhase(before) != null && writablePhase(laterIncident) == null
        ? before
        : laterIncident;
  }

  private static Member toMember(Incident incident, Instant now) {
    State state = memberState(incident, now);
    // Incidents of earlier releases do not name an externally promoted node.
    String remainingPrimary = state == State.RECOVERED ? null : incident.oldPrimary();
    return new Member(
        incident.cluster(),
        state,
        incident.oldPrimary(),
        incident.newPrimary() == null ? remainingPrimary : incident.newPrimary(),
        null,
        incident.id(),
        List.of(incident.id()),
        incident.startedAt(),
        endedAt(incident, state),
        stateReason(incident, state),
        state == State.MOVED);
  }

  /** A cluster counts as moved once it accepts writes. */
  private static State memberState(Incident incident, Instant now) {
    if (writablePhase(incident) != null) {
      return State.MOVED;
    }
    return switch (incident.state()) {
      case RUNNING -> runningState(incident, now);
      case BLOCKED -> isOnlyDelayed(incident, now) ? State.WAITING : State.NOT_MOVED;
      case CLOSED -> State.NOT_MOVED;
      case RESOLVED -> State.MOVED;
      case RECOVERED, RESTORED -> State.RECOVERED;
    };
  }

  /** Returns whether the failover is only delayed, as by a cool-down. */
  private static boolean isOnlyDelayed(Incident incident, Instant now) {
    return incident.actsAt() != null && now.isBefore(incident.actsAt().plus(CONFIRMATION_WINDOW));
  }

  /** Without a witness or candidate, the incident stays a suspicion. */
  private static State runningState(Incident incident, Instant now) {
    if (incident.reached(IncidentPhase.CONFIRMED).isPresent()) {
      return State.MOVING;
    }
    return now.isBefore(incident.startedAt().plus(CONFIRMATION_WINDOW))
        ? State.WAITING
        : State.NOT_MOVED;
  }

  private static @Nullable Instant endedAt(Incident incident, State state) {
    Incident.Phase writablePhase = writablePhase(incident);
    return switch (state) {
      case WAITING, MOVING -> null;
      case NOT_MOVED -> givenUpAt(incident);
      case MOVED, RECOVERED -> writablePhase == null ? incident.endedAt() : writablePhase.at();
    };
  }

  /** Later events, such as deleting the cluster, do not extend the failure. */
  private static Instant givenUpAt(Incident incident) {
    Instant deadline = incident.startedAt().plus(CONFIRMATION_WINDOW);
    return incident
        .reached(IncidentPhase.BLOCKED)
        .or(() -> incident.reached(IncidentPhase.CLOSED))
        .filter(deadline::isAfter)
        .orElse(deadline);
  }

  /** Returns the reason of the first write, or else of the latest phase. */
  private static @Nullable String stateReason(Incident incident, State state) {
    Incident.Phase writablePhase = writablePhase(incident);
    if (writablePhase != null) {
      return writablePhase.reason();
    }
    if (incident.phases().isEmpty()) {
      return null;
    }
    Incident.Phase lastPhase = incident.phases().getLast();
    // The first symptom does not explain why no failover followed.
    return state == State.NOT_MOVED && lastPhase.phase() == IncidentPhase.SUSPECTED
        ? "no standby was promoted because the failure was not confirmed; first symptom: "
            + lastPhase.reason()
        : lastPhase.reason();
  }

  private static Incident.@Nullable Phase writablePhase(Incident incident) {
    return incident.phases().stream()
        .filter(phase -> phase.phase() == IncidentPhase.WRITABLE)
        .findFirst()
        .orElse(null);
  }
}
