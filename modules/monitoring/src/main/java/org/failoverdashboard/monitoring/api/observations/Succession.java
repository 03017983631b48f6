package org.failoverdashboard.monitoring.api.observations;

import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * Who has taken the published primary's place, by what the servers themselves say; pure functions.
 *
 * <p>A later timeline alone says nothing: a server restored from a backup opens one too (PostgreSQL
 * manual, 26.3.6 "Timelines"). So a node that takes writes is followed only where its history goes
 * on from all that was last seen of the published primary, or where the cluster follows it already.
 */
public final class Succession {
  /**
   * A primary may be seen in the middle of a record, since its WAL is written by whole pages
   * (xlog.c, {@code XLogBackgroundFlush}); the next timeline begins after the last whole record
   * (xlogrecovery.c, {@code FinishWalRecovery}).
   */
  private static final int PAGE_OF_WAL = 8_192;

  /** How a server answers that serves others, and not us. */
  private static final Set<FailureKind> SERVING =
      EnumSet.of(
          FailureKind.AUTHENTICATION,
          FailureKind.NO_PASSWORD,
          FailureKind.UNTRUSTED,
          FailureKind.TOO_MANY_CONNECTIONS,
          FailureKind.ERROR);

  private Succession() {}

  /**
   * The node that takes writes in the published primary's place; empty when there is none.
   *
   * @param diagnosis of the published primary
   * @param nowNanos the monotonic clock of the observer whose observations these are
   */
  public static Optional<NodeObservations> of(
      ClusterObservations seen, Diagnosis.Kind diagnosis, long nowNanos) {
    NodeObservations primary = seen.primary().orElse(null);
    if (primary == null) {
      return Optional.empty();
    }
    Optional<NodeObservations> before = seenBefore(seen, nowNanos);
    if (before.isPresent()) {
      return before;
    }
    List<NodeObservations> successors =
        strays(seen).stream()
            .filter(writer -> isCopy(primary, writer))
            .filter(writer -> succeeds(seen, primary, writer, diagnosis, nowNanos))
            .toList();
    return successors.size() == 1 ? Optional.of(successors.getFirst()) : Optional.empty();
  }

  /** These observations with the primary's successor, if there is one, kept in mind. */
  public static ClusterObservations kept(
      ClusterObservations seen, Diagnosis.Kind diagnosis, long nowNanos) {
    return seen.succeeded(of(seen, diagnosis, nowNanos).map(node -> node.node().id()).orElse(null));
  }

  /**
   * Whoever was promoted before the published primary was started, and takes writes beside it. With
   * two nodes, and nobody who saw it, the servers do not tell whether somebody put it in the place
   * of a lost primary that has returned since, or restored a copy while that one was restarted. A
   * standby that returned with it says as little.
   */
  public static Optional<NodeObservations> claimant(ClusterObservations seen) {
    NodeObservations primary = seen.primary().filter(NodeObservations::takesWrites).orElse(null);
    if (primary == null || seen.successor() != null) {
      return Optional.empty();
    }
    List<NodeObservations> followers =
        seen.others().stream().filter(node -> follows(seen, node, primary)).toList();
    return strays(seen).stream()
        .filter(writer -> isCopy(primary, writer) && !isApart(primary, writer))
        .filter(writer -> startedAfterPromotionOf(primary, writer))
        .filter(writer -> followers.stream().allMatch(it -> startedAfterPromotionOf(it, writer)))
        .findFirst();
  }

  /** Those that take writes without being the published primary. */
  public static List<NodeObservations> strays(ClusterObservations seen) {
    return seen.others().stream().filter(NodeObservations::takesWrites).toList();
  }

  /**
   * A standby that somebody promoted while the published primary took no writes, whether or not it
   * holds everything. To give that one its writers back would make two that take writes, also where
   * the other is silent now and may return.
   */
  public static Optional<NodeObservations> usurper(ClusterObservations seen) {
    return usurpers(seen).findFirst();
  }

  /** All of these. */
  public static Stream<NodeObservations> usurpers(ClusterObservations seen) {
    NodeObservations primary = seen.primary().filter(it -> !it.takesWrites()).orElse(null);
    if (primary == null || primary.lastKnown().isEmpty()) {
      return Stream.empty();
    }
    int left = primary.lastKnown().get().timeline();
    boolean answers = primary.current().isPresent();
    return seen.others().stream()
        .filter(writer ->
            writer.takesWrites()
                ? roseWithoutPrimary(seen, writer) || wasStandby(writer) || tookOver(writer)
                : answers && wrote(writer) && tookOver(writer))
        .filter(writer -> isCopy(primary, writer) && timeline(writer) > left);
  }

  /** Whether the last thing that it ever told was that it takes writes. */
  private static boolean wrote(NodeObservations node) {
    return node.lastKnown().filter(state -> !state.inRecovery() && !state.readOnly()).isPresent();
  }

