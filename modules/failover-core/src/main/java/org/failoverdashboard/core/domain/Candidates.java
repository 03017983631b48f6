package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.regions.api.inventory.HandsOff;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.DailyHours;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.text.Amounts;
import org.jspecify.annotations.Nullable;

/** Ranks the standbys for promotion and selects the best eligible one. */
public final class Candidates {
  private Candidates() {}

  /**
   * Returns all standbys, eligible ones first. They are ranked by WAL position, absence of recovery
   * delays, synchronous status and {@link #preference}.
   *
   * @param readings the known positions; a standby without one is ineligible
   */
  public static List<Candidate> of(Electorate electorate, Collection<Reading> readings) {
    Map<NodeId, Reading> byNode =
        readings.stream().collect(Collectors.toMap(read -> read.node().id(), Function.identity()));
    SynchronousStandbys synchronous = SynchronousStandbys.of(electorate);
    return electorate.standbys().stream()
        .map(node -> candidate(electorate, synchronous, node, byNode.get(node.id())))
        .sorted(order(electorate.cluster().policy()))
        .toList();
  }

  /**
   * Selects the standby to promote from the final positions.
   *
   * @param electorate the cluster when the primary was last seen
   * @param readings the positions of the detached standbys
   * @param gone nodes that were read but can no longer be promoted
   */
  public static Choice choose(
      Electorate electorate, Collection<Reading> readings, Set<NodeId> gone) {
    List<Candidate> candidates =
        of(electorate, readings).stream()
            .filter(candidate -> !gone.contains(candidate.node().id()))
            .toList();
    Candidate best = candidates.stream().filter(Candidate::eligible).findFirst().orElse(null);
    if (best == null) {
      return new Choice.Refuse("no-candidate", whyNone(candidates), candidates);
    }
    Loss loss = Losses.of(electorate, readings, best);
    return CompetingHistories.competing(electorate, readings)
        .or(() -> Losses.refused(loss, electorate, electorate.cluster().policy()))
        .<Choice>map(refusal -> new Choice.Refuse(refusal.rule(), refusal.reason(), candidates))
        .orElseGet(() -> new Choice.Promote(best.node(), loss));
  }

  /** Explains why no standby is eligible. */
  public static String whyNone(List<Candidate> candidates) {
    if (candidates.isEmpty()) {
      return "the cluster has no standby";
    }
    return candidates.stream()
        .map(candidate -> candidate.node().name() + " " + candidate.blockedBy())
        .collect(Collectors.joining("; "));
  }

  private static Candidate candidate(
      Electorate electorate,
      SynchronousStandbys synchronous,
      Node node,
      @Nullable Reading reading) {
    return new Candidate(
        node,
        reading == null ? Lsn.ZERO : reading.position(),
        reading == null ? 0 : reading.timeline(),
        synchronous.counts(node),
        barredBy(electorate, node, reading),
        reading == null ? null : reading.heldUpBy());
  }

  private static @Nullable String barredBy(
      Electorate electorate, Node node, @Nullable Reading reading) {
    if (node.maintenance()) {
      return "is in maintenance" + HandsOff.told(node.maintainedBy());
    }
    if (node.promotion() == Promotion.NEVER) {
      return "is marked never to be promoted";
    }
    if (node.promotion() == Promotion.CLOSED && !isWanted(electorate, node)) {
      return closed(node);
    }
    if (reading == null) {
      return "is not available as a standby of this cluster";
    }
    if (reading.replayPaused()) {
      return "has its replay paused";
    }
    if (reading.extent() == Reading.Extent.REPLAYING || reading.receivesFrom() != null) {
      return whyNotWhole(reading);
    }
    if (reading.timeline() != electorate.timeline() && !CompetingHistories.chosen(electorate)) {
      return "is on timeline %d, the primary was on %d"
          .formatted(reading.timeline(), electorate.timeline());
    }
    return named(electorate, node) ? null : "is not the requested target";
  }

  /**
   * A node in a closed region is eligible if the primary is still in that region, or if it is the
   * requested target.
   */
  private static boolean isWanted(Electorate electorate, Node node) {
    Order order = electorate.order();
    boolean ordered = order != null && node.id().equals(order.target());
    return ordered
        || electorate
            .cluster()
            .node(electorate.oldPrimary())
            .filter(old -> old.region().equals(node.region()))
            .isPresent();
  }

  /** Applies to failovers only. A switchover never targets a closed region. */
  static String closed(Node node) {
    return "is in "
        + node.region()
        + ", which is closed: select it as the target, or fail back to the region";
  }

