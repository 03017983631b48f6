package org.failoverdashboard.core.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Trait;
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

  /** Creates a result for which every check ran. */
  public Readiness(
      Instant at,
      long nanos,
      @Nullable String primary,
      boolean monitorOnly,
      List<Finding> findings) {
    this(
        at,
        nanos,
        primary,
        monitorOnly ? Ownership.FOREIGN : Ownership.OURS,
        findings,
        List.of(),
        List.of());
  }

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

  /** Returns this result without the matching findings. */
  public Readiness without(Predicate<Finding> filter) {
    List<Finding> remaining = findings.stream().filter(filter.negate()).toList();
    return new Readiness(askedAt, askedNanos, primary, ownership, remaining, unverified, retention);
  }

  public Stream<Finding> findingsOf(Condition condition) {
    return findings.stream().filter(it -> it.is(condition));
  }

  public boolean has(Condition condition) {
    return findingsOf(condition).findAny().isPresent();
  }

  public boolean has(Trait trait) {
    return findings.stream().anyMatch(it -> it.has(trait));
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
            .anyMatch(it -> it.severity() == Severity.FORBIDS_BOTH || it.attention() != null);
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
        .filter(finding -> it.test(finding.severity()) || finding.has(Trait.PREVENTS_DETACH))
        .findFirst();
  }

  /** Returns whether pg_rewind may be unable to make the primary a standby of the target. */
  public boolean rewindMayFail(Node target) {
    return findings.stream()
        .filter(
            it -> it.node() == null || it.node().equals(target.name()) || it.node().equals(primary))
        .anyMatch(it -> it.has(Trait.PREVENTS_REWIND));
  }

  /** Returns whether the host script is known to be unable to stop and start this server. */
  public boolean hostScriptFails(Node server) {
    return findingsFor(server).anyMatch(it -> it.has(Trait.BREAKS_HOST_SCRIPT));
  }

  /** Returns whether a failover could detach the standby and read its WAL position. */
  public boolean canBeDetached(Node standby) {
    return findingsFor(standby).noneMatch(it -> it.has(Trait.PREVENTS_DETACH));
  }

  private Stream<Finding> findingsFor(Node server) {
    return findings.stream().filter(finding -> server.name().equals(finding.node()));
  }
}
