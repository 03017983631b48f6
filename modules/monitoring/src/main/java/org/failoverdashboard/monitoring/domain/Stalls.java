package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.text.Amounts;

/**
 * Whether the writes of a primary that answers come through; pure functions.
 *
 * <p>Commits that wait for standbys are told from writes that the primary itself does not get done:
 * a failover could only mend the second.
 */
public final class Stalls {
  /** The wait of a commit for synchronous standbys (PostgreSQL manual, 27.2.3). */
  public static final String WAITS_FOR_STANDBYS = "IPC/SyncRep";

  /** A single write that was slow says nothing of those that clients make a while later. */
  private static final Duration LATELY = Duration.ofSeconds(30);

  /**
   * @param kind {@link Kind#COMMITS_STALLED} or {@link Kind#WRITES_STALLED}
   */
  public record Stall(Kind kind, String evidence) {}

  private Stalls() {}

  /**
   * @param primary answers as a primary that takes writes
   * @return empty while nothing is known to be stalled
   */
  public static Optional<Stall> of(
      ClusterObservations cluster, NodeObservations primary, long nowNanos) {
    Policy policy = cluster.cluster().policy();
    Long since = primary.writes().waitingSinceNanos();
    if (since != null && nowNanos - since >= policy.writeStallLimit().toNanos()) {
      return Optional.of(lacksStandbys(cluster, primary));
    }
    WriteCheck check = primary.writes().check();
    return check == null || tooOld(check, policy, nowNanos)
        ? Optional.empty()
        : of(cluster, primary, check, policy.writeStallLimit());
  }

  /** As {@link org.failoverdashboard.monitoring.api.observations.Diagnosis#commitTime} tells it. */
  public static Optional<Duration> commitTime(
      ClusterObservations cluster, NodeObservations primary, long nowNanos) {
    Policy policy = cluster.cluster().policy();
    WriteCheck check = primary.writes().check();
    if (check == null
        || tooOld(check, policy, nowNanos)
        || nowNanos - check.toldNanos() > LATELY.toNanos()) {
      return Optional.empty();
    }
    return switch (check.result()) {
      case WriteCheck.Accepted(Duration took) -> {
        // One statement, so that it goes there and back once, as a probe does.
        Duration way = primary.current().map(ServerState::roundTrip).orElse(Duration.ZERO);
        yield Optional.of(took.compareTo(way) > 0 ? took.minus(way) : Duration.ZERO);
      }
      case WriteCheck.Stuck _, WriteCheck.Unconfirmed _ -> Optional.of(policy.writeStallLimit());
      case WriteCheck.Refused _, WriteCheck.NoRoom _, WriteCheck.Fenced _ -> Optional.empty();
    };
  }

  private static boolean tooOld(WriteCheck check, Policy policy, long nowNanos) {
    if (policy.writeProbeInterval().isZero()) {
      return true;
    }
    Duration believed = policy.writeProbeInterval().plus(policy.writeStallLimit());
    return nowNanos - check.toldNanos() > 2 * believed.toNanos();
  }

  private static Optional<Stall> of(
      ClusterObservations cluster, NodeObservations primary, WriteCheck check, Duration limit) {
    String name = primary.node().name();
    return switch (check.result()) {
      case WriteCheck.Accepted _, WriteCheck.Fenced _ -> Optional.empty();
      case WriteCheck.Unconfirmed _ -> Optional.of(lacksStandbys(cluster, primary));
      case WriteCheck.Stuck stuck when stuck.doing().equals(WAITS_FOR_STANDBYS) ->
          Optional.of(lacksStandbys(cluster, primary));
      case WriteCheck.Stuck stuck ->
          stalled(
              "%s answers, but a write has not ended for more than %s: it waits for %s"
                  .formatted(name, Amounts.time(limit), stuck.doing()));
      case WriteCheck.Refused refused ->
          stalled(
              "%s answers, but refuses writes: %s (%s)"
                  .formatted(name, refused.message(), refused.sqlState()));
      case WriteCheck.NoRoom full ->
          stalled(
              "%s answers, but has no room for new data: %s; make room there first: without any it may not be possible to fence it, and a failover could lose what it still acknowledges"
                  .formatted(name, full.message()));
    };
  }

  private static Optional<Stall> stalled(String evidence) {
    return Optional.of(new Stall(Kind.WRITES_STALLED, evidence));
  }

  private static Stall lacksStandbys(ClusterObservations cluster, NodeObservations primary) {
    ServerState state = primary.current().orElseThrow();
    SynchronousSetting setting = SynchronousSetting.of(state.synchronousStandbyNames());
    List<String> streaming =
        state.confirming().stream().map(ServerState.Sender::name).sorted().toList();
    return new Stall(
        Kind.COMMITS_STALLED,
        "commits on %s wait for %s, and are not confirmed; connected as such: %s%s"
            .formatted(
                primary.node().name(),
                awaited(setting),
                streaming.isEmpty() ? "none" : String.join(", ", streaming),
                disconnected(cluster)));
  }

  /** Whoever waited before the setting was taken away may wait for a moment still. */
  private static String awaited(SynchronousSetting setting) {
    if (setting.needed() == 0) {
      return "standbys";
    }
    String names = String.join(", ", setting.names());
    return setting.needed() + " of " + (names.equals("*") ? "all standbys" : names);
  }

  /** Which standbys answer and do not stream, and why. */
  private static String disconnected(ClusterObservations cluster) {
    return cluster.others().stream()
        .flatMap(node ->
            node
                .current()
                .filter(state -> state.inRecovery() && !isStreaming(state))
                .map(state ->
                    "; " + node.node().name() + " " + Views.disconnected(cluster, node, state))
                .stream())
        .collect(Collectors.joining());
  }

  private static boolean isStreaming(ServerState standby) {
    return standby.receiver() != null && standby.receiver().streaming();
  }
}
