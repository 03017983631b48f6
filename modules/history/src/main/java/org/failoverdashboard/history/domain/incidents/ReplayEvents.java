package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.ReplayWait;

/** Derives a failover's wait for WAL replay from its progress reports. */
final class ReplayEvents {
  static final String TYPE = "failover.replay_awaited";

  /** A wait is first reported when it has lasted about this long. */
  private static final Duration FIRST_REPORT_DELAY = Duration.ofSeconds(1);

  /** Fencing can finish during the wait. Any other phase ends it. */
  private static final Set<String> ENDING_TYPES =
      EnumSet.complementOf(EnumSet.of(IncidentPhase.FENCED, IncidentPhase.NOT_FENCED)).stream()
          .map(IncidentProjection::type)
          .collect(Collectors.toUnmodifiableSet());

  private ReplayEvents() {}

  /**
   * @param events of one incident, in chronological order
   * @param ended whether that incident has ended
   */
  static Optional<ReplayWait> replayWait(List<DomainEvent> events, boolean ended) {
    DomainEvent latest = null;
    Instant waitingAt = null;
    long waitedMs = 0;
    long backlogBytes = 0;
    for (DomainEvent event : events) {
      if (event.type().equals(TYPE)) {
        waitedMs +=
            waitingAt == null ? FIRST_REPORT_DELAY.toMillis() : millisSince(waitingAt, event);
        waitingAt = event.at();
        backlogBytes = Math.max(backlogBytes, remainingBytes(event));
        latest = event;
      } else if (waitingAt != null && ENDING_TYPES.contains(event.type())) {
        waitedMs += millisSince(waitingAt, event);
        waitingAt = null;
      }
    }
    if (latest == null) {
      return Optional.empty();
    }
    return Optional.of(
        new ReplayWait(
            waitingAt != null && !ended,
            Objects.toString(latest.payload().get("node"), ""),
            remainingBytes(latest),
            latest.payload().get("remaining_ms") instanceof Number millis
                ? millis.longValue()
                : null,
            latest.reason(),
            latest.at(),
            backlogBytes,
            waitedMs));
  }

  /** The clock of a new leader instance may be behind. */
  private static long millisSince(Instant start, DomainEvent event) {
    return Math.max(0, Duration.between(start, event.at()).toMillis());
  }

  private static long remainingBytes(DomainEvent event) {
    return event.payload().get("remaining_bytes") instanceof Number bytes ? bytes.longValue() : 0;
  }
}
