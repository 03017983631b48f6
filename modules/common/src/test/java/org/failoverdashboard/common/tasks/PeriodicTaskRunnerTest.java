package org.failoverdashboard.common.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.tasks.PeriodicTask.Action;
import org.failoverdashboard.common.tasks.PeriodicTask.Step;
import org.failoverdashboard.common.time.Time;
import org.junit.jupiter.api.Test;

class PeriodicTaskRunnerTest implements Time {
  private static final Duration INTERVAL = Duration.ofNanos(250);

  private final List<String> log = new ArrayList<>();
  private final List<String> outages = new ArrayList<>();
  private final List<Long> runTimes = new ArrayList<>();
  private final AtomicInteger runs = new AtomicInteger();
  private long nanos = -300;

  @Test
  void statementErrorIsLoggedWithoutAnOutageAndLaterStepsRun() {
    twoSteps(throwing(new IOException("denied", new SQLException("", "42501")))).runOnce();

    assertThat(runs).hasValue(1);
    assertThat(outages).isEmpty();
    assertThat(log).containsExactly("WARNING Could not run task read: denied (SQLSTATE 42501)");
  }

  @Test
  void unexpectedErrorIsLoggedWithAStackTraceAndLaterStepsRun() {
    PeriodicTaskRunner runner =
        twoSteps(() -> {
          throw new LinkageError("bug");
        });

    runner.runOnce();

    assertThat(outages).isEmpty();
    assertThat(log).containsExactly("ERROR Could not run task read: bug with stack trace");
    assertThat(runner.statuses).extracting(StepStatus::lastSuccess).containsExactly(null, now());
  }

  @Test
  void connectionErrorEndsTheRunButDoesNotStarveLaterSteps() {
    PeriodicTaskRunner runner = twoSteps(throwing(new SQLException("timed out", "08006")));

    runner.runOnce();
    assertThat(outages).containsExactly("timed out");
    assertThat(runs).hasValue(0);

    runner.runOnce();
    runner.runOnce();
    assertThat(runs).hasValue(2);
  }

  @Test
  void controlDatabaseExceptionIsLoggedAsOutage() {
    twoSteps(throwing(new ControlDatabaseException("down"))).runOnce();

    assertThat(outages).containsExactly("down");
    assertThat(log).containsExactly("WARNING Could not run task read: down");
  }

  @Test
  void repeatedFailureIsLoggedOnceAMinuteAndRecoveryOnce() {
    PeriodicTaskRunner runner =
        runner(() -> {
          if (runs.incrementAndGet() <= 61) {
            throw new IOException("full");
          }
        });

    runEverySecond(runner, 70);

    assertThat(log)
        .containsExactly(
            "WARNING Could not run task test: full",
            "WARNING Could not run task test: full (60 times since the last message)",
            "INFO Task test has recovered");
  }

  @Test
  void intermittentFailureDoesNotFloodTheLog() {
    PeriodicTaskRunner runner =
        runner(() -> {
          if (runs.incrementAndGet() % 2 == 1) {
            throw new IOException("full");
          }
        });

    runEverySecond(runner, 50);

    assertThat(log).hasSize(2);
  }

  @Test
  void rateLimitDoesNotHideADifferentError() {
    runEverySecond(
        runner(() -> {
          throw new SQLException("failed", runs.incrementAndGet() < 3 ? "08006" : "42501");
        }),
        4);

    assertThat(log)
        .containsExactly(
            "WARNING Could not run task test: failed (SQLSTATE 08006)",
            "WARNING Could not run task test: failed (SQLSTATE 42501)");
  }

  @Test
  void skippedRunDoesNotUpdateLastSuccessTime() {
    AtomicBoolean migrated = new AtomicBoolean();
    PeriodicTaskRunner runner =
        runner(new PeriodicTask("test", INTERVAL, runs::incrementAndGet).when(migrated::get));

    runner.runOnce();
    assertThat(runs).hasValue(0);
    assertThat(runner.statuses.getFirst().lastSuccess()).isNull();

    migrated.set(true);
    runner.runOnce();
    assertThat(runner.statuses.getFirst().lastSuccess()).isEqualTo(now());
  }

