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

/** Who may be promoted, and in which order. */
public final class Candidates {
  private Candidates() {}

  /**
   * Every standby: first those that may be promoted, the best first, then the barred ones. Best is
   * the one with most WAL, then one that nothing keeps in recovery, then a synchronous one, then
   * whom the owner would rather have: {@link #preference}.
   *
   * @param readings what is known of where the standbys stand; a standby without one is barred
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
   * Who is promoted, from positions read after every reachable receiver was cut.
   *
   * @param electorate the cluster as it stood when the primary was last seen
   * @param readings of the standbys that were cut
   * @param gone nodes that cannot be promoted any more, though where they stood was read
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

  /** Why none of them may be promoted, a sentence. */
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
      return "does not answer as a standby of this cluster";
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
    return named(electorate, node) ? null : "is not the one that was ordered";
  }

  /**
   * A closed region keeps the primary that has not left it yet, and takes whom somebody names:
   * there may be no other left.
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

  /** Of a failover: a switchover takes nobody there, whoever is named. */
  static String closed(Node node) {
    return "stands in " + node.region() + ", which is closed: name it, or bring the region home";
  }

  /** What is missing where one was not read as a whole. */
  static String whyNotWhole(Reading reading) {
    String heldUp = reading.heldUpBy() == null ? "" : ", and " + reading.heldUpBy();
    if (reading.receivesFrom() != null) {
      return "still receives WAL from " + reading.receivesFrom() + heldUp;
    }
    return switch (reading.extent()) {
      case WHOLE -> "was read";
      case REPLAYING -> "still replays its own WAL, at %s%s".formatted(reading.position(), heldUp);
      case LESS_THAN_BEFORE ->
          "holds WAL up to %s, and once held more".formatted(reading.position());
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
   * Why the first of them goes before the next one, a sentence; null where there are no two that
   * may be promoted.
   *
   * @param candidates as {@link #of} orders them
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
        ? same + ", and nothing says which is preferred: set region_order, or priorities."
        : same + ", and has the higher priority.";
  }

  /** To have it fetch what it lacks first would keep clients from writing for longer. */
  private static String wayHome(Candidate first, Candidate preferred, Policy policy) {
    if (regionRank(policy, preferred.node()) >= regionRank(policy, first.node())) {
      return "";
    }
    return DailyHours.of(policy.home())
        .map(hours -> "; it goes there between %s and %s UTC".formatted(hours.from(), hours.to()))
        .orElse("; set home to hours of the day to have it go there");
  }

  private static int regionRank(Policy policy, Node node) {
    int rank = policy.regionOrder().indexOf(node.region());
    return rank < 0 ? Integer.MAX_VALUE : rank;
  }

  /** Who becomes the primary, decided on positions that can no longer change. */
  public sealed interface Choice {
    /** Promote this standby. */
    record Promote(Node node, Loss loss) implements Choice {}

    /**
     * Promote nobody.
     *
     * @param rule which rule forbids it: {@code no-candidate} or {@code loss-not-allowed}
     */
    record Refuse(String rule, String reason, List<Candidate> candidates) implements Choice {
      public Refuse {
        candidates = List.copyOf(candidates);
      }
    }
  }
}
