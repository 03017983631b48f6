package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Assignee;
import org.failoverdashboard.history.api.incidents.Incident.FailureCause;
import org.failoverdashboard.history.api.incidents.Incident.Kind;
import org.failoverdashboard.history.api.incidents.Incident.LossReview;
import org.failoverdashboard.history.api.incidents.Incident.Phase;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.failoverdashboard.history.api.incidents.ReplayWait;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.jspecify.annotations.Nullable;

/** Derives the state of an incident from its events. */
public final class IncidentProjection {
  /** The prefix of all phase event types. */
  public static final String TYPE_PREFIX = "incident.";

  /** The event type of an acknowledgement. */
  public static final String ASSIGNED_TYPE = "incident.taken";

  /** Identifies a lossless promotion in events that predate the {@code loss_excluded} field. */
  private static final String NO_LOSS_PREFIX = "nothing ";

  private static final Map<String, IncidentPhase> PHASES_BY_EVENT_TYPE =
      Arrays.stream(IncidentPhase.values())
          .collect(Collectors.toUnmodifiableMap(IncidentProjection::type, Function.identity()));

  private record Step(IncidentPhase phase, DomainEvent event) {
    /**
     * Uses the monotonic duration if one instance saw the whole incident, otherwise the wall clock.
     */
    double elapsedMs(Instant startedAt) {
      return event.payload().get("elapsed_ms") instanceof Number millis
          ? millis.doubleValue()
          : Duration.between(startedAt, event.at()).toNanos() / 1e6;
    }

    @Nullable String textField(String field) {
      return event.payload().get(field) instanceof String text ? text : null;
    }

    boolean flag(String field) {
      return Boolean.TRUE.equals(event.payload().get(field));
    }

    @Nullable Long numberField(String field) {
      return event.payload().get(field) instanceof Number number
          ? Long.valueOf(Math.round(number.doubleValue()))
          : null;
    }
  }

  /** The fields of {@link Incident} that state its data loss. */
  private record Loss(
      @Nullable Long bytes,
      @Nullable Boolean excluded,
      boolean unverified,
      @Nullable Long transactions) {}

  private IncidentProjection() {}

  public static String type(IncidentPhase phase) {
    return TYPE_PREFIX + StoredNames.of(phase).toLowerCase(Locale.ROOT);
  }

  /** Returns whether the event changes an incident's phase, progress, assignee or closure. */
  public static boolean affectsIncident(DomainEvent event) {
    return toStep(event).isPresent()
        || (event.incident() != null
            && (event.type().equals(ASSIGNED_TYPE)
                || ClosureEvents.includes(event)
                || event.type().equals(ReplayEvents.TYPE)
                || event.type().equals(MergeEvents.TYPE)
                || event.type().equals(ClientOutage.EVENT_TYPE)));
  }

  /**
   * Returns the incident; empty if there is no phase event.
   *
   * @param events of one incident, in chronological order
   */
  public static Optional<Incident> project(List<DomainEvent> events) {
    List<Step> steps = steps(events);
    UUID id = steps.isEmpty() ? null : steps.getFirst().event().incident();
    return id == null ? Optional.empty() : Optional.of(toIncident(id, steps, events));
  }

  /** A former leader instance cannot reopen an incident that ended while it was isolated. */
  private static List<Step> steps(List<DomainEvent> events) {
    List<Step> steps = new ArrayList<>();
    for (DomainEvent event : events) {
      boolean outdated =
          MergeEvents.isIsolated(event)
              && !event.type().equals(IncidentPhase.RELAPSE_TYPE)
              && !steps.isEmpty()
              && hasEnded(stateAfter(decisiveStep(steps).phase()));
      toStep(event).filter(_ -> !outdated).ifPresent(steps::add);
    }
    return steps;
  }

