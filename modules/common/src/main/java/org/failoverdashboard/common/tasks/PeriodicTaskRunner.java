package org.failoverdashboard.common.tasks;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.failoverdashboard.common.postgres.ConnectionScope;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.Time;

/**
 * Runs one {@link PeriodicTask}, with or without a container, and logs its failures and recoveries.
 * A successful run takes no lock, so that a task can run while other threads are deadlocked.
 */
public final class PeriodicTaskRunner {

  /** Longer than the timeout of a statement on the control database. */
  private static final Duration STUCK_AFTER = Duration.ofSeconds(10);

  /** Each stuck step may hold a pooled connection, and the leader lease needs one too. */
  private static final int MAX_STUCK_STEPS = 4;

  final PeriodicTask task;
  final List<StepStatus> statuses;
  private final RateLimitedErrorLog.Sink log;
  private final RateLimitedErrorLog errors;
  private final Time time;

  /** 0 while idle, 1 during a run, and more if another run has become due meanwhile. */
  private final AtomicInteger dueRuns = new AtomicInteger();

  /** The extra runs in progress, which bypass stuck steps. */
  private final AtomicInteger bypassRuns = new AtomicInteger();

  private volatile int firstStepIndex;
  private volatile boolean stopped;

  public PeriodicTaskRunner(PeriodicTask task, Time time) {
    this(task, System.getLogger(PeriodicTaskRunner.class.getName())::log, time);
  }

  PeriodicTaskRunner(PeriodicTask task, RateLimitedErrorLog.Sink log, Time time) {
    this.task = task;
    this.statuses = task.steps.stream().map(step -> new StepStatus(step, task.interval)).toList();
    this.log = log;
    this.errors = new RateLimitedErrorLog(log, time);
    this.time = time;
  }

  /**
   * Repeats the task on a new thread until that thread is interrupted. Runs start at multiples of
   * the interval, so that all loops share one CPU wake-up. Missed runs are skipped.
   */
  public Thread startLoop(ThreadFactory threads) {
    Thread thread = threads.newThread(this::runLoop);
    thread.setName(task.name);
    thread.start();
    return thread;
  }

  private void runLoop() {
    if (task.runsAtStartup) {
      runOnce();
    }
    try {
      while (!Thread.currentThread().isInterrupted()) {
        time.sleep(
            task.interval.minusNanos(Math.floorMod(time.nanoTime(), task.interval.toNanos())));
        runOnce();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Requests a run without waiting. All requests during a run result in one further run. */
  void submit(Executor executor) {
    if (dueRuns.getAndIncrement() > 0) {
      bypassStuckSteps(executor);
      return;
    }
    try {
      executor.execute(() -> {
        do {
          dueRuns.set(1);
          runOnce();
        } while (!dueRuns.compareAndSet(1, 0));
      });
    } catch (RuntimeException | OutOfMemoryError threadStartFailure) {
      dueRuns.set(0);
      logFailure(task.name, threadStartFailure);
    }
  }

  /** Runs the other steps on another thread if every run in progress is stuck in a step. */
  private void bypassStuckSteps(Executor executor) {
    long nowNanos = time.nanoTime();
    long stuckSteps =
        statuses.stream()
            .filter(status -> {
              Long sinceNanos = status.runningSinceNanos.get();
              return sinceNanos != null && nowNanos - sinceNanos >= STUCK_AFTER.toNanos();
            })
            .count();
    int runs = bypassRuns.get();
    if (stuckSteps <= runs
        || stuckSteps >= Math.min(statuses.size(), MAX_STUCK_STEPS)
        || !bypassRuns.compareAndSet(runs, runs + 1)) {
      return;
    }
    try {
      executor.execute(() -> {
        runOnce();
        bypassRuns.decrementAndGet();
      });
    } catch (RuntimeException | OutOfMemoryError threadStartFailure) {
      bypassRuns.decrementAndGet();
      logFailure(task.name, threadStartFailure);
    }
  }

  /** Runs the task on the calling thread, and never throws. */
  public void runOnce() {
    try {
      if (stopped || !task.condition.getAsBoolean()) {
        return;
      }
      if (task.sharesConnection) {
        ConnectionScope.run(this::runSteps);
      } else {
        runSteps();
      }
    } catch (Throwable error) {
      logFailure(task.name, error);
    }
  }

  /** Prevents further steps from starting. */
  void stop() {
    stopped = true;
  }

  void runStopAction() {
    try {
      task.stopAction.run();
    } catch (Exception error) {
      errors.failed("stop task " + task.name, null, error);
    }
  }

  /**
   * An outage ends the run, because each step would wait for its own timeout. The next run then
   * starts with the following step, in case only that one step loses its connection.
   */
  private void runSteps() {
    int startIndex = firstStepIndex;
    for (int i = 0; i < statuses.size() && !isStopping(); i++) {
      int stepIndex = (startIndex + i) % statuses.size();
      if (!runStep(statuses.get(stepIndex))) {
        firstStepIndex = stepIndex + 1;
        return;
      }
    }
    firstStepIndex = 0;
  }

  /** Returns false if the control database is unavailable. */
  private boolean runStep(StepStatus status) {
    if (!status.runningSinceNanos.compareAndSet(null, time.nanoTime())) {
      return true;
    }
    try {
      status.step.action().run();
      status.lastSuccess = time.now();
      status.failingSinceNanos = null;
      if (status.failureLogged) {
        status.failureLogged = false;
        log.log(Level.INFO, "Task " + status.name() + " has recovered", null);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (Throwable error) {
      if (logFailure(status.name(), error)) {
        status.failureLogged = true;
      }
      if (SqlErrors.isCausedByOutage(error)) {
        status.failingSinceNanos = null;
        task.outageListener.accept(String.valueOf(error.getMessage()));
        return false;
      }
      if (status.failingSinceNanos == null) {
        status.failingSinceNanos = time.nanoTime();
      }
    } finally {
      status.runningSinceNanos.set(null);
    }
    return true;
  }

  /** Shutdown closes the resources that a task uses, so its failures are then expected. */
  private boolean logFailure(String name, Throwable error) {
    return !isStopping() && errors.failed("run task " + name, null, error);
  }

  private boolean isStopping() {
    return stopped || Thread.currentThread().isInterrupted();
  }
}
