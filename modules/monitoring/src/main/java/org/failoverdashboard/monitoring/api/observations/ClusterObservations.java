package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * What this observer knows of all nodes of a cluster, in the inventory's order.
 *
 * @param successor the node that was seen to take the published primary's place, until the next
 *     term; null when none was
 * @param replaced nodes that were a primary before, and by the records are no standby since; an
 *     observer that was started later may never have got an answer of them
 * @param ledElsewhere whether others than this installation decide who the primary is
 */
public record ClusterObservations(
    Cluster cluster,
    List<NodeObservations> nodes,
    @Nullable NodeId successor,
    Set<NodeId> replaced,
    boolean ledElsewhere) {
  /** A second to connect and one to sign in: the driver's shortest patience. */
  private static final Duration SLOWEST_LOOK = Duration.ofSeconds(2);

  /** As long as a sender and its receiver wait for each other by default. */
  private static final Duration SLOWEST_END = Duration.ofMinutes(1);

  public ClusterObservations {
    nodes = List.copyOf(nodes);
    replaced = Set.copyOf(replaced);
  }

  /** Nobody was seen to take the published primary's place, and nobody is known to have before. */
  public ClusterObservations(Cluster cluster, List<NodeObservations> nodes) {
    this(cluster, nodes, null, Set.of(), false);
  }

  /** With the node that was seen to take the published primary's place; null when none does. */
  public ClusterObservations succeeded(@Nullable NodeId by) {
    return Objects.equals(successor, by)
        ? this
        : new ClusterObservations(cluster, nodes, by, replaced, ledElsewhere);
  }

  /** With those that were primaries before, as the records say. */
  public ClusterObservations replacing(Set<NodeId> primaries) {
    return new ClusterObservations(cluster, nodes, successor, primaries, ledElsewhere);
  }

  /** With whether others than this installation decide who the primary is. */
  public ClusterObservations ledByOthers(boolean is) {
    return new ClusterObservations(cluster, nodes, successor, replaced, is);
  }

  public Optional<NodeObservations> node(NodeId id) {
    // No stream: this is asked dozens of times for each diagnosis.
    for (NodeObservations seen : nodes) {
      if (seen.node().id().equals(id)) {
        return Optional.of(seen);
      }
    }
    return Optional.empty();
  }

  /** The published primary; empty when the cluster has none. */
  public Optional<NodeObservations> primary() {
    return Optional.ofNullable(cluster.primary()).flatMap(this::node);
  }

  /** Whether each node was looked at, answered or not, since this observer watches the cluster. */
  public boolean complete() {
    return nodes.stream().allMatch(seen -> seen.latest() != null);
  }

  /** Every node but the published primary. */
  public List<NodeObservations> others() {
    return nodes.stream().filter(seen -> !seen.node().id().equals(cluster.primary())).toList();
  }

  /**
   * The nodes whose receivers report under that name. PostgreSQL takes no account of case in it
   * (syncrep.c), and lets several have the same.
   */
  public List<NodeObservations> reportingAs(String name) {
    return nodes.stream().filter(seen -> seen.receiverName().equalsIgnoreCase(name)).toList();
  }

  /**
   * Whether a node lists a standby among its receivers, by the name under which that one reports or
   * is known here. One that somebody else bears as well tells of nobody.
   */
  public boolean sends(NodeObservations from, NodeObservations to) {
    return lists(from, from.current(), to);
  }

  /**
   * Whether a standby that does not answer any more sent to another until its end. A host that ends
   * slowly may be lost to us before: whoever heard somebody for longer was fed by another since.
   */
  public boolean sentLast(NodeObservations gone, NodeObservations to) {
    return lists(gone, gone.lastKnown().filter(ServerState::inRecovery), to)
        && gone.unusableSince().stream()
            .anyMatch(since -> !to.heardSince(since + SLOWEST_END.toNanos()));
  }

  private boolean lists(NodeObservations from, Optional<ServerState> said, NodeObservations to) {
    return !from.equals(to)
        && said.stream()
            .flatMap(state -> state.senders().stream())
            .map(ServerState.Sender::name)
            .filter(name ->
                name.equalsIgnoreCase(to.receiverName()) || name.equalsIgnoreCase(to.node().name()))
            .anyMatch(name -> reportingAs(name).stream().allMatch(to::equals));
  }

  /** What the published primary said last of those that stream from it under a node's name. */
  public List<ServerState.Sender> sendersTo(NodeObservations standby) {
    return primary()
        .flatMap(NodeObservations::lastKnown)
        .filter(state -> !state.inRecovery())
        .stream()
        .flatMap(state -> state.senders().stream())
        .filter(sender -> sender.name().equalsIgnoreCase(standby.receiverName()))
        .toList();
  }

  /** The name under which a standby streams, by what all servers said last of their receivers. */
  public SharedName<NodeObservations> nameOf(
      NodeObservations standby, Set<NodeObservations> bearers) {
    String name = standby.receiverName();
    return new SharedName<>(
        primary().map(it -> receivers(it, name)).orElse(0L),
        others().stream().collect(Collectors.toMap(it -> it, it -> receivers(it, name))),
        bearers);
  }

  private static long receivers(NodeObservations of, String name) {
    return of.lastKnown().stream()
        .flatMap(state -> state.senders().stream())
        .filter(sender -> sender.name().equalsIgnoreCase(name))
        .count();
  }

  /**
   * What a standby had confirmed when the primary answered last, at least (PostgreSQL manual,
   * 27.2.4, {@code flush_lsn}); 0/0 when it did not stream then.
   *
   * <p>Several may stream under one name, and who of them did is not told. What was confirmed is
   * asked of each, unless as many others hold it as streamed: then nothing of it is missing, and
   * one that did not stream has lost nothing.
   */
  public Lsn confirmedBy(NodeObservations standby) {
    List<ServerState.Sender> senders = sendersTo(standby);
    Lsn confirmed =
        senders.stream()
            .map(sender -> Recovery.lastRecord(sender.flushed(), sender.replayed()))
            .min(Comparator.naturalOrder())
            .orElse(Lsn.ZERO);
    long holders =
        reportingAs(standby.receiverName()).stream()
            .filter(other -> !other.equals(standby) && holds(other, confirmed))
            .count();
    return holders < senders.size() ? confirmed : Lsn.ZERO;
  }

  /** Whether a standby answers that has the published primary's WAL up to there. */
  private boolean holds(NodeObservations standby, Lsn position) {
    ServerState led = primary().flatMap(NodeObservations::lastKnown).orElse(null);
    return led != null
        && standby
            .current()
            .filter(ServerState::inRecovery)
            .filter(state -> state.systemIdentifier().equals(led.systemIdentifier()))
            .filter(state -> state.timeline() == led.timeline())
            .filter(state -> state.position().compareTo(position) >= 0)
            .isPresent();
  }

  /** What a standby must have held, at least, when it was looked at last. */
  public Lsn heldBefore(NodeObservations standby) {
    boolean since =
        primary()
            .map(NodeObservations::lastAnswer)
            .filter(answer -> standby.answeredSince(answer.endNanos()))
            .isPresent();
    Lsn own = standby.held();
    return since ? own.max(confirmedBy(standby)) : own;
  }

  public ClusterObservations after(Observation observation) {
    boolean primaryWrites =
        observation.node().equals(cluster.primary())
            && observation
                .answer()
                .filter(state -> !state.inRecovery() && !state.readOnly())
                .isPresent();
    return each(seen -> {
      if (seen.node().id().equals(observation.node())) {
        return seen.after(observation);
      }
      return primaryWrites ? seen.beside(observation) : seen;
    });
  }

  /** After a small write was tried on one of its nodes. */
  public ClusterObservations checked(NodeId id, @Nullable WriteCheck check) {
    return each(seen -> seen.node().id().equals(id) ? seen.checked(check) : seen);
  }

  /** No transaction ID is left (PostgreSQL manual, 24.1.5). */
  private static final String NO_IDS = "54000";

  /**
   * Whether the primary has no room for new data, or no transaction ID left. Its standbys hold the
   * same tables: a failover could go back and forth between servers that take no writes.
   */
  public boolean lackRoom() {
    return primary()
        .map(primary -> primary.writes().check())
        .map(WriteCheck::result)
        .filter(result ->
            result instanceof WriteCheck.NoRoom
                || (result instanceof WriteCheck.Refused refused
                    && refused.sqlState().equals(NO_IDS)))
        .isPresent();
  }

  /** After somebody saw a standby stream from that address. */
  public ClusterObservations streams(NodeId id, HostPort from, long atNanos) {
    return each(seen -> seen.node().id().equals(id) ? seen.streams(from, atNanos) : seen);
  }

  /** After the history of a node's timeline was read. */
  public ClusterObservations told(NodeId id, TimelineHistory history) {
    return each(seen -> seen.node().id().equals(id) ? seen.told(history) : seen);
  }

  private ClusterObservations each(UnaryOperator<NodeObservations> change) {
    return new ClusterObservations(
        cluster, nodes.stream().map(change).toList(), successor, replaced, ledElsewhere);
  }

  /** Where a node's history parts from the published primary's; empty when nobody knows. */
  public Optional<Lineage.Fork> fork(NodeObservations node) {
    return node.lineage()
        .flatMap(theirs ->
            primary()
                .flatMap(primary -> primary.lineage().or(() -> ancestorOf(theirs, primary)))
                .flatMap(theirs::partsFrom));
  }

  /**
   * The way of a primary whose own history cannot be read, should a later timeline come from it.
   */
  private static Optional<Lineage> ancestorOf(Lineage later, NodeObservations primary) {
    return primary
        .lastKnown()
        .filter(state -> state.timeline() < later.history().timeline())
        .map(state -> new Lineage(later.history().until(state.timeline()), state.position()));
  }

  /** Under a changed inventory: nodes that stay keep what was seen of them. */
  public ClusterObservations with(Cluster changed) {
    return new ClusterObservations(
        changed,
        changed.nodes().stream()
            .map(node ->
                node(node.id())
                    .map(seen -> seen.with(node))
                    .map(seen -> wasPromoted(seen, changed) ? seen.awaited() : seen)
                    .orElseGet(() -> NodeObservations.none(node)))
            .toList(),
        changed.term() == cluster.term() ? successor : null,
        replaced,
        ledElsewhere);
  }

  /**
   * Whether it was seen as a standby before it was published. Believed a moment longer, that would
   * say that it follows the old primary, and that one would be published again.
   */
  private boolean wasPromoted(NodeObservations seen, Cluster changed) {
    return changed.term() > cluster.term()
        && seen.node().id().equals(changed.primary())
        && seen.current().filter(ServerState::inRecovery).isPresent();
  }

  /**
   * After how long without a newer one an observation is no longer believed: later than the slowest
   * failing look at a silent host takes, twice. Asked for every node at every probe, and therefore
   * without {@link Duration#multipliedBy}, which calculates in decimals of any length.
   */
  public Duration staleAfter() {
    Policy policy = cluster.policy();
    long probeNanos = policy.probeInterval().toNanos();
    long lookNanos = policy.silenceLimit().toNanos() + SLOWEST_LOOK.toNanos();
    return Duration.ofNanos(4 * probeNanos + 2 * lookNanos);
  }
}
