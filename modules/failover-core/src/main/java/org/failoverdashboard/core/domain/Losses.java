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
 * Estimates the data that a promotion may lose, and checks it against the policy.
 *
 * <p>A commit is acknowledged once W of the N synchronous standbys have it. If the positions of R
 * of them are known and R + W &gt; N, every acknowledged commit is on one of those R. All standbys
 * on a timeline hold a prefix of the same WAL, so the most advanced one has them all. Only its
 * promotion is guaranteed to lose no synchronous commit.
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
   * Estimates the loss of promoting the candidate.
   *
   * @param readings the standbys' positions. One counts only if it is complete and the standby can
   *     confirm no more commits, which excludes standbys in maintenance: they are not detached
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
      return atRisk(
          electorate,
          candidate,
          known,
          "commits that exist only on another timeline are discarded");
    }
    if (read.size() + w <= n) {
      String why =
          "too few WAL positions are known (synchronous standbys: %d, positions known: %d, confirmations per commit: %d)%s"
              .formatted(n, read.size(), w, missing(synchronous, counting, read));
      return atRisk(electorate, candidate, known, why);
    }
    if (candidate.position().compareTo(furthest(read)) < 0) {
      return atRisk(electorate, candidate, known, "a standby that cannot be promoted has more WAL");
    }
    List<String> exempt = electorate.waited().exempt();
    return new Loss.Unwaited(exempt.isEmpty() ? 0 : lacking(electorate, candidate, known), exempt);
  }

  /**
   * A cascading standby confirms nothing to the primary (PostgreSQL manual, 26.2.7). An unknown or
   * ambiguous upstream address is treated as the primary's.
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

  /** Lists the synchronous standbys whose positions do not count, with reasons. */
  private static String missing(
      SynchronousStandbys synchronous, List<Reading> counting, List<Reading> read) {
    String unread =
        counting.stream()
            .filter(reading -> !read.contains(reading))
            .map(reading -> "; " + reading.node().name() + " " + whyNotRead(reading))
            .collect(Collectors.joining());
    return synchronous.unknown().isEmpty()
        ? unread
        : unread
            + "; no standby has the application_name "
            + String.join(" or ", synchronous.unknown());
  }

  private static String whyNotRead(Reading reading) {
    return reading.node().maintenance() ? "is in maintenance" : Candidates.whyNotWhole(reading);
  }

  /**
   * Returns the rule that refuses this loss; empty if there is no loss, or the policy or an
   * override accepts it.
   *
   * <p>A byte limit is not enough for a primary that may still be running. Without a synchronous
   * quorum to block it, it can acknowledge any number of further commits.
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

  /** Whether the followers include enough synchronous standbys for the primary's commits. */
  public static boolean acknowledgeable(
      Electorate electorate, Node primary, Collection<Node> followers) {
    SynchronousStandbys synchronous = SynchronousStandbys.of(electorate);
    return synchronous.among(primary.id(), followers) >= synchronous.needed();
  }

  /** Whether the policy accepts this loss without an override. */
  static boolean allowed(Loss loss, Policy policy) {
    return switch (loss) {
      case Loss.None _, Loss.Unwaited _ -> true;
      case Loss.AtRisk risk ->
          policy.maxLossBytes() > 0 && risk.knownBytes() <= policy.maxLossBytes();
    };
  }

  private static String unstopped(Electorate electorate, String why) {
    return "%s may still be serving clients, and detaching its standbys would not block their commits: %s; stop PostgreSQL on its host, or fail over manually and accept the risk of split brain"
        .formatted(electorate.oldPrimaryName(), why);
  }

  /** Returns why it is unknown which standbys have a commit; null if it is known. */
  private static @Nullable String whyNobodyKnows(
      Electorate electorate, SynchronousStandbys synchronous) {
    String level = electorate.waited().level();
    if (level.isEmpty()) {
      return "the primary was never reached, so its synchronous replication settings are unknown";
    }
    if (electorate.waited().standbyNames().isBlank()) {
      return "replication is asynchronous";
    }
    if (level.equals(CommitWait.LATELY)) {
      return "the synchronous replication settings took effect only recently, and too few"
          + " standbys are known to have the earlier commits";
    }
    if (level.equals(ServerSettings.UNREAD)) {
      return "the server's synchronous_commit is unknown, because the monitoring role"
          + " overrides it and cannot read the server's value; RESET it for the role, or run"
          + " docs/roles.sql";
    }
    if (!ON_DISK.contains(level)) {
      return "commits do not wait for a standby to flush them: synchronous_commit is " + level;
    }
    return synchronous.anyReceiver()
        ? "synchronous_standby_names matches any receiver (*), including those outside"
            + " the inventory; list the standbys by name"
        : null;
  }

  /** Describes the loss and the policy's limit. */
  public static String whyNotAllowed(Loss loss, Policy policy) {
    return loss.sentence()
        + "; the policy's data loss limit is "
        + Amounts.bytes(policy.maxLossBytes());
  }

  private static Loss atRisk(Electorate electorate, Candidate candidate, Lsn known, String why) {
    return new Loss.AtRisk(lacking(electorate, candidate, known), why);
  }

  /**
   * @param known the highest position of any standby; the primary wrote at least that much
   */
  private static long lacking(Electorate electorate, Candidate candidate, Lsn known) {
    return electorate.position().max(known).bytesAheadOf(candidate.position());
  }
}