  /** A server that was restored from a backup was started for it. */
  private static boolean wasStandby(NodeObservations writer) {
    return writer.rise() != null && writer.rise().standby() != null;
  }

  /** Whether it was promoted, and the published primary took no writes since. */
  private static boolean tookOver(NodeObservations writer) {
    return writer.rise() != null && writer.rise().wasStandby() && !writer.rise().beside();
  }

  /**
   * Whoever took the place keeps it when the old primary returns, until that is recorded; also
   * while it is restarted, where that one would go on without its rows.
   */
  private static Optional<NodeObservations> seenBefore(ClusterObservations seen, long nowNanos) {
    return Optional.ofNullable(seen.successor())
        .filter(successor -> !successor.equals(seen.cluster().primary()))
        .flatMap(seen::node)
        .filter(Succession::wrote)
        .filter(node ->
            nowNanos - node.unusableSince().orElse(nowNanos) < seen.staleAfter().toNanos()
                || (seen.primary()
                        .filter(old -> old.takesWrites() && timeline(old) < timeline(node))
                        .isPresent()
                    && strays(seen).stream().noneMatch(it -> timeline(it) > timeline(node))));
  }

  private static boolean succeeds(
      ClusterObservations seen,
      NodeObservations primary,
      NodeObservations writer,
      Diagnosis.Kind diagnosis,
      long nowNanos) {
    if (primary.takesWrites() && diagnosis != Diagnosis.Kind.PRIMARY_DEAD) {
      return !isApart(primary, writer)
          && othersFollow(seen, writer)
          && startedAfterPromotionOf(primary, writer);
    }
    boolean standby = primary.current().filter(ServerState::inRecovery).isPresent();
    if (standby && follows(seen, primary, writer)) {
      return true;
    }
    if (isApart(primary, writer)) {
      return false;
    }
    boolean givenUp =
        diagnosis == Diagnosis.Kind.PRIMARY_DEAD || diagnosis == Diagnosis.Kind.NO_PRIMARY;
    boolean followed = othersFollow(seen, writer) || isLedElsewhere(seen, writer);
    return givenUp
        ? followed || holdsAll(seen, primary, writer)
        : lostForLong(seen, primary, nowNanos)
            && (followed
                || (diagnosis == Diagnosis.Kind.PRIMARY_SUSPECTED
                    && replacesWithoutWitness(seen, primary, writer)));
  }

  /**
   * Whether a manual promotion replaces a primary whose failure no standby can confirm, as behind a
   * cascade or with two nodes. The node must hold all known WAL. Unless the primary's processes
   * ended, the node must also have lost its WAL stream before the promotion: otherwise only this
   * instance may have lost the primary.
   */
  private static boolean replacesWithoutWitness(
      ClusterObservations seen, NodeObservations primary, NodeObservations writer) {
    ServerState asStandby = writer.rise() == null ? null : writer.rise().standby();
    boolean lostStream =
        asStandby != null && (asStandby.receiver() == null || !asStandby.receiver().streaming());
    boolean ended =
        primary
            .failure()
            .filter(failed -> failed.kind().meaning() == FailureKind.Meaning.DEAD_AT_ONCE)
            .isPresent();
    return (ended || lostStream)
        && seen.others().stream().noneMatch(node -> follows(seen, node, primary))
        && holdsAllKnownWal(seen, primary, writer);
  }

  private static boolean holdsAllKnownWal(
      ClusterObservations seen, NodeObservations primary, NodeObservations writer) {
    return roseWithoutPrimary(seen, writer)
        && holdsAll(seen, primary, writer)
        && !standbysHoldMore(seen, timeline(primary), writer);
  }

  /** Whoever decides about the cluster has given up what the writer may lack. */
  private static boolean isLedElsewhere(ClusterObservations seen, NodeObservations writer) {
    return seen.ledElsewhere()
        && roseWithoutPrimary(seen, writer)
        && usurpers(seen).anyMatch(writer::equals);
  }

  /**
   * Whoever follows such a copy does so for the same purpose. Where nobody may read when it was
   * promoted, that the published primary took writes beside it has to be enough: an old primary
   * that comes back is on an earlier timeline.
   */
  private static boolean isApart(NodeObservations primary, NodeObservations writer) {
    NodeObservations.Rise rise = writer.rise();
    return rise != null
        && (rise.apart()
            || (rise.beside()
                && writer.promotedAt().isEmpty()
                && timeline(writer) > timeline(primary)));
  }

