package org.failoverdashboard.core.api;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request for a failover without the control database.
 *
 * @param operator the user of the operating system who runs the command
 * @param target the name of the standby to promote; null for the best one
 * @param approve the digest of an {@link EmergencyApproval}; null if the operator has none
 */
public record EmergencyRequest(
    String cluster,
    String operator,
    String reason,
    @Nullable String target,
    Set<String> overrides,
    @Nullable String approve,
    boolean dryRun) {
  /** The instance's socket for these requests, relative to its output directory. */
  public static final String SOCKET = "emergency/socket";

  public EmergencyRequest {
    // A page ends the sentence with a period, which is easily copied with the command.
    approve = approve == null ? null : approve.replaceFirst("\\.$", "");
    if (approve != null && reason.isBlank()) {
      reason = "Approved without the control database";
    }
  }
}
