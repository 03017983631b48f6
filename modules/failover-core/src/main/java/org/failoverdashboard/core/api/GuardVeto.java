package org.failoverdashboard.core.api;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A guard's reason for blocking a failover or switchover.
 *
 * @param guard the guard's stable id, such as {@code cool-down}
 * @param reason the explanation for users
 * @param override what an operator can do about it
 * @param passesInMs the time until the veto expires; null if it does not expire
 */
public record GuardVeto(String guard, String reason, String override, @Nullable Long passesInMs) {
  /** Creates a veto that does not expire. */
  public GuardVeto(String guard, String reason, String override) {
    this(guard, reason, override, null);
  }

  /** Joins the reasons into one sentence. */
  public static String reasons(List<GuardVeto> vetoes) {
    return vetoes.stream().map(GuardVeto::reason).collect(Collectors.joining("; "));
  }
}
