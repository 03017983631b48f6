package org.failoverdashboard.core.api;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * The result of the checks on whether a cluster could be failed over or switched over.
 *
 * @param askedAt wall-clock time of the checks
 * @param askedNanos monotonic time at which the checks started
 * @param primary the name of the published primary at that time; null if none
 * @param ownership who manages the cluster
 * @param findings most severe first
 * @param unverified the checks that could not run, each with its reason
 * @param retention how the WAL of each standby is retained
 */
public record Readiness(
    Instant askedAt,
    long askedNanos,
    @Nullable String primary,
    Ownership ownership,
    List<Finding> findings,
    List<Finding> unverified,
    List<StandbyRetention> retention) {
  public Readiness {
    findings = List.copyOf(findings);
    unverified = List.copyOf(unverified);
    retention = List.copyOf(retention);
  }

  /** Creates a result without WAL retention. */
  public Readiness(
      Instant checkedAt,
      long checkedNanos,
      @Nullable String primary,
      boolean monitorOnly,
      List<Finding> findings,
      List<Finding> unverified) {
    this(
        checkedAt,
        checkedNanos,
        primary,
        monitorOnly ? Ownership.FOREIGN : Ownership.OURS,
        findings,
        unverified,
        List.of());
  }

  /** Creates a result for which every check ran. */
  public Readiness(
      Instant checkedAt,
      long checkedNanos,
      @Nullable String primary,
      boolean monitorOnly,
      List<Finding> findings) {
    this(checkedAt, checkedNanos, primary, monitorOnly, findings, List.of());
  }

  /** Checks that find applications without a route to the primary. */
  public static final Set<String> ROUTING_FAULTS =
      Set.of("primary-unrouted", "client-address-misrouted", "pooler-misrouted");

  /** Checks whose failure leaves a node or its clients disconnected after a failover. */
  public static final Set<String> SETUP_FAULTS =
      Set.of(
          "host-access",
          "host-script",
          "host-sudo",
          "host-shared-memory",
          "host-files",
          "replication-login",
          "rewind-login",
          "load-balancer-incomplete",
          "load-balancer-outdated");

  /**
   * Checks that prevent detaching a standby, so that its final WAL position is unknown. Other
   * checks only prevent its promotion.
   */
  private static final Set<String> DETACH_BLOCKERS =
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

  /** Checks that block no operation, but report harm that grows until an operator acts. */
  private static final Set<String> URGENT_ADVICE =
      Set.of(
          "settings-differ",
          "less-kept-after",
          "protection-lost",
          "archiving-stopped",
          "archiving-fails",
          "archiving-stalled",
          "archive-gap",
          "archive-gap-permanent",
          "clients-refused",
          "consumer-lost",
          "idle-application-refused",
          "slot-retains-wal",
          "logical-consumers-blocked");

  private static final Set<String> REWIND_BLOCKERS =
      Set.of(
          "no-rewind",
          "no-rewind-from",
          "wal-not-retained",
          "wal-retention-low",
          "rewind-login",
          "host-files",
          "host-rejoin");

  private static final Set<String> HOST_SCRIPT_BLOCKERS =
      Set.of("host-access", "host-script", "host-sudo");

  /** A result without findings. */
  public static final Readiness NO_FINDINGS =
      new Readiness(Instant.EPOCH, 0, null, false, List.of());

  /** Stands for the result before the first check. */
  public static final Readiness UNCHECKED = NO_FINDINGS.withOwnership(Ownership.UNKNOWN);

  /** Returns whether the servers may be changed. */
  public boolean isOurs() {
    return ownership == Ownership.OURS;
  }

  /** Returns whether the cluster is known to be monitored only. See {@link #isOurs} for changes. */
  public boolean monitorOnly() {
    return ownership == Ownership.FOREIGN;
  }

  public Readiness withOwnership(Ownership owner) {
    return new Readiness(askedAt, askedNanos, primary, owner, findings, unverified, retention);
  }

  public Readiness withStart(long nanos) {
    return new Readiness(askedAt, nanos, primary, ownership, findings, unverified, retention);
  }

  public Readiness withRetention(List<StandbyRetention> standbys) {
    return new Readiness(askedAt, askedNanos, primary, ownership, findings, unverified, standbys);
  }

  /** Returns this result marked as monitored only. */
  public Readiness asMonitorOnly() {
    return withOwnership(Ownership.FOREIGN);
  }

  /** Returns this result without the findings of one check. */
  public Readiness without(String check) {
    return without(Set.of(check));
  }

  public Readiness without(Set<String> checks) {
    return new Readiness(
        askedAt,
        askedNanos,
        primary,
        ownership,
        findings.stream().filter(it -> !checks.contains(it.check())).toList(),
        unverified,
        retention);
  }

  /**
   * Returns this result without the primary's unavailability, which is no obstacle to replacing it.
   */
  public Readiness afterPrimaryFailure() {
    return new Readiness(
        askedAt,
        askedNanos,
        primary,
        ownership,
        findings.stream()
            .filter(it -> !(it.check().equals("no-sign-in") && Objects.equals(it.node(), primary)))
            .toList(),
        unverified,
        retention);
  }

  /** Returns whether that check prevents detaching a standby. */
  public static boolean preventsDetach(String check) {
    return DETACH_BLOCKERS.contains(check);
  }

  /** Returns whether a failed primary would be replaced by one that accepts writes. */
  public boolean ready() {
    return blockers().isEmpty();
  }

  /**
   * Returns the cluster-wide findings and failed checks that make it not ready, most severe first.
   */
  public List<Finding> blockers() {
    return Stream.concat(
            clusterBlockers(Severity::preventsReadiness).stream(),
            unverified.stream().filter(it -> it.severity().preventsReadiness()))
        .toList();
  }

  /**
   * Returns whether a finding needs an operator. A standby that is only excluded from switchovers
   * does not, since that may be intended.
   */
  public boolean needsOperator() {
    return !ready()
        || !clusterBlockers(Severity::forbidsSwitchover).isEmpty()
        || findings.stream()
            .anyMatch(it ->
                it.severity() == Severity.FORBIDS_BOTH
                    || SETUP_FAULTS.contains(it.check())
                    || URGENT_ADVICE.contains(it.check()));
  }

  /** Returns the findings of that severity that apply to any candidate. */
  public List<Finding> clusterBlockers(Predicate<Severity> it) {
    return findings.stream()
        .filter(finding -> finding.node() == null || finding.node().equals(primary))
        .filter(finding -> it.test(finding.severity()))
        .toList();
  }

  /**
   * Returns the finding that blocks this standby. One that cannot be detached is never promoted.
   */
  public Optional<Finding> standbyBlocker(Node standby, Predicate<Severity> it) {
    return findingsFor(standby)
        .filter(finding -> it.test(finding.severity()) || preventsDetach(finding.check()))
        .findFirst();
  }

  /** Returns whether pg_rewind may be unable to make the primary a standby of the target. */
  public boolean rewindMayFail(Node target) {
    return findings.stream()
        .filter(
            it -> it.node() == null || it.node().equals(target.name()) || it.node().equals(primary))
        .anyMatch(it -> REWIND_BLOCKERS.contains(it.check()));
  }

  /** Returns whether the host script is known to be unable to stop and start this server. */
  public boolean hostScriptFails(Node server) {
    return findingsFor(server).map(Finding::check).anyMatch(HOST_SCRIPT_BLOCKERS::contains);
  }

  /** Returns whether a failover could detach the standby and read its WAL position. */
  public boolean canBeDetached(Node standby) {
    return findingsFor(standby).map(Finding::check).noneMatch(Readiness::preventsDetach);
  }

  private Stream<Finding> findingsFor(Node server) {
    return findings.stream().filter(finding -> server.name().equals(finding.node()));
  }
}
