package org.failoverdashboard.core.api;

import java.util.List;

/**
 * An emergency failover that an operator can approve with one command.
 *
 * @param target the name of the standby to promote
 * @param consequences sentences on the possible loss and the other risks
 * @param digest binds the approval to the loss and to the nodes that the risks concern
 */
public record EmergencyApproval(
    String cluster, String target, String consequences, List<String> overrides, String digest) {

  public EmergencyApproval {
    overrides = List.copyOf(overrides);
  }

  public String command() {
    return "sudo failover emergency-failover %s --target %s%s --approve %s"
        .formatted(
            cluster,
            target,
            overrides.isEmpty() ? "" : " --override " + String.join(",", overrides),
            digest);
  }

  /** Ends with the command, so that no punctuation is copied with it. */
  public String describe(String instance) {
    return "A failover to %s needs approval. %s Make sure that the primary and the unreachable instances are stopped. Then, on %s, run: %s"
        .formatted(target, consequences, instance, command());
  }
}
