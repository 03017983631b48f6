package org.failoverdashboard.web.act;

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
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * Finds among incidents the primaries that one region, or failure domain, lost together, and tells
 * of them as of a move that nobody ordered. Nothing is stored of it: whoever led, and whether the
 * control database was there, the incidents are recorded in the end.
 */
final class LostRegions {
  /** What was lost so shortly after another one went with it, as the storm brake counts. */
  static final Duration TOGETHER = Duration.ofSeconds(10);

  /** One alone has a report of its own. */
  private static final int SEVERAL = 2;

  /** For so long a suspicion waits for its proof, or for its turn. */
  private static final Duration PROVED_WITHIN = Duration.ofMinutes(1);

  private static final Actor RULES = Actor.rule("primary-dead");

  private final Map<String, String> failureDomains;
  private final Map<String, String> standing = new HashMap<>();

  /**
   * @param clusters tell where a primary stood whose incident does not
   */
  LostRegions(Collection<Region> regions, Collection<Cluster> clusters) {
    failureDomains = regions.stream().collect(toMap(Region::code, Region::failureDomain));
    for (Cluster cluster : clusters) {
      for (Node node : cluster.nodes()) {
        standing.put(cluster.name() + "/" + node.name(), node.region());
      }
    }
  }

  private record Lost(Incident incident, String region) {}

  /**
   * What was lost together.
   *
   * @param incidents all that tell of it: without the control database each observer tells its own
   */
  record Loss(RegionMove move, List<Incident> incidents) {
    Loss {
      incidents = List.copyOf(incidents);
    }
  }

  /** The newest first. */
  List<Loss> among(Collection<Incident> incidents, Instant now) {
    Map<String, List<Lost>> byDomain = new HashMap<>();
    incidents.stream()
        .filter(LostRegions::wasLost)
        .flatMap(incident -> region(incident).map(region -> new Lost(incident, region)).stream())
        .sorted(Comparator.comparing(lost -> lost.incident().startedAt()))
        .forEach(lost ->
            byDomain
                .computeIfAbsent(
                    failureDomains.getOrDefault(lost.region(), lost.region()),
                    _ -> new ArrayList<>())
                .add(lost));
    List<Loss> losses = new ArrayList<>();
    byDomain.forEach((domain, lost) ->
        together(lost).stream()
            .filter(LostRegions::counts)
            .map(group -> loss(domain, group, now))
            .forEach(losses::add));
    losses.sort(Comparator.comparing((Loss loss) -> loss.move().orderedAt()).reversed());
    return losses;
  }

  /** Also on purpose: a drill by a fault begins as every loss does, one by an order with that. */
  static boolean wasLost(Incident incident) {
    return switch (incident.kind()) {
      case FAILOVER -> true;
      case DRILL -> phase(incident, IncidentPhase.ORDERED).isEmpty();
      case STALL, SWITCHOVER -> false;
    };
  }

  private Optional<String> region(Incident incident) {
    return Optional.ofNullable(incident.region())
        .or(() ->
            Optional.ofNullable(standing.get(incident.cluster() + "/" + incident.oldPrimary())));
  }

  /**
   * @param lost in the order in which they were
   */
  private static List<List<Lost>> together(List<Lost> lost) {
    List<List<Lost>> groups = new ArrayList<>();
    Instant last = Instant.MIN;
    for (Lost next : lost) {
      Instant at = next.incident().startedAt();
      if (groups.isEmpty() || last.plus(TOGETHER).isBefore(at)) {
        groups.add(new ArrayList<>());
      }
      groups.getLast().add(next);
      last = at;
    }
    return groups;
  }

  /** Several clusters, and more than a suspicion that passed by itself. */
  private static boolean counts(List<Lost> group) {
    return group.stream().map(lost -> lost.incident().cluster()).distinct().count() >= SEVERAL
        && group.stream()
            .flatMap(lost -> lost.incident().phases().stream())
            .anyMatch(reached ->
                reached.phase() != IncidentPhase.SUSPECTED
                    && reached.phase() != IncidentPhase.RECOVERED);
  }

