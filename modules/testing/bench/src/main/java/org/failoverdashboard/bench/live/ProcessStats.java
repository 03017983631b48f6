package org.failoverdashboard.bench.live;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.launcher.LauncherException;

/** Reads the CPU and memory usage of a process on Linux (proc_pid_stat(5)). */
public record ProcessStats(long pid, Time time) {
  /** The kernel counts in hundredths of a second for all who ask. */
  private static final double TICKS_PER_SECOND = 100;

  private static final Pattern HEAP_USED_PATTERN = Pattern.compile("used (\\d+)K");

  /** Processor time at a moment. */
  public record Moment(double cpuSeconds, long atNanos) {}

  public Moment snapshot() {
    String statLine = readProcFile("stat");
    String[] statFields = statLine.substring(statLine.lastIndexOf(')') + 2).split(" ", -1);
    double cpuTicks = Double.parseDouble(statFields[11]) + Double.parseDouble(statFields[12]);
    return new Moment(cpuTicks / TICKS_PER_SECOND, time.nanoTime());
  }

  /** How many percent of one core it took since that moment. */
  public double cpuSince(Moment before) {
    Moment now = snapshot();
    double elapsedSeconds = Duration.ofNanos(now.atNanos() - before.atNanos()).toNanos() / 1e9;
    return 100 * (now.cpuSeconds() - before.cpuSeconds()) / elapsedSeconds;
  }

  /** Memory that it holds, in MB. */
  double residentMb() {
    return readProcFile("status")
            .lines()
            .filter(line -> line.startsWith("VmRSS:"))
            .map(line -> line.replaceAll("\\D", ""))
            .mapToLong(Long::parseLong)
            .findFirst()
            .orElse(0)
        / 1024.0;
  }

  /** What lives on the heap, in KB: after its garbage was collected. */
  long liveHeapKb() {
    runJcmd("GC.run");
    Matcher matcher = HEAP_USED_PATTERN.matcher(runJcmd("GC.heap_info"));
    if (!matcher.find()) {
      throw new LauncherException("The JVM does not say how much of its heap is used.");
    }
    return Long.parseLong(matcher.group(1));
  }

  private String runJcmd(String command) {
    String jcmdPath = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    try {
      Process process =
          new ProcessBuilder(List.of(jcmdPath, Long.toString(pid), command))
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new LauncherException("jcmd " + command + " failed: " + output);
      }
      return output;
    } catch (IOException e) {
      throw new LauncherException("Cannot run " + jcmdPath + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LauncherException("Interrupted while asking the JVM", e);
    }
  }

  private String readProcFile(String file) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid), file));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the resource usage of the process", e);
    }
  }
}
