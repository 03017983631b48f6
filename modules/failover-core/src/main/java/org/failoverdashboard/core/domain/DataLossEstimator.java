package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the data that a promotion may lose, and checks it against the policy.
 *
 * <p>A commit is acknowledged once W of the N synchronous standbys have it. If the positions of R
 * of them are known and R + W &gt; N, every acknowledged commit is on one of those R. All standbys
 * on a timeline hold a prefix of the same WAL, so the most advanced one has them all. Only its
 * promotion is guaranteed to lose no synchronous commit.
 *
 * <p>The position of a standby with an unproven history serves only as an upper bound of what it
 * has confirmed.
 */
public final class DataLossEstimator {
  static final String LOSS_RULE = ManualFailoverRequest.LOSS_NOT_ALLOWED;
  static final String SPLIT_BRAIN_RULE = "silent-without-quorum";

  /**
   * The levels of {@code synchronous_commit} at which a commit waits until a standby has flushed it
   * (PostgreSQL manual, 19.5.1).
   */
  private static final Set<String> DURABLE_COMMIT_LEVELS = Set.of("on", "remote_apply");

  private static final String BEHIND_REASON = "a standby that cannot be promoted has more WAL";

  private DataLossEstimator() {}

  /**
   * Estimates the loss of promoting the candidate.
   *
   * @param positions the standbys' positions. One counts only if it is complete and the standby can
   *     confirm no more commits, which excludes standbys in maintenance: they are not detached
   */
  public static DataLoss of(
      PreFailoverTopology preFailoverTopology,
      Collection<StandbyPosition> positions,
      PromotionCandidate candidate) {
    SynchronousStandbys synchronous = SynchronousStandbys.of(preFailoverTopology);
    List<StandbyPosition> sameTimelinePositions =
        positions.stream()
            .filter(standbyPosition -> standbyPosition.timeline() == preFailoverTopology.timeline())
            .toList();
    List<StandbyPosition> syncPositions =
        sameTimelinePositions.stream()
            .filter(standbyPosition -> synchronous.isSynchronous(standbyPosition.node()))
            .toList();
    List<StandbyPosition> finalPositions =
        syncPositions.stream()
            .filter(standbyPosition ->
                standbyPosition.complete()
                    && !standbyPosition.hasDiverged()
                    && !standbyPosition.node().maintenance())
            .filter(standbyPosition -> !mayConfirmMore(preFailoverTopology, standbyPosition))
            .toList();
    Lsn highestLsn =
        highestPosition(
            sameTimelinePositions.stream().filter(it -> it.history().counts()).toList());
    int requiredCount = synchronous.needed();
    int possibleCount = synchronous.possible();
    String unknownQuorumReason = unknownQuorumReason(preFailoverTopology, synchronous);
    if (unknownQuorumReason != null) {
      return atRiskLoss(preFailoverTopology, candidate, highestLsn, unknownQuorumReason);
    }
    if (TimelineDivergence.hasRequestedTarget(preFailoverTopology)) {
      return atRiskLoss(
          preFailoverTopology,
          candidate,
          highestLsn,
          "commits that exist only on another timeline are discarded");
    }
    if (finalPositions.size() + requiredCount <= possibleCount) {
      Optional<DataLoss> bounded =
          boundedLoss(preFailoverTopology, synchronous, finalPositions, candidate, highestLsn);
      if (bounded.isPresent()) {
        return bounded.get();
      }
      String reason =
          "too few WAL positions are known (synchronous standbys: %d, positions known: %d, confirmations per commit: %d)%s"
              .formatted(
                  possibleCount,
                  finalPositions.size(),
                  requiredCount,
                  describeMissingStandbys(synchronous, syncPositions, finalPositions));
      return atRiskLoss(preFailoverTopology, candidate, highestLsn, reason);
    }
    if (candidate.position().compareTo(highestPosition(finalPositions)) < 0) {
      return atRiskLoss(preFailoverTopology, candidate, highestLsn, BEHIND_REASON);
    }
    List<String> exemptions = preFailoverTopology.waited().exempt();
    return new DataLoss.Unwaited(
        exemptions.isEmpty() ? 0 : missingBytes(preFailoverTopology, candidate, highestLsn),
        exemptions);
  }

