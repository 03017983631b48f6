package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Assignee;
import org.failoverdashboard.history.api.incidents.Incident.Kind;
import org.failoverdashboard.history.api.incidents.Incident.LossReview;
import org.failoverdashboard.history.api.incidents.Incident.Phase;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.jspecify.annotations.Nullable;

/** Derives the state of an incident from its events. */
public final class IncidentProjection {
  /** The prefix of all phase event types. */
  public static final String TYPE_PREFIX = "incident.";

  /** The event type of an acknowledgement. */
  public static final String TAKEN = "incident.taken";

  /** Identifies a lossless promotion in events that predate the {@code loss_excluded} field. */
  private static final String NOTHING_LOST = "nothing ";

  private static final String CLUSTER_STREAM = DomainEvent.clusterStream("");

  private static final Map<String, IncidentPhase> PHASES =
      Arrays.stream(IncidentPhase.values())
          .collect(Collectors.toUnmodifiableMap(IncidentProjection::type, Function.identity()));

  private record Step(IncidentPhase phase, DomainEvent event) {
    /**
     * Uses the monotonic duration if one instance saw the whole incident, otherwise the wall clock.
     */
    double elapsedMs(Instant startedAt) {
      return event.payload().get("elapsed_ms") instanceof Number ms
          ? ms.doubleValue()
          : Duration.between(startedAt, event.at()).toNanos() / 1e6;
    }

    @Nullable String text(String field) {
      return event.payload().get(field) instanceof String text ? text : null;
    }

    @Nullable Long number(String field) {
      return event.payload().get(field) instanceof Number number
          ? Long.valueOf(Math.round(number.doubleValue()))
          : null;
    }
  }

  private IncidentProjection() {}

  public static String type(IncidentPhase phase) {
    return TYPE_PREFIX + phase.name().toLowerCase(Locale.ROOT);
  }

  /** Returns whether the event changes an incident's phase, assignee or closure. */
  public static boolean affectsIncident(DomainEvent event) {
    return step(event).isPresent()
        || (event.incident() != null
            && (event.type().equals(TAKEN) || ClosureEvents.includes(event)));
  }

  /**
   * Returns the incident; empty if there is no phase event.
   *
   * @param events of one incident, in chronological order
   */
  public static Optional<Incident> project(List<DomainEvent> events) {
    List<Step> steps = events.stream().flatMap(event -> step(event).stream()).toList();
    UUID id = steps.isEmpty() ? null : steps.getFirst().event().incident();
    return id == null ? Optional.empty() : Optional.of(incident(id, steps, events));
  }

  private static Optional<Step> step(DomainEvent event) {
    IncidentPhase phase = PHASES.get(event.type());
    return phase == null || event.incident() == null
        ? Optional.empty()
        : Optional.of(new Step(phase, event));
  }

  /** The last who took it. */
  private static @Nullable Assignee holder(List<DomainEvent> events) {
    return events.reversed().stream()
        .filter(event -> event.type().equals(TAKEN))
        .findFirst()
        .map(event -> new Assignee(event.actor(), event.at()))
        .orElse(null);
  }

  private static Incident incident(UUID id, List<Step> steps, List<DomainEvent> events) {
    DomainEvent first = steps.getFirst().event();
    Optional<Step> begun =
        last(steps, IncidentPhase.SUSPECTED).or(() -> last(steps, IncidentPhase.ORDERED));
    Optional<Step> promoted = last(steps, IncidentPhase.PROMOTED);
    Optional<Step> writable = writable(steps);
    Step deciding = deciding(steps);
    Instant startedAt = startedAt(steps.getFirst());
    State state = state(deciding, promoted.isPresent());
    Kind kind = kind(begun, last(steps, IncidentPhase.CONFIRMED).isPresent());
    Optional<String> replacement = ClosureEvents.replacement(events);
    Optional<LossReview> review = ClosureEvents.lossReview(events);
    return new Incident(
        id,
        first.stream().substring(CLUSTER_STREAM.length()),
        kind,
        state,
        startedAt,
        hasEnded(state) ? deciding.event().at() : null,
        begun.map(step -> step.text("primary")).orElse(null),
        // A promoted node may have died, and another one have taken its place.
        last(steps, IncidentPhase.PUBLISHED)
            .or(() -> promoted)
            .or(() -> writable)
            .map(step -> step.text("node"))
            .or(() -> replacement)
            .orElse(null),
        writable.map(step -> rtoMs(steps, step, startedAt)).orElse(null),
        rpoBytes(steps),
        steps.stream().map(step -> phase(step, startedAt)).toList(),
        lossExcluded(steps),
        state == State.BLOCKED ? actsAt(deciding) : null,
        holder(events),
        begun.map(step -> step.text("region")).filter(region -> !region.isEmpty()).orElse(null),
        replacement.isPresent() && !ClosureEvents.protectionWaitEnded(events),
        replacement.isPresent() && review.isEmpty() && mayHaveLostCommits(steps, kind),
        review.orElse(null));
  }

  /**
   * An unknown amount counts as a possible loss, except in a switchover, which waits for the WAL.
   */
  private static boolean mayHaveLostCommits(List<Step> steps, Kind kind) {
    Long bytes = rpoBytes(steps);
    boolean planned = kind != Kind.FAILOVER && last(steps, IncidentPhase.ORDERED).isPresent();
    return Boolean.FALSE.equals(lossExcluded(steps)) || (bytes == null ? !planned : bytes > 0);
  }

