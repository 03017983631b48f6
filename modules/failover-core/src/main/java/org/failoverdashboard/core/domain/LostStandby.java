package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind.Meaning;
import org.failoverdashboard.monitoring.api.observations.Heard;
import org.failoverdashboard.monitoring.api.observations.Lineage;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Recovery;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.postgres.ConnectionString;
import org.jspecify.annotations.Nullable;

/**
 * A standby that answers and gets nothing of what the published primary writes: it was away while
 * that one was promoted, streams from an old primary, was cut and left so, or has lost the standby
 * that fed it.
 *
 * @param primary the published one, which takes writes
 */
public record LostStandby(
    ClusterObservations cluster, NodeObservations standby, NodeObservations primary) {
  private static final Set<Meaning> GONE =
      EnumSet.of(Meaning.DEAD_AT_ONCE, Meaning.DEAD_AFTER_SILENCE);

  /** A host that is merely restarted is back by then: people want their cascades. */
  private static final Duration RESTARTED = Duration.ofMinutes(1);

  /** While commits wait for more standbys than stream, only a server is given its time. */
  private static final Duration AWAITED = Duration.ofSeconds(4);

  /** Whoever people work on is left out; all are while nobody published takes writes. */
  public static List<LostStandby> in(ClusterObservations seen) {
    return standbys(seen).stream().filter(LostStandby::lost).toList();
  }

  /**
   * Those that get all of it by way of another standby. People may want that; or they follow one
   * that was the primary, and were away when it was replaced. The same are left out.
   */
  public static List<LostStandby> cascades(ClusterObservations seen) {
    return standbys(seen).stream()
        .filter(node -> node.isOfItsDatabase() && node.follows() && node.feeder().isPresent())
        .toList();
  }

  /** Those that stream from the published primary itself. The same are left out. */
  public static List<LostStandby> direct(ClusterObservations seen) {
    return standbys(seen).stream()
        .filter(node -> node.isOfItsDatabase() && node.follows() && node.isFedByPrimary())
        .toList();
  }

  private static List<LostStandby> standbys(ClusterObservations seen) {
    NodeObservations primary = seen.primary().orElse(null);
    if (primary == null || seen.cluster().paused() || !primary.takesWrites()) {
      return List.of();
    }
    return seen.others().stream()
        .filter(node -> !node.node().maintenance() && node.current().isPresent())
        .map(node -> new LostStandby(seen, node, primary))
        .toList();
  }

  /** A cascade goes on to the new timeline together with its feeder. */
  private boolean lost() {
    return isOfItsDatabase() && !follows() && feeder().isEmpty();
  }

  private boolean isOfItsDatabase() {
    return state().inRecovery() && state().systemIdentifier().equals(database());
  }

  private boolean follows() {
    Receiver receiver = state().receiver();
    return receiver != null && receiver.streaming() && receiver.timeline() >= timeline(primary);
  }

  private boolean isFedByPrimary() {
    Receiver receiver = state().receiver();
    return feeder().isEmpty()
        && ((receiver != null && isAt(primary.node(), receiver.from()))
            || cluster.sends(primary, standby));
  }

  /** The standby that it streams from; empty where that is none. */
  public Optional<Node> feeder() {
    return feeder(cluster, standby);
  }

  static Optional<Node> feeder(ClusterObservations cluster, NodeObservations standby) {
    HostPort from =
        standby
            .current()
            .map(ServerState::receiver)
            .filter(Receiver::streaming)
            .map(Receiver::from)
            .orElse(null);
    return cluster.others().stream()
        .filter(relay -> !relay.node().equals(standby.node()) && relays(relay))
        .filter(relay -> isAt(relay.node(), from) || cluster.sends(relay, standby))
        .map(NodeObservations::node)
        .findFirst();
  }

  private static boolean relays(NodeObservations node) {
    return node.current()
        .filter(ServerState::inRecovery)
        .map(ServerState::receiver)
        .filter(Receiver::streaming)
        .isPresent();
  }

  private static boolean isAt(Node node, @Nullable HostPort address) {
    return node.address().equals(address) || node.replicationAddress().equals(address);
  }

  public Node node() {
    return standby.node();
  }

  /** The system identifier that all copies of the primary's database share. */
  public String database() {
    return stateOf(primary).systemIdentifier();
  }

  /**
   * Whether it will not find the primary by itself. One whose feeder is lost gets nothing, confirms
   * nothing, and bears no witness. Where no timeline was left behind, and it names nobody else who
   * is lost or was the primary, something else keeps it, as a password or a network.
   *
   * @param upstream its {@code primary_conninfo}, which is not empty
   */
  public boolean isMisled(ConnectionString upstream, long nowNanos) {
    boolean leftBehind = state().timeline() < timeline(primary);
    if (isCascade(upstream)) {
      return leftBehind && hasReplayedItsOwn();
    }
    return leftBehind
        || named(upstream)
            .anyMatch(node ->
                isLost(node, nowNanos)
                    || node.lastKnown().filter(known -> !known.inRecovery()).isPresent());
  }

  /**
   * Whether it names another standby that streams: then it is about to connect there, unless that
   * one refuses it, or lacks the WAL that it needs.
   */
  public boolean isCascade(ConnectionString upstream) {
    return named(upstream).anyMatch(LostStandby::relays);
  }

  /** Before that it connects to nobody. */
  private boolean hasReplayedItsOwn() {
    Recovery recovery = state().recovery();
    return recovery == null || recovery.complete();
  }

  /** One that is gone is known also by an address that the inventory writes in another way. */
  private Stream<NodeObservations> named(ConnectionString upstream) {
    List<HostPort> named = upstream.addresses();
    boolean unchanged =
        Optional.ofNullable(standby.lastHeard())
            .map(Heard::from)
            .filter(named::contains)
            .isPresent();
    return cluster.others().stream()
        .filter(node -> !node.node().equals(node()))
        .filter(node ->
            named.stream().anyMatch(address -> isAt(node.node(), address))
                || (unchanged && cluster.sentLast(node, standby)));
  }

  private boolean isLost(NodeObservations feeder, long nowNanos) {
    boolean awaited = stateOf(primary).commitsLackStandbys();
    Duration limit = awaited ? AWAITED : RESTARTED;
    return (awaited || !feeder.node().maintenance())
        && feeder.failure().filter(failed -> GONE.contains(failed.kind().meaning())).isPresent()
        && nowNanos - feeder.unusableSince().orElse(nowNanos) >= limit.toNanos();
  }

  /**
   * Why it must not be pointed to the primary; empty where it holds nothing that the primary lacks.
   *
   * <p>PostgreSQL itself refuses a timeline that was left before a standby's position
   * (xlogrecovery.c, {@code rescanLatestTimeLine}; walsender.c, {@code StartReplication}). It knows
   * timelines by their numbers, though: two of one number it would mix.
   *
   * @param ambiguous timelines whose number two promotions gave to two histories
   */
  public Optional<String> obstacle(Set<Integer> ambiguous) {
    int own = state().timeline();
    String leader = primary.node().name();
    Lineage.Fork fork = cluster.fork(standby).orElse(null);
    if (fork != null) {
      return Optional.of(
          "its history parts from that of %s on timeline %d at %s"
              .formatted(leader, fork.timeline(), fork.at()));
    }
    if (own > timeline(primary)) {
      return Optional.of("it is on timeline %d, which %s never was on".formatted(own, leader));
    }
    if (ambiguous.contains(own)) {
      return Optional.of("two servers were promoted to its timeline %d".formatted(own));
    }
    boolean unknown = standby.lineage().isEmpty() || primary.lineage().isEmpty();
    return unknown && own > 1 && own == timeline(primary)
        ? Optional.of(
            "whether its timeline %d is the one of %s cannot be read: pg_wal/%08X.history has to be"
                    .formatted(own, leader, own)
                + " on both, and GRANT EXECUTE ON FUNCTION pg_read_file(text, bigint, bigint,"
                + " boolean) allows the program to read it")
        : Optional.empty();
  }

  /**
   * Whether it went on in a history that ended with the old primary: that one came back first and
   * fed it, or it had more than whoever was promoted. Where somebody was promoted, or may have
   * been, whose rows count is for people.
   */
  public boolean isAstray(Set<Integer> ambiguous) {
    int own = state().timeline();
    return own < timeline(primary)
        && !ambiguous.contains(own)
        && cluster.fork(standby).filter(fork -> fork.timeline() == own).isPresent();
  }

  /**
   * Whether nothing is lost that was acknowledged when its data are replaced. One that may not be
   * promoted, was away or was passed over may have had more than the new primary; while the old one
   * is gone, nobody else holds that.
   *
   * @param whole timelines that were left with all that was acknowledged on them
   */
  public boolean isSpare(Set<Integer> whole) {
    return whole.contains(state().timeline())
        || cluster.others().stream()
            .flatMap(node -> node.current().stream())
            .anyMatch(this::isHeldByOldPrimary);
  }

  /** Another standby is no proof: it may be made anew in the same moment. */
  private boolean isHeldByOldPrimary(ServerState other) {
    return !other.inRecovery()
        && other.systemIdentifier().equals(state().systemIdentifier())
        && other.timeline() == state().timeline()
        && other.position().compareTo(state().position()) >= 0;
  }

  private ServerState state() {
    return stateOf(standby);
  }

  private static ServerState stateOf(NodeObservations node) {
    return node.current().orElseThrow();
  }

  private static int timeline(NodeObservations node) {
    return stateOf(node).timeline();
  }
}