  /**
   * Whether a node came back after the writer was promoted. Where the published primary did, the
   * records are older than both, as where the control database lost its last second.
   */
  private static boolean startedAfterPromotionOf(NodeObservations node, NodeObservations writer) {
    Instant promoted = timeline(writer) > timeline(node) ? writer.promotedAt().orElse(null) : null;
    Observation looked = node.latest();
    return promoted != null
        && looked != null
        && node.current()
            .filter(state -> looked.here(state.startedAt()).isAfter(promoted))
            .isPresent();
  }

  /** Without witnesses nobody calls it dead, as where this program was started after its death. */
  private static boolean lostForLong(
      ClusterObservations seen, NodeObservations primary, long nowNanos) {
    long silent = nowNanos - primary.unusableSince().orElse(nowNanos);
    return silent >= seen.cluster().policy().silenceLimit().toNanos()
        && primary.failure().filter(failed -> mayBeDead(failed.kind().meaning())).isPresent();
  }

  private static boolean mayBeDead(FailureKind.Meaning meaning) {
    return meaning == FailureKind.Meaning.DEAD_AT_ONCE
        || meaning == FailureKind.Meaning.DEAD_AFTER_SILENCE;
  }

  /**
   * Whether all that was last seen of the primary is in the writer's history: where the same
   * postmaster had received as much before it left recovery, or where its timelines say so. For one
   * that took writes beside the living primary they say too little: a restored copy does that.
   */
  private static boolean holdsAll(
      ClusterObservations seen, NodeObservations primary, NodeObservations writer) {
    ServerState last = primary.lastKnown().orElse(null);
    if (last == null || timeline(writer) <= last.timeline()) {
      return false;
    }
    Optional<Lineage.Fork> fork = seen.fork(writer);
    if (receivedAll(writer, last)) {
      return fork.isEmpty()
          || (fork.get().timeline() == last.timeline()
              && last.position().bytesAheadOf(fork.get().at()) < PAGE_OF_WAL);
    }
    // Two promotions may give one number to two timelines: which one the primary's was, only its
    // own history tells.
    boolean known = primary.lineage().isPresent() || last.timeline() == 1;
    return known
        && writer.lineage().isPresent()
        && fork.isEmpty()
        && !wroteBeside(primary, writer)
        && !standbysHoldMore(seen, last.timeline(), writer);
  }

  /**
   * A primary may have gone on after it was seen last, as where it only refused this program's
   * password: its standbys know, as far as they have replayed.
   */
  private static boolean standbysHoldMore(
      ClusterObservations seen, int timeline, NodeObservations writer) {
    Lsn left =
        writer.lineage().stream()
            .flatMap(way -> way.history().ended().stream())
            .filter(ended -> ended.timeline() == timeline)
            .map(TimelineHistory.Ended::at)
            .findFirst()
            .or(() ->
                Optional.ofNullable(writer.rise())
                    .map(NodeObservations.Rise::standby)
                    .map(ServerState::position))
            .orElse(null);
    return left != null
        && seen.others().stream()
            .filter(other -> other != writer)
            .flatMap(other -> other.lastKnown().stream())
            .filter(state -> state.inRecovery() && state.timeline() == timeline)
            .anyMatch(state -> state.replayed().compareTo(left) > 0);
  }

  private static boolean receivedAll(NodeObservations writer, ServerState last) {
    ServerState standby = writer.rise() == null ? null : writer.rise().standby();
    return standby != null
        && standby.timeline() == last.timeline()
        && standby.position().compareTo(last.position()) >= 0;
  }

  /** The looks at both may have ended in another order than they began. */
  private static boolean wroteBeside(NodeObservations primary, NodeObservations writer) {
    NodeObservations.Rise rise = writer.rise();
    Observation last = primary.lastAnswer();
    return rise != null
        && (rise.beside()
            || (wrote(primary) && last != null && last.atNanos() - rise.sinceNanos() >= 0));
  }

  /**
   * Whether a node began to take writes when the published primary was lost already: then somebody
   * promoted it, and a copy that was restored for another purpose is none of these.
   */
  public static boolean roseWithoutPrimary(ClusterObservations seen, NodeObservations writer) {
    return seen.primary()
        .filter(primary -> primary.lastAnswer() != null)
        .filter(primary -> !wroteBeside(primary, writer))
        .isPresent();
  }

  /** Whether every other standby that answers, and there is one, streams from that writer. */
  private static boolean othersFollow(ClusterObservations seen, NodeObservations writer) {
    List<NodeObservations> standbys =
        seen.others().stream()
            .filter(node -> node.current().filter(ServerState::inRecovery).isPresent())
            .toList();
    return !standbys.isEmpty() && standbys.stream().allMatch(node -> follows(seen, node, writer));
  }

