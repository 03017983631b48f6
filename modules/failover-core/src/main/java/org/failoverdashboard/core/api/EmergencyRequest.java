package org.failoverdashboard.core.api;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request for a failover without the control database.
 *
 * @param operator the user of the operating system who runs the command
 * @param target the name of the standby to promote; null for the best one
 */
public record EmergencyRequest(
    String cluster,
    String operator,
    String reason,
    @Nullable String target,
    Set<String> overrides,
    boolean dryRun) {
  /** The instance's socket for these requests, relative to its output directory. */
  public static final String SOCKET = "emergency/socket";
}