  /** Explains why a standby's position is not final or complete. */
  static String whyNotWhole(Reading reading) {
    String heldUp = reading.heldUpBy() == null ? "" : ", and " + reading.heldUpBy();
    if (reading.receivesFrom() != null) {
      return "still receives WAL from " + reading.receivesFrom() + heldUp;
    }
    return switch (reading.extent()) {
      case WHOLE -> "was read";
      case REPLAYING ->
          "is still replaying its local WAL, at %s%s".formatted(reading.position(), heldUp);
      case LESS_THAN_BEFORE ->
          "holds WAL up to %s, but previously held more".formatted(reading.position());
    };
  }

  private static boolean named(Electorate electorate, Node node) {
    Order order = electorate.order();
    return order == null || order.target() == null || order.target().equals(node.id());
  }

  private static Comparator<Candidate> order(Policy policy) {
    return Comparator.comparing(Candidate::eligible)
        .thenComparing(Candidate::position)
        .thenComparing(candidate -> candidate.heldUpBy() == null)
        .thenComparing(Candidate::synchronous)
        .reversed()
        .thenComparing(preference(policy))
        .thenComparing(candidate -> candidate.node().name());
  }

  /** Outside of closed regions first, then by the policy's regions, then by priority. */
  private static Comparator<Candidate> preference(Policy policy) {
    return Comparator.comparing(Candidates::isClosed)
        .thenComparingInt(candidate -> regionRank(policy, candidate.node()))
        .thenComparingInt(candidate -> -candidate.node().priority());
  }

  private static boolean isClosed(Candidate candidate) {
    return candidate.node().promotion() == Promotion.CLOSED;
  }

  /**
   * Explains why the first candidate ranks above the second; null if fewer than two are eligible.
   *
   * @param candidates as sorted by {@link #of}
   */
  public static @Nullable String whyFirst(List<Candidate> candidates, Policy policy) {
    List<Candidate> able = candidates.stream().filter(Candidate::eligible).limit(2).toList();
    if (able.size() < 2) {
      return null;
    }
    Candidate first = able.getFirst();
    Candidate next = able.getLast();
    String other = next.node().name();
    long ahead = first.position().bytesAheadOf(next.position());
    if (ahead > 0) {
      return "It holds %s more than %s%s."
          .formatted(
              Amounts.bytes(ahead),
              other,
              preference(policy).compare(next, first) < 0
                  ? ", which is preferred" + wayHome(first, next, policy)
                  : "");
    }
    if (next.heldUpBy() != null && first.heldUpBy() == null) {
      return "%s would be kept in recovery: %s.".formatted(other, next.heldUpBy());
    }
    if (first.synchronous() != next.synchronous()) {
      return "It is synchronous, and %s is not.".formatted(other);
    }
    String same = "It holds as much as " + other;
    if (isClosed(next) && !isClosed(first)) {
      return same + ", and " + next.node().region() + " is closed.";
    }
    if (regionRank(policy, first.node()) != regionRank(policy, next.node())) {
      return same + ", and the policy prefers " + first.node().region() + ".";
    }
    return first.node().priority() == next.node().priority()
        ? same + ", and no preference is configured: set region_order or node priorities."
        : same + ", and has the higher priority.";
  }

  /**
   * Describes the later failback. Letting the preferred standby catch up first would extend the
   * outage.
   */
  private static String wayHome(Candidate first, Candidate preferred, Policy policy) {
    if (regionRank(policy, preferred.node()) >= regionRank(policy, first.node())) {
      return "";
    }
    return DailyHours.of(policy.home())
        .map(hours ->
            "; failback is scheduled between %s and %s UTC".formatted(hours.from(), hours.to()))
        .orElse("; set the policy field home to a daily time window to fail back automatically");
  }

  private static int regionRank(Policy policy, Node node) {
    int rank = policy.regionOrder().indexOf(node.region());
    return rank < 0 ? Integer.MAX_VALUE : rank;
  }

  /** The result of the selection, based on final WAL positions. */
  public sealed interface Choice {
    /** Promote this standby. */
    record Promote(Node node, Loss loss) implements Choice {}

    /**
     * No standby may be promoted.
     *
     * @param rule the ID of the rule that forbids it
     */
    record Refuse(String rule, String reason, List<Candidate> candidates) implements Choice {
      public Refuse {
        candidates = List.copyOf(candidates);
      }
    }
  }
}