  /**
   * Applies the lease gate's limit, which counts from the most advanced distant standby. Each
   * distant standby can renew the lease, so all of their positions must be final.
   */
  private static Optional<DataLoss> boundedLoss(
      PreFailoverTopology topology,
      SynchronousStandbys synchronous,
      List<StandbyPosition> finalPositions,
      PromotionCandidate candidate,
      Lsn highestLsn) {
    GatedList list = topology.waited().gatedList().orElse(null);
    if (list == null) {
      return Optional.empty();
    }
    List<StandbyPosition> distant =
        finalPositions.stream().filter(it -> synchronous.isDistant(list, it.node())).toList();
    // Two receivers with the local standby's name confirm commits without the gate.
    if (distant.size() < list.distant().stream().mapToInt(synchronous::receiverCount).sum()
        || (list.local() != null && synchronous.receiverCount(list.local()) > 1)) {
      return Optional.empty();
    }
    List<String> exemptions = topology.waited().exempt();
    if (!exemptions.isEmpty()) {
      String reason =
          "the loss limit does not cover "
              + String.join(", ", exemptions)
              + ", where synchronous commit is reduced or disabled";
      return Optional.of(atRiskLoss(topology, candidate, highestLsn, reason));
    }
    if (candidate.position().compareTo(highestPosition(distant)) < 0) {
      return Optional.of(atRiskLoss(topology, candidate, highestLsn, BEHIND_REASON));
    }
    long knownBytes = Math.min(missingBytes(topology, candidate, highestLsn), list.limitBytes());
    return Optional.of(new DataLoss.Bounded(knownBytes, list.limitBytes()));
  }

  /**
   * A cascading standby confirms nothing to the primary (PostgreSQL manual, 26.2.7). An unknown or
   * ambiguous upstream address is treated as the primary's.
   */
  private static boolean mayConfirmMore(
      PreFailoverTopology preFailoverTopology, StandbyPosition standbyPosition) {
    HostPort senderAddress = standbyPosition.receivesFrom();
    List<Node> senderNodes =
        preFailoverTopology.cluster().nodes().stream()
            .filter(node -> node.replicationAddress().equals(senderAddress))
            .toList();
    return senderAddress != null
        && (senderNodes.isEmpty()
            || senderNodes.stream()
                .anyMatch(node -> node.id().equals(preFailoverTopology.oldPrimary())));
  }

  private static Lsn highestPosition(Collection<StandbyPosition> positions) {
    return positions.stream()
        .map(StandbyPosition::position)
        .max(Comparator.naturalOrder())
        .orElse(Lsn.ZERO);
  }

  /** Lists the synchronous standbys whose positions do not count, with reasons. */
  private static String describeMissingStandbys(
      SynchronousStandbys synchronous,
      List<StandbyPosition> syncPositions,
      List<StandbyPosition> finalPositions) {
    String missingText =
        syncPositions.stream()
            .filter(standbyPosition -> !finalPositions.contains(standbyPosition))
            .map(standbyPosition ->
                "; "
                    + standbyPosition.node().name()
                    + " "
                    + unusablePositionReason(standbyPosition))
            .collect(Collectors.joining());
    return synchronous.unknown().isEmpty()
        ? missingText
        : missingText
            + "; no standby has the application_name "
            + String.join(" or ", synchronous.unknown());
  }

  private static String unusablePositionReason(StandbyPosition standbyPosition) {
    if (standbyPosition.hasDiverged()) {
      return CandidateSelector.unprovenHistoryReason(standbyPosition);
    }
    return standbyPosition.node().maintenance()
        ? "is in maintenance"
        : CandidateSelector.incompletePositionReason(standbyPosition);
  }

  /**
   * Returns the rule that refuses this loss; empty if there is no loss, or the policy or an
   * override accepts it.
   *
   * <p>A byte limit is not enough for a primary that may still be running. Without a synchronous
   * quorum to block it, it can acknowledge any number of further commits.
   */
  public static Optional<FailoverRefusal> refused(
      DataLoss loss, PreFailoverTopology preFailoverTopology, Policy policy) {
    if (!isAllowed(loss, policy) && !preFailoverTopology.isOverridden(LOSS_RULE)) {
      return Optional.of(new FailoverRefusal(LOSS_RULE, whyNotAllowed(loss, policy)));
    }
    boolean requiresOperator =
        preFailoverTopology.mayLive() && policy.onSilenceWithoutQuorum() == FailureResponse.ALERT;
    return requiresOperator && !preFailoverTopology.isOverridden(SPLIT_BRAIN_RULE)
        ? loss.splitBrainRisk()
            .map(reason ->
                new FailoverRefusal(
                    SPLIT_BRAIN_RULE, splitBrainMessage(preFailoverTopology, reason)))
        : Optional.empty();
  }

