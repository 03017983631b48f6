package org.failoverdashboard.regions.api.policy;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The failure that every acknowledged commit must survive. */
public enum SynchronousGoal {
  /** Failover Dashboard does not choose the synchronous standbys. */
  NONE,
  /** Any promotable standby can confirm a commit. */
  NODE,
  /** Only a standby in another region can confirm a commit, if the cluster has one. */
  REGION,
  /** Only a standby in another failure domain can confirm a commit, if the cluster has one. */
  DOMAIN,
  /**
   * A commit is acknowledged while a standby in another failure domain lacks at most {@code
   * max_loss_bytes}, which the lease gate enforces. Without such a standby, it is like {@link
   * #NODE}.
   */
  BOUNDED;

  /** Parses the name used in documents. Returns null for an unknown name. */
  public static @Nullable SynchronousGoal of(@Nullable String text) {
    return Arrays.stream(values()).filter(it -> it.word().equals(text)).findFirst().orElse(null);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether commits depend on a standby in another region or failure domain. */
  public boolean isRemote() {
    return this != NONE && this != NODE;
  }

  /** Returns the name of the smallest unit whose loss the commits survive, for messages. */
  public String unit() {
    return this == DOMAIN || this == BOUNDED ? "failure domain" : word();
  }

  /** Returns the node, region or failure domain that a confirming standby must not share. */
  public String unitOf(Placement node) {
    return switch (this) {
      case NONE, NODE -> node.name();
      case REGION -> node.region();
      case DOMAIN, BOUNDED -> node.failureDomain();
    };
  }

  /**
   * Returns the sorted names of the standbys that meet this goal.
   *
   * @param standbys the promotable standbys
   */
  public List<String> eligible(Placement primary, List<? extends Placement> standbys) {
    List<? extends Placement> remote =
        standbys.stream().filter(it -> !unitOf(it).equals(unitOf(primary))).toList();
    return (remote.isEmpty() ? standbys : remote).stream().map(Placement::name).sorted().toList();
  }
}
