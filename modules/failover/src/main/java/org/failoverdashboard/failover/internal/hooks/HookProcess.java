package org.failoverdashboard.failover.internal.hooks;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** Runs a command without a shell, with a timeout and bounded output. */
public final class HookProcess {

  /** The end of the output is kept, because errors are printed last. */
  static final int OUTPUT_BYTES = 4_096;

  static final String CANCELED = "was canceled";

  private static final int SUMMARY_CHARACTERS = 200;
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration KILL_AFTER = Duration.ofSeconds(1);

  /**
   * @param exitCode null if the command did not exit by itself
   * @param outcome a verb phrase, such as "timed out"
   */
  public record Result(
      @Nullable Integer exitCode, String outcome, Duration duration, String output) {

    public boolean succeeded() {
      return exitCode != null && exitCode == 0;
    }

    /** Returns the outcome, and the last output line of a failure. */
    public String summary() {
      String line = output.substring(output.lastIndexOf('\n') + 1);
      int length = Math.min(SUMMARY_CHARACTERS, line.codePointCount(0, line.length()));
      return succeeded() || line.isEmpty()
          ? outcome
          : outcome + ": " + line.substring(0, line.offsetByCodePoints(0, length));
    }
  }

  private final Time time;
  private final long startedNanos;
  private byte[] tail = new byte[0];

  private HookProcess(Time time) {
    this.time = time;
    this.startedNanos = time.nanoTime();
  }

  /**
   * @param proceed polled before and during the command; false cancels it
   */
  public static Result run(
      List<String> arguments, Duration timeout, BooleanSupplier proceed, Time time)
      throws InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(arguments).redirectErrorStream(true);
    // The settings include passwords and keys, and the output is shown to users.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("FAILOVER_") || name.startsWith("OTEL_"));
    HookProcess run = new HookProcess(time);
    try {
      return proceed.getAsBoolean()
          ? run.await(builder.start(), timeout, proceed)
          : run.result(null, CANCELED);
    } catch (IOException failed) {
      return run.result(null, "could not be run: " + failed.getMessage());
    }
  }

  private Result await(Process process, Duration timeout, BooleanSupplier proceed)
      throws IOException, InterruptedException {
    try {
      process.getOutputStream().close();
      while (!process.waitFor(POLL)) {
        read(process.getInputStream());
        if (!proceed.getAsBoolean()) {
          return result(null, CANCELED);
        }
        if (time.nanoTime() - startedNanos >= timeout.toNanos()) {
          return result(null, "timed out after " + UnitFormat.time(timeout));
        }
      }
      read(process.getInputStream());
      return result(process.exitValue(), "exited with code " + process.exitValue());
    } finally {
      if (process.isAlive()) {
        stop(process);
      }
    }
  }

  /** Never blocks, because a background child may keep the pipe open after the command exits. */
  private void read(InputStream output) throws IOException {
    byte[] more = output.readNBytes(output.available());
    byte[] all = Arrays.copyOf(tail, tail.length + more.length);
    System.arraycopy(more, 0, all, tail.length, more.length);
    tail = Arrays.copyOfRange(all, Math.max(0, all.length - OUTPUT_BYTES), all.length);
  }

  private Result result(@Nullable Integer exitCode, String outcome) {
    // PostgreSQL cannot store NUL, and other control characters would garble logs.
    String output =
        new String(tail, StandardCharsets.UTF_8).replaceAll("[\\p{Cntrl}&&[^\n\t]]", "");
    return new Result(
        exitCode, outcome, Duration.ofNanos(time.nanoTime() - startedNanos), output.strip());
  }

  /** Also stops the children, which could otherwise act after the failover has ended. */
  private static void stop(Process process) throws InterruptedException {
    List<ProcessHandle> tree = tree(process.toHandle()).toList();
    tree.forEach(ProcessHandle::destroy);
    try {
      process.waitFor(KILL_AFTER);
    } finally {
      tree.stream()
          .filter(ProcessHandle::isAlive)
          .flatMap(HookProcess::tree)
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static Stream<ProcessHandle> tree(ProcessHandle root) {
    return Stream.concat(Stream.of(root), root.descendants());
  }
}
