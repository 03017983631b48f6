package org.failoverdashboard.launcher;

import java.io.PrintStream;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.failoverdashboard.client.Terminal;
import org.failoverdashboard.common.time.Time;

/** Prints messages and progress to the terminal. */
public final class CliConsole {
  private static final ScheduledExecutorService PROGRESS_SCHEDULER =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("progress").factory());

  private final PrintStream out;
  private final Time time;
  private final boolean interactive;

  CliConsole(PrintStream out, Time time) {
    this.out = out;
    this.time = time;
    this.interactive = System.console() != null && System.console().isTerminal();
  }

  boolean isTerminal() {
    return interactive;
  }

  public void print(String line) {
    out.println(Terminal.escape(CliErrorFormatter.withCommandName(line)));
  }

  /** Runs a task while showing its description and the elapsed time. */
  public void step(String description, Runnable task) {
    stepWithResult(
        description,
        () -> {
          task.run();
          return description;
        });
  }

  /** Like {@link #step}, but returns the task's result. */
  public <T> T stepWithResult(String description, Supplier<T> task) {
    long startNanos = time.nanoTime();
    Future<?> progressTicker =
        PROGRESS_SCHEDULER.scheduleAtFixedRate(
            () -> printProgress(description, startNanos), 0, 500, TimeUnit.MILLISECONDS);
    String outcome = "failed";
    try {
      T result = task.get();
      outcome = "done";
      return result;
    } finally {
      progressTicker.cancel(false);
      printOutcome(description, outcome, startNanos);
    }
  }

  private synchronized void printProgress(String description, long start) {
    if (interactive) {
      out.printf("\r\033[K%s ... %d s", description, secondsSince(start));
      out.flush();
    }
  }

  private synchronized void printOutcome(String description, String outcome, long start) {
    out.printf(
        "%s%s: %s after %d s%n",
        interactive ? "\r\033[K" : "", description, outcome, secondsSince(start));
  }

  private long secondsSince(long start) {
    return TimeUnit.NANOSECONDS.toSeconds(time.nanoTime() - start);
  }
}
