package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.jspecify.annotations.Nullable;

/**
 * The evidence of whether a primary can complete writes.
 *
 * @param check the latest test write; null if there was none since the last failed probe
 * @param waitingSinceNanos since when too few synchronous standbys have been streaming, on the
 *     monotonic clock; null while there are enough
 * @param connectFailure why new connections fail although established sessions work; null if they
 *     succeed
 * @param committingSinceNanos since when every probe has found a writable primary with enough
 *     synchronous standbys, and no test write has failed; otherwise null
 * @param slowConfirmationNanos when the standbys last confirmed commits with a delay; null if never
 */
public record WriteStatus(
    @Nullable WriteCheck check,
    @Nullable Long waitingSinceNanos,
    ProbeResult.@Nullable Failed connectFailure,
    @Nullable Long committingSinceNanos,
    @Nullable Long slowConfirmationNanos) {
  /** Nothing is known. */
  public static final WriteStatus UNKNOWN = new WriteStatus(null, null, null, null, null);

  /** A shorter {@code write_lag} does not explain why a test write timed out. */
  private static final Duration MIN_SLOW_LAG = Duration.ofSeconds(1);

  /** Returns the status after a successful probe. */
  WriteStatus afterProbe(Observation observation, ServerState previous, ServerState state) {
    if (!state.commitsLackStandbys()) {
      Long sinceNanos =
          committingSinceNanos == null && hasConfirmed(state, previous.position())
              ? Long.valueOf(observation.atNanos())
              : committingSinceNanos;
      boolean writable = !state.inRecovery() && !state.readOnly();
      return new WriteStatus(
          check,
          null,
          connectFailure,
          writable ? sinceNanos : null,
          confirmedSlowly(previous, state)
              ? Long.valueOf(observation.atNanos())
              : slowConfirmationNanos);
    }
    return waitingSinceNanos == null
        ? new WriteStatus(check, observation.atNanos(), connectFailure, null, null)
        : this;
  }

  /** Returns the status after a test write. */
  WriteStatus withCheck(@Nullable WriteCheck latestCheck) {
    Long sinceNanos =
        committingSinceNanos == null
                && waitingSinceNanos == null
                && latestCheck != null
                && latestCheck.result() instanceof WriteCheck.Accepted
            ? Long.valueOf(latestCheck.recordedNanos())
            : committingSinceNanos;
    return new WriteStatus(
        latestCheck,
        waitingSinceNanos,
        connectFailure,
        isFailure(latestCheck) ? null : sinceNanos,
        slowConfirmationNanos);
  }

  /** Returns the status after an attempt to open a new connection. */
  WriteStatus withConnectResult(ProbeResult.@Nullable Failed failure) {
    return new WriteStatus(
        check, waitingSinceNanos, failure, committingSinceNanos, slowConfirmationNanos);
  }

  /** Returns how long clients have been able to commit; empty if they cannot. */
  public Optional<Duration> committingFor(long nowNanos) {
    return committingSinceNanos == null || isFailure(check)
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(nowNanos - committingSinceNanos));
  }

  /** Whether commits are slow but not blocked: the standbys confirmed some within the limit. */
  public boolean confirmsSlowly(Duration limit, long nowNanos) {
    return slowConfirmationNanos != null && nowNanos - slowConfirmationNanos < limit.toNanos();
  }

  /**
   * A standby counts as synchronous once its WAL is sent, even if it hangs or has not received it
   * yet.
   */
  private static boolean hasConfirmed(ServerState state, Lsn position) {
    return confirmingSender(state).map(it -> it.flushed().compareTo(position) >= 0).orElse(true);
  }

  private static boolean confirmedSlowly(ServerState previous, ServerState state) {
    return confirmingSender(state)
        .filter(it ->
            it.writeLag() != null
                && it.writeLag().compareTo(MIN_SLOW_LAG) >= 0
                && it.writeLag().compareTo(Degradation.MAX_PAUSE) < 0)
        .flatMap(now ->
            confirmingSender(previous)
                .filter(before -> before.flushed().compareTo(now.flushed()) < 0))
        .isPresent();
  }

  /** Returns the sender whose flush position releases the waiting commits. */
  private static Optional<ServerState.Sender> confirmingSender(ServerState state) {
    List<ServerState.Sender> senders = state.synchronousSenders();
    if (senders.isEmpty() || state.synchronousCommit().equals("remote_apply")) {
      return Optional.empty();
    }
    return senders.stream()
        .sorted(Comparator.comparing(ServerState.Sender::flushed).reversed())
        .skip(Math.max(0, SynchronousSetting.of(state.synchronousStandbyNames()).needed() - 1))
        .findFirst();
  }

  private static boolean isFailure(@Nullable WriteCheck check) {
    return check != null
        && switch (check.result()) {
          case WriteCheck.Accepted _, WriteCheck.Fenced _ -> false;
          case WriteCheck.Unconfirmed _,
              WriteCheck.Stuck _,
              WriteCheck.Refused _,
              WriteCheck.NoRoom _ ->
              true;
        };
  }
}
