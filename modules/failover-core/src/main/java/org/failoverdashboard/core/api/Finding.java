package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A problem found by a readiness check, with its impact and fix.
 *
 * @param node the affected server, where the statement must run; null for the whole cluster
 * @param dependent the {@link Dependent#name} that it is about, if it is about one
 * @param consequence the impact, as a sentence
 * @param remedy what to do, as a sentence
 * @param statement SQL that fixes or diagnoses it; null if there is none
 * @param candidates the nodes whose promotion is known to end in an outage because of this finding
 * @param hiddenInputs what other checks cannot read because of this finding
 */
public record Finding(
    @JsonIgnore Condition condition,
    Severity severity,
    @Nullable String node,
    @Nullable String dependent,
    String consequence,
    String remedy,
    @Nullable String statement,
    List<String> candidates,
    @JsonIgnore Set<Condition.Input> hiddenInputs) {

  /** Creates a finding that names no dependent and no candidates. */
  public Finding(
      Condition condition, Severity severity, @Nullable String node, String consequence) {
    this(
        condition,
        severity,
        node,
        null,
        consequence,
        condition.remedy(),
        null,
        List.of(),
        Set.of());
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

  @JsonProperty
  public String check() {
    return condition.id();
  }

  @JsonProperty
  public Condition.@Nullable Attention attention() {
    return condition.attention();
  }

  @JsonProperty
  public Condition.@Nullable Fix fix() {
    return condition.fix();
  }

  public boolean is(Condition other) {
    return condition.equals(other);
  }

  public boolean has(Condition.Trait trait) {
    return condition.has(trait);
  }

  /** Returns whether both findings have the same condition and subject. */
  public boolean sameAs(Finding other) {
    return is(other.condition)
        && Objects.equals(node, other.node)
        && Objects.equals(dependent, other.dependent);
  }
}
