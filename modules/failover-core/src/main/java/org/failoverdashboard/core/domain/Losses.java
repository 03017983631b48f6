package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.CommitWait;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.Response;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.failoverdashboard.regions.api.text.Amounts;
import org.jspecify.annotations.Nullable;

/**
 * What a promotion may lose.
 *
 * <p>A commit is acknowledged once W of the N synchronous standbys hold it. When R of them were
 * read and R + W &gt; N, at least one of those read holds every acknowledged commit; and since all
 * of one timeline hold a prefix of the same WAL, so does the one that holds most. Only then, and
 * only for that one, nothing is lost that waited.
 */
public final class Losses {
  static final String LOSS = "loss-not-allowed";
  static final String UNSTOPPED = "silent-without-quorum";

  /**
   * The levels of {@code synchronous_commit} at which a commit waits until a standby has flushed it
   * (PostgreSQL manual, 19.5.1).
   */
  private static final Set<String> ON_DISK = Set.of("on", "remote_apply");

  private Losses() {}

  /**
   * @param readings of the standbys that were cut; only those that were read as a whole, and can
   *     confirm nothing more, tell what was acknowledged. One in maintenance is not cut, and may
   *     confirm more
   */
  public static Loss of(Electorate electorate, Collection<Reading> readings, Candidate candidate) {
    SynchronousStandbys synchronous = SynchronousStandbys.of(electorate);
    List<Reading> ofTimeline =
        readings.stream().filter(reading -> reading.timeline() == electorate.timeline()).toList();
    List<Reading> counting =
        ofTimeline.stream().filter(reading -> synchronous.counts(reading.node())).toList();
    List<Reading> read =
        counting.stream()
            .filter(reading -> reading.whole() && !reading.node().maintenance())
            .filter(reading -> !mayConfirmMore(electorate, reading))
            .toList();
    Lsn known = furthest(ofTimeline);
    int w = synchronous.needed();
    int n = synchronous.possible();
    String unknown = whyNobodyKnows(electorate, synchronous);
    if (unknown != null) {
      return atRisk(electorate, candidate, known, unknown);
    }
    if (CompetingHistories.chosen(electorate)) {
      return atRisk(electorate, candidate, known, "what only another history holds is given up");
    }
    if (read.size() + w <= n) {
      String why =
          "of %d synchronous standbys %d were read and commits wait for %d%s"
              .formatted(n, read.size(), w, missing(synchronous, counting, read));
      return atRisk(electorate, candidate, known, why);
    }
    if (candidate.position().compareTo(furthest(read)) < 0) {
      return atRisk(electorate, candidate, known, "a standby that may not be promoted has more");
    }
    List<String> exempt = electorate.waited().exempt();
    return new Loss.Unwaited(exempt.isEmpty() ? 0 : lacking(electorate, candidate, known), exempt);
  }

  /**
   * Whoever streams from another standby confirms nothing to the primary (PostgreSQL manual, 26.2.7
   * "Cascading Replication"). Where two nodes are known by one address nobody can tell from whom.
   */
  private static boolean mayConfirmMore(Electorate electorate, Reading reading) {
    HostPort sender = reading.receivesFrom();
    List<Node> senders =
        electorate.cluster().nodes().stream()
            .filter(node -> node.replicationAddress().equals(sender))
            .toList();
    return sender != null
        && (senders.isEmpty()
            || senders.stream().anyMatch(node -> node.id().equals(electorate.oldPrimary())));
  }

  private static Lsn furthest(Collection<Reading> readings) {
    return readings.stream().map(Reading::position).max(Comparator.naturalOrder()).orElse(Lsn.ZERO);
  }

  /** Who of them was not read, as far as that is known. */
  private static String missing(
      SynchronousStandbys synchronous, List<Reading> counting, List<Reading> read) {
    String unread =
        counting.stream()
            .filter(reading -> !read.contains(reading))
            .map(reading -> "; " + reading.node().name() + " " + whyNotRead(reading))
            .collect(Collectors.joining());
    return synchronous.unknown().isEmpty()
        ? unread
        : unread + "; no standby reports as " + String.join(" or ", synchronous.unknown());
  }