  /** Whether a standby streams from that writer, directly or through other standbys. */
  private static boolean follows(
      ClusterObservations seen, NodeObservations standby, NodeObservations writer) {
    NodeObservations at = standby;
    for (int hops = 0; hops < seen.nodes().size(); hops++) {
      ServerState.Receiver receiver =
          at.current()
              .map(ServerState::receiver)
              .filter(ServerState.Receiver::streaming)
              .orElse(null);
      if (receiver == null) {
        return false;
      }
      NodeObservations from = sender(seen, receiver.from()).orElse(null);
      if (from == null) {
        // It may call its upstream by an address that the inventory does not know.
        return seen.sends(writer, at);
      }
      if (from == writer) {
        return true;
      }
      at = from;
    }
    return false;
  }

  private static Optional<NodeObservations> sender(
      ClusterObservations seen, @Nullable HostPort address) {
    return seen.nodes().stream()
        .filter(node ->
            node.node().replicationAddress().equals(address)
                || node.node().address().equals(address))
        .findFirst();
  }

  /**
   * Whether a node that took writes before the published primary did is up again, and shows nobody
   * whether it takes them still: full, or with another password than ours.
   */
  public static boolean mayTakeWrites(ClusterObservations seen, NodeObservations node) {
    boolean wasPrimary =
        node.lastAnswer() == null ? seen.replaced().contains(node.node().id()) : wrote(node);
    return wasPrimary
        && letsUsNotIn(node)
        && !node.node().maintenance()
        && !node.node().id().equals(seen.cluster().primary())
        && seen.primary().filter(primary -> seen.sends(primary, node)).isEmpty()
        && !isOneOfItsReceivers(seen, node);
  }

  /**
   * Whether the primary has more receivers of its name than the other standbys account for: it was
   * copied anew, and its pg_hba.conf does not let us in yet. One that is full takes our place.
   */
  private static boolean isOneOfItsReceivers(ClusterObservations seen, NodeObservations node) {
    long others =
        seen.others().stream()
            .filter(other -> other != node)
            .filter(other -> other.receiverName().equalsIgnoreCase(node.receiverName()))
            .count();
    return node.failure().filter(failed -> failed.kind() == FailureKind.AUTHENTICATION).isPresent()
        && seen.sendersTo(node).size() > others;
  }

  /** Whether it is up, and may serve everybody but this program. */
  public static boolean letsUsNotIn(NodeObservations node) {
    return node.failure().filter(failed -> SERVING.contains(failed.kind())).isPresent();
  }

  private static boolean isCopy(NodeObservations primary, NodeObservations writer) {
    Optional<String> database = primary.lastKnown().map(ServerState::systemIdentifier);
    return database.isEmpty()
        || database.equals(writer.lastKnown().map(ServerState::systemIdentifier));
  }

  private static int timeline(NodeObservations node) {
    return node.lastKnown().map(ServerState::timeline).orElse(0);
  }

  /**
   * Of each node that takes writes beside the published primary, or did when it was last seen, why
   * it is not followed, and what settles it; to come after another sentence, and empty where there
   * is none.
   */
  public static String whyNobody(ClusterObservations seen) {
    Stream<String> silent =
        usurper(seen).filter(node -> !node.takesWrites()).stream()
            .map(node -> node.node().name() + " was promoted in its place, and does not answer");
    List<String> others =
        Stream.concat(
                strays(seen).stream()
                    .map(stray -> stray.node().name() + " " + whyNotFollowed(seen, stray)),
                silent)
            .toList();
    return others.isEmpty()
        ? ""
        : others.stream()
            .map(other -> "; " + other)
            .collect(
                Collectors.joining(
                    "", "", "; an order to adopt names the primary whose rows count"));
  }

  /**
   * Why a node that takes writes is not followed, to come after its name: where its history parts
   * from the published primary's, as far as that is known.
   */
  public static String whyNotFollowed(ClusterObservations seen, NodeObservations writer) {
    NodeObservations primary = seen.primary().orElse(null);
    if (primary == null) {
      return "takes writes beside others";
    }
    String name = primary.node().name();
    if (!isCopy(primary, writer)) {
      return "takes writes and holds another database than " + name;
    }
    if (primary.current().isEmpty() && holdsAllKnownWal(seen, primary, writer)) {
      return "accepts writes and holds all known WAL, but %s may still be running".formatted(name);
    }
    if (seen.fork(writer).isEmpty() && standbysHoldMore(seen, timeline(primary), writer)) {
      return "accepts writes, but lacks WAL that another standby received from " + name;
    }
    String last =
        primary
            .lastKnown()
            .filter(state -> primary.current().isEmpty())
            .map(state -> ", last seen at " + state.position())
            .orElse("");
    return seen.fork(writer)
        .map(fork ->
            "takes writes, and its history parts from %s's on timeline %d at %s%s"
                .formatted(name, fork.timeline(), fork.at(), last))
        .orElseGet(() ->
            "takes writes on timeline %d, and nothing shows that it holds all of %s's history%s"
                .formatted(timeline(writer), name, last));
  }
}