  @Test
  void hungTaskUsesOneThreadAndRunsOnceMoreWhenReleased() throws Exception {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    CompletableFuture<Boolean> otherTaskRan = new CompletableFuture<>();
    PeriodicTaskRunner hungRunner =
        runner(() -> {
          runs.incrementAndGet();
          started.complete(true);
          released.get(1, TimeUnit.MINUTES);
        });
    try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
      hungRunner.submit(pool);
      started.get(1, TimeUnit.MINUTES);
      for (int i = 0; i < 10; i++) {
        hungRunner.submit(pool);
      }
      runner(() -> otherTaskRan.complete(true)).submit(pool);

      otherTaskRan.get(30, TimeUnit.SECONDS);
      assertThat(runs).hasValue(1);
      released.complete(true);
    }
    assertThat(runs).hasValue(2);
  }

  @Test
  void stuckStepIsBypassedAndReported() throws Exception {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    AtomicInteger stuckCalls = new AtomicInteger();
    PeriodicTaskRunner runner =
        twoSteps(() -> {
          stuckCalls.incrementAndGet();
          started.complete(true);
          released.get(1, TimeUnit.MINUTES);
        });
    try (ExecutorService pool = Executors.newSingleThreadExecutor()) {
      try {
        runner.submit(pool);
        started.get(1, TimeUnit.MINUTES);
        sleep(Duration.ofSeconds(9));
        runner.submit(Runnable::run);
        assertThat(runs).hasValue(0);
        assertThat(runner.statuses.getFirst().stall(nanos)).isEmpty();

        for (int second = 10; second <= 60; second++) {
          sleep(Duration.ofSeconds(1));
          runner.submit(Runnable::run);
        }

        assertThat(runs).hasValue(51);
        assertThat(stuckCalls).hasValue(1);
        assertThat(runner.statuses.getFirst().stall(nanos)).contains("read is stuck");
        assertThat(runner.statuses.getLast().stall(nanos)).isEmpty();
      } finally {
        released.complete(true);
      }
    }
    assertThat(runner.statuses.getFirst().stall(nanos)).isEmpty();
  }

  @Test
  void stepThatKeepsFailingIsReportedExceptDuringAnOutage() {
    PeriodicTaskRunner runner =
        runner(() -> {
          if (runs.incrementAndGet() <= 160) {
            throw new SQLException("failed", runs.get() <= 100 ? "08006" : "42501");
          }
        });
    StepStatus status = runner.statuses.getFirst();

    runEverySecond(runner, 159);
    assertThat(status.stall(nanos)).isEmpty();
    runEverySecond(runner, 1);
    assertThat(status.stall(nanos)).contains("test keeps failing");
    runEverySecond(runner, 1);
    assertThat(status.stall(nanos)).isEmpty();
  }

  @Test
  void taskRunsAgainAfterThreadCreationFailure() {
    PeriodicTaskRunner runner = runner(runs::incrementAndGet);

    runner.submit(_ -> {
      throw new RejectedExecutionException("no thread");
    });
    runner.submit(Runnable::run);

    assertThat(runs).hasValue(1);
    assertThat(log).containsExactly("ERROR Could not run task test: no thread with stack trace");
  }

  @Test
  void stoppingTaskRunsOnlyStopActionAndLogsItsFailure() {
    PeriodicTaskRunner runner =
        runner(
            new PeriodicTask("test", INTERVAL, runs::incrementAndGet)
                .onStop(throwing(new IOException("closed"))));

    runner.stop();
    runner.submit(Runnable::run);
    runner.runStopAction();

    assertThat(runs).hasValue(0);
    assertThat(log).containsExactly("WARNING Could not stop task test: closed");
  }

  @Test
  void loopKeepsScheduleAfterFailedOrSlowRun() throws InterruptedException {
    Action action =
        () -> {
          runTimes.add(nanos);
          switch (runTimes.size()) {
            case 1 -> throw new IllegalStateException("expected by the test");
            case 2 -> nanos += 600;
            default -> Thread.currentThread().interrupt();
          }
        };

    runner(action).startLoop(Thread.ofVirtual().factory()).join();

    assertThat(runTimes).containsExactly(-250L, 0L, 750L);
  }

  @Test
  void loopStartsImmediatelyAndRestartsFailedActionUntilInterrupted() throws InterruptedException {
    Action action =
        () -> {
          runTimes.add(nanos);
          throw runTimes.size() < 3 ? new IllegalStateException("bug") : new InterruptedException();
        };

    runner(new PeriodicTask("test", INTERVAL, action).atStartup())
        .startLoop(Thread.ofVirtual().factory())
        .join();

    assertThat(runTimes).containsExactly(-300L, -250L, 0L);
  }

  private void runEverySecond(PeriodicTaskRunner runner, int count) {
    for (int i = 0; i < count; i++) {
      runner.runOnce();
      sleep(Duration.ofSeconds(1));
    }
  }

  private static Action throwing(Exception error) {
    return () -> {
      throw error;
    };
  }

  private PeriodicTaskRunner twoSteps(Action first) {
    List<Step> steps = List.of(new Step("read", first), new Step("count", runs::incrementAndGet));
    return runner(new PeriodicTask("test", INTERVAL, steps).onOutage(outages::add));
  }

  private PeriodicTaskRunner runner(Action action) {
    return runner(new PeriodicTask("test", INTERVAL, action));
  }

  private PeriodicTaskRunner runner(PeriodicTask task) {
    return new PeriodicTaskRunner(
        task,
        (level, message, error) ->
            log.add(level + " " + message + (error == null ? "" : " with stack trace")),
        this);
  }

  @Override
  public Instant now() {
    return Instant.EPOCH.plusNanos(nanos);
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public void sleep(Duration duration) {
    nanos += duration.toNanos();
  }
}
