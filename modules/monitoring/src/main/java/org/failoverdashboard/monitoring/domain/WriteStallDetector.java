package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.policy.Policy;

/**
 * Detects stalled writes on a responding primary, as pure functions.
 *
 * <p>It distinguishes commits that wait for standbys from writes that the primary itself cannot
 * complete. A failover can fix only the latter.
 */
public final class WriteStallDetector {
  /** The wait of a commit for synchronous standbys (PostgreSQL manual, 27.2.3). */
  public static final String SYNC_REP_WAIT_EVENT = "IPC/SyncRep";

  private static final String GATE = "the lease gate";

  /**
   * @param kind {@link Kind#PRIMARY_REJECTING}, {@link Kind#COMMITS_STALLED} or {@link
   *     Kind#WRITES_STALLED}
   */
  public record Stall(Kind kind, String evidence) {}

  private WriteStallDetector() {}

  /**
   * @param primary a responding primary that is not read-only
   * @return empty unless a stall is known
   */
  public static Optional<Stall> of(
      ClusterObservations cluster, NodeObservations primary, long nowNanos) {
    Policy policy = cluster.cluster().policy();
    Long waitingSinceNanos = primary.writes().waitingSinceNanos();
    if (waitingSinceNanos != null
        && nowNanos - lastPossibleCommit(primary, waitingSinceNanos)
            >= policy.writeStallLimit().toNanos()) {
      return Optional.of(missingStandbysStall(cluster, primary));
    }
    return Optional.ofNullable(primary.writes().check())
        .filter(check -> !check.isExpired(policy, nowNanos))
        .flatMap(check -> detectFromCheck(cluster, primary, check, policy.writeStallLimit()))
        .filter(stall ->
            stall.kind() != Kind.COMMITS_STALLED
                || !primary.writes().confirmsSlowly(policy.writeStallLimit(), nowNanos))
        .or(() -> detectConnectionStall(primary));
  }

  /**
   * A primary that returns without its standbys has not ended its outage, so the stall limit does
   * not start again.
   */
  private static long lastPossibleCommit(NodeObservations primary, long waitingSinceNanos) {
    NodeObservations.OutageEnd comeback = primary.comeback();
    return comeback != null && comeback.sinceNanos() == waitingSinceNanos
        ? comeback.beforeNanos()
        : waitingSinceNanos;
  }

  /** A failover would not fix a connection limit or a login, so those are not a write stall. */
  private static Optional<Stall> detectConnectionStall(NodeObservations primary) {
    return Optional.ofNullable(primary.writes().connectFailure())
        .map(failure ->
            new Stall(
                switch (failure.kind()) {
                  case TIMED_OUT, ERROR, REFUSED, RESET -> Kind.WRITES_STALLED;
                  default -> Kind.PRIMARY_REJECTING;
                },
                "%s serves established sessions, but new connections fail: %s"
                    .formatted(
                        primary.node().name(), describeCause(failure.kind(), failure.detail()))));
  }

  /** The detail is either the server's message or the kind's description, which has no subject. */
  private static String describeCause(FailureKind kind, String detail) {
    return detail.startsWith(kind.description()) ? "the server " + detail : detail;
  }

  private static Optional<Stall> detectFromCheck(
      ClusterObservations cluster, NodeObservations primary, WriteCheck check, Duration limit) {
    String primaryName = primary.node().name();
    return switch (check.result()) {
      case WriteCheck.Accepted _, WriteCheck.Fenced _ -> Optional.empty();
      case WriteCheck.Unconfirmed _ -> Optional.of(missingStandbysStall(cluster, primary));
      case WriteCheck.Stuck stuck when stuck.doing().equals(SYNC_REP_WAIT_EVENT) ->
          Optional.of(missingStandbysStall(cluster, primary));
      case WriteCheck.Stuck stuck ->
          writeStall(
              "%s responds, but a test write has been stuck for more than %s, waiting for %s"
                  .formatted(primaryName, UnitFormat.time(limit), stuck.doing()));
      case WriteCheck.Refused refused ->
          writeStall(
              "%s responds but rejects writes: %s (%s)"
                  .formatted(primaryName, refused.message(), refused.sqlState()));
      case WriteCheck.NoRoom diskFull ->
          writeStall(
              "%s responds but is out of disk space: %s; free space first, because fencing can fail on a full disk and a failover could then lose acknowledged commits"
                  .formatted(primaryName, diskFull.message()));
    };
  }

  private static Optional<Stall> writeStall(String evidence) {
    return Optional.of(new Stall(Kind.WRITES_STALLED, evidence));
  }

  private static Stall missingStandbysStall(ClusterObservations cluster, NodeObservations primary) {
    ServerState state = primary.current().orElseThrow();
    List<String> streamingNames =
        state.synchronousSenders().stream()
            .map(it -> GatedList.isGate(it.name()) ? GATE : it.name())
            .sorted()
            .toList();
    return new Stall(
        Kind.COMMITS_STALLED,
        "commits on %s are blocked waiting for %s; synchronous standbys connected: %s%s"
            .formatted(
                primary.node().name(),
                describeAwaitedStandbys(state.synchronousStandbyNames()),
                streamingNames.isEmpty() ? "none" : String.join(", ", streamingNames),
                describeDisconnectedStandbys(cluster)));
  }

  /** Commits can keep waiting briefly after the setting is cleared. */
  private static String describeAwaitedStandbys(String names) {
    SynchronousSetting setting = SynchronousSetting.of(names);
    GatedList gated = GatedList.parse(names).orElse(null);
    if (gated != null) {
      return "%d of %s, %s (which confirms only while %s keeps up)"
          .formatted(
              setting.needed(),
              String.join(", ", gated.standbys()),
              GATE,
              String.join(" or ", gated.distant()));
    }
    if (setting.needed() == 0) {
      return "standbys";
    }
    if (setting.names().isEmpty()) {
      return "a standby, but synchronous_standby_names lists none";
    }
    String standbyNames = String.join(", ", setting.names());
    return setting.needed() + " of " + (standbyNames.equals("*") ? "all standbys" : standbyNames);
  }

  /** Lists the responding standbys that are not streaming, with reasons. */
  private static String describeDisconnectedStandbys(ClusterObservations cluster) {
    return cluster.others().stream()
        .flatMap(node ->
            node
                .current()
                .filter(state -> state.inRecovery() && !state.replicates())
                .map(state ->
                    "; "
                        + node.node().name()
                        + " "
                        + NodeViewFactory.describeDisconnection(cluster, node, state))
                .stream())
        .collect(Collectors.joining());
  }
}
