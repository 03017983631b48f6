package org.failoverdashboard.failover.internal.commands;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/** Runs every external command: without a shell or secrets, with a timeout and bounded output. */
public final class CommandRunner {

  /** The end of the output is kept, because errors are printed last. */
  static final int MAX_OUTPUT_BYTES = 4_096;

  public static final String CANCELED = "was canceled";

  private static final int MAX_SUMMARY_LENGTH = 200;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Short, because a failover may be waiting for a hook. */
  private static final Duration KILL_GRACE_PERIOD = Duration.ofSeconds(1);

  /** Time for a command that moves data to clean up. */
  private static final Duration CLEANUP_TIME = Duration.ofSeconds(5);

  /**
   * @param exitCode null if the command did not exit by itself
   * @param outcome a verb phrase, such as "timed out"
   */
  public record Result(
      @Nullable Integer exitCode,
      String outcome,
      Duration duration,
      String output,
      boolean timedOut) {

    /** Creates the result of a command that did not time out. */
    public Result(@Nullable Integer exitCode, String outcome, Duration duration, String output) {
      this(exitCode, outcome, duration, output, false);
    }

    public boolean succeeded() {
      return exitCode != null && exitCode == 0;
    }

    /** Returns the outcome, and the last output line of a failure. */
    public String summary() {
      String lastLine = output.substring(output.lastIndexOf('\n') + 1);
      int length = Math.min(MAX_SUMMARY_LENGTH, lastLine.codePointCount(0, lastLine.length()));
      return succeeded() || lastLine.isEmpty()
          ? outcome
          : outcome + ": " + lastLine.substring(0, lastLine.offsetByCodePoints(0, length));
    }
  }

  private final Time time;
  private final long startedNanos;
  private final Consumer<byte[]> outputListener;
  private final Duration gracePeriod;
  private byte[] outputTail = new byte[0];

  private CommandRunner(Time time, Consumer<byte[]> outputListener, Duration gracePeriod) {
    this.outputListener = outputListener;
    this.gracePeriod = gracePeriod;
    this.time = time;
    this.startedNanos = time.nanoTime();
  }

  /**
   * @param shouldContinue polled before and during the command; false cancels it
   */
  public static Result run(
      List<String> arguments, Duration timeout, BooleanSupplier shouldContinue, Time time)
      throws InterruptedException {
    return new CommandRunner(time, _ -> {}, KILL_GRACE_PERIOD)
        .execute(arguments, CommandInput.NONE, timeout, shouldContinue);
  }

  /** Runs a long command, and passes all its output to the listener as it arrives. */
  public static Result stream(
      List<String> arguments,
      Duration timeout,
      BooleanSupplier shouldContinue,
      CommandInput input,
      Consumer<byte[]> outputListener,
      Time time)
      throws InterruptedException {
    return new CommandRunner(time, outputListener, CLEANUP_TIME)
        .execute(arguments, input, timeout, shouldContinue);
  }

  private Result execute(
      List<String> arguments, CommandInput input, Duration timeout, BooleanSupplier shouldContinue)
      throws InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(arguments).redirectErrorStream(true);
    builder.environment().keySet().removeIf(CommandRunner::isPrivateVariable);
    try {
      return shouldContinue.getAsBoolean()
          ? awaitExit(builder.start(), input, timeout, shouldContinue)
          : buildResult(null, CANCELED, false);
    } catch (IOException e) {
      return buildResult(null, "could not be run: " + e.getMessage(), false);
    }
  }

  /** The settings include passwords and keys, and the output is shown to users. */
  private static boolean isPrivateVariable(String variable) {
    return (variable.startsWith("FAILOVER_") || variable.startsWith("OTEL_"))
        && !variable.equals("FAILOVER_REJOIN_CONF");
  }

  private Result awaitExit(
      Process process, CommandInput input, Duration timeout, BooleanSupplier shouldContinue)
      throws IOException, InterruptedException {
    try {
      input.connect(process.getOutputStream());
      while (!process.waitFor(POLL_INTERVAL)) {
        readOutput(process.getInputStream());
        if (!shouldContinue.getAsBoolean()) {
          return buildResult(null, CANCELED, false);
        }
        if (time.nanoTime() - startedNanos >= timeout.toNanos()) {
          return buildResult(null, "timed out after " + UnitFormat.time(timeout), true);
        }
      }
      readOutput(process.getInputStream());
      return buildResult(process.exitValue(), "exited with code " + process.exitValue(), false);
    } finally {
      if (process.isAlive()) {
        stopProcessTree(process);
      }
    }
  }

  /** Never blocks, because a background child may keep the pipe open after the command exits. */
  private void readOutput(InputStream output) throws IOException {
    byte[] chunk = output.readNBytes(output.available());
    outputListener.accept(chunk);
    byte[] combined = Arrays.copyOf(outputTail, outputTail.length + chunk.length);
    System.arraycopy(chunk, 0, combined, outputTail.length, chunk.length);
    outputTail =
        Arrays.copyOfRange(
            combined, Math.max(0, combined.length - MAX_OUTPUT_BYTES), combined.length);
  }

  private Result buildResult(@Nullable Integer exitCode, String outcome, boolean timedOut) {
    // PostgreSQL cannot store NUL, and other control characters would garble logs.
    String output =
        new String(outputTail, StandardCharsets.UTF_8).replaceAll("[\\p{Cntrl}&&[^\n\t]]", "");
    return new Result(
        exitCode,
        outcome,
        Duration.ofNanos(time.nanoTime() - startedNanos),
        output.strip(),
        timedOut);
  }

  /** Also stops the children, which could otherwise act after the failover has ended. */
  private void stopProcessTree(Process process) throws InterruptedException {
    List<ProcessHandle> tree = processTree(process.toHandle()).toList();
    tree.forEach(ProcessHandle::destroy);
    try {
      long deadline = time.nanoTime() + gracePeriod.toNanos();
      while (tree.stream().anyMatch(ProcessHandle::isAlive) && time.nanoTime() - deadline < 0) {
        time.sleep(POLL_INTERVAL);
      }
    } finally {
      tree.stream()
          .filter(ProcessHandle::isAlive)
          .flatMap(CommandRunner::processTree)
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static Stream<ProcessHandle> processTree(ProcessHandle root) {
    return Stream.concat(Stream.of(root), root.descendants());
  }
}
