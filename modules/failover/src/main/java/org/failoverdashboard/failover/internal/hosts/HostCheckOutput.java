package org.failoverdashboard.failover.internal.hosts;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.internal.commands.CommandRunner;

/**
 * Collects the output of one host check, and notices when it stalls. The duration of a healthy
 * check grows with the number of nodes, their distance and the host's load, so the short timeout
 * applies to each result.
 */
final class HostCheckOutput {
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(12);
  private static final int MAX_BYTES = 200_000;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final Time time;
  private long lastOutputNanos;
  private boolean stalled;

  HostCheckOutput(Time time) {
    this.time = time;
    this.lastOutputNanos = time.nanoTime();
  }

  void add(byte[] chunk) {
    if (chunk.length > 0) {
      bytes.writeBytes(chunk);
      lastOutputNanos = time.nanoTime();
    }
  }

  boolean expectsMore() {
    stalled = time.nanoTime() - lastOutputNanos >= STALL_TIMEOUT.toNanos();
    return !stalled && bytes.size() < MAX_BYTES;
  }

  /** The runner reports a stall as a cancellation, which would count as a failed SSH login. */
  CommandRunner.Result withStallAsTimeout(CommandRunner.Result result) {
    return stalled
        ? new CommandRunner.Result(null, "timed out", result.duration(), result.output(), true)
        : result;
  }

  String text() {
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
