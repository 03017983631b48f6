package org.failoverdashboard.core.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster's fence command and hooks.
 *
 * @param fenceFailure the error of a fence command that is waiting for its retry; otherwise null
 * @param veto the same for the before-promotion hook
 * @param problems failed fence tests, and recent failures of commands that blocked nothing
 */
public record HookStatus(
    boolean hasFence,
    boolean hasFenceTest,
    @Nullable String fenceFailure,
    @Nullable String veto,
    List<String> problems) {

  public static final HookStatus NONE = new HookStatus(false, false, null, null, List.of());

  /** The rule ID for a promotion that the before-promotion hook refused. */
  public static final String VETOED_RULE = "hook-vetoed";

  public HookStatus {
    problems = List.copyOf(problems);
  }

  /** Whether a new failover may rely on the fence command. */
  public boolean canFence() {
    return hasFence && fenceFailure == null;
  }
}
