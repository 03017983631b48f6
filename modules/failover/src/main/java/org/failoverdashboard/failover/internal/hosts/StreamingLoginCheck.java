package org.failoverdashboard.failover.internal.hosts;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.readiness.HostCheck;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Tests one replication login of a standby through the host script, without waiting for its other
 * tests.
 */
public final class StreamingLoginCheck {
  private static final Duration TIMEOUT = Duration.ofSeconds(12);
  private static final int MAX_OUTPUT_BYTES = 64 << 10;

  private StreamingLoginCheck() {}

  /** Returns the error; empty if the login succeeded or could not be tried. */
  public static Optional<String> run(HostScript script, Node standby, Node source)
      throws InterruptedException {
    if (script.access(standby).isEmpty()) {
      return Optional.empty();
    }
    HostCheckReport report = new HostCheckReport(standby, List.of(source), Set.of(source));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    CommandRunner.Result result =
        script.run(
            standby,
            report.scriptArguments(),
            TIMEOUT,
            () ->
                output.size() < MAX_OUTPUT_BYTES
                    && !hasResult(output.toString(StandardCharsets.UTF_8)),
            output::writeBytes);
    return report.parseChecks(result, output.toString(StandardCharsets.UTF_8)).stream()
        .filter(it -> it.failed(HostCheck.Subject.STREAMING_LOGIN))
        .map(HostCheck::detail)
        .findFirst();
  }

  private static boolean hasResult(String output) {
    return output.contains("check\tstreaming_login\t") && output.endsWith("\n");
  }
}