  private static String whyNotRead(Reading reading) {
    return reading.node().maintenance() ? "is in maintenance" : Candidates.whyNotWhole(reading);
  }

  /**
   * Which rule forbids a promotion that may lose that; empty when none does, because nothing is
   * lost, or the policy or an order takes it.
   *
   * <p>A primary that may still live needs more than an allowance of bytes: whom no quorum stops it
   * goes on acknowledging beside the new one, without any limit.
   */
  public static Optional<Refusal> refused(Loss loss, Electorate electorate, Policy policy) {
    if (!allowed(loss, policy) && !electorate.lifted(LOSS)) {
      return Optional.of(new Refusal(LOSS, whyNotAllowed(loss, policy)));
    }
    boolean asks = electorate.mayLive() && policy.onSilenceWithoutQuorum() == Response.ALERT;
    return asks && !electorate.lifted(UNSTOPPED)
        ? loss.whyUnstopped().map(why -> new Refusal(UNSTOPPED, unstopped(electorate, why)))
        : Optional.empty();
  }

  /** Whether as many of these may follow a primary as its commits wait for. */
  public static boolean acknowledgeable(
      Electorate electorate, Node primary, Collection<Node> followers) {
    SynchronousStandbys synchronous = SynchronousStandbys.of(electorate);
    return synchronous.among(primary.id(), followers) >= synchronous.needed();
  }

  /** Whether the policy takes that loss without asking. */
  static boolean allowed(Loss loss, Policy policy) {
    return switch (loss) {
      case Loss.None _, Loss.Unwaited _ -> true;
      case Loss.AtRisk risk ->
          policy.maxLossBytes() > 0 && risk.knownBytes() <= policy.maxLossBytes();
    };
  }

  private static String unstopped(Electorate electorate, String why) {
    return "%s may still serve clients that reach it, and no quorum of standbys stops their commits: %s; stop it on its host, or order a failover that takes that upon itself"
        .formatted(electorate.oldPrimaryName(), why);
  }

  /** Why it cannot be told which receivers hold a commit, a sentence; null when it can. */
  private static @Nullable String whyNobodyKnows(
      Electorate electorate, SynchronousStandbys synchronous) {
    String level = electorate.waited().level();
    if (level.isEmpty()) {
      return "the primary was never seen, so nobody knows what its commits waited for";
    }
    if (electorate.waited().standbyNames().isBlank()) {
      return "commits wait for no standby";
    }
    if (level.equals(CommitWait.LATELY)) {
      return "commits began to wait for these standbys only lately, and too few of them were seen to"
          + " hold what was confirmed before";
    }
    if (level.equals(ServerSettings.UNREAD)) {
      return "nobody knows what commits wait for: the program's role has a synchronous_commit of its"
          + " own there, and may not read the server's; RESET it, or run docs/roles.sql";
    }
    if (!ON_DISK.contains(level)) {
      return "commits do not wait for a standby's disk: synchronous_commit is " + level;
    }
    return synchronous.anyReceiver()
        ? "synchronous_standby_names lets any receiver count, also one that nobody declared; name"
            + " the standbys there"
        : null;
  }

  /** Why it does not, a sentence. */
  public static String whyNotAllowed(Loss loss, Policy policy) {
    return loss.sentence() + "; the policy allows " + Amounts.bytes(policy.maxLossBytes());
  }

  private static Loss atRisk(Electorate electorate, Candidate candidate, Lsn known, String why) {
    return new Loss.AtRisk(lacking(electorate, candidate, known), why);
  }

  /**
   * @param known the furthest that any standby holds: the primary wrote at least as much
   */
  private static long lacking(Electorate electorate, Candidate candidate, Lsn known) {
    return electorate.position().max(known).bytesAheadOf(candidate.position());
  }
}
