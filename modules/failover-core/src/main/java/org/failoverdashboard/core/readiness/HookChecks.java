package org.failoverdashboard.core.readiness;

import static java.time.Duration.ZERO;
import static org.failoverdashboard.core.api.Finding.Severity.WORTH_KNOWING;
import static org.failoverdashboard.core.readiness.ReadinessCheck.check;

import java.util.List;
import org.failoverdashboard.core.api.FindingAlert.Evidence;
import org.failoverdashboard.core.api.HookStatus;

/** Checks of the fence command and the hooks. They only read results and run no command. */
final class HookChecks {

  static final List<ReadinessCheck> CHECKS =
      List.of(
          check("command-failed", WORTH_KNOWING)
              .inCluster(context -> hooks(context).problems().stream())
              .texts(
                  "the fence test command fails, or a command of the latest operation failed within the last hour without blocking it",
                  "A configured command failed: {name}.",
                  "Run the command on this instance's host and fix the error. Complete the work of a failed hook manually.")
              .warning(
                  ZERO, Evidence.NONE, "No recent failure of a fence command or hook is known"),
          check("fence-untested", WORTH_KNOWING)
              .given(context ->
                  context.managesStandbys()
                      && hooks(context).hasFence()
                      && !hooks(context).hasFenceTest())
              .texts(
                  "a fence command is configured without a test command",
                  "The fence command is not tested, so an error would appear only during a failover.",
                  "Set FAILOVER_FENCE_TEST_COMMAND to a command without effect, such as a power status query."));

  private HookChecks() {}

  private static HookStatus hooks(ReadinessContext context) {
    return context.snapshot().circumstances().hookStatus();
  }
}