  private static Loss loss(String domain, List<Lost> group, Instant now) {
    List<Incident> incidents = group.stream().map(Lost::incident).toList();
    Incident first = incidents.getFirst();
    List<String> regions = group.stream().map(Lost::region).distinct().sorted().toList();
    List<Member> members =
        incidents.stream()
            .collect(
                toMap(
                    Incident::cluster,
                    Function.identity(),
                    LostRegions::knowing,
                    LinkedHashMap::new))
            .values()
            .stream()
            .map(incident -> member(incident, now))
            .toList();
    Instant ended =
        members.stream().anyMatch(member -> member.endedAt() == null)
            ? null
            : members.stream()
                .map(Member::endedAt)
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElse(first.startedAt());
    return new Loss(
        new RegionMove(
            first.id(),
            Kind.LOSS,
            incidents.stream().allMatch(incident -> incident.kind() == Incident.Kind.DRILL),
            regions.size() == 1 ? regions.getFirst() : domain,
            regions,
            first.phases().isEmpty() ? "" : first.phases().getFirst().reason(),
            RULES,
            first.startedAt(),
            Progress.of(ended != null, false, members),
            false,
            false,
            ended,
            members),
        incidents);
  }

  /** Of two that tell of one cluster: the later one, unless only the other saw its replacement. */
  private static Incident knowing(Incident before, Incident later) {
    boolean sameLoss = Objects.equals(before.oldPrimary(), later.oldPrimary());
    return sameLoss && writable(before) != null && writable(later) == null ? before : later;
  }

  private static Member member(Incident incident, Instant now) {
    State state = state(incident, now);
    // Who was promoted by others than this program is not told.
    String unreplaced = state == State.CAME_BACK ? null : incident.oldPrimary();
    return new Member(
        incident.cluster(),
        state,
        incident.oldPrimary(),
        incident.newPrimary() == null ? unreplaced : incident.newPrimary(),
        null,
        incident.id(),
        List.of(incident.id()),
        incident.startedAt(),
        endedAt(incident, state),
        said(incident, state),
        state == State.MOVED);
  }

  /** Whoever writes again is served, also while its standbys still follow. */
  private static State state(Incident incident, Instant now) {
    if (writable(incident) != null) {
      return State.MOVED;
    }
    return switch (incident.state()) {
      case RUNNING -> running(incident, now);
      case BLOCKED -> actsByItself(incident, now) ? State.WAITING : State.LEFT;
      case CLOSED -> State.LEFT;
      case RESOLVED -> State.MOVED;
      case RECOVERED, RESTORED -> State.CAME_BACK;
    };
  }

  /** As after a cool-down: nobody is needed for it. */
  private static boolean actsByItself(Incident incident, Instant now) {
    return incident.actsAt() != null && now.isBefore(incident.actsAt().plus(PROVED_WITHIN));
  }

  /**
   * Where nobody is left to prove the loss or to take over, it stays a suspicion, and nothing is
   * done.
   */
  private static State running(Incident incident, Instant now) {
    if (phase(incident, IncidentPhase.CONFIRMED).isPresent()) {
      return State.MOVING;
    }
    return now.isBefore(incident.startedAt().plus(PROVED_WITHIN)) ? State.WAITING : State.LEFT;
  }

  private static @Nullable Instant endedAt(Incident incident, State state) {
    Incident.Phase writable = writable(incident);
    return switch (state) {
      case WAITING, MOVING -> null;
      case LEFT -> leftAt(incident);
      case MOVED, CAME_BACK -> writable == null ? incident.endedAt() : writable.at();
    };
  }

  /** What is told of it later, as that it was deleted, makes no loss longer. */
  private static Instant leftAt(Incident incident) {
    Instant latest = incident.startedAt().plus(PROVED_WITHIN);
    return phase(incident, IncidentPhase.BLOCKED)
        .or(() -> phase(incident, IncidentPhase.CLOSED))
        .map(Incident.Phase::at)
        .filter(latest::isAfter)
        .orElse(latest);
  }

  /** What says most of it: the first write, or else what happened last. */
  private static @Nullable String said(Incident incident, State state) {
    Incident.Phase writable = writable(incident);
    if (writable != null) {
      return writable.reason();
    }
    if (incident.phases().isEmpty()) {
      return null;
    }
    Incident.Phase last = incident.phases().getLast();
    // Its first sign is no reason: it was told before anybody could have proved anything.
    return state == State.LEFT && last.phase() == IncidentPhase.SUSPECTED
        ? "nobody was promoted, since nothing proved its loss; its first sign: " + last.reason()
        : last.reason();
  }

  private static Incident.@Nullable Phase writable(Incident incident) {
    return phase(incident, IncidentPhase.WRITABLE).orElse(null);
  }

  private static Optional<Incident.Phase> phase(Incident incident, IncidentPhase wanted) {
    return incident.phases().stream().filter(reached -> reached.phase() == wanted).findFirst();
  }
}
