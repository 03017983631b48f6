package org.failoverdashboard.core.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that stands in the way of what the program may have to do, found before it has to.
 *
 * @param check id of the row of docs/readiness.md that found it
 * @param node the name of the server it is about, and on which the statement is run; null when it
 *     is about the whole cluster
 * @param consequence what would happen, a sentence
 * @param remedy what to do, a sentence
 * @param statement to be run for it; null when no statement does it
 */
public record Finding(
    String check,
    Severity severity,
    @Nullable String node,
    String consequence,
    String remedy,
    @Nullable String statement) {

  /** What it costs to leave it as it is, the worst first. */
  public enum Severity {
    /** Of a standby: that one can take over in no way. Of the cluster: nobody can. */
    FORBIDS_BOTH("forbids failover and switchover"),
    /** Nobody would be promoted by itself; an order may do it. */
    FORBIDS_FAILOVER("forbids an automatic failover"),
    /** No commit is confirmed, or none would be once somebody was promoted. */
    HOLDS_WRITES_UP("holds up all writes"),
    /** Of a standby: no switchover to it. Of the primary or the cluster: none at all. */
    FORBIDS_SWITCHOVER("forbids a switchover"),
    /** A replaced primary or a standby would not be back by itself, or late. */
    LONG_WAY_BACK("makes the way back long"),
    WORTH_KNOWING("worth knowing");

    private final String words;

    Severity(String words) {
      this.words = words;
    }

    public String words() {
      return words;
    }

    public boolean forbidsFailover() {
      return this == FORBIDS_BOTH || this == FORBIDS_FAILOVER;
    }

    public boolean forbidsSwitchover() {
      return this == FORBIDS_BOTH || this == FORBIDS_SWITCHOVER;
    }
  }

  /** Whether it is the same finding, whatever its figures are by now. */
  public boolean sameAs(Finding other) {
    return check.equals(other.check) && Objects.equals(node, other.node);
  }
}
