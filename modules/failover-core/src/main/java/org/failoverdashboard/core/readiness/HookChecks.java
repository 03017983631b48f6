package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding;

/** Checks of the fence command and the hooks. They only read results and run no command. */
final class HookChecks {

  static final List<ReadinessCheck> ROWS =
      List.of(
          new ReadinessCheck(
              "command-failed",
              Finding.Severity.WORTH_KNOWING,
              "the fence test command fails, or a command of the latest operation failed within the last hour without blocking it",
              facts ->
                  facts.snapshot().circumstances().hookStatus().problems().stream()
                      .map(problem -> ReadinessCheck.Hit.everywhere(problem, "")),
              "A configured command failed: {name}.",
              "Run the command on this instance's host and fix the error. Complete the work of a failed hook manually.",
              null),
          new ReadinessCheck(
              "fence-untested",
              Finding.Severity.WORTH_KNOWING,
              "a fence command is configured without a test command",
              facts ->
                  Stream.of(facts.snapshot().circumstances().hookStatus())
                      .filter(hooks ->
                          hooks.hasFence()
                              && !hooks.hasFenceTest()
                              && facts.cluster().nodes().size() > 1
                              && !facts.acts().isMonitorOnly())
                      .map(_ -> ReadinessCheck.Hit.everywhere("", "")),
              "The fence command is not tested, so an error would appear only during a failover.",
              "Set FAILOVER_FENCE_TEST_COMMAND to a command without effect, such as a power status query.",
              null));

  private HookChecks() {}
}
