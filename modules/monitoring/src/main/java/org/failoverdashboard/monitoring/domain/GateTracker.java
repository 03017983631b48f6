package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.gate.GateAssignment;
import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.jspecify.annotations.Nullable;

/** Derives the {@link GateStatus} of one cluster from its primary's probes. Not thread-safe. */
final class GateTracker {
  /** The gate often learns a standby's position after the primary, and so stops earlier. */
  private static final double LIMIT_SHARE = 0.9;

  /** A load that exceeds the link reaches the limit in bursts, and some probes miss them. */
  private static final Duration LIMIT_HOLD = Duration.ofSeconds(5);

  /** At these levels no commit waits for the list. */
  private static final Set<String> ASYNCHRONOUS_LEVELS = Set.of("off", "local");

  private static final String REMOTE_APPLY = "remote_apply";

  private @Nullable GateStatus status;

  /** An acknowledged commit stays so when the gate that confirmed it has gone. */
  private Lsn acknowledged = Lsn.ZERO;

  private @Nullable Long atLimitNanos;

  /** The time of the previous probe, if it found commits slowed. */
  private @Nullable Long slowedAtNanos;

  private Duration slowedTime = Duration.ZERO;

  /** Returns null unless the primary's commits wait for a list with a gate. */
  @Nullable GateStatus status() {
    return status;
  }

  /** Forgets the primary, but keeps the total time. */
  void clear() {
    status = null;
    acknowledged = Lsn.ZERO;
    atLimitNanos = null;
    slowedAtNanos = null;
  }

  /** Call after each probe of the primary, including a failed one. */
  void record(ClusterObservations observations, ReplicationLagTracker lag, long atNanos) {
    GateAssignment assignment = GateAssignment.of(observations).orElse(null);
    ServerState primary = observations.primary().flatMap(NodeObservations::current).orElse(null);
    if (assignment == null
        || (primary != null && ASYNCHRONOUS_LEVELS.contains(primary.synchronousCommit()))) {
      clear();
      return;
    }
    GatedList list = assignment.list();
    if (primary == null) {
      slowedAtNanos = null;
      status =
          new GateStatus(GateState.UNKNOWN, null, list.limitBytes(), null, null, null, slowedTime);
      return;
    }
    Sender gate = confirmingGate(list, primary).orElse(null);
    // The gate may have heard from a standby before the primary has.
    Lsn provenByGate =
        gate == null ? Lsn.ZERO : new Lsn(Math.max(0, gate.flushed().bytes() - list.limitBytes()));
    Lsn distant =
        distantPosition(observations, assignment, primary).map(provenByGate::max).orElse(null);
    boolean atLimit = gate != null && distant != null && isAtLimit(list, primary, gate, distant);
    countSlowedTime(gate == null || atLimit, atNanos);
    if (atLimit) {
      atLimitNanos = atNanos;
    }
    Long exposureBytes = distant == null ? null : Long.valueOf(exposure(list, primary, distant));
    status =
        new GateStatus(
            gate == null ? GateState.ABSENT : connectedState(atNanos),
            gate == null ? whyAbsent(observations, assignment, primary) : null,
            list.limitBytes(),
            exposureBytes,
            exposureBytes == null || distant == null
                ? null
                : exposureBytes == 0 ? Duration.ZERO : lag.lagOf(distant, atNanos).orElse(null),
            gate == null ? null : gate.writeLag(),
            slowedTime);
  }

  private GateState connectedState(long atNanos) {
    return atLimitNanos != null && atNanos - atLimitNanos < LIMIT_HOLD.toNanos()
        ? GateState.AT_LIMIT
        : GateState.CONFIRMING;
  }

  private void countSlowedTime(boolean slowed, long atNanos) {
    if (slowedAtNanos != null) {
      slowedTime = slowedTime.plusNanos(Math.max(0, atNanos - slowedAtNanos));
    }
    slowedAtNanos = slowed ? Long.valueOf(atNanos) : null;
  }

  /** Without enough senders, commits may have been acknowledged until just before this probe. */
  private long exposure(GatedList list, ServerState primary, Lsn distant) {
    boolean applies = primary.synchronousCommit().equals(REMOTE_APPLY);
    Lsn confirmed =
        primary.synchronousSenders().stream()
            .map(it -> applies ? it.replayed() : it.flushed())
            .sorted(Comparator.reverseOrder())
            .skip(SynchronousSetting.of(primary.synchronousStandbyNames()).needed() - 1L)
            .findFirst()
            .orElse(null);
    if (confirmed != null) {
      acknowledged = acknowledged.max(confirmed);
    }
    long knownBytes = acknowledged.bytesAheadOf(distant);
    return confirmed != null
        ? knownBytes
        : Math.max(
            knownBytes, Math.min(primary.position().bytesAheadOf(distant), list.limitBytes()));
  }

  private static Optional<Sender> confirmingGate(GatedList list, ServerState primary) {
    return primary.synchronousSenders().stream()
        .filter(it -> GatedList.isGate(it.name()) && it.name().equals(list.gateName()))
        .filter(_ -> !primary.synchronousCommit().equals(REMOTE_APPLY))
        .findFirst();
  }

  private static boolean isAtLimit(GatedList list, ServerState primary, Sender gate, Lsn distant) {
    return gate.flushed().compareTo(primary.position()) < 0
        && primary.position().bytesAheadOf(distant) >= LIMIT_SHARE * list.limitBytes();
  }

  /** Prefers the senders, because they were read together with the confirmed position. */
  private static Optional<Lsn> distantPosition(
      ClusterObservations observations, GateAssignment assignment, ServerState primary) {
    return primary.senders().stream()
        .filter(it -> assignment.list().distant().stream().anyMatch(it.name()::equalsIgnoreCase))
        .map(Sender::flushed)
        .filter(it -> !it.equals(Lsn.ZERO))
        .reduce(Lsn::max)
        .or(() ->
            distantStandbys(observations, assignment).stream()
                .flatMap(it -> it.lastKnown().stream())
                .filter(it -> it.inRecovery() && it.timeline() == primary.timeline())
                .map(ServerState::position)
                .reduce(Lsn::max));
  }

  private static @Nullable String whyAbsent(
      ClusterObservations observations, GateAssignment assignment, ServerState primary) {
    if (primary.synchronousCommit().equals(REMOTE_APPLY)) {
      return "synchronous_commit is remote_apply, and the gate applies no WAL";
    }
    List<Optional<String>> problems =
        distantStandbys(observations, assignment).stream()
            .map(standby ->
                standby
                    .current()
                    .map(assignment::whyNoLease)
                    .orElse(Optional.of("cannot be probed"))
                    .map(problem -> standby.node().name() + " " + problem))
            .toList();
    return !problems.isEmpty() && problems.stream().allMatch(Optional::isPresent)
        ? problems.stream()
            .flatMap(Optional::stream)
            .collect(Collectors.joining(", and ", "it gets no lease, because ", ""))
        : null;
  }

  private static List<NodeObservations> distantStandbys(
      ClusterObservations observations, GateAssignment assignment) {
    return observations.others().stream()
        .filter(it -> assignment.list().distant().contains(it.node().name()))
        .toList();
  }
}
