package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding;

/** Checks of the fence command and the hooks. They only read results and run no command. */
final class HookChecks {

  static final List<ReadinessCheck> CHECKS =
      List.of(
          new ReadinessCheck(
              "command-failed",
              Finding.Severity.WORTH_KNOWING,
              "the fence test command fails, or a command of the latest operation failed within the last hour without blocking it",
              context ->
                  context.snapshot().circumstances().hookStatus().problems().stream()
                      .map(problem -> ReadinessCheck.Hit.clusterWide(problem, "")),
              "A configured command failed: {name}.",
              "Run the command on this instance's host and fix the error. Complete the work of a failed hook manually."),
          new ReadinessCheck(
              "fence-untested",
              Finding.Severity.WORTH_KNOWING,
              "a fence command is configured without a test command",
              context ->
                  Stream.of(context.snapshot().circumstances().hookStatus())
                      .filter(hooks ->
                          hooks.hasFence()
                              && !hooks.hasFenceTest()
                              && context.cluster().nodes().size() > 1
                              && !context.ownership().isMonitorOnly())
                      .map(_ -> ReadinessCheck.Hit.clusterWide("", "")),
              "The fence command is not tested, so an error would appear only during a failover.",
              "Set FAILOVER_FENCE_TEST_COMMAND to a command without effect, such as a power status query."));

  private HookChecks() {}
}