  private static Optional<Step> toStep(DomainEvent event) {
    IncidentPhase phase =
        event.type().equals(IncidentPhase.RELAPSE_TYPE)
            ? IncidentPhase.SUSPECTED
            : PHASES_BY_EVENT_TYPE.get(event.type());
    return phase == null || event.incident() == null
        ? Optional.empty()
        : Optional.of(new Step(phase, event));
  }

  /** The last who took it. */
  private static @Nullable Assignee assignee(List<DomainEvent> events) {
    return events.reversed().stream()
        .filter(event -> event.type().equals(ASSIGNED_TYPE))
        .findFirst()
        .map(event -> new Assignee(event.actor(), event.at()))
        .orElse(null);
  }

  private static Incident toIncident(UUID id, List<Step> steps, List<DomainEvent> events) {
    DomainEvent firstEvent = steps.getFirst().event();
    Optional<Step> startStep =
        lastStep(steps, IncidentPhase.SUSPECTED).or(() -> lastStep(steps, IncidentPhase.REQUESTED));
    Optional<Step> promotedStep = lastStep(steps, IncidentPhase.PROMOTED);
    Optional<Step> writableStep = writableStep(steps);
    Step decisiveStep = decisiveStep(steps);
    Instant startedAt = startedAt(steps.getFirst());
    State state = incidentState(decisiveStep, promotedStep.isPresent());
    Instant endedAt = hasEnded(state) ? decisiveStep.event().at() : null;
    Incident.Merge merge = MergeEvents.merge(events).orElse(null);
    if (merge != null && endedAt == null) {
      state = State.CLOSED;
      endedAt = merge.at();
    }
    ReplayWait replayWait = ReplayEvents.replayWait(events, endedAt != null).orElse(null);
    if (replayWait != null && replayWait.waiting()) {
      // A failover that continues after it was blocked does not repeat its earlier phases.
      state = State.RUNNING;
    }
    Kind kind = incidentKind(startStep, lastStep(steps, IncidentPhase.CONFIRMED).isPresent());
    Optional<String> replacement = ClosureEvents.replacement(events);
    Optional<LossReview> review = ClosureEvents.lossReview(events);
    String oldPrimary = startStep.map(step -> step.textField("primary")).orElse(null);
    Loss loss = loss(steps, events, oldPrimary);
    List<Phase> phases = steps.stream().map(step -> toPhase(step, startedAt)).toList();
    return new Incident(
        id,
        firstEvent.cluster().orElse(""),
        kind,
        state,
        startedAt,
        endedAt,
        oldPrimary,
        // A promoted node may have died, and another one have taken its place.
        lastStep(steps, IncidentPhase.PUBLISHED)
            .or(() -> promotedStep)
            .or(() -> writableStep)
            .map(step -> step.textField("node"))
            .or(() -> replacement)
            .orElse(null),
        writableStep.map(step -> rtoMs(steps, step, startedAt)).orElse(null),
        loss.bytes(),
        phases,
        loss.excluded(),
        state == State.BLOCKED ? actsAt(decisiveStep) : null,
        assignee(events),
        startStep
            .map(step -> step.textField("region"))
            .filter(region -> !region.isEmpty())
            .orElse(null),
        replacement.isPresent() && !ClosureEvents.protectionWaitEnded(events),
        replacement.isPresent() && review.isEmpty() && needsReview(loss, steps, kind),
        review.orElse(null),
        ClientOutage.recorded(events).orElse(null),
        lastStep(steps, IncidentPhase.REQUESTED)
            .map(step -> step.numberField("expected_outage_ms"))
            .orElse(null),
        merge,
        DegradationEvents.degradation(firstEvent).orElse(null),
        replayWait,
        loss.unverified(),
        loss.transactions(),
        Incident.isPlanned(kind, phases),
        state == State.RECOVERED
            && steps.stream()
                .filter(step -> step.phase() == IncidentPhase.RECOVERED)
                .allMatch(step -> step.flag("false_alarm")),
        cause(steps).orElse(null),
        lossLimitBytes(steps));
  }