  private static @Nullable Instant actsAt(Step blocked) {
    Long in = blocked.number("acts_in_ms");
    return in == null ? null : blocked.event().at().plusMillis(in);
  }

  /**
   * Returns the first write on the final primary. A new leader instance repeats the check, and
   * earlier releases recorded another write under the former primary's name when it rejoined.
   */
  private static Optional<Step> writable(List<Step> steps) {
    return last(steps, IncidentPhase.PUBLISHED)
        .flatMap(step -> firstWrite(steps, step.text("node")))
        .or(() ->
            last(steps, IncidentPhase.WRITABLE)
                .flatMap(step -> firstWrite(steps, step.text("node"))));
  }

  private static Optional<Step> firstWrite(List<Step> steps, @Nullable String node) {
    return steps.stream()
        .filter(step -> step.phase() == IncidentPhase.WRITABLE)
        .filter(step -> Objects.equals(step.text("node"), node))
        .findFirst();
  }

  /**
   * Uses the monotonic duration if one instance saw the whole incident, otherwise the wall clock.
   */
  private static Long rtoMs(List<Step> steps, Step writable, Instant startedAt) {
    Long told = writable.number("rto_ms");
    if (told != null) {
      return told;
    }
    Instant begun =
        steps.stream()
            .filter(step -> step.phase() == IncidentPhase.QUIESCED)
            .map(step -> step.event().at())
            .findFirst()
            .orElse(startedAt);
    return Math.max(0, Duration.between(begun, writable.event().at()).toMillis());
  }

  /** Uses the estimate made when the candidate was chosen. A resumed promotion records none. */
  private static @Nullable Long rpoBytes(List<Step> steps) {
    return judged(steps).map(step -> step.number("loss_bytes")).orElse(null);
  }

  /** Where the promotion judged the loss. */
  private static Optional<Step> judged(List<Step> steps) {
    return steps.reversed().stream()
        .filter(step -> step.phase() == IncidentPhase.PROMOTED)
        .filter(step -> step.number("loss_bytes") != null || step.text("loss") != null)
        .findFirst();
  }

  /** Nothing known to be missing is no proof that nothing is. */
  private static @Nullable Boolean lossExcluded(List<Step> steps) {
    return judged(steps)
        .map(step ->
            step.event().payload().get("loss_excluded") instanceof Boolean told
                ? told
                : Boolean.valueOf(String.valueOf(step.text("loss")).startsWith(NOTHING_LOST)))
        .orElse(null);
  }

  /** What began as a stall may have ended as a failover. */
  private static Kind kind(Optional<Step> begun, boolean confirmed) {
    Kind kind = begun.map(IncidentProjection::kind).orElse(Kind.FAILOVER);
    return kind == Kind.STALL && confirmed ? Kind.FAILOVER : kind;
  }

  private static Kind kind(Step begun) {
    String named = begun.text("kind");
    return Arrays.stream(Kind.values())
        .filter(kind -> kind.name().equals(named))
        .findFirst()
        .orElse(Kind.FAILOVER);
  }

  /** The step that says how the incident stands. */
  private static Step deciding(List<Step> steps) {
    Step deciding = steps.getFirst();
    for (Step step : steps) {
      deciding = changes(deciding, step) ? step : deciding;
    }
    return deciding;
  }

  /**
   * Ignores rejoins, events after the cluster's deletion, and a recovery after the end. An instance
   * that opened an incident without a leader cannot know that another has ended it.
   */
  private static boolean changes(Step before, Step step) {
    return before.phase() != IncidentPhase.CLOSED
        && step.phase() != IncidentPhase.REJOINED
        && (step.phase() != IncidentPhase.RECOVERED || !hasEnded(stateAfter(before.phase())));
  }

  /** An instance that sees a recovery may be unaware of an earlier promotion. */
  private static State state(Step deciding, boolean promoted) {
    State state = stateAfter(deciding.phase());
    return promoted && state == State.RECOVERED ? State.RESOLVED : state;
  }

  private static State stateAfter(IncidentPhase phase) {
    return switch (phase) {
      case ORDERED,
          QUIESCED,
          SUSPECTED,
          CONFIRMED,
          FENCED,
          NOT_FENCED,
          PROMOTED,
          WRITABLE,
          AWAITING_STANDBY,
          PUBLISHED ->
          State.RUNNING;
      case STREAMING_AGAIN, REJOINED -> State.RESOLVED;
      case RECOVERED -> State.RECOVERED;
      case RESTORED -> State.RESTORED;
      case BLOCKED -> State.BLOCKED;
      case CLOSED -> State.CLOSED;
    };
  }

  private static boolean hasEnded(State state) {
    return switch (state) {
      case RUNNING, BLOCKED -> false;
      case RESOLVED, RECOVERED, RESTORED, CLOSED -> true;
    };
  }

  /** By the monotonic clock, should the first event kept not be the first that happened. */
  private static Instant startedAt(Step first) {
    Instant at = first.event().at();
    return at.minus(Duration.ofNanos(Math.round(first.elapsedMs(at) * 1e6)));
  }

  private static Phase phase(Step step, Instant startedAt) {
    DomainEvent event = step.event();
    return new Phase(step.phase(), event.at(), step.elapsedMs(startedAt), event.reason());
  }

  private static Optional<Step> last(List<Step> steps, IncidentPhase phase) {
    return steps.reversed().stream().filter(step -> step.phase() == phase).findFirst();
  }
}
