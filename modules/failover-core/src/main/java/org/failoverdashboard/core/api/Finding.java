package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A problem found by a readiness check, with its impact and fix.
 *
 * @param check the check's id in docs/reference/rules-and-checks.md
 * @param node the affected server, where the statement must run; null for the whole cluster
 * @param consequence the impact, as a sentence
 * @param remedy what to do, as a sentence
 * @param statement SQL that fixes or diagnoses it; null if there is none
 * @param candidates the nodes whose promotion is known to end in an outage because of this finding
 */
public record Finding(
    String check,
    Severity severity,
    @Nullable String node,
    String consequence,
    String remedy,
    @Nullable String statement,
    List<String> candidates) {
  /** Creates a finding that names no candidates. */
  public Finding(
      String check,
      Severity severity,
      @Nullable String node,
      String consequence,
      String remedy,
      @Nullable String statement) {
    this(check, severity, node, consequence, remedy, statement, List.of());
  }

  /** The impact of a finding, most severe first. */
  public enum Severity {
    /** This standby, or for a cluster-wide finding any standby, cannot be promoted. */
    FORBIDS_BOTH("blocks failover and switchover"),
    /** Only a manual failover is possible. */
    FORBIDS_FAILOVER("blocks automatic failover"),
    /** Commits block, now or after a promotion. */
    HOLDS_WRITES_UP("blocks writes"),
    /** Of a standby: no switchover to it. Of the primary or the cluster: none at all. */
    FORBIDS_SWITCHOVER("blocks switchover"),
    /** A former primary or a standby would rejoin late or only manually. */
    LONG_WAY_BACK("delays rejoin"),
    WORTH_KNOWING("advice");

    private final String label;

    Severity(String label) {
      this.label = label;
    }

    public String words() {
      return label;
    }

    public boolean forbidsFailover() {
      return this == FORBIDS_BOTH || this == FORBIDS_FAILOVER;
    }

    public boolean preventsReadiness() {
      return forbidsFailover() || this == HOLDS_WRITES_UP;
    }

    public boolean forbidsSwitchover() {
      return this == FORBIDS_BOTH || this == FORBIDS_SWITCHOVER;
    }
  }

  /** Returns whether both findings have the same check and node. */
  public boolean sameAs(Finding other) {
    return check.equals(other.check) && Objects.equals(node, other.node);
  }
}