  /** A blocked failover states a cause only if the primary is confirmed to be down. */
  private static Optional<FailureCause> cause(List<Step> steps) {
    return lastStep(steps, IncidentPhase.CONFIRMED)
        .or(() ->
            steps.reversed().stream().filter(it -> it.textField("failure") != null).findFirst())
        .map(step ->
            new FailureCause(
                Arrays.stream(FailureKind.values())
                    .filter(it -> StoredNames.of(it).equals(step.textField("failure")))
                    .findFirst()
                    .orElse(null),
                steps.stream().anyMatch(it -> it.flag("shut_down")),
                step.flag("automatic")));
  }

  /** Corrects the estimate of the promotion with what the former primary's WAL has shown. */
  private static Loss loss(
      List<Step> steps, List<DomainEvent> events, @Nullable String oldPrimary) {
    Long bytes = rpoBytes(steps);
    if (events.stream().anyMatch(WalReportEvents::reportsLoss)) {
      Long knownBytes = Objects.equals(bytes, 0L) ? null : bytes;
      return new Loss(knownBytes, false, false, WalReportEvents.lostTransactions(events));
    }
    boolean needsInspection =
        lossAssessmentStep(steps).filter(step -> step.flag("loss_unverified")).isPresent();
    if ((needsInspection || lossLimitBytes(steps) != null)
        && WalReportEvents.foundNoCommits(events, oldPrimary)) {
      return new Loss(0L, true, false, 0L);
    }
    // No report follows once the node has rejoined or was deleted, so a user must decide.
    boolean reportExpected =
        lastStep(steps, IncidentPhase.REJOINED).isEmpty()
            && !ClosureEvents.protectionWaitEnded(events);
    return new Loss(bytes, lossExcluded(steps), needsInspection && reportExpected, null);
  }

  /**
   * An unknown amount counts as a possible loss, except in a switchover, which waits for the WAL.
   */
  private static boolean needsReview(Loss loss, List<Step> steps, Kind kind) {
    Long bytes = loss.bytes();
    boolean planned = kind != Kind.FAILOVER && lastStep(steps, IncidentPhase.REQUESTED).isPresent();
    return !loss.unverified()
        && (Boolean.FALSE.equals(loss.excluded()) || (bytes == null ? !planned : bytes > 0));
  }

  private static @Nullable Instant actsAt(Step blockedStep) {
    Long actsInMs = blockedStep.numberField("acts_in_ms");
    return actsInMs == null ? null : blockedStep.event().at().plusMillis(actsInMs);
  }

  /**
   * Returns the first write on the final primary. A new leader instance repeats the check, and
   * earlier releases recorded another write under the former primary's name when it rejoined.
   */
  private static Optional<Step> writableStep(List<Step> steps) {
    return lastStep(steps, IncidentPhase.PUBLISHED)
        .flatMap(step -> firstWrite(steps, step.textField("node")))
        .or(() ->
            lastStep(steps, IncidentPhase.WRITABLE)
                .flatMap(step -> firstWrite(steps, step.textField("node"))));
  }

  private static Optional<Step> firstWrite(List<Step> steps, @Nullable String node) {
    return steps.stream()
        .filter(step -> step.phase() == IncidentPhase.WRITABLE)
        .filter(step -> Objects.equals(step.textField("node"), node))
        .findFirst();
  }

  /**
   * Uses the monotonic duration if one instance saw the whole incident, otherwise the wall clock.
   */
  private static Long rtoMs(List<Step> steps, Step writableStep, Instant startedAt) {
    Long recordedMs = writableStep.numberField("rto_ms");
    if (recordedMs != null) {
      return recordedMs;
    }
    Instant outageStart =
        steps.stream()
            .filter(step -> step.phase() == IncidentPhase.QUIESCED)
            .map(step -> step.event().at())
            .findFirst()
            .or(() -> lastStep(steps, IncidentPhase.SUSPECTED).map(step -> step.event().at()))
            .orElse(startedAt);
    return Math.max(0, Duration.between(outageStart, writableStep.event().at()).toMillis());
  }

