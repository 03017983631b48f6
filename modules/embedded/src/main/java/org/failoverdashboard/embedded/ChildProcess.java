package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A child process that ends with this JVM and writes its output to a log file. On Linux with
 * util-linux 2.33 or newer, this includes {@code kill -9}; elsewhere it requires an orderly
 * shutdown.
 */
public final class ChildProcess {
  private static final int LOG_TAIL_LINES = 12;
  private static final int LOG_TAIL_BYTES = 8_192;

  /** Far more than a process takes to be stopped, also on busy cores: some seconds. */
  private static final int MAX_STOP_CHECKS = 100_000;

  private final Process process;
  private final Path logFile;

  /** Where in the log this process begins: before it stands what earlier ones printed. */
  private final long logStartOffset;

  private ChildProcess(Process process, Path logFile, long logStartOffset) {
    this.process = process;
    this.logFile = logFile;
    this.logStartOffset = logStartOffset;
  }

  /**
   * Starts the command.
   *
   * @param directory where it runs; a dropped user must be able to enter it
   * @param logFile is appended to, and rotated
   */
  public static ChildProcess start(
      ProcessUser user,
      List<String> command,
      Map<String, String> environment,
      Path directory,
      Path logFile)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(new ArrayList<>(command))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()));
    builder.environment().putAll(environment);
    long logStartOffset = Files.exists(logFile) ? Files.size(logFile) : 0;
    Process process = ChildProcessLauncher.start(user, builder);
    LogRotation.start(process, logFile);
    return new ChildProcess(process, logFile, logStartOffset);
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** The exit code; 128 + the signal's number where a signal ended it. */
  public int exitCode() {
    return process.exitValue();
  }

  /** Sends a signal to the process alone. */
  public void signal(Signal signal) {
    signal.sendTo(process.toHandle());
  }

  /**
   * Sends a signal to the process and its descendants. The process is signaled first, so that it
   * cannot start a child that misses a STOP. After a STOP, all of them are stopped when this
   * returns.
   */
  public void signalTree(Signal signal) {
    signalAndWait(signal, process.toHandle());
    List<ProcessHandle> descendants = process.descendants().toList();
    descendants.forEach(signal::sendTo);
    descendants.forEach(target -> awaitStopped(signal, target));
  }

  /** Ends the process and everything it started at once, as a host that loses power. */
  public void killTree() {
    signalAndWait(Signal.STOP, process.toHandle());
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    awaitExit(Duration.ofSeconds(10));
  }

  private static void signalAndWait(Signal signal, ProcessHandle target) {
    signal.sendTo(target);
    awaitStopped(signal, target);
  }

  /** A signal is only queued when kill(2) returns; in the midst of a fork it comes after that. */
  private static void awaitStopped(Signal signal, ProcessHandle target) {
    for (int attempt = 0;
        signal == Signal.STOP && attempt < MAX_STOP_CHECKS && isRunning(target);
        attempt++) {
      Thread.yield();
    }
  }

  /** By the third field of proc_pid_stat(5); false where the system has no such file. */
  private static boolean isRunning(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
      return "RSD".indexOf(stat.charAt(stat.lastIndexOf(')') + 2)) >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether it ended within the time. */
  public boolean awaitExit(Duration timeout) {
    try {
      return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** The last lines it printed. */
  public String logTail() {
    try (RandomAccessFile file = new RandomAccessFile(logFile.toFile(), "r")) {
      // A rotation may have truncated the file.
      long start = logStartOffset > file.length() ? 0 : logStartOffset;
      file.seek(Math.max(start, file.length() - LOG_TAIL_BYTES));
      byte[] tailBytes = new byte[Math.toIntExact(file.length() - file.getFilePointer())];
      file.readFully(tailBytes);
      List<String> lines = new String(tailBytes, StandardCharsets.UTF_8).lines().toList();
      return String.join(
          "\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
    } catch (IOException e) {
      return "(its log " + logFile + " cannot be read: " + e.getMessage() + ")";
    }
  }
}
