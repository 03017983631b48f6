package org.failoverdashboard.core.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Whether the program could act on a cluster now, as it was tried without effect.
 *
 * @param askedAt when its servers were asked, by this observer's wall clock
 * @param askedNanos the same by its monotonic clock
 * @param primary the name of the published primary then; null when there was none
 * @param watchedOnly nothing may be changed on any of its servers, as with managed services: the
 *     cluster is shown, and never acted on
 * @param findings the worst first
 */
public record Readiness(
    Instant askedAt,
    long askedNanos,
    @Nullable String primary,
    boolean watchedOnly,
    List<Finding> findings) {
  public Readiness {
    findings = List.copyOf(findings);
  }

  /**
   * Rows of docs/readiness.md by which a standby could not be cut. Nobody knows then what it has
   * confirmed; a standby that another row bars is read, and only not promoted.
   */
  private static final Set<String> KEEP_FROM_CUT =
      Set.of(
          "password-refused",
          "not-admitted",
          "no-sign-in",
          "alter-system-off",
          "alter-system-fails",
          "restore-command-missing",
          "settings-unreadable",
          "upstream-fixed",
          "upstream-unreadable");

  /** Nothing is known to stand in the way. */
  public static final Readiness CLEAR = new Readiness(Instant.EPOCH, 0, null, false, List.of());

  /** This readiness where nothing may be changed on the servers by now. */
  public Readiness asWatchedOnly() {
    return new Readiness(askedAt, askedNanos, primary, true, findings);
  }

  /** Whether a standby of which that row tells could not be cut. */
  public static boolean keepsFromCut(String check) {
    return KEEP_FROM_CUT.contains(check);
  }

  /** Whether a lost primary would be replaced now by one that takes writes. */
  public boolean ready() {
    return unmet().isEmpty();
  }

  /** Why it would not be, the worst first; a standby that is barred is none of these. */
  public List<Finding> unmet() {
    return forbidding(it -> it.forbidsFailover() || it == Severity.HOLDS_WRITES_UP);
  }

  /**
   * Whether somebody has to do something before the program could do all that it may have to. That
   * there is no switchover to one standby, as to a delayed one, may well be meant so.
   */
  public boolean needsSomebody() {
    return !ready()
        || !forbidding(Severity::forbidsSwitchover).isEmpty()
        || findings.stream().anyMatch(it -> it.severity() == Severity.FORBIDS_BOTH);
  }

  /** What forbids it whoever is promoted. */
  public List<Finding> forbidding(Predicate<Severity> it) {
    return findings.stream()
        .filter(finding -> finding.node() == null || finding.node().equals(primary))
        .filter(finding -> it.test(finding.severity()))
        .toList();
  }

  /** What forbids it with that standby; whoever cannot be cut is never promoted. */
  public Optional<Finding> barring(Node standby, Predicate<Severity> it) {
    return of(standby)
        .filter(finding -> it.test(finding.severity()) || keepsFromCut(finding.check()))
        .findFirst();
  }

  /** Whether a failover could cut that standby from its upstream, and read what it holds. */
  public boolean canBeCut(Node standby) {
    return of(standby).map(Finding::check).noneMatch(Readiness::keepsFromCut);
  }

  private Stream<Finding> of(Node server) {
    return findings.stream().filter(finding -> server.name().equals(finding.node()));
  }
}