  /** Whether the followers include enough synchronous standbys for the primary's commits. */
  public static boolean hasCommitQuorum(
      PreFailoverTopology preFailoverTopology, Node primary, Collection<Node> followers) {
    if (ManagedStandbyNames.isManaged(preFailoverTopology.waited().standbyNames())) {
      // Each node has its own list, so the former primary's does not apply.
      List<String> eligibleNames = preFailoverTopology.cluster().eligibleStandbys(primary);
      return followers.stream().map(Node::name).anyMatch(eligibleNames::contains);
    }
    SynchronousStandbys synchronous = SynchronousStandbys.of(preFailoverTopology);
    return synchronous.countSynchronous(primary.id(), followers) >= synchronous.needed();
  }

  /** Whether the policy accepts this loss without an override. */
  static boolean isAllowed(DataLoss loss, Policy policy) {
    return switch (loss) {
      case DataLoss.None _ -> true;
      case DataLoss.Unwaited _ when subscriptions(loss).isEmpty() -> true;
      case DataLoss.Bounded bounded -> bounded.limitBytes() <= policy.maxLossBytes();
      case DataLoss.Unwaited _, DataLoss.AtRisk _ ->
          policy.estimatedLossLimit() > 0 && loss.bytes() <= policy.estimatedLossLimit();
    };
  }

  /** Unlike a role, a subscription commits asynchronously without anyone having chosen that. */
  private static List<String> subscriptions(DataLoss loss) {
    return loss.exempt().stream().filter(owner -> owner.startsWith("SUBSCRIPTION ")).toList();
  }

  private static String splitBrainMessage(PreFailoverTopology preFailoverTopology, String reason) {
    return "%s may still be serving clients, and detaching its standbys would not block their commits: %s; stop PostgreSQL on its host, or fail over manually and accept the risk of split brain"
        .formatted(preFailoverTopology.oldPrimaryName(), reason);
  }

  /** Returns why it is unknown which standbys have a commit; null if it is known. */
  private static @Nullable String unknownQuorumReason(
      PreFailoverTopology preFailoverTopology, SynchronousStandbys synchronous) {
    String level = preFailoverTopology.waited().level();
    if (level.isEmpty()) {
      return "the primary was never reached, so its synchronous replication settings are unknown";
    }
    if (preFailoverTopology.waited().standbyNames().isBlank()) {
      return "replication is asynchronous";
    }
    if (level.equals(SynchronousCommitConfig.POSSIBLY_OUTDATED)) {
      return "without the control database, it is unknown which standbys confirmed the last commits";
    }
    if (level.equals(SynchronousCommitConfig.RECENTLY_CHANGED)) {
      return "the synchronous replication settings took effect only recently, and too few"
          + " standbys are known to have the earlier commits";
    }
    if (level.equals(ServerSettingsSql.UNREADABLE_VALUE)) {
      return "the server's synchronous_commit is unknown, because the monitoring role"
          + " overrides it and cannot read the server's value; RESET it for the role, or run"
          + " docs/roles.sql";
    }
    if (!DURABLE_COMMIT_LEVELS.contains(level)) {
      return "commits do not wait for a standby to flush them: synchronous_commit is " + level;
    }
    return synchronous.anyReceiver()
        ? "synchronous_standby_names matches any receiver (*), including those outside"
            + " the inventory; list the standbys by name"
        : null;
  }

  /** Describes the loss and the policy's limit. */
  public static String whyNotAllowed(DataLoss loss, Policy policy) {
    String limit =
        "; the policy's data loss limit is "
            + UnitFormat.bytes(policy.maxLossBytes())
            + (policy.enforcesLossLimit() && !(loss instanceof DataLoss.Bounded)
                ? ", and this loss may exceed it"
                : "");
    if (subscriptions(loss).isEmpty()) {
      return loss.describe() + limit;
    }
    return subscriptions(loss).stream()
        .map(subscription -> "ALTER " + subscription + " SET (synchronous_commit = on)")
        .collect(
            Collectors.joining(
                "; ",
                "a subscription confirms rows before a standby has them, and its publisher does not send them again"
                    + limit
                    + "; while the primary is up, run in the subscription's database: ",
                ""));
  }

  private static DataLoss atRiskLoss(
      PreFailoverTopology preFailoverTopology,
      PromotionCandidate candidate,
      Lsn highestLsn,
      String reason) {
    return new DataLoss.AtRisk(missingBytes(preFailoverTopology, candidate, highestLsn), reason);
  }

  /**
   * @param highestLsn the highest position of any standby; the primary wrote at least that much
   */
  private static long missingBytes(
      PreFailoverTopology preFailoverTopology, PromotionCandidate candidate, Lsn highestLsn) {
    return preFailoverTopology.position().max(highestLsn).bytesAheadOf(candidate.position());
  }
}
