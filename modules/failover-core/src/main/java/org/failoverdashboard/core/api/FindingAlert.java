package org.failoverdashboard.core.api;

import java.time.Duration;

/**
 * The alert that the findings of one or more {@link Condition}s open. Its summary and advice are
 * those of the finding.
 *
 * @param delay how long a finding must last before the alert opens
 * @param outcome the sentence that ends the alert
 */
public record FindingAlert(
    String id, boolean critical, Duration delay, Evidence evidence, String outcome) {

  /** What shows a recovery. A finding also ends when its subject fails or cannot be checked. */
  public enum Evidence {
    /** The check has run again, with all its inputs. */
    CHECK_PASSES,
    /** The check passes, and this installation would fail the cluster over. */
    CLUSTER_MANAGED,
    /** The finding's node streams. The outcome is followed by its name. */
    NODE_STREAMS,
    ANY_STANDBY_STREAMS,
    DEPENDENT_RETURNS,
    /** The finding does not show whether it was corrected or dismissed. */
    NONE
  }
}
