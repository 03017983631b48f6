package org.failoverdashboard.web.page;

import java.util.List;

/** The state of synchronous replication, and the action that the cluster form offers for it. */
public enum SynchronousStatus {
  OFF("No standby confirms commits.", "Enable synchronous replication"),
  UNMANAGED(
      "Enabled, but synchronous_standby_names is not maintained automatically.",
      "Manage it automatically"),
  /** Saving a goal does not set the application names that the standbys need to be listed. */
  UNMET("A goal is set, but no standby confirms commits now.", "Configure the nodes"),
  MANAGED("Enabled. synchronous_standby_names is maintained automatically.", "");

  private final String description;
  private final String actionLabel;

  SynchronousStatus(String description, String actionLabel) {
    this.description = description;
    this.actionLabel = actionLabel;
  }

  /**
   * @param syncStates the {@code sync_state} of each streaming standby
   */
  static SynchronousStatus of(boolean managed, List<String> syncStates) {
    if (syncStates.contains("sync") || syncStates.contains("quorum")) {
      return managed ? MANAGED : UNMANAGED;
    }
    return managed ? UNMET : OFF;
  }

  public String getDescription() {
    return description;
  }

  /** Returns the button's label; empty if there is nothing to do. */
  public String getAction() {
    return actionLabel;
  }
}
