package org.failoverdashboard.monitoring.api.observations;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;

/**
 * Detects from probe results whether another node has replaced the published primary. All methods
 * are pure.
 *
 * <p>A later timeline is not sufficient, because a restored backup also starts one (PostgreSQL
 * manual, 26.3.6 "Timelines"). A writable node is a successor only if it holds all known WAL of the
 * primary, or if the cluster already follows it.
 */
public final class SuccessorDetector {
  /**
   * A primary may be seen in the middle of a record, since its WAL is written by whole pages
   * (xlog.c, {@code XLogBackgroundFlush}); the next timeline begins after the last whole record
   * (xlogrecovery.c, {@code FinishWalRecovery}).
   */
  private static final int WAL_PAGE_BYTES = 8_192;

  /** Failures of a server that may still serve other clients. */
  private static final Set<FailureKind> POSSIBLY_SERVING_FAILURES =
      EnumSet.of(
          FailureKind.AUTHENTICATION,
          FailureKind.NO_PASSWORD,
          FailureKind.UNTRUSTED,
          FailureKind.TOO_MANY_CONNECTIONS,
          FailureKind.ERROR);

  private SuccessorDetector() {}

  /**
   * Returns the node that has replaced the published primary, if any.
   *
   * @param diagnosis the diagnosis of the published primary
   * @param nowNanos the monotonic clock of the observing instance
   */
  public static Optional<NodeObservations> of(
      ClusterObservations observations, Diagnosis.Kind diagnosis, long nowNanos) {
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null) {
      return Optional.empty();
    }
    Optional<NodeObservations> previousSuccessor = previousSuccessor(observations, nowNanos);
    if (previousSuccessor.isPresent()) {
      return previousSuccessor;
    }
    List<NodeObservations> successors =
        otherWritableNodes(observations).stream()
            // A user has abandoned its data, although the other standbys may still follow it.
            .filter(writer -> !writer.node().isHeldBy(Suspension.AWAITING_REBUILD_ACTOR))
            .filter(writer -> hasSameSystemIdentifier(primary, writer))
            .filter(writer -> isSuccessor(observations, primary, writer, diagnosis, nowNanos))
            .toList();
    return successors.size() == 1 ? Optional.of(successors.getFirst()) : Optional.empty();
  }

  /** Returns the observations with the current successor stored in them. */
  public static ClusterObservations withSuccessor(
      ClusterObservations observations, Diagnosis.Kind diagnosis, long nowNanos) {
    return observations.withSuccessor(
        of(observations, diagnosis, nowNanos).map(node -> node.node().id()).orElse(null));
  }

  /**
   * Returns a second writable node that was promoted before the published primary started. Without
   * a witness, it may be either a successor or a restored copy.
   */
  public static Optional<NodeObservations> possibleSuccessor(ClusterObservations observations) {
    NodeObservations primary =
        observations.primary().filter(NodeObservations::acceptsWrites).orElse(null);
    if (primary == null || observations.successor() != null) {
      return Optional.empty();
    }
    List<NodeObservations> followers =
        observations.others().stream()
            .filter(node -> follows(observations, node, primary))
            .toList();
    return otherWritableNodes(observations).stream()
        .filter(writer ->
            hasSameSystemIdentifier(primary, writer) && !isIndependentCopy(primary, writer))
        .filter(writer -> startedAfterPromotionOf(primary, writer))
        .filter(writer -> followers.stream().allMatch(it -> startedAfterPromotionOf(it, writer)))
        .findFirst();
  }

  /** Returns the writable nodes other than the published primary. */
  public static List<NodeObservations> otherWritableNodes(ClusterObservations observations) {
    // A plain loop, because this runs several times for each probe.
    List<NodeObservations> writers = new ArrayList<>();
    for (NodeObservations node : observations.others()) {
      if (node.acceptsWrites()) {
        writers.add(node);
      }
    }
    return writers;
  }

  /**
   * Returns a standby that was promoted externally while the published primary accepted no writes,
   * even if it lacks data or is unresponsive. Unfencing the primary would then create two writers.
   */
  public static Optional<NodeObservations> externallyPromoted(ClusterObservations observations) {
    return allExternallyPromoted(observations).findFirst();
  }

  /** Returns every node that qualifies for {@link #externallyPromoted}. */
  public static Stream<NodeObservations> allExternallyPromoted(ClusterObservations observations) {
    NodeObservations primary =
        observations.primary().filter(it -> !it.acceptsWrites()).orElse(null);
    if (primary == null || primary.lastKnown().isEmpty()) {
      return Stream.empty();
    }
    int left = primary.lastKnown().get().timeline();
    boolean primaryResponds = primary.current().isPresent();
    return observations.others().stream()
        .filter(writer ->
            writer.acceptsWrites()
                ? promotedAfterPrimaryLoss(observations, writer)
                    || wasStandby(writer)
                    || tookOver(writer)
                : primaryResponds && wasWritable(writer) && tookOver(writer))
        .filter(writer -> hasSameSystemIdentifier(primary, writer) && timeline(writer) > left);
  }

  /** Whether the node accepted writes when it last responded. */
  private static boolean wasWritable(NodeObservations node) {
    return node.lastKnown().filter(state -> !state.inRecovery() && !state.readOnly()).isPresent();
  }

  /** Excludes a restored backup, which requires a restart. */
  private static boolean wasStandby(NodeObservations writer) {
    return writer.rise() != null && writer.rise().standby() != null;
  }

  /** Whether it was promoted, and the published primary took no writes since. */
  private static boolean tookOver(NodeObservations writer) {
    return writer.rise() != null && writer.rise().wasStandby() && !writer.rise().beside();
  }

  /**
   * A detected successor keeps its role until it is published, even if it restarts or the former
   * primary returns.
   */
  private static Optional<NodeObservations> previousSuccessor(
      ClusterObservations observations, long nowNanos) {
    return Optional.ofNullable(observations.successor())
        .filter(successor -> !successor.equals(observations.cluster().primary()))
        .flatMap(observations::node)
        .filter(SuccessorDetector::wasWritable)
        .filter(node ->
            nowNanos - node.unusableSince().orElse(nowNanos) < observations.staleAfter().toNanos()
                || (observations
                        .primary()
                        .filter(oldPrimary ->
                            oldPrimary.acceptsWrites() && timeline(oldPrimary) < timeline(node))
                        .isPresent()
                    && otherWritableNodes(observations).stream()
                        .noneMatch(it -> timeline(it) > timeline(node))));
  }

  private static boolean isSuccessor(
      ClusterObservations observations,
      NodeObservations primary,
      NodeObservations writer,
      Diagnosis.Kind diagnosis,
      long nowNanos) {
    if (primary.acceptsWrites() && diagnosis != Diagnosis.Kind.PRIMARY_DEAD) {
      return !isIndependentCopy(primary, writer)
          && allStandbysFollow(observations, writer)
          && startedAfterPromotionOf(primary, writer);
    }
    boolean standby = primary.current().filter(ServerState::inRecovery).isPresent();
    if (standby && follows(observations, primary, writer)) {
      return true;
    }
    if (isIndependentCopy(primary, writer)) {
      return false;
    }
    boolean primaryLost =
        diagnosis == Diagnosis.Kind.PRIMARY_DEAD || diagnosis == Diagnosis.Kind.NO_PRIMARY;
    boolean hasFollowers =
        allStandbysFollow(observations, writer) || isExternallyPromotedLeader(observations, writer);
    return primaryLost
        ? hasFollowers || hasAllPrimaryWal(observations, primary, writer)
        : isLostBeyondTimeout(observations, primary, nowNanos)
            && (hasFollowers
                || (diagnosis == Diagnosis.Kind.PRIMARY_SUSPECTED
                    && replacesWithoutWitness(observations, primary, writer)));
  }

  /**
   * Whether a manual promotion replaces a primary whose failure no standby can confirm, as behind a
   * cascade or with two nodes. The node must hold all known WAL. Unless the primary's processes
   * ended, the node must also have lost its WAL stream before the promotion: otherwise only this
   * instance may have lost the primary.
   */
  private static boolean replacesWithoutWitness(
      ClusterObservations observations, NodeObservations primary, NodeObservations writer) {
    ServerState standbyState = writer.rise() == null ? null : writer.rise().standby();
    boolean lostStream =
        standbyState != null
            && (standbyState.receiver() == null || !standbyState.receiver().streaming());
    boolean processExited =
        primary
            .failure()
            .filter(failed -> failed.kind().meaning() == FailureKind.Meaning.DEAD_AT_ONCE)
            .isPresent();
    return (processExited || lostStream)
        && observations.others().stream().noneMatch(node -> follows(observations, node, primary))
        && holdsAllKnownWal(observations, primary, writer);
  }

  private static boolean holdsAllKnownWal(
      ClusterObservations observations, NodeObservations primary, NodeObservations writer) {
    return promotedAfterPrimaryLoss(observations, writer)
        && hasAllPrimaryWal(observations, primary, writer)
        && !standbysHaveMoreWal(observations, timeline(primary), writer);
  }

  /** An external failover manager has already accepted any data loss. */
  private static boolean isExternallyPromotedLeader(
      ClusterObservations observations, NodeObservations writer) {
    return observations.managedExternally()
        && promotedAfterPrimaryLoss(observations, writer)
        && allExternallyPromoted(observations).anyMatch(writer::equals);
  }

  /**
   * Whether the node is an independent copy, promoted while the primary kept running. If the
   * promotion time is unreadable, concurrent writability on a later timeline is sufficient.
   */
  private static boolean isIndependentCopy(NodeObservations primary, NodeObservations writer) {
    NodeObservations.ObservedPromotion observedPromotion = writer.rise();
    return observedPromotion != null
        && (observedPromotion.apart()
            || (observedPromotion.beside()
                && writer.promotedAt().isEmpty()
                && timeline(writer) > timeline(primary)));
  }

  /**
   * Whether the node started after the writer's promotion. For the published primary, this means
   * that the records are outdated.
   */
  private static boolean startedAfterPromotionOf(NodeObservations node, NodeObservations writer) {
    Instant promotedAt =
        timeline(writer) > timeline(node) ? writer.promotedAt().orElse(null) : null;
    Observation latestProbe = node.latest();
    return promotedAt != null
        && latestProbe != null
        && node.current()
            .filter(state -> latestProbe.toLocalClock(state.startedAt()).isAfter(promotedAt))
            .isPresent();
  }

  /** Without witnesses, the primary is never diagnosed as dead, so the duration decides. */
  private static boolean isLostBeyondTimeout(
      ClusterObservations observations, NodeObservations primary, long nowNanos) {
    long unresponsiveNanos = nowNanos - primary.unusableSince().orElse(nowNanos);
    return unresponsiveNanos >= observations.cluster().policy().silenceLimit().toNanos()
        && primary.failure().filter(failed -> mayBeDead(failed.kind().meaning())).isPresent();
  }

  private static boolean mayBeDead(FailureKind.Meaning meaning) {
    return meaning == FailureKind.Meaning.DEAD_AT_ONCE
        || meaning == FailureKind.Meaning.DEAD_AFTER_SILENCE;
  }

  /**
   * Whether the writer holds all WAL last seen on the primary, judged by its position as a standby
   * or by its timeline history. The history is not sufficient for a node that was writable
   * alongside the primary.
   */
  private static boolean hasAllPrimaryWal(
      ClusterObservations observations, NodeObservations primary, NodeObservations writer) {
    ServerState lastPrimaryState = primary.lastKnown().orElse(null);
    if (lastPrimaryState == null || timeline(writer) <= lastPrimaryState.timeline()) {
      return false;
    }
    Optional<WalLineage.Fork> fork = observations.fork(writer);
    if (receivedAllWal(writer, lastPrimaryState)) {
      return fork.isEmpty()
          || (fork.get().timeline() == lastPrimaryState.timeline()
              && lastPrimaryState.position().bytesAheadOf(fork.get().at()) < WAL_PAGE_BYTES);
    }
    // Two promotions can produce the same timeline ID, so the primary's history is needed.
    boolean historyKnown = primary.lineage().isPresent() || lastPrimaryState.timeline() == 1;
    return historyKnown
        && writer.lineage().isPresent()
        && fork.isEmpty()
        && !wroteConcurrently(primary, writer)
        && !standbysHaveMoreWal(observations, lastPrimaryState.timeline(), writer);
  }

  /** The standbys may have replayed WAL that the primary wrote after its last probe. */
  private static boolean standbysHaveMoreWal(
      ClusterObservations observations, int timeline, NodeObservations writer) {
    Lsn switchLsn =
        writer.lineage().stream()
            .flatMap(lineage -> lineage.history().ended().stream())
            .filter(ended -> ended.timeline() == timeline)
            .map(TimelineHistory.Ended::at)
            .findFirst()
            .or(() ->
                Optional.ofNullable(writer.rise())
                    .map(NodeObservations.ObservedPromotion::standby)
                    .map(ServerState::position))
            .orElse(null);
    return switchLsn != null
        && observations.others().stream()
            .filter(other -> other != writer)
            .flatMap(other -> other.lastKnown().stream())
            .filter(state -> state.inRecovery() && state.timeline() == timeline)
            .anyMatch(state -> state.replayed().compareTo(switchLsn) > 0);
  }

  private static boolean receivedAllWal(NodeObservations writer, ServerState lastPrimaryState) {
    ServerState standby = writer.rise() == null ? null : writer.rise().standby();
    return standby != null
        && standby.timeline() == lastPrimaryState.timeline()
        && standby.position().compareTo(lastPrimaryState.position()) >= 0;
  }

  /** The probes of the two nodes may have completed out of order. */
  private static boolean wroteConcurrently(NodeObservations primary, NodeObservations writer) {
    NodeObservations.ObservedPromotion observedPromotion = writer.rise();
    Observation lastResponse = primary.lastAnswer();
    return observedPromotion != null
        && (observedPromotion.beside()
            || (wasWritable(primary)
                && lastResponse != null
                && lastResponse.atNanos() - observedPromotion.sinceNanos() >= 0));
  }

  /** Whether the node became writable only after the published primary was lost. */
  public static boolean promotedAfterPrimaryLoss(
      ClusterObservations observations, NodeObservations writer) {
    return observations
        .primary()
        .filter(primary -> primary.lastAnswer() != null)
        .filter(primary -> !wroteConcurrently(primary, writer))
        .isPresent();
  }

  /** Whether at least one standby responds, and all that respond stream from the writer. */
  private static boolean allStandbysFollow(
      ClusterObservations observations, NodeObservations writer) {
    List<NodeObservations> standbys =
        observations.others().stream()
            .filter(node -> node.current().filter(ServerState::inRecovery).isPresent())
            .toList();
    return !standbys.isEmpty()
        && standbys.stream().allMatch(node -> follows(observations, node, writer));
  }

  /** Whether a standby streams from that writer, directly or through other standbys. */
  private static boolean follows(
      ClusterObservations observations, NodeObservations standby, NodeObservations writer) {
    NodeObservations currentNode = standby;
    for (int hops = 0; hops < observations.nodes().size(); hops++) {
      ServerState.Receiver receiver =
          currentNode
              .current()
              .map(ServerState::receiver)
              .filter(ServerState.Receiver::streaming)
              .orElse(null);
      if (receiver == null) {
        return false;
      }
      NodeObservations upstream = findUpstream(observations, receiver.from()).orElse(null);
      if (upstream == null) {
        // It may call its upstream by an address that the inventory does not know.
        return observations.sends(writer, currentNode);
      }
      if (upstream == writer) {
        return true;
      }
      currentNode = upstream;
    }
    return false;
  }

  private static Optional<NodeObservations> findUpstream(
      ClusterObservations observations, @Nullable HostPort address) {
    return observations.nodes().stream()
        .filter(node ->
            node.node().replicationAddress().equals(address)
                || node.node().address().equals(address))
        .findFirst();
  }

  /**
   * Whether a former primary is running again but rejects probes, so that it may accept writes
   * undetected.
   */
  public static boolean mayAcceptWrites(ClusterObservations observations, NodeObservations node) {
    boolean wasPrimary =
        node.lastAnswer() == null
            ? observations.replaced().contains(node.node().id())
            : wasWritable(node);
    return wasPrimary
        && rejectsProbes(node)
        && !node.node().maintenance()
        && !node.node().id().equals(observations.cluster().primary())
        && observations.primary().filter(primary -> observations.sends(primary, node)).isEmpty()
        && !isPrimaryReceiver(observations, node);
  }

  /**
   * Whether the primary has an extra WAL sender with this node's name. The node was then rebuilt as
   * a standby, and its pg_hba.conf rejects probes.
   */
  private static boolean isPrimaryReceiver(
      ClusterObservations observations, NodeObservations node) {
    long sameNameCount =
        observations.others().stream()
            .filter(other -> other != node)
            .filter(other -> other.receiverName().equalsIgnoreCase(node.receiverName()))
            .count();
    return node.failure().filter(failed -> failed.kind() == FailureKind.AUTHENTICATION).isPresent()
        && observations.sendersTo(node).size() > sameNameCount;
  }

  /** Whether the node rejects probes but may serve other clients. */
  public static boolean rejectsProbes(NodeObservations node) {
    return node.failure()
        .filter(failed -> POSSIBLY_SERVING_FAILURES.contains(failed.kind()))
        .isPresent();
  }

  private static boolean hasSameSystemIdentifier(
      NodeObservations primary, NodeObservations writer) {
    Optional<String> systemIdentifier = primary.lastKnown().map(ServerState::systemIdentifier);
    return systemIdentifier.isEmpty()
        || systemIdentifier.equals(writer.lastKnown().map(ServerState::systemIdentifier));
  }

  private static int timeline(NodeObservations node) {
    return node.lastKnown().map(ServerState::timeline).orElse(0);
  }

  /**
   * Explains why each other writable node is not adopted. Returns clauses to append to a message,
   * or an empty string.
   */
  public static String whyNoSuccessor(ClusterObservations observations) {
    Stream<String> unresponsiveNodes =
        externallyPromoted(observations).filter(node -> !node.acceptsWrites()).stream()
            .map(node -> node.node().name() + " was promoted in its place and is not responding");
    List<String> descriptions =
        Stream.concat(
                otherWritableNodes(observations).stream()
                    .map(
                        writer -> writer.node().name() + " " + whyNotAdopted(observations, writer)),
                unresponsiveNodes)
            .toList();
    return descriptions.isEmpty()
        ? ""
        : descriptions.stream()
            .map(other -> "; " + other)
            .collect(Collectors.joining("", "", "; adopt the node whose data you want to keep"));
  }

  /** Explains why a writable node is not adopted, as a clause that follows its name. */
  public static String whyNotAdopted(ClusterObservations observations, NodeObservations writer) {
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null) {
      return "is one of several nodes that accept writes";
    }
    String name = primary.node().name();
    if (!hasSameSystemIdentifier(primary, writer)) {
      return "accepts writes and has a different system identifier than " + name;
    }
    if (primary.current().isEmpty() && holdsAllKnownWal(observations, primary, writer)) {
      return "accepts writes and holds all known WAL, but %s may still be running".formatted(name);
    }
    if (observations.fork(writer).isEmpty()
        && standbysHaveMoreWal(observations, timeline(primary), writer)) {
      return "accepts writes, but lacks WAL that another standby received from " + name;
    }
    String lastSeenNote =
        primary
            .lastKnown()
            .filter(state -> primary.current().isEmpty())
            .map(state -> ", last seen at " + state.position())
            .orElse("");
    return observations
        .fork(writer)
        .map(fork ->
            "accepts writes, and its history diverges from %s's on timeline %d at %s%s"
                .formatted(name, fork.timeline(), fork.at(), lastSeenNote))
        .orElseGet(() ->
            "accepts writes on timeline %d, but is not known to hold all of %s's history%s"
                .formatted(timeline(writer), name, lastSeenNote));
  }
}