  /** Uses the estimate made when the candidate was chosen. A resumed promotion records none. */
  private static @Nullable Long rpoBytes(List<Step> steps) {
    return lossAssessmentStep(steps).map(step -> step.numberField("loss_bytes")).orElse(null);
  }

  private static @Nullable Long lossLimitBytes(List<Step> steps) {
    return lossAssessmentStep(steps).map(step -> step.numberField("loss_limit_bytes")).orElse(null);
  }

  /** Where the promotion judged the loss. */
  private static Optional<Step> lossAssessmentStep(List<Step> steps) {
    return steps.reversed().stream()
        .filter(step -> step.phase() == IncidentPhase.PROMOTED)
        .filter(step -> step.numberField("loss_bytes") != null || step.textField("loss") != null)
        .findFirst();
  }

  /** Nothing known to be missing is no proof that nothing is. */
  private static @Nullable Boolean lossExcluded(List<Step> steps) {
    return lossAssessmentStep(steps)
        .map(step ->
            step.event().payload().get("loss_excluded") instanceof Boolean lossExcluded
                ? lossExcluded
                : Boolean.valueOf(
                    String.valueOf(step.textField("loss")).startsWith(NO_LOSS_PREFIX)))
        .orElse(null);
  }

  /** What began as a stall may have ended as a failover. */
  private static Kind incidentKind(Optional<Step> startStep, boolean confirmed) {
    Kind kind = startStep.map(IncidentProjection::incidentKind).orElse(Kind.FAILOVER);
    return kind == Kind.STALL && confirmed ? Kind.FAILOVER : kind;
  }

  private static Kind incidentKind(Step startStep) {
    String kindName = startStep.textField("kind");
    return Arrays.stream(Kind.values())
        .filter(kind -> kind.name().equals(kindName))
        .findFirst()
        .orElse(Kind.FAILOVER);
  }

  /** The step that says how the incident stands. */
  private static Step decisiveStep(List<Step> steps) {
    Step decisiveStep = steps.getFirst();
    for (Step step : steps) {
      decisiveStep = changesState(decisiveStep, step) ? step : decisiveStep;
    }
    return decisiveStep;
  }

  /**
   * Ignores rejoins, events after the cluster's deletion, and a recovery after the end. An instance
   * that opened an incident without a leader cannot know that another has ended it.
   */
  private static boolean changesState(Step before, Step step) {
    // A leader instance that was suspended stores its queued phases after those of its successor.
    if (before.phase() == IncidentPhase.STREAMING_AGAIN
        || before.phase() == IncidentPhase.RESTORED) {
      return step.phase() == IncidentPhase.STREAMING_AGAIN || step.phase() == IncidentPhase.CLOSED;
    }
    return before.phase() != IncidentPhase.CLOSED
        && step.phase() != IncidentPhase.REJOINED
        && (step.phase() != IncidentPhase.RECOVERED || !hasEnded(stateAfter(before.phase())));
  }

  /** An instance that sees a recovery may be unaware of an earlier promotion. */
  private static State incidentState(Step decisiveStep, boolean promoted) {
    State state = stateAfter(decisiveStep.phase());
    return promoted && state == State.RECOVERED ? State.RESOLVED : state;
  }

  private static State stateAfter(IncidentPhase phase) {
    return switch (phase) {
      case REQUESTED,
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
    Instant eventTime = first.event().at();
    return eventTime.minus(Duration.ofNanos(Math.round(first.elapsedMs(eventTime) * 1e6)));
  }

  private static Phase toPhase(Step step, Instant startedAt) {
    DomainEvent event = step.event();
    return new Phase(step.phase(), event.at(), step.elapsedMs(startedAt), event.reason());
  }

  private static Optional<Step> lastStep(List<Step> steps, IncidentPhase phase) {
    return steps.reversed().stream().filter(step -> step.phase() == phase).findFirst();
  }
}
