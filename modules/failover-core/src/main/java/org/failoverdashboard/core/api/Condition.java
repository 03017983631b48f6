package org.failoverdashboard.core.api;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A state of a cluster that a readiness check reports. Code outside the checks asks for its traits,
 * and never for its ID.
 */
public interface Condition {
  /** Returns the published ID, which appears in findings, events and metrics. */
  String id();

  Finding.Severity severity();

  /** Returns the condition as a clause, for the manual. */
  String when();

  /** Returns what to do, with placeholders. */
  String remedy();

  Set<Input> inputs();

  boolean has(Trait trait);

  /** Returns null unless the condition needs an operator even while a failover would work. */
  @Nullable Attention attention();

  /** Returns null if the fix is on the server. */
  @Nullable Fix fix();

  /** Returns null unless a request for a switchover can accept the condition. */
  @Nullable Risk risk();

  @Nullable FindingAlert alert();

  /**
   * @param urgent false if it can wait until the cluster is protected again
   */
  record Attention(String heading, boolean urgent) {}

  /**
   * @param subject the label of the override in a form
   * @param acceptance the choice that sets it
   * @param description the sentence in a plan
   */
  record Risk(String subject, String acceptance, String description) {}

  /** The dialog or page in which a user resolves a finding. */
  enum Fix {
    COMMIT_ALONE,
    REJOIN,
    REBUILD,
    REWIND,
    TAKE_OVER,
    SWITCH_OVER,
    DISMISS_GAP,
    ACCEPT_NO_ARCHIVING,
    SHOW_DEPENDENTS,
    ADD_STANDBY,
    EDIT_NODE,
    EDIT_CLUSTER
  }

  /** What a check reads, and may be unable to read. It is then reported as not verified. */
  enum Input {
    /** The server could not be inspected at all. */
    SERVER,
    /**
     * The sessions of other users. A check would take hidden rows for a fault, so it is skipped.
     */
    SESSIONS,
    CLIENTS,
    HBA_RULES,
    WAL_FILES,
    ALL_SETTINGS,
    RESTRICTED_SETTINGS,
    SETTING_FILES,
    ALTER_SYSTEM_TEST,
    COLLATIONS,
    ARCHIVER,
    PGPOOL,
    RESTORE_PROGRAM,
    END_PROGRAM,
    CERTIFICATE,
    UNLOGGED_TABLES,
    ROUTES,
    POLLS,
    HOSTS
  }

  /** The effects of a condition beyond its severity. */
  enum Trait {
    /** The standby cannot be detached, so its final WAL position is unknown. */
    PREVENTS_DETACH,
    /** Whether the rules allow a failover depends on where the last WAL arrives. */
    MAY_PREVENT_FAILOVER,
    PREVENTS_REWIND,
    /** The host script cannot stop or start the server. */
    BREAKS_HOST_SCRIPT,
    /** The standby would be a worse primary than another with the same data. */
    REDUCES_SERVICE,
    MISROUTES_CLIENTS,
    LOCKS_OUT_CLIENTS,
    /** Explains why the lease gate is absent. */
    KEEPS_GATE_OUT,
    /** Backups may not be recoverable to the present. */
    BREAKS_ARCHIVE,
    /** The node's last rejoin failed, which explains why it is unavailable. */
    FAILED_REJOIN,
    /** Holds only while the primary commits. The last check may predate an outage. */
    NEEDS_COMMITS,
    SYMPTOM_OF_LOST_REGION,
    /** With all standbys streaming, it results from the policy or the number of nodes. */
    INTENTIONAL,
    /** Remains as advice if another manager promotes the standbys. */
    ADVICE_WHEN_MONITORED,
    /** Makes the cluster monitored only, whichever installation owns it. */
    PREVENTS_OWNERSHIP,
    /** Another manager replaces a failed primary. */
    MANAGER_FAILS_OVER,
    MANAGER_PAUSED,
    /** {@code failover setup} succeeds only without it. */
    BLOCKS_SETUP,
    /** A takeover from Patroni resolves it. */
    RESOLVED_BY_TAKEOVER,
    /** A takeover from Patroni resolves it by replacing the replication settings. */
    RESOLVED_BY_DURABILITY
  }
}
