package org.failoverdashboard.monitoring.api.observations;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * This instance's observations of all nodes of a cluster, in inventory order.
 *
 * @param successor the node that has replaced the published primary in this term; null if none has
 * @param replaced the recorded former primaries that have not rejoined; an instance that started
 *     later may never have reached them
 * @param managedExternally whether another system or installation manages the cluster's failovers
 * @param verification null unless the primary's data is in doubt while clients are routed to it
 */
public record ClusterObservations(
    Cluster cluster,
    List<NodeObservations> nodes,
    @Nullable NodeId successor,
    Set<NodeId> replaced,
    @JsonProperty("ledElsewhere") boolean managedExternally,
    List<RejoinFailure> rejoinFailures,
    @Nullable Verification verification) {
  /** How far the verification of a restarted primary is. Automatic rejoins wait for its end. */
  public enum Verification {
    /** A standby is expected to replay the primary's new WAL shortly. */
    PENDING,
    /** A standby should have replayed it by now, and none has. */
    STALLED
  }

  /** One second to connect and one to authenticate: the driver's shortest timeouts. */
  private static final Duration MAX_CONNECT_TIME = Duration.ofSeconds(2);

  /** The default of {@code wal_sender_timeout} and {@code wal_receiver_timeout}. */
  private static final Duration DEFAULT_REPLICATION_TIMEOUT = Duration.ofMinutes(1);

  public ClusterObservations {
    nodes = List.copyOf(nodes);
    replaced = Set.copyOf(replaced);
    rejoinFailures = List.copyOf(rejoinFailures);
  }

  /** Creates observations with no successor and no former primaries. */
  public ClusterObservations(Cluster cluster, List<NodeObservations> nodes) {
    this(cluster, nodes, null, Set.of(), false, List.of(), null);
  }

  /** Returns a copy with the given successor; null for none. */
  public ClusterObservations withSuccessor(@Nullable NodeId newSuccessor) {
    return Objects.equals(successor, newSuccessor)
        ? this
        : new ClusterObservations(
            cluster,
            nodes,
            newSuccessor,
            replaced,
            managedExternally,
            rejoinFailures,
            verification);
  }

  /** Returns a copy with the given former primaries. */
  public ClusterObservations withFormerPrimaries(Set<NodeId> primaries) {
    return new ClusterObservations(
        cluster, nodes, successor, primaries, managedExternally, rejoinFailures, verification);
  }

  /** Returns a copy with a new value of {@link #managedExternally}. */
  public ClusterObservations withExternalManagement(boolean external) {
    return new ClusterObservations(
        cluster, nodes, successor, replaced, external, rejoinFailures, verification);
  }

  public ClusterObservations withRejoinFailures(List<RejoinFailure> failures) {
    return new ClusterObservations(
        cluster, nodes, successor, replaced, managedExternally, failures, verification);
  }

  public ClusterObservations withVerification(@Nullable Verification state) {
    return state == verification
        ? this
        : new ClusterObservations(
            cluster, nodes, successor, replaced, managedExternally, rejoinFailures, state);
  }

  /** Returns why the primary is suspected of running on old data, if it is. */
  public Optional<String> primarySuspicion() {
    return verification == Verification.STALLED
        ? primary()
            .filter(NodeObservations::acceptsWrites)
            .map(it ->
                it.node().name()
                    + " may have started with old data, because no standby replays its new WAL")
        : Optional.empty();
  }

  /** Returns why the node's last rejoin failed, if it did. */
  public Optional<String> rejoinFailure(Node node) {
    for (RejoinFailure failure : rejoinFailures) {
      if (failure.node().equals(node.id())) {
        // The stored failure is cleared up to a second after the node streams.
        boolean streaming = node(node.id()).filter(NodeObservations::replicates).isPresent();
        return streaming ? Optional.empty() : Optional.of(failure.cause());
      }
    }
    return Optional.empty();
  }

  /** See {@link FailureKind#DATA_REPLACED}. */
  public boolean primaryDataReplaced() {
    return primary()
        .flatMap(NodeObservations::failure)
        .filter(failure -> failure.kind() == FailureKind.DATA_REPLACED)
        .isPresent();
  }

  public Optional<NodeObservations> node(NodeId id) {
    // A plain loop, because this runs dozens of times per diagnosis.
    for (NodeObservations observed : nodes) {
      if (observed.node().id().equals(id)) {
        return Optional.of(observed);
      }
    }
    return Optional.empty();
  }

  /** The published primary; empty when the cluster has none. */
  public Optional<NodeObservations> primary() {
    NodeId primary = cluster.primary();
    return primary == null ? Optional.empty() : node(primary);
  }

  /** Whether every node has been probed, successfully or not. */
  public boolean complete() {
    return nodes.stream().allMatch(observed -> observed.latest() != null);
  }

  /** Every node but the published primary. */
  public List<NodeObservations> others() {
    // A plain loop, for the same reason as in node().
    List<NodeObservations> others = new ArrayList<>(nodes.size());
    for (NodeObservations observed : nodes) {
      if (!observed.node().id().equals(cluster.primary())) {
        others.add(observed);
      }
    }
    return others;
  }

  /**
   * Returns the nodes with the given {@code application_name}. PostgreSQL ignores case (syncrep.c)
   * and allows duplicates.
   */
  public List<NodeObservations> nodesWithApplicationName(String name) {
    return nodes.stream()
        .filter(observed -> observed.receiverName().equalsIgnoreCase(name))
        .toList();
  }

  /**
   * Whether a node lists a standby as a receiver, by application name or node name. A name that
   * another node also uses does not count.
   */
  public boolean sends(NodeObservations from, NodeObservations to) {
    return listsAsReceiver(from, from.current(), to);
  }

  /**
   * Whether a failed standby was another standby's upstream until it failed. A standby that
   * received messages long after the failure must have had a different upstream.
   */
  public boolean sentLast(NodeObservations lostNode, NodeObservations to) {
    return listsAsReceiver(lostNode, lostNode.lastKnown().filter(ServerState::inRecovery), to)
        && lostNode.unusableSince().stream()
            .anyMatch(sinceNanos ->
                !to.receivedMessageSince(sinceNanos + DEFAULT_REPLICATION_TIMEOUT.toNanos()));
  }

  private boolean listsAsReceiver(
      NodeObservations from, Optional<ServerState> senderState, NodeObservations to) {
    return !from.equals(to)
        && senderState.stream()
            .flatMap(state -> state.senders().stream())
            .map(ServerState.Sender::name)
            .filter(name ->
                name.equalsIgnoreCase(to.receiverName()) || name.equalsIgnoreCase(to.node().name()))
            .anyMatch(name -> nodesWithApplicationName(name).stream().allMatch(to::equals));
  }

  /** Returns the published primary's last known WAL senders with the standby's application name. */
  public List<ServerState.Sender> sendersTo(NodeObservations standby) {
    return primary()
        .flatMap(NodeObservations::lastKnown)
        .filter(state -> !state.inRecovery())
        .stream()
        .flatMap(state -> state.senders().stream())
        .filter(sender -> sender.name().equalsIgnoreCase(standby.receiverName()))
        .toList();
  }

  /** Returns how many receivers with the standby's application name each node last reported. */
  public SharedApplicationName<NodeObservations> nameOf(
      NodeObservations standby, Set<NodeObservations> nodesWithName) {
    String name = standby.receiverName();
    return new SharedApplicationName<>(
        primary().map(it -> countReceivers(it, name)).orElse(0L),
        others().stream().collect(Collectors.toMap(it -> it, it -> countReceivers(it, name))),
        nodesWithName);
  }

  private static long countReceivers(NodeObservations upstream, String name) {
    return upstream.lastKnown().stream()
        .flatMap(state -> state.senders().stream())
        .filter(sender -> sender.name().equalsIgnoreCase(name))
        .count();
  }

  /**
   * Returns a lower bound of the WAL that a standby had confirmed at the primary's last response
   * (PostgreSQL manual, 27.2.4, {@code flush_lsn}); 0/0 if it was not streaming.
   *
   * <p>Standbys that share a name cannot be distinguished. Each is expected to have the confirmed
   * WAL, unless enough others have it to account for every sender.
   */
  public Lsn confirmedBy(NodeObservations standby) {
    List<ServerState.Sender> senders = sendersTo(standby);
    Lsn confirmedLsn =
        senders.stream()
            .map(sender -> ReplayProgress.lastRecord(sender.flushed(), sender.replayed()))
            .min(Comparator.naturalOrder())
            .orElse(Lsn.ZERO);
    long confirmingStandbyCount =
        nodesWithApplicationName(standby.receiverName()).stream()
            .filter(other -> !other.equals(standby) && hasWalUpTo(other, confirmedLsn))
            .count();
    return confirmingStandbyCount < senders.size() ? confirmedLsn : Lsn.ZERO;
  }

  /** Whether the standby responds and has the published primary's WAL up to the position. */
  private boolean hasWalUpTo(NodeObservations standby, Lsn position) {
    ServerState primaryState = primary().flatMap(NodeObservations::lastKnown).orElse(null);
    return primaryState != null
        && standby
            .current()
            .filter(ServerState::inRecovery)
            .filter(state -> state.systemIdentifier().equals(primaryState.systemIdentifier()))
            .filter(
                state -> state.hasProvenHistory() && state.timeline() == primaryState.timeline())
            .filter(state -> state.position().compareTo(position) >= 0)
            .isPresent();
  }

  /** Returns the lowest position that the standby must have reached by its last probe. */
  public Lsn expectedPosition(NodeObservations standby) {
    boolean probedAfterPrimary =
        primary()
            .map(NodeObservations::lastAnswer)
            .filter(lastResponse -> standby.respondedSince(lastResponse.endNanos()))
            .isPresent();
    Lsn standbyPosition = standby.highestPosition();
    return probedAfterPrimary ? standbyPosition.max(confirmedBy(standby)) : standbyPosition;
  }

  public ClusterObservations after(Observation observation) {
    boolean primaryWritable =
        observation.node().equals(cluster.primary())
            && observation
                .answer()
                .filter(state -> !state.inRecovery() && !state.readOnly())
                .isPresent();
    return mapNodes(observed -> {
      if (observed.node().id().equals(observation.node())) {
        return observed.after(observation);
      }
      return primaryWritable ? observed.withWritablePrimary(observation) : observed;
    });
  }

  /** Returns a copy with the result of a test write on a node. */
  public ClusterObservations withWriteCheck(NodeId id, @Nullable WriteCheck check) {
    return mapNode(id, observed -> observed.withWriteCheck(check));
  }

  /** No transaction ID is left (PostgreSQL manual, 24.1.5). */
  private static final String XID_EXHAUSTED_SQLSTATE = "54000";

  /**
   * Whether the primary is out of disk space or transaction IDs. Its standbys hold the same data,
   * so failovers could alternate between servers that all reject writes.
   */
  public boolean primaryOutOfSpace() {
    return primary()
        .map(primary -> primary.writes().check())
        .map(WriteCheck::result)
        .filter(result ->
            result instanceof WriteCheck.NoRoom
                || (result instanceof WriteCheck.Refused refused
                    && refused.sqlState().equals(XID_EXHAUSTED_SQLSTATE)))
        .isPresent();
  }

  /** Returns a copy in which the standby is known to stream from the given address. */
  public ClusterObservations withStreaming(NodeId id, HostPort from, long atNanos) {
    return mapNode(id, observed -> observed.withStreaming(from, atNanos));
  }

  public ClusterObservations withTimelineProof(NodeId id, TimelineProof proof) {
    return mapNode(id, observed -> observed.withTimelineProof(proof));
  }

  /** Returns a copy with a node's timeline history. */
  public ClusterObservations withHistory(NodeId id, TimelineHistory history) {
    return mapNode(id, observed -> observed.withHistory(history));
  }

  /** Returns the observations after an attempt to open a new connection; null means success. */
  public ClusterObservations connectChecked(NodeId id, ProbeResult.@Nullable Failed failure) {
    return mapNode(
        id, observed -> observed.withWriteStatus(observed.writes().withConnectResult(failure)));
  }

  /** Returns the observations without anything that a node has reported so far. */
  public ClusterObservations forgetting(NodeId id) {
    return mapNode(id, observed -> NodeObservations.none(observed.node()));
  }

  private ClusterObservations mapNode(NodeId id, UnaryOperator<NodeObservations> change) {
    return mapNodes(node -> node.node().id().equals(id) ? change.apply(node) : node);
  }

  private ClusterObservations mapNodes(UnaryOperator<NodeObservations> change) {
    return new ClusterObservations(
        cluster,
        nodes.stream().map(change).toList(),
        successor,
        replaced,
        managedExternally,
        rejoinFailures,
        verification);
  }

  /** Returns where a node's WAL diverges from the published primary's, if it is known to. */
  public Optional<WalLineage.Fork> fork(NodeObservations node) {
    return node.lineage()
        .flatMap(nodeLineage ->
            primary()
                .flatMap(primary -> primary.lineage().or(() -> ancestorOf(nodeLineage, primary)))
                .flatMap(nodeLineage::divergenceFrom));
  }

  /** Derives a primary's unreadable history from a later timeline, assumed to descend from it. */
  private static Optional<WalLineage> ancestorOf(
      WalLineage laterLineage, NodeObservations primary) {
    return primary
        .lastKnown()
        .filter(state -> state.timeline() < laterLineage.history().timeline())
        .map(state ->
            new WalLineage(
                laterLineage.history().ancestorHistory(state.timeline()), state.position()));
  }

  /** Returns a copy for a changed inventory. Remaining nodes keep their observations. */
  public ClusterObservations with(Cluster newCluster) {
    return new ClusterObservations(
        newCluster,
        newCluster.nodes().stream()
            .map(node ->
                node(node.id())
                    .map(observed -> observed.with(node))
                    .map(observed ->
                        wasPromoted(observed, newCluster) ? observed.awaitingProbe() : observed)
                    .orElseGet(() -> NodeObservations.none(node)))
            .toList(),
        newCluster.term() == cluster.term() ? successor : null,
        replaced,
        managedExternally,
        rejoinFailures,
        Objects.equals(newCluster.primary(), cluster.primary()) ? verification : null);
  }

  /**
   * Whether a newly published primary was last observed as a standby. That observation must be
   * dropped, or the former primary would be published again.
   */
  private boolean wasPromoted(NodeObservations observed, Cluster newCluster) {
    return newCluster.term() > cluster.term()
        && observed.node().id().equals(newCluster.primary())
        && observed.current().filter(ServerState::inRecovery).isPresent();
  }

  /**
   * Returns the age at which an observation is stale: more than twice the slowest failing probe.
   * Avoids {@link Duration#multipliedBy}, which uses BigDecimal, because it runs for every node at
   * every probe.
   */
  public Duration staleAfter() {
    Policy policy = cluster.policy();
    long probeNanos = policy.probeInterval().toNanos();
    long probeTimeoutNanos = policy.silenceLimit().toNanos() + MAX_CONNECT_TIME.toNanos();
    return Duration.ofNanos(4 * probeNanos + 2 * probeTimeoutNanos);
  }
}
